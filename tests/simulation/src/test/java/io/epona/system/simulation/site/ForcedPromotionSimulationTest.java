package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import io.epona.system.simulation.SimulationLog;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.LoggerFactory;

/**
 * Real clients across a forced promotion. {@code -Depona.seed=n} replays a seed with its trace, and
 * {@code -Depona.minutes=n} runs fresh ones.
 */
class ForcedPromotionSimulationTest {
    private static final int SEED_COUNT = 20;
    private static final int MAX_SEED_COUNT = 400;
    private static final List<String> OUTCOMES = List.of(
            "shards",
            "promoted site crashes",
            "confirmed work lost",
            "BLOCKING UNKNOWN",
            "ASYNC UNKNOWN",
            "acknowledge UNKNOWN",
            "acknowledge REJECTED",
            "TRANSACTED UNKNOWN",
            "TRANSACTED REJECTED",
            "ONE_PHASE UNKNOWN",
            "ONE_PHASE REJECTED",
            "TWO_PHASE UNKNOWN",
            "TWO_PHASE REJECTED",
            "recovery CONFIRMED");

    private final Set<String> missing = new ConcurrentSkipListSet<>(OUTCOMES);

    @TestFactory
    Stream<DynamicTest> shouldReportNoFalseOutcomeAndTearNothing() {
        long minutes = Long.getLong("epona.minutes", 0);
        if (minutes > 0) {
            return SeedTests.of(Seeds.freshFor(minutes), this::run);
        }
        LongStream seeds = Seeds.series(2, SEED_COUNT, seed -> seed <= MAX_SEED_COUNT && !missing.isEmpty());
        return SeedTests.withCoverage(
                SeedTests.of(seeds, this::run),
                () -> assertEquals(Set.of(), missing, "the fixed seeds do not reach these"));
    }

    private void run(long seed) {
        Consumer<String> trace = Seeds.isReplay() ? LoggerFactory.getLogger("simulation")::warn : _ -> {};
        BiConsumer<String, String> events = (kind, details) -> {
            missing.remove(kind);
            trace.accept(kind + " " + details);
        };
        try (SimulationLog log = new SimulationLog(Level.WARN, trace);
                PromotionTrial trial = new PromotionTrial(seed, events)) {
            trial.run();
            assertEquals(List.of(), log.takeErrors(), "logged");
        }
    }
}
