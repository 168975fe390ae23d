package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import ch.qos.logback.classic.Level;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The real client against the real broker, under faults, on a virtual clock.
 *
 * <p>{@code -Depona.seed=n} runs one seed and writes its trace, {@code -Depona.minutes=n} runs fresh ones for so long,
 * {@code -Depona.firstSeed=n} chooses where those begin, and {@code -Depona.feature=NAME} enables a feature in every run.
 */
@Tag("slow")
class ClientBrokerSimulationTest {
    private static final Logger LOGGER = LoggerFactory.getLogger("simulation");
    private static final int SEED_COUNT = 100;
    private static final int MAX_SEED_COUNT = 400;
    private static final int SOAK_MINUTES = 60;

    /** The outcomes that applications must observe in some run of the fixed seeds. */
    private static final List<String> OUTCOMES = List.of(
            "send confirmed",
            "send RESOURCES_EXHAUSTED",
            "send SEND_TIMED_OUT",
            "send NOT_AUTHORIZED",
            "send OUTCOME_UNKNOWN",
            "async send confirmed",
            "async send RESOURCES_EXHAUSTED",
            "async send OUTCOME_UNKNOWN",
            "commit confirmed",
            "commit confirmed on a retry",
            "commit TRANSACTION_ROLLED_BACK",
            "commit OUTCOME_UNKNOWN",
            "acknowledge confirmed",
            "acknowledge OUTCOME_UNKNOWN",
            "individual acknowledge confirmed",
            "automatic acknowledgements confirmed",
            "rollback",
            "recover",
            "redelivery",
            "listener throws",
            "failover",
            "exception listener CONNECT_FAILED",
            "forgotten rejection",
            "forgotten producer",
            "xa one-phase commit XA_OK",
            "xa one-phase commit XA_RB",
            "xa prepare XA_RB",
            "xa commit XA_OK",
            "xa one-phase commit XAER_RMFAIL",
            "xa rollback XA_OK",
            "xa resume XA_OK",
            "xa join XA_OK",
            "xa recovery",
            "shard added",
            "slots moved",
            "shard drained",
            "move interrupted",
            "backup hold ended",
            "resolved in doubt");

    private final Set<String> occurred = new ConcurrentSkipListSet<>();
    private final Map<Long, Throwable> failures = new LinkedHashMap<>();

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void shouldKeepItsGuaranteesUnderEveryFault() throws IOException {
        Long single = Long.getLong("epona.seed");
        long minutes = Long.getLong("epona.minutes", Boolean.getBoolean("epona.soak") ? SOAK_MINUTES : 0);
        if (single != null) {
            replay(single);
        } else if (minutes > 0) {
            runFreshSeeds(minutes);
        } else {
            runSeeds(LongStream.iterate(1, this::isFixedSeed, seed -> seed + 1));
            assertNoFailures();
            assertEquals(List.of(), neverOccurred(), "the fixed seeds do not reach these");
        }
        assertNoFailures();
    }

    /** Any change of client or broker changes the runs, so a rare outcome may need a few more. */
    private boolean isFixedSeed(long seed) {
        return seed <= SEED_COUNT
                || seed <= MAX_SEED_COUNT
                        && failures.isEmpty()
                        && !neverOccurred().isEmpty();
    }

    private List<String> neverOccurred() {
        return Stream.of(List.of(Feature.values()), List.of(Fault.values()), Observer.CAUSES, OUTCOMES)
                .flatMap(kinds -> kinds.stream().map(Object::toString))
                .filter(kind -> !occurred.contains(kind))
                .toList();
    }

    @Test
    void shouldRepeatARunExactlyFromItsSeed() {
        try (SimulationLog log = new SimulationLog(Level.WARN, line -> {})) {
            for (long seed = 1; seed <= 4; seed++) {
                List<String> first = new ArrayList<>();
                List<String> second = new ArrayList<>();

                run(seed, log, first::add);
                run(seed, log, second::add);

                assertIterableEquals(first, second, "seed=" + seed);
            }
        }
    }

    private void replay(long seed) throws IOException {
        List<String> trace = Collections.synchronizedList(new ArrayList<>());
        try (SimulationLog log = new SimulationLog(Level.INFO, line -> trace.add("    " + line))) {
            run(seed, log, line -> {
                AsyncLogger.flush();
                trace.add(line);
            });
        }
        Path file = Files.write(Path.of("target", "simulation-" + seed + ".txt"), trace);
        LOGGER.warn("trace is written: file={}", file.toAbsolutePath());
    }

    private void runFreshSeeds(long minutes) {
        long first = Long.getLong("epona.firstSeed", new Random().nextLong(1L << 40));
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
        int count = runSeeds(LongStream.iterate(first, seed -> System.nanoTime() - endNs < 0, seed -> seed + 1));
        LOGGER.warn(
                "fresh seeds have run: first={} count={} failed={} minutes={}", first, count, failures.size(), minutes);
    }

    private int runSeeds(LongStream seeds) {
        int count = 0;
        try (SimulationLog log = new SimulationLog(Level.WARN, this::noteResolution)) {
            for (PrimitiveIterator.OfLong each = seeds.iterator(); each.hasNext(); count++) {
                run(each.nextLong(), log, line -> {});
            }
        }
        return count;
    }

    /** Most transactions in doubt are resolved before the end of their run, where only the log shows it. */
    private void noteResolution(String line) {
        if (line.contains("cross-shard transaction was not committed in time")) {
            occurred.add("resolved in doubt");
        }
    }

    private void run(long seed, SimulationLog log, Consumer<String> trace) {
        log.setHealthy(Scenario.isHealthy(seed));
        try (Simulation simulation = new Simulation(seed, trace, occurred)) {
            simulation.run();
            log.takeErrors().forEach(error -> failures.putIfAbsent(seed, new AssertionError("logged: " + error)));
        } catch (RuntimeException | AssertionError e) {
            failures.putIfAbsent(seed, e);
        }
        log.takeErrors();
        if (failures.containsKey(seed)) {
            LOGGER.warn("{}", summary(seed));
        }
    }

    private String summary(long seed) {
        String feature = System.getProperty("epona.feature");
        return "rerun with -Depona.seed=" + seed + (feature == null ? "" : " -Depona.feature=" + feature) + ": "
                + failures.get(seed).toString().lines().findFirst().orElseThrow();
    }

    private void assertNoFailures() {
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.keySet().stream().map(this::summary).collect(Collectors.joining("\n")),
                    failures.values().iterator().next());
        }
    }
}
