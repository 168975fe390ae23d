package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.cluster.simulation.SimulatedNetwork;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Takes the real lifecycle of each node through every reason for a resync, and checks Raft's safety rules at each step.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
class LifecycleSimulationTest {
    private static final Set<Correction> ALL = EnumSet.allOf(Correction.class);
    private static final int SEED_COUNT = 3;
    private static final int MAX_SEED_COUNT = 12;
    private static final int TIMEOUT_MS = 500;

    private final Set<String> uncovered = new TreeSet<>(LifecycleFaults.allCoverage());

    @TestFactory
    @Full
    Stream<DynamicTest> shouldKeepEveryConfirmedBatchThroughEveryKindOfResync() {
        LongStream seeds = Seeds.series(1, SEED_COUNT, seed -> seed <= MAX_SEED_COUNT && !uncovered.isEmpty());
        return SeedTests.withCoverage(
                SeedTests.of(Seeds.soakOr(seeds), this::run), () -> assertEquals(Set.of(), uncovered));
    }

    private void run(long seed) throws Exception {
        RaftSimulation simulation = new RaftSimulation(seed, ALL);
        RaftSimulation.Result result = simulation.runResyncs();
        if (Seeds.isReplay()) {
            Files.write(simulation.traceFile(), result.trace());
        }
        uncovered.removeAll(result.coverage());
    }

    @Test
    @Extended
    void shouldResumeACopyAfterLostConnectionsAndARestart() throws Exception {
        runOnThreeNodes(cluster -> {
            SimulatedConnection.Conditions connections = cluster.connections();
            SimulatedNode leader = find(cluster, SimulatedNode::isServing);
            leader.propose(100);
            cluster.awaitRecovery(cluster::startAll);
            SimulatedNode empty = find(cluster, node -> node != leader);
            empty.loseData(SimulatedDisk::erase);
            connections.resetAfter = 2 << 20;

            cluster.await(cluster::startAll, "no copy is interrupted", () -> connections.resetCount == 2);
            empty.kill();
            long recoveryMs = cluster.awaitRecovery(cluster::startAll);

            assertTrue(connections.receivedLength < leader.status().log().end() + connections.resetAfter);
            return recoveryMs;
        });
    }

    @Test
    @Extended
    void shouldNotVoteWithTheCopyOfALeaderThatWasDeposed() throws Exception {
        runOnThreeNodes(cluster -> {
            SimulatedNode deposed = find(cluster, SimulatedNode::isServing);
            deposed.pause(TimeUnit.MINUTES.toNanos(1));
            cluster.await(
                    () -> {},
                    "no other node leads",
                    () -> cluster.nodes().stream().anyMatch(node -> node != deposed && node.hasAllConfirmed()));
            SimulatedNode witness = find(cluster, node -> node != deposed);
            SimulatedNode empty = find(cluster, node -> node != deposed && node != witness);
            cluster.network()
                    .separate(List.of(witness.id), SimulatedNetwork.ALL_CHANNELS, SimulatedNetwork.Effect.DROP);
            empty.loseData(SimulatedDisk::erase);

            cluster.await(
                    cluster::startAll,
                    "no copy begins",
                    () -> cluster.coverage().contains("state COPYING"));
            deposed.pause(0);
            assertFalse(cluster.run(6 * cluster.electionTimeoutNs(), empty::isUp));

            assertTrue(cluster.coverage().contains("state CONFIRMING"));
            cluster.network().heal();
            return cluster.awaitRecovery(cluster::startAll);
        });
    }

    @Test
    @Extended
    void shouldRepairAJournalWithoutALeaderAndKeepTheLongerLog() throws Exception {
        runOnThreeNodes(cluster -> {
            SimulatedNode leader = find(cluster, SimulatedNode::isServing);
            SimulatedNode behind = find(cluster, node -> node != leader);
            behind.shutDown();
            cluster.awaitService(() -> {});
            find(cluster, node -> node != leader && node != behind).shutDown();
            leader.loseData(disk -> NodeDataDirectories.delete(disk.journal()));
            leader.shutDown();

            behind.start();
            leader.start();

            return cluster.awaitService(() -> {});
        });
    }

    @Test
    @Extended
    void shouldStartFromTheMostRecentOfThreeRestoredDirectories() throws Exception {
        runOnThreeNodes(cluster -> {
            find(cluster, node -> !node.isServing()).shutDown();
            cluster.awaitService(() -> {});

            for (SimulatedNode node : cluster.nodes()) {
                node.kill();
                node.disk.backUp();
                node.loseData(SimulatedDisk::restore);
            }

            return cluster.awaitRecovery(cluster::startAll);
        });
    }

    private static void runOnThreeNodes(RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(Seeds.fixed(1), ALL).run(3, TIMEOUT_MS, cluster -> {
            cluster.awaitRecovery(cluster::startAll);
            return scenario.run(cluster);
        });
    }

    private static SimulatedNode find(SimulatedCluster cluster, Predicate<SimulatedNode> condition) {
        return cluster.nodes().stream().filter(condition).findFirst().orElseThrow();
    }
}
