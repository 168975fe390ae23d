package io.epona.system.fault;

import io.epona.system.fault.Fault.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process of {@link ClusterFaultSystemTest}: runs rounds until one fails or the time is up. */
final class FaultTrial {
    private static final Logger LOGGER = LoggerFactory.getLogger(FaultTrial.class);

    private final FaultSettings settings = FaultSettings.ofSystem();
    private final long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(settings.minutes());
    private final FaultTable table = new FaultTable();
    private final Map<OverlapMode, OverlapTotals> totals = new EnumMap<>(OverlapMode.class);
    private final Path root;
    private final Needs available;

    @FunctionalInterface
    private interface Faults {
        void inject(FaultRound round) throws Exception;
    }

    private FaultTrial(Path root, Needs available) {
        this.root = root;
        this.available = available;
    }

    /** @param arguments the directory for logs and data, and the {@link Needs} that this process meets */
    public static void main(String... arguments) throws Exception {
        Needs available = Needs.valueOf(arguments[1]);
        TrialProcess.begin(available != Needs.PROCESSES);
        new FaultTrial(Path.of(arguments[0]), available).run();
    }

    private void run() {
        long seed = settings.seed();
        do {
            if (settings.hasSingleFaults()) {
                seed = FaultModelTrial.nextSeed(seed);
                runRound("seed-", seed, settings.replay(seed), round -> round.runSingle(table, this::hasTime));
            }
            if (settings.hasOverlap()) {
                runRound(
                        "overlap-",
                        seed,
                        settings.replayOverlap(seed),
                        round -> round.runOverlapping(totals, this::hasTime));
            }
            seed++;
        } while (settings.minutes() > 0 && hasTime());
        printResults();
    }

    private boolean hasTime() {
        return settings.minutes() == 0 || System.nanoTime() - endNs < 0;
    }

    /** Exits if the round fails. */
    private void runRound(String prefix, long seed, String replay, Faults faults) {
        try {
            Path directory = Files.createDirectory(root.resolve(prefix + seed));
            FaultLogClock.print("round starts: " + replay);
            faults.inject(new FaultRound(settings, seed, directory, available));
            if (!FaultSettings.KEEPS_LOGS) {
                SystemCommands.deleteTree(directory);
            }
        } catch (Exception | AssertionError e) {
            LOGGER.error("round FAILED", e);
            printResults();
            FaultLogClock.print("round FAILED, rerun with " + replay);
            // The clients of that round are still running.
            System.exit(1);
        }
    }

    private void printResults() {
        if (settings.hasSingleFaults()) {
            table.print();
        }
        totals.forEach((mode, ofMode) -> FaultLogClock.print("overlap " + mode.label() + ": " + ofMode));
    }
}
