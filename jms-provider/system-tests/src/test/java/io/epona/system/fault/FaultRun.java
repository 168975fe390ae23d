package io.epona.system.fault;

import io.epona.system.fault.Fault.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process of {@link ClusterFaultSystemTest}: runs rounds until one fails or the time is up. */
final class FaultRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(FaultRun.class);

    private FaultRun() {}

    /** @param arguments the directory for logs and data, and the {@link Needs} that this process meets */
    public static void main(String... arguments) throws Exception {
        Needs available = Needs.valueOf(arguments[1]);
        if (available != Needs.PROCESSES) {
            SystemCommands.run("ip", "link", "set", "lo", "up");
            // The nodes' shared memory ends with the namespace, however this process ends.
            SystemCommands.run("mount", "-t", "tmpfs", "epona", "/dev/shm");
        }
        FaultSettings settings = FaultSettings.ofSystem();
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(settings.minutes());
        BooleanSupplier hasTime = () -> settings.minutes() == 0 || System.nanoTime() - endNs < 0;
        FaultTable table = new FaultTable();
        long seed = settings.seed();
        try {
            do {
                seed = FaultModelRun.nextSeed(seed);
                Path directory = Files.createDirectory(Path.of(arguments[0], "seed-" + seed));
                FaultLogClock.print("round starts: " + settings.replay(seed));
                new FaultRound(settings, seed, directory, available).run(table, hasTime);
                if (!FaultSettings.KEEPS_LOGS) {
                    SystemCommands.deleteTree(directory);
                }
                seed++;
            } while (settings.minutes() > 0 && hasTime.getAsBoolean());
        } catch (Exception | AssertionError e) {
            LOGGER.error("round FAILED", e);
            table.print();
            FaultLogClock.print("round FAILED, rerun with " + settings.replay(seed));
            // The clients of that round are still running.
            System.exit(1);
        }
        table.print();
    }
}
