package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.ShardCutter;
import io.epona.jms.admin.ShardSupervisor;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An embedding application that was written for the supervisor's former package. */
@Extended
@SuppressWarnings("deprecation")
class DeprecatedSupervisorTest extends ShardedJmsTest {
    private static EponaAdmin logIn(String uri) throws JMSException {
        return EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD);
    }

    @Test
    void shouldFinishAMoveWhoseCommandHasDied() throws Exception {
        HandoverSteps.assign(admin, "queue://orders", 1);

        try (ShardSupervisor supervisor = new ShardSupervisor(supervised(0), true, DeprecatedSupervisorTest::logIn)) {
            await(
                    () -> {
                        supervisor.step();
                        return supervised(0).map().moving() == null;
                    },
                    "move has ended");
            assertTrue(supervised(0).state().isConnected());
        }

        assertFalse(supervised(0).state().isConnected());
    }

    @Test
    void shouldConnectTheCutterToAllShardsAgainAfterAClose() {
        SupervisedShard local = new SupervisedShard();
        local.setMap(0, supervised(0).map());
        local.onSiteServing(0, ShardPromotion.NONE);
        List<String> addresses = new ArrayList<>();
        ShardSupervisor.Connector connector = uri -> {
            addresses.add(uri.substring(0, uri.indexOf('?')));
            return logIn(uri);
        };

        try (ShardSupervisor supervisor = new ShardSupervisor(local, true, connector)) {
            ShardCutter cutter = supervisor.newCutter();
            for (int i = 0; i < 2; i++) {
                assertTrue(cutter.step() > 0);
                cutter.close();
            }
        }

        assertEquals(List.of(uri(0), uri(1), uri(0), uri(1)), addresses);
    }
}
