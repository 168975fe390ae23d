package io.epona.perf.machine;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits each of some groups of processes to a share of a core, without the privileges that a cgroup needs. Each group
 * has a token bucket of CPU time, and is suspended with SIGSTOP while that is empty. The threads of a JVM's JIT
 * compiler are exempt: at a small share, they would spread the warm-up over minutes. Requires Linux. Not thread-safe.
 */
public final class CpuLimiter implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /**
     * For how long a process may save its quota. A producer that waits for one suspended shard starves the others,
     * which must be able to catch up.
     */
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /**
     * Sends signals without a fork for each, and resumes the processes when its input ends, also if the harness dies.
     */
    private static final String SIGNALLER =
            "trap '' INT TERM HUP; while read -r signal pid; do kill -$signal $pid; done; kill -CONT $0";

    private final double cores;
    private final List<Bucket> buckets;
    private final Process signaller;
    private final Thread thread = new Thread(this::run, "perf-cpu-limit");
    private volatile boolean isClosed;
    private IOException failure;

    /** Limits each process to {@code cores}. */
    public static CpuLimiter each(List<ProcessHandle> processes, double cores) throws IOException {
        return new CpuLimiter(processes.stream().map(List::of).toList(), cores);
    }

    /** Limits the sum of the processes to {@code cores}, and suspends them together. */
    public static CpuLimiter together(List<ProcessHandle> processes, double cores) throws IOException {
        return new CpuLimiter(List.of(processes), cores);
    }

    private CpuLimiter(List<List<ProcessHandle>> groups, double cores) throws IOException {
        this.cores = cores;
        thread.setDaemon(true);
        buckets = groups.stream().map(Bucket::new).toList();
        String pids = buckets.stream().flatMap(bucket -> bucket.pids.stream()).collect(Collectors.joining(" "));
        signaller = new ProcessBuilder("sh", "-c", SIGNALLER, pids)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Enforces the limit from now until {@link #close}. Further calls do nothing. */
    public void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    private void run() {
        try (Writer signals = signaller.outputWriter(StandardCharsets.US_ASCII)) {
            for (Bucket bucket : buckets) {
                bucket.findCompilers();
                bucket.usedNs = bucket.readUsedNs();
            }
            long lastNs = System.nanoTime();
            while (!isClosed) {
                LockSupport.parkNanos(POLL_NS);
                long nowNs = System.nanoTime();
                for (Bucket bucket : buckets) {
                    bucket.update(nowNs - lastNs, signals);
                }
                signals.flush();
                lastNs = nowNs;
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /**
     * Resumes the processes.
     *
     * @throws IOException if the limit was not enforced until now
     */
    @Override
    public void close() throws IOException {
        isClosed = true;
        try {
            thread.join();
            signaller.getOutputStream().close();
            signaller.waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        if (failure != null) {
            throw new IOException("cannot limit the CPU time: problem=" + failure, failure);
        }
    }

    /** The account of one group. Confined to the limiter's thread. */
    private final class Bucket {
        private final List<String> pids;
        /** The CPU time of each compiler thread, by its directory. */
        private final Map<Path, Long> compilersNs = new HashMap<>();

        private long usedNs;
        private double balanceNs;
        private boolean isSuspended;

        Bucket(List<ProcessHandle> group) {
            pids = group.stream().map(process -> Long.toString(process.pid())).toList();
        }

        void findCompilers() throws IOException {
            for (String pid : pids) {
                try (Stream<Path> threads = Files.list(Path.of("/proc", pid, "task"))) {
                    threads.filter(thread -> readThread(thread).contains(" CompilerThre)"))
                            .forEach(thread -> compilersNs.put(thread, 0L));
                }
            }
        }

        /** Empty once the thread has ended. */
        private static String readThread(Path thread) {
            try {
                return Files.readString(thread.resolve("stat"));
            } catch (IOException _) {
                return "";
            }
        }

        long readUsedNs() throws IOException {
            compilersNs.replaceAll((thread, lastNs) -> {
                String stat = readThread(thread);
                return stat.isEmpty() ? lastNs : ProcessResourceUsage.cpuNs(stat);
            });
            long totalNs = 0;
            for (String pid : pids) {
                totalNs += ProcessResourceUsage.cpuNs(Files.readString(Path.of("/proc", pid, "stat")));
            }
            return totalNs
                    - compilersNs.values().stream().mapToLong(Long::longValue).sum();
        }

        void update(long elapsedNs, Writer signals) throws IOException {
            long nowUsedNs = readUsedNs();
            balanceNs = Math.min(cores * BURST_NS, balanceNs + cores * elapsedNs - (nowUsedNs - usedNs));
            usedNs = nowUsedNs;
            if (isSuspended != balanceNs < 0) {
                isSuspended = !isSuspended;
                signals.write((isSuspended ? "STOP " : "CONT ") + String.join(" ", pids) + "\n");
            }
        }
    }
}
