package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Three nodes with their monitors, on disks that are slow, hang or fail. All times are virtual. */
@Extended
class BadDiskSimulationTest {
    private static final int TIMEOUT_MS = 1_000;

    @Test
    void shouldKeepItsLeaderWhileAllDisksStallForLongerThanTheHeartbeatTimeout() throws Exception {
        run(cluster -> {
            int terms = cluster.invariants().termCount();
            cluster.nodes().forEach(node -> node.diskHealth.slowDownTo(millis(2 * TIMEOUT_MS)));

            cluster.run(millis(10 * TIMEOUT_MS), () -> false);
            cluster.nodes().forEach(node -> node.diskHealth.heal());
            long recoveryMs = cluster.awaitRecovery(() -> {});

            assertEquals(terms, cluster.invariants().termCount());
            return recoveryMs;
        });
    }

    @Test
    void shouldReplaceALeaderWhoseDiskHangsAndLetItRejoinWithItsFiles() throws Exception {
        run(cluster -> {
            SimulatedNode former = cluster.leader();
            former.diskHealth.hangFor(millis(45_000));

            assertTrue(cluster.run(millis(3 * TIMEOUT_MS + 500), () -> isReplaced(cluster, former)));
            return cluster.awaitRecovery(() -> {});
        });
    }

    @Test
    void shouldReplaceALeaderWhoseWritesFailWithoutWaitingForTheTimeout() throws Exception {
        run(cluster -> {
            SimulatedNode former = cluster.leader();
            former.diskHealth.failFor(millis(10_000));

            assertTrue(cluster.run(millis(TIMEOUT_MS - 100), () -> isReplaced(cluster, former)));
            cluster.run(millis(10_000), () -> false);
            return cluster.awaitRecovery(() -> {});
        });
    }

    @Test
    void shouldHandOverFromASlowLeaderOnlyOnceIfItsSuccessorBecomesSlow() throws Exception {
        run(cluster -> {
            SimulatedNode former = cluster.leader();
            former.diskHealth.slowDownTo(millis(30));
            assertFalse(cluster.run(millis(14_000), () -> !former.isServing()));
            assertTrue(cluster.run(millis(10_000), () -> isReplaced(cluster, former)));
            SimulatedNode successor = cluster.leader();
            assertNotEquals(former, successor);

            former.diskHealth.heal();
            successor.diskHealth.slowDownTo(millis(30));

            assertFalse(cluster.run(millis(40_000), () -> !successor.isServing()));
            successor.diskHealth.heal();
            return cluster.awaitRecovery(() -> {});
        });
    }

    private static boolean isReplaced(SimulatedCluster cluster, SimulatedNode former) {
        return cluster.nodes().stream().anyMatch(node -> node != former && node.hasAllConfirmed());
    }

    private static void run(RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(Seeds.fixed(1), EnumSet.allOf(Correction.class)).run(3, TIMEOUT_MS, cluster -> {
            cluster.monitor((_, _) -> {});
            cluster.awaitRecovery(cluster::startAll);
            long recoveryMs = scenario.run(cluster);
            assertFalse(cluster.coverage().contains("state COPYING"), "a node has resynced");
            return recoveryMs;
        });
    }

    private static long millis(int count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }
}
