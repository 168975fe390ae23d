package io.epona.perf.isolation;

import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkProgressListener.Tick;
import io.epona.perf.load.DestinationPreloader;
import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.load.RawMeasurements;
import io.epona.perf.machine.ProcessFreeze;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ReflectiveEponaAdmin;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;

/**
 * Measures a bystander with one key on one of two shards, while the other shard is frozen or hands over its backlog.
 * Each measurement is idle for its first seconds, and then disturbed. Not thread-safe.
 */
public final class ShardIsolationBenchmark {
    /** The first group of a workload. */
    private static final String BYSTANDER_GROUP = "group-0";

    private static final int BACKLOG_GROUPS = 1024;
    private static final int BACKLOG_BODY_SIZE = 100;
    private static final int DIGITS = 3;
    private static final double NS_PER_MS = 1e6;
    private static final double NS_PER_S = 1e9;

    private final BenchmarkTarget target;
    private final ReflectiveEponaAdmin admin;
    private final int idleS;
    private final int bystanderShard;
    private final Map<String, Object> figures = new LinkedHashMap<>();
    private int measurements;
    private boolean isVerified = true;

    /** @param target two empty shards, over which all queues are partitioned */
    public ShardIsolationBenchmark(BenchmarkTarget target, ReflectiveEponaAdmin admin, int idleS) throws Exception {
        this.target = target;
        this.admin = admin;
        this.idleS = idleS;
        fill("perf_probe", 1);
        bystanderShard = admin.messageCounts().indexOf(1L);
    }

    /** Freezes the other shard for the rest of the workload's measurement. */
    public void freeze(BenchmarkWorkload workload) throws Exception {
        ProcessHandle other = target.processes().get(1 - bystanderShard);
        CountDownLatch measured = new CountDownLatch(1);
        Phases phases = run("frozen", workload, measured, new FutureTask<>(() -> {
            ProcessFreeze freeze = new ProcessFreeze(other);
            try (freeze) {
                measured.await();
            }
            return null;
        }));
        figures.put("frozen: rate against idle", phases.disturbed.ratePerS() / phases.idle.ratePerS());
    }

    /** Queues about this many messages on each shard, and moves those of the other one to the bystander's. */
    public void move(BenchmarkWorkload workload, long backlog) throws Exception {
        fill("perf_backlog", 2 * backlog);
        List<Long> before = admin.messageCounts();
        FutureTask<Double> move = new FutureTask<>(() -> {
            long startNs = System.nanoTime();
            admin.moveQueues(List.of(bystanderShard));
            return (System.nanoTime() - startNs) / NS_PER_S;
        });
        Phases phases = run("move", workload, new CountDownLatch(1), move);
        figures.put("move: p99 against idle", phases.disturbed.latencyMs(99) / phases.idle.latencyMs(99));
        figures.put("move: messages", (double) before.get(1 - bystanderShard));
        figures.put("move: duration, s", move.get());
        isVerified &= admin.messageCounts().get(bystanderShard) == before.get(0) + before.get(1);
    }

    /** The figures so far, by names that include the unit. */
    public Map<String, Object> figures() {
        return figures;
    }

    /** Whether the bystander has received each message once and in order, and the backlog has arrived whole. */
    public boolean isVerified() {
        return isVerified;
    }

    private void fill(String queue, long count) throws Exception {
        DestinationPreloader.fill(
                target.connector(false),
                session -> session.createQueue(queue),
                (session, number) -> {
                    Message message = IsolationClients.message(session, BACKLOG_BODY_SIZE);
                    message.setStringProperty(
                            "JMSXGroupID", number == 0 ? BYSTANDER_GROUP : "key-" + number % BACKLOG_GROUPS);
                    return message;
                },
                count,
                0);
    }

    private Phases run(String row, BenchmarkWorkload workload, CountDownLatch measured, FutureTask<?> disturbance)
            throws Exception {
        Phases phases = new Phases(disturbance, measured);
        RawMeasurements result;
        try {
            result = new LoadMeasurement(target.driver(workload), workload, ++measurements, List.of(), phases).run();
        } finally {
            measured.countDown();
        }
        if (phases.disturbed.seconds == 0) {
            throw new IllegalStateException("the run ended before its disturbance: row=" + row + " check="
                    + result.deliveryCheck().text());
        }
        disturbance.get();
        isVerified &= result.deliveryCheck().isGood();
        phases.idle.report(row + ": idle");
        phases.disturbed.report(row + ": disturbed");
        return phases;
    }

    /** Starts the disturbance after the idle seconds, and counts each second in which it runs as disturbed. */
    private final class Phases implements BenchmarkProgressListener {
        private final Phase idle = new Phase();
        private final Phase disturbed = new Phase();
        private final FutureTask<?> disturbance;
        private final CountDownLatch measured;
        private boolean hasEnded;

        Phases(FutureTask<?> disturbance, CountDownLatch measured) {
            this.disturbance = disturbance;
            this.measured = measured;
        }

        @Override
        public void onTick(Tick tick) {
            if (tick.stage() == Stage.DRAINING) {
                measured.countDown();
            } else if (tick.stage() == Stage.MEASURING && idle.seconds < idleS) {
                idle.add(tick);
                if (idle.seconds == idleS) {
                    Thread thread = new Thread(disturbance, "perf-disturbance");
                    thread.setDaemon(true);
                    thread.start();
                }
            } else if (tick.stage() == Stage.MEASURING && !hasEnded) {
                disturbed.add(tick);
                hasEnded = disturbance.isDone();
            }
        }
    }

    private final class Phase {
        private final Histogram latencies = new Histogram(DIGITS);
        private double received;
        private int seconds;

        void add(BenchmarkProgressListener.Tick tick) {
            latencies.add(tick.deliveries());
            received += tick.receivedPerS();
            seconds++;
        }

        double ratePerS() {
            return received / seconds;
        }

        double latencyMs(double percentile) {
            return latencies.getValueAtPercentile(percentile) / NS_PER_MS;
        }

        void report(String name) {
            figures.put(name + " received/s", ratePerS());
            figures.put(name + " p99, ms", latencyMs(99));
            figures.put(name + " maximum, ms", latencyMs(100));
        }
    }
}
