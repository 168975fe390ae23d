package io.epona.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the CPU time of this JVM and its descendants since its construction. Thread-safe.
 *
 * <p>Linux adds a child's time to its parent's when it is reaped, but that misses orphans, such as the processes of a
 * container that is killed. Sampling sees those, but misses short processes. The meter reports the greater of the two
 * sums.
 */
final class CpuMeter {
    /** The unit of {@code /proc}, whatever the kernel's own tick. */
    private static final long TICK_MS = 10;
    /** The index of {@code cutime} after the command's name; {@code cstime} follows. */
    private static final int REAPED_FIELD = 13;

    private final Map<ProcessHandle, Long> sampledMs = new HashMap<>();
    private final long sampledAtStartMs;
    private final long accountedAtStartMs;

    CpuMeter() {
        accountedAtStartMs = sample();
        sampledAtStartMs = sampledSumMs();
    }

    /**
     * Call about once a second. Returns what the kernel has accounted to the living processes and their reaped
     * children.
     */
    synchronized long sample() {
        List<ProcessHandle> descendants = TestChildProcesses.list();
        return sample(ProcessHandle.current())
                + descendants.stream().mapToLong(this::sample).sum();
    }

    synchronized long elapsedMs() {
        long accountedMs = sample() - accountedAtStartMs;
        return Math.max(accountedMs, sampledSumMs() - sampledAtStartMs);
    }

    private long sample(ProcessHandle process) {
        long ownMs = process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
        sampledMs.merge(process, ownMs, Math::max);
        return ownMs + reapedMs(process);
    }

    private long sampledSumMs() {
        return sampledMs.values().stream().mapToLong(Long::longValue).sum();
    }

    /** 0 if the process has ended, or on another system than Linux. */
    private static long reapedMs(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
            return fields.length <= REAPED_FIELD + 1
                    ? 0
                    : TICK_MS * (Long.parseLong(fields[REAPED_FIELD]) + Long.parseLong(fields[REAPED_FIELD + 1]));
        } catch (IOException e) {
            return 0;
        }
    }
}
