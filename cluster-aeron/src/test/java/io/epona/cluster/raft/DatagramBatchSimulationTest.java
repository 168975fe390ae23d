package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.cluster.simulation.SimulatedNetwork.Effect;
import io.epona.cluster.simulation.SimulatedNetwork.Offload;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node 0 leads. The kernel of node 1 joins datagrams, and that of node 2 cannot. */
@Extended
class DatagramBatchSimulationTest {
    private static final int LOG_CHANNEL = 2;

    @ParameterizedTest
    @EnumSource
    void shouldReplicateWhilePartsOfBatchesAreLost(Offload ofLeader) throws Exception {
        new RaftSimulation(2, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            SimulatedNetwork network = cluster.network();
            network.setOffload(0, ofLeader);
            network.setOffload(2, Offload.ABSENT);
            cluster.preferLeaders(Set.of(0));
            cluster.awaitRecovery(cluster::startAll);
            SimulatedNode leader = cluster.nodes().getFirst();
            int batchCount = network.batchCount();
            int joinCount = network.joinCount();

            network.separate(List.of(0), LOG_CHANNEL, Effect.DROP_SOME);
            leader.propose(4);
            cluster.await(() -> {}, "entries are not committed", leader::hasAllConfirmed);

            assertEquals(ofLeader == Offload.SUPPORTED, network.batchCount() - batchCount >= 8);
            assertTrue(ofLeader != Offload.SUPPORTED || network.joinCount() - joinCount > 100, "node 1 joins them");
            assertEquals("", leader.status().sendErrors());
            network.heal();
            return cluster.awaitRecovery(() -> {});
        });
    }
}
