package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.simulation.SimulatedHost.Task;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections that do not wait for the heartbeat timeout, and those that must. All times are virtual. */
@Extended
class FailoverSimulationTest {
    /** So long that no failover can pass by it. */
    private static final int TIMEOUT_MS = 3_000;

    private static final long QUICK_NS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS / 3);

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldElectASuccessorInOneBallotWhenTheLeadersSocketsClose(int nodeCount) throws Exception {
        run(nodeCount, cluster -> failOver(cluster, cluster.leader()::killAndCloseSockets));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldElectASuccessorInOneBallotWhenTheLeaderStepsDown(int nodeCount) throws Exception {
        run(nodeCount, cluster -> failOver(cluster, cluster.leader()::stepDown));
    }

    private static long failOver(SimulatedCluster cluster, Task fault) throws Exception {
        SimulatedNode former = cluster.leader();
        long term = former.status().term();

        fault.run();

        assertTrue(cluster.run(
                QUICK_NS, () -> cluster.nodes().stream().anyMatch(node -> node != former && node.hasAllConfirmed())));
        assertEquals(term + 1, cluster.leader().status().term());
        return cluster.awaitRecovery(cluster::startAll);
    }

    @Test
    void shouldKeepALeaderThatOnlyAMinoritySuspects() throws Exception {
        run(3, cluster -> {
            SimulatedNode leader = cluster.leader();
            cluster.nodes().get((leader.id + 1) % 3).suspectLeader();
            cluster.run(QUICK_NS, () -> false);
            return awaitSameTerm(cluster);
        });
    }

    @Test
    void shouldKeepALeaderWhoseLinkFlapsAndLosesConnections() throws Exception {
        run(3, cluster -> {
            List<Integer> leader = List.of(cluster.leader().id);
            for (int flap = 0; flap < 5; flap++) {
                cluster.network().separate(leader, SimulatedNetwork.ALL_CHANNELS, SimulatedNetwork.Effect.DROP);
                cluster.run(QUICK_NS / 2, () -> false);
                cluster.network().heal();
                cluster.nodes().forEach(node -> node.runner().orElseThrow().node.onPollerClosed());
                cluster.run(QUICK_NS / 2, () -> false);
            }
            return awaitSameTerm(cluster);
        });
    }

    private static long awaitSameTerm(SimulatedCluster cluster) throws Exception {
        long recoveryMs = cluster.awaitRecovery(() -> {});
        assertEquals(1, cluster.invariants().termCount());
        return recoveryMs;
    }

    private static void run(int nodeCount, RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(Seeds.fixed(1), EnumSet.allOf(Correction.class)).run(nodeCount, TIMEOUT_MS, cluster -> {
            cluster.awaitRecovery(cluster::startAll);
            return scenario.run(cluster);
        });
    }
}
