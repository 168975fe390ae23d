package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.matrix.CommitDebugger;
import io.epona.matrix.CommitDebugger.Point;
import io.epona.matrix.InstalledServer;
import io.epona.matrix.OrderLedger;
import io.epona.matrix.Testbed;
import io.epona.testing.Full;
import java.util.List;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.junit.jupiter.api.Test;

/** Kills the server under load, while some of its transactions are suspended at known points of their commit. */
@Full
@ArquillianTest
class ServerCrashIT {
    @ArquillianResource
    private Testbed testbed;

    @Test
    void shouldRollBackWhenKilledBeforeTheDecision() throws Exception {
        assertRecovered(Point.BEFORE_DECISION, Point.BETWEEN_PREPARES, "aborted");
    }

    @Test
    void shouldCommitWhenKilledAfterTheDecision() throws Exception {
        assertRecovered(Point.AFTER_DECISION, Point.BETWEEN_COMMITS, "committed");
    }

    private void assertRecovered(Point allPrepared, Point allButOnePrepared, String outcome) throws Exception {
        InstalledServer server = testbed.server();
        try (OrderLedger orders = new OrderLedger(testbed);
                CommitDebugger debugger = new CommitDebugger(server, orders)) {
            debugger.suspendAt(allPrepared);
            debugger.suspendAt(allPrepared);
            debugger.suspendAt(allButOnePrepared);
            List<String> transactions = orders.inDoubtInDatabase();
            int prepared = transactions.size() + testbed.cluster().inDoubt();
            assertEquals(3 * debugger.branches() - 1, prepared, "prepared branches");
            orders.startLoad();

            server.kill();
            server.start();

            orders.assertBalanced();
            for (String id : transactions) {
                assertEquals(List.of(outcome), testbed.database().execute("SELECT txid_status(" + id + ")"));
            }
        }
    }
}
