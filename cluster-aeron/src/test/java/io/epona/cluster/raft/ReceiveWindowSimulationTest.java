package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.NodeSettings;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One follower has small socket buffers, and the other has large ones. */
@Extended
class ReceiveWindowSimulationTest {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private final RaftSimulation simulation = new RaftSimulation(2, EnumSet.allOf(Correction.class));

    /** The bursts cross the end of a term buffer. With these seeds, batches overtake others and are requested again. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void shouldNeitherOverflowNorWaitForAFollowerThatPauses(long seed) throws Exception {
        new RaftSimulation(seed, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            pauseDuringBursts(cluster);
            assertEquals(0, cluster.network().overflowCount());
            return 0;
        });
    }

    @Test
    void shouldLetAFollowerCatchUpThatHasFallenOutOfTheLeadersBuffer() throws Exception {
        simulation.run(3, 1_000, cluster -> {
            commitDuringPause(cluster, start(cluster), NodeSettings.LOG_TERM_LENGTH * 3 / 4);
            return cluster.awaitRecovery(cluster::startAll);
        });
    }

    @Test
    void shouldFailOverWhileTheRestOfTheLogIsWithheldFromAFollower() throws Exception {
        simulation.run(3, 1_000, cluster -> {
            commitDuringPause(cluster, start(cluster), NodeSettings.LOG_TERM_LENGTH / 4);
            cluster.nodes().getFirst().kill();
            return cluster.awaitService(() -> {});
        });
    }

    private static SimulatedNode start(SimulatedCluster cluster) throws Exception {
        cluster.network().limitBuffers(2);
        cluster.preferLeaders(Set.of(0));
        cluster.awaitRecovery(cluster::startAll);
        assertTrue(cluster.nodes().get(0).isServing());
        return cluster.nodes().get(2);
    }

    private static void pauseDuringBursts(SimulatedCluster cluster) throws Exception {
        SimulatedNode slow = start(cluster);
        long electedNs = slow.status().electedNs();
        for (int burst = 0; burst < 5; burst++) {
            commitDuringPause(cluster, slow, NodeSettings.LOG_TERM_LENGTH / 4);
            cluster.awaitRecovery(cluster::startAll);
        }
        assertTrue(cluster.network().batchCount() > 0, "the log was sent in batches");
        assertEquals(electedNs, slow.status().electedNs(), "it has stayed on the live stream");
    }

    private static void commitDuringPause(SimulatedCluster cluster, SimulatedNode follower, int length)
            throws Exception {
        SimulatedNode leader = cluster.nodes().getFirst();
        follower.pause(PAUSE_NS);
        leader.propose(length / PendingRaftProposals.MAX_CONTENT);
        assertTrue(cluster.run(PAUSE_NS, leader::hasAllConfirmed), "the others commit without it");
    }
}
