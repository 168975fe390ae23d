package io.epona.perf.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The CPU time of the whole machine since boot, summed over its CPUs. All is 0 except on Linux.
 *
 * @param processNs the time for which processes ran
 * @param idleNs the time for which a CPU had nothing to run
 * @param stealNs the time that the hypervisor withheld
 * @param totalNs all of these, and interrupts
 */
public record MachineCpuTime(long processNs, long idleNs, long stealNs, long totalNs, int cpus) {
    private static final long TICK_NS = 10_000_000;
    /** User, nice, system, idle, I/O wait, two kinds of interrupts, and steal. */
    private static final int COLUMNS = 8;
    /** With less idle time than this, threads often wait for a CPU. */
    private static final double SPARE_SHARE = 0.1;

    /** Reads the present totals. */
    public static MachineCpuTime read() {
        try {
            return parse(Files.readString(Path.of("/proc/stat")));
        } catch (IOException _) {
            // This system has no /proc.
            return new MachineCpuTime(0, 0, 0, 0, 1);
        }
    }

    static MachineCpuTime parse(String stat) {
        String[] lines = stat.split("\n");
        long[] ns = Arrays.copyOf(
                Arrays.stream(lines[0].split(" +"))
                        .skip(1)
                        .mapToLong(ticks -> Long.parseLong(ticks) * TICK_NS)
                        .toArray(),
                COLUMNS);
        int cpus = (int)
                Arrays.stream(lines).filter(line -> line.matches("cpu\\d.*")).count();
        return new MachineCpuTime(
                ns[0] + ns[1] + ns[2],
                ns[3] + ns[4],
                ns[COLUMNS - 1],
                Arrays.stream(ns).sum(),
                Math.max(1, cpus));
    }

    /** The steal time, averaged over the CPUs. */
    public long stealPerCpuNs() {
        return stealNs / cpus;
    }

    /**
     * The share of the CPU time that other processes took; 0 if the machine had time to spare.
     *
     * @param ownNs the CPU time of the measured processes since the earlier reading
     */
    public double foreignShareSince(MachineCpuTime earlier, long ownNs) {
        double elapsedNs = totalNs - earlier.totalNs;
        boolean isSaturated = idleNs - earlier.idleNs < SPARE_SHARE * elapsedNs;
        return isSaturated ? Math.max(0, processNs - earlier.processNs - ownNs) / elapsedNs : 0;
    }
}
