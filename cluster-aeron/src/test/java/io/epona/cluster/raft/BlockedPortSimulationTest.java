package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.progress.ReplicationStatus;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A firewall blocks one port between two nodes, which the present term may not need. */
@Extended
class BlockedPortSimulationTest {
    private static final int CATCH_UP_PORT = 3;

    @Test
    void shouldReportEachBlockedPortBetweenFollowersUntilItOpens() throws Exception {
        run(cluster -> {
            for (int port = 0; port < MemberEndpoints.PORTS; port++) {
                cluster.network().block(1, 2, port);
                cluster.await(() -> {}, "a blocked port is missed: offset=" + port, () -> isBroken(cluster, 1, 2));
                assertFalse(isBroken(cluster, 0, 1) || isBroken(cluster, 2, 0));

                cluster.network().openFirewalls();
                awaitLinks(cluster);
            }
            cluster.nodes().getFirst().kill();
            long recoveryMs = cluster.awaitRecovery(cluster::startAll);
            assertFalse(cluster.run(TimeUnit.SECONDS.toNanos(5), () -> isBroken(cluster, 1, 2)));
            awaitLinks(cluster);
            return recoveryMs;
        });
    }

    @Test
    void shouldKeepTheQuorumOfALeaderWhoseFollowersCouldNotCatchUp() throws Exception {
        run(cluster -> {
            cluster.network().block(0, 1, CATCH_UP_PORT);
            cluster.network().block(0, 2, CATCH_UP_PORT);

            cluster.await(
                    () -> {}, "a blocked port is missed", () -> isBroken(cluster, 0, 1) && isBroken(cluster, 0, 2));

            assertTrue(IntStream.range(0, 3).noneMatch(figures(cluster, 0)::isLagging));
            return 0;
        });
    }

    private static void run(RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(2, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            cluster.monitor((_, _) -> {});
            cluster.preferLeaders(Set.of(0));
            cluster.awaitRecovery(cluster::startAll);
            assertTrue(cluster.nodes().getFirst().isServing());
            awaitLinks(cluster);
            return scenario.run(cluster);
        });
    }

    private static void awaitLinks(SimulatedCluster cluster) throws Exception {
        BooleanSupplier allWork = () -> IntStream.range(0, 3)
                .noneMatch(node -> isBroken(cluster, node, (node + 1) % 3) || isBroken(cluster, (node + 1) % 3, node));
        cluster.await(() -> {}, "an open port counts as blocked", allWork);
    }

    private static boolean isBroken(SimulatedCluster cluster, int from, int to) {
        return figures(cluster, from).echoAgesMs().get(to) > ClusterView.MAX_LAG_MS;
    }

    private static ReplicationStatus figures(SimulatedCluster cluster, int node) {
        return cluster.nodes().get(node).status().replication(node, cluster.nowNs());
    }
}
