package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the Raft log into a recycled file, and then through power losses and other faults.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
@Extended
class RecycledLogSimulationTest {
    private final Set<String> coverage = new TreeSet<>();

    @TestFactory
    Stream<DynamicTest> shouldKeepEveryConfirmedBatchInRecycledFiles() {
        return SeedTests.withCoverage(
                SeedTests.of(Seeds.soakOr(Seeds.series(1, 3)), this::run),
                () -> assertTrue(coverage.contains("torn write in a recycled log"), "covered=" + coverage));
    }

    private void run(long seed) throws Exception {
        coverage.addAll(new RaftSimulation(seed, EnumSet.allOf(Correction.class))
                .runRecycling()
                .coverage());
    }
}
