package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.cluster.simulation.SimulatedNetwork.Effect;
import io.epona.cluster.simulation.SimulatedNetwork.LinkFault;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The sends of node 0 to node 2 fail with an error, as when its machine has no route there. */
@Extended
class SendErrorSimulationTest {
    private static final String REPORT = "127.0.0.1 (No route to host)";

    @Test
    void shouldGoOnConfirmingAndReportTheErrorWhileItLasts() throws Exception {
        RaftSimulation.Result result = run(cluster -> {
            cluster.awaitRecovery(cluster::startAll);
            SimulatedNode leader = cluster.nodes().get(0);
            assertTrue(leader.isServing());

            removeRoute(cluster);
            cluster.await(
                    () -> {}, "error is not reported", () -> sendErrors(leader).equals(REPORT));
            cluster.awaitService(() -> {});
            assertEquals("", sendErrors(cluster.nodes().get(1)));

            cluster.network().heal();
            cluster.await(
                    () -> {},
                    "error is still reported",
                    () -> sendErrors(leader).isEmpty());
            return cluster.awaitRecovery(() -> {});
        });

        assertEquals(1, result.terms());
    }

    @Test
    void shouldReachAMemberToWhichItHadNoRouteAtItsStart() throws Exception {
        run(cluster -> {
            removeRoute(cluster);
            cluster.awaitService(cluster::startAll);

            cluster.network().heal();
            cluster.awaitRecovery(() -> {});
            cluster.nodes().get(1).shutDown();

            return cluster.awaitService(() -> {});
        });
    }

    @Test
    void shouldGoOnBesideAMemberWhoseNameLeadsToAnotherIpVersion() throws Exception {
        run(cluster -> {
            cluster.monitor((_, _) -> {});
            cluster.awaitRecovery(cluster::startAll);
            SimulatedNode leader = cluster.leader();
            cluster.nodes().get(2).kill();

            cluster.network().changeIpVersion(2);

            cluster.await(
                    () -> {}, "error is not reported", () -> sendErrors(leader).contains("IP version"));
            return cluster.awaitService(() -> {});
        });
    }

    private static RaftSimulation.Result run(RaftSimulation.Scenario scenario) throws Exception {
        return new RaftSimulation(2, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            cluster.preferLeaders(Set.of(0));
            cluster.network().reportDrops(0);
            return scenario.run(cluster);
        });
    }

    private static void removeRoute(SimulatedCluster cluster) {
        cluster.network().add(new LinkFault(0, 2, SimulatedNetwork.ALL_CHANNELS, Effect.DROP));
    }

    private static String sendErrors(SimulatedNode node) {
        return node.status().sendErrors();
    }
}
