package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades a cluster whose release is below the floor of the effects versions, in right and wrong orders. */
@Extended
class FullStopSimulationTest {
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(3);

    @Test
    void shouldRefuseARollingUpgradeAndLeaveTheOldClusterServing() throws Exception {
        run(true, cluster -> {
            cluster.nodes().get(2).shutDown();
            startUpgraded(cluster, 2);

            awaitRefusal(cluster, 2);
            return cluster.awaitService(() -> {});
        });
    }

    /** Without the monitors, it is the poll after its election that finds the old member. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotLeadAnOldMemberThatStartsLater(boolean isMonitored) throws Exception {
        run(isMonitored, cluster -> {
            int ahead = cluster.leader().id;
            SimulatedNode behind = cluster.nodes().get((ahead + 1) % 3);
            behind.shutDown();
            cluster.awaitService(() -> {});
            stopAll(cluster);

            startUpgraded(cluster, ahead);
            cluster.await(() -> {}, "node does not start", cluster.nodes().get(ahead)::isUp);
            behind.start();

            awaitRefusal(cluster, ahead);
            stopAll(cluster);
            cluster.releases().oldNodes.clear();
            return cluster.awaitRecovery(cluster::startAll);
        });
    }

    @Test
    void shouldServeWithAQuorumBesideAnOldMemberAndLetItCatchUpOnceItIsUpgraded() throws Exception {
        run(true, cluster -> {
            stopAll(cluster);
            startUpgraded(cluster, 0);
            startUpgraded(cluster, 1);
            cluster.awaitService(() -> {});
            assertEquals(EffectsSchemaVersions.FLOOR, cluster.releases().activeVersion);

            SimulatedNode leader = cluster.leader();
            cluster.nodes().get(2).start();
            assertFalse(cluster.run(WATCH_NS, () -> !leader.isServing()));
            assertEquals(Set.of(), cluster.releases().refusingNodes);

            cluster.nodes().get(2).shutDown();
            startUpgraded(cluster, 2);
            return cluster.awaitRecovery(() -> {});
        });
    }

    private static void awaitRefusal(SimulatedCluster cluster, int node) throws Exception {
        SimulatedReleases releases = cluster.releases();
        cluster.await(() -> {}, "node does not refuse", () -> releases.refusingNodes.contains(node));
        assertEquals(SimulatedReleases.OLD_VERSION, releases.activeVersion);
    }

    private static void stopAll(SimulatedCluster cluster) throws Exception {
        for (SimulatedNode node : cluster.nodes()) {
            node.shutDown();
        }
    }

    private static void startUpgraded(SimulatedCluster cluster, int node) throws Exception {
        cluster.releases().oldNodes.remove(node);
        cluster.nodes().get(node).start();
    }

    private static void run(boolean isMonitored, RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(2, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            if (isMonitored) {
                cluster.monitor((_, _) -> {});
            }
            cluster.releases().oldNodes.addAll(Set.of(0, 1, 2));
            cluster.releases().activeVersion = SimulatedReleases.OLD_VERSION;
            cluster.awaitRecovery(cluster::startAll);
            return scenario.run(cluster);
        });
    }
}
