package io.epona.cluster;

import io.epona.broker.replica.BatchId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;

/**
 * Benchmarks replication between three nodes without brokers, which is the upper bound for an Epona cluster. Arguments:
 * an empty directory, the number of 1 KiB messages proposed before the first is committed, and the seconds to measure,
 * after a warm-up of the same length.
 */
final class ConsensusBenchmark implements AutoCloseable {
    private static final int NODES = 3;
    private static final int MESSAGE_LENGTH = 1024;
    private static final double NS_IN_MS = 1e6;
    private static final double NS_IN_S = 1e9;
    private static final int PERCENT = 100;
    private static final int P50 = 50;
    private static final int P99 = 99;

    private final List<AeronAgreement> nodes = new ArrayList<>();
    private final List<Counter> counters = new ArrayList<>();
    private long sequence;
    private long proposed;

    private ConsensusBenchmark(Path directory) throws Exception {
        List<ClusterMember> members = LoopbackMembers.create(NODES);
        ExecutorService starts = Executors.newFixedThreadPool(NODES);
        List<Future<?>> started = new ArrayList<>();
        for (int number = 0; number < NODES; number++) {
            Path own = directory.resolve("node" + number);
            AeronAgreement node = new AeronAgreement(new ClusterSettings(
                    number, members, own.resolve("cluster"), ClusterSettings.MIN_LOG_LENGTH, 1_000));
            Counter counter = new Counter();
            nodes.add(node);
            counters.add(counter);
            started.add(starts.submit(() -> join(node, counter, own.resolve("journal"))));
        }
        starts.shutdown();
        for (Future<?> each : started) {
            each.get();
        }
    }

    private static Void join(AeronAgreement node, Counter counter, Path journal) throws IOException {
        node.admit(Files.createDirectories(journal));
        node.join(counter, 0);
        return null;
    }

    /** Counts committed messages. */
    private static final class Counter extends RecordingNode {
        private volatile long count;

        @Override
        public void onBatch(BatchId batchId, DirectBuffer batch, int offset, int length, long logPosition) {
            count += length / MESSAGE_LENGTH;
        }
    }

    private int leader() {
        while (true) {
            for (int number = 0; number < NODES; number++) {
                if (counters.get(number).ledTerm >= 0) {
                    return number;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Keeps the in-flight window full, as a broker does. */
    private void measure(int window, int seconds, boolean isShown) {
        AeronAgreement node = nodes.get(leader());
        Counter counter = counters.get(leader());
        long start = counter.count;
        long startNs = System.nanoTime();
        long endNs = startNs + TimeUnit.SECONDS.toNanos(seconds);
        List<Long> tookNs = new ArrayList<>();
        while (System.nanoTime() < endNs) {
            int free = (int) (window - (proposed - counter.count));
            long nowNs = System.nanoTime();
            node.propose(new BatchId(counter.ledTerm, ++sequence), new byte[free * MESSAGE_LENGTH]);
            proposed += free;
            while (proposed - counter.count == window) {
                LockSupport.parkNanos(1);
            }
            tookNs.add(System.nanoTime() - nowNs);
        }
        if (isShown) {
            long[] sorted = tookNs.stream().mapToLong(Long::longValue).sorted().toArray();
            System.out.printf(
                    Locale.ROOT,
                    "window=%d agreedPerSecond=%.0f firstAgreedMs: p50=%.2f p99=%.2f%n",
                    window,
                    (counter.count - start) * NS_IN_S / (System.nanoTime() - startNs),
                    percentile(sorted, P50),
                    percentile(sorted, P99));
        }
    }

    private static double percentile(long[] sorted, int percent) {
        return sorted[sorted.length * percent / PERCENT] / NS_IN_MS;
    }

    @Override
    public void close() {
        nodes.forEach(AeronAgreement::close);
    }

    public static void main(String[] arguments) throws Exception {
        int seconds = Integer.parseInt(arguments[2]);
        try (ConsensusBenchmark figures = new ConsensusBenchmark(Path.of(arguments[0]))) {
            int window = Integer.parseInt(arguments[1]);
            figures.measure(window, seconds, false);
            figures.measure(window, seconds, true);
        }
    }
}
