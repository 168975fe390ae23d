package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs Aeron's real agents through overlapping faults, and checks Raft's safety rules at each step.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
class RaftSimulationTest {
    private static final Set<Correction> ALL = EnumSet.allOf(Correction.class);
    private static final int SEED_COUNT = 40;

    private final Set<String> coverage = new TreeSet<>();
    private int runs;
    private int terms;
    private double longestRecovery;
    private long longestRecoverySeed;

    @TestFactory
    Stream<DynamicTest> shouldKeepEveryConfirmedBatchAndRecover() {
        LongStream seeds = Seeds.soakOr(Seeds.series(2, SEED_COUNT));
        return SeedTests.withCoverage(SeedTests.of(seeds, this::run), this::summarize);
    }

    private void run(long seed) throws Exception {
        RaftSimulation simulation = new RaftSimulation(seed, ALL);
        RaftSimulation.Result result = simulation.runFaults();
        if (Seeds.isReplay()) {
            Files.write(simulation.traceFile(), result.trace());
        }
        coverage.addAll(result.coverage());
        runs++;
        terms += result.terms();
        if (result.recoveryTimeouts() > longestRecovery) {
            longestRecovery = result.recoveryTimeouts();
            longestRecoverySeed = seed;
        }
    }

    private void summarize() {
        System.out.printf(
                Locale.ROOT,
                "seeds=%d leaders=%d longestRecovery=%.1f election timeouts, with seed=%d%n",
                runs,
                terms,
                longestRecovery,
                longestRecoverySeed);
        assertTrue(coverage.containsAll(RaftFaults.allCoverage()), "covered=" + coverage);
    }

    @ParameterizedTest
    @EnumSource
    @Extended
    void shouldSurviveTheScenarioOfEachCorrection(Correction correction) throws Exception {
        assertTrue(RaftScenario.run(correction, new RaftSimulation(RaftScenario.seedOf(correction), ALL))
                        .terms()
                > 1);
    }

    /** A node that refuses a truncation has passed the check of its log, and so has kept the entries. */
    @ParameterizedTest
    @EnumSource
    @Full
    void shouldFailWithoutEachCorrection(Correction correction) throws Exception {
        RaftSimulation simulation =
                new RaftSimulation(RaftScenario.seedOf(correction), EnumSet.complementOf(EnumSet.of(correction)));
        String harm = switch (correction) {
            case OWN_TERM_ACKNOWLEDGEMENTS, TERM_BEFORE_ACKNOWLEDGEMENT, TERM_BOUNDARIES, DELAYED_ANNOUNCEMENTS ->
                "no quorum holds a confirmed batch";
            case TERM_CHECK, MONOTONIC_LOG_TERM ->
                "NodeResyncRequiredException: leader lacks entries that this node has seen committed";
            case ELECTION_TIMEOUTS, QUORUM_DURING_SNAPSHOT, MAJORITY_VOTE, ADAPTIVE_BALLOTS ->
                "cluster does not reach the scenario's next step";
            case REPLAYED_SNAPSHOTS -> "a node does not catch up";
            case STALE_SESSIONS -> "no leader confirms a new batch";
            case CATCH_UP_UNDER_LOAD -> "catch-up does not end: state=FOLLOWER_CATCHUP";
        };

        AssertionError failure = assertThrows(AssertionError.class, () -> RaftScenario.run(correction, simulation));

        assertTrue(failure.getMessage().contains(harm), failure.getMessage());
        Files.delete(simulation.traceFile());
    }

    @ParameterizedTest
    @ValueSource(longs = {101, 102, 103, 104, 105, 106})
    @Full
    void shouldServeWithSomeNodesUncorrected(long seed) throws Exception {
        assertTrue(new RaftSimulation(seed, ALL).runUpgrade().batches() > 0);
    }

    @Test
    @Extended
    void shouldLetANodeLeadThatHasOnlyJustCopiedItsFirstLog() throws Exception {
        assertTrue(new RaftSimulation(969_949_307_743_013_076L, ALL).runFaults().terms() > 2);
    }

    @Test
    @Extended
    void shouldRepeatATrialExactly() throws Exception {
        assertEquals(stepsOf(new RaftSimulation(201, ALL)), stepsOf(new RaftSimulation(201, ALL)));
    }

    /** Aeron's messages name files and random session ids. */
    private static List<String> stepsOf(RaftSimulation simulation) throws Exception {
        return simulation.runFaults().trace().stream()
                .map(line -> line.replaceFirst(" error .*", " error"))
                .toList();
    }
}
