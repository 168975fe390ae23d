package io.epona.perf.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** The time for which the hypervisor has withheld this machine's CPUs. */
public final class StealTime {
    private static final long TICK_NS = 10_000_000;
    private static final int STEAL_COLUMN = 8;

    private StealTime() {}

    /** The total since boot, averaged over the CPUs; 0 except on Linux. */
    public static long totalNs() {
        try {
            return parse(Files.readString(Path.of("/proc/stat")));
        } catch (IOException e) {
            // This system has no /proc.
            return 0;
        }
    }

    static long parse(String stat) {
        String[] lines = stat.split("\n");
        String[] totals = lines[0].split(" +");
        long cpus =
                Arrays.stream(lines).filter(line -> line.matches("cpu\\d.*")).count();
        return totals.length > STEAL_COLUMN ? Long.parseLong(totals[STEAL_COLUMN]) * TICK_NS / Math.max(1, cpus) : 0;
    }
}
