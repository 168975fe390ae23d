package io.epona.perf.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the CPU time of this process, which runs the clients, and of the broker's processes.
 *
 * @param brokers the broker's processes; empty if the harness did not start it
 */
public record CpuMeter(List<ProcessHandle> brokers) {
    /** Linux truncates the names of HotSpot's compiler threads. */
    private static final Pattern COMPILER_THREAD = Pattern.compile("\\(C[12] CompilerThre\\)");

    /** User and system time of all of the broker's processes that are alive. */
    public long brokerNs() {
        return brokers.stream().mapToLong(CpuMeter::cpuNs).sum();
    }

    /** User and system time of this process. */
    public long clientNs() {
        return cpuNs(ProcessHandle.current());
    }

    /** The CPU time of the JIT compiler threads in all processes; 0 except on Linux. */
    public long compilerNs() {
        return compilerNs(ProcessHandle.current())
                + brokers.stream().mapToLong(CpuMeter::compilerNs).sum();
    }

    private static long cpuNs(ProcessHandle process) {
        return process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    }

    private static long compilerNs(ProcessHandle process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return threads.mapToLong(CpuMeter::compilerNs).sum();
        } catch (IOException | UncheckedIOException _) {
            // The process has exited, or this system has no /proc.
            return 0;
        }
    }

    private static long compilerNs(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            return COMPILER_THREAD.matcher(stat).find() ? ProcessResourceUsage.cpuNs(stat) : 0;
        } catch (IOException _) {
            // The thread has exited.
            return 0;
        }
    }
}
