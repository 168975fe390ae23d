package io.epona.arquillian;

import io.epona.matrix.CommitDebugger;
import io.epona.matrix.CommitDebugger.Point;
import io.epona.matrix.OrderLedger;
import io.epona.matrix.Testbed;
import io.epona.testing.Full;
import java.io.IOException;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Kills nodes under load, with a transaction at each point of a commit. The server must continue without a restart. */
@Full
@ArquillianTest
class BrokerFailureIT {
    @ArquillianResource
    private Testbed testbed;

    @AfterEach
    void restoreCluster() throws IOException {
        testbed.cluster().startStoppedNodes();
    }

    @Test
    void shouldContinueAfterAFailover() throws Exception {
        try (OrderLedger orders = new OrderLedger(testbed)) {
            killLeaderUnderLoad(orders, 0);
            testbed.cluster().awaitLeader();
            orders.send(100);

            orders.assertBalanced();
        }
    }

    @Test
    void shouldContinueAfterAnOutageLongerThanTheResumeTimeout() throws Exception {
        try (OrderLedger orders = new OrderLedger(testbed)) {
            int offset = testbed.server().output().length();

            killLeaderUnderLoad(orders, 1);
            testbed.server().awaitOutput(offset, "resume timeout has passed");
            testbed.cluster().startStoppedNodes();
            testbed.cluster().awaitLeader();
            orders.send(100);

            orders.assertBalanced();
        }
    }

    private void killLeaderUnderLoad(OrderLedger orders, int followers) throws Exception {
        try (CommitDebugger debugger = new CommitDebugger(testbed.server(), orders)) {
            for (Point point : Point.values()) {
                debugger.suspendAt(point);
            }
            orders.startLoad();
            testbed.cluster().killLeader(followers);
        }
    }
}
