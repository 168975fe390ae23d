package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * A store that reclaims, writes checkpoints and mixes levels, against a model, through crashes. The seed decides every
 * step of the owner and where the disk stops, counted in changes; how the journal's threads take turns it does not.
 *
 * <p>{@code -Depona.seed=n} runs one seed, and {@code -Depona.minutes=n} as many as fit.
 */
class ModelTest {
    private static final int CRASHES_PER_SEED = 6;
    private static final int SEED_COUNT = 150;

    @TestFactory
    Stream<DynamicTest> shouldKeepConfirmedDataAcrossCrashesDuringCompactionAndCheckpoints() {
        ModelTrial.Totals totals = new ModelTrial.Totals();
        LongStream seeds = Seeds.soakOr(Seeds.series(10, SEED_COUNT));
        return SeedTests.withCoverage(
                SeedTests.of(seeds, seed -> new ModelTrial(seed, totals).run(CRASHES_PER_SEED)), () -> {
                    System.out.println("model: " + totals);
                    assertTrue(totals.drops > 0 && totals.checkpointsRead > 0, totals::toString);
                });
    }
}
