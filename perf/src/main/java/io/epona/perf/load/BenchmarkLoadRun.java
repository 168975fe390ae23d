package io.epona.perf.load;

import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkThroughputMeter.Reading;
import io.epona.perf.provider.BenchmarkConnectionSupplier;
import io.epona.perf.result.BenchmarkThroughput;
import io.epona.perf.workload.BenchmarkDurationSettings;
import io.epona.perf.workload.BenchmarkProducerSettings;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a workload once against one provider: connects the clients, warms up, measures, drains, and verifies. Single-use
 * and not thread-safe.
 */
public final class BenchmarkLoadRun {
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PRODUCER_LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    /** How long to wait for duplicates after all expected messages have arrived. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** In-flight limit during the fast warm-up. It is small so that the schedule starts without a backlog. */
    private static final long FAST_WARM_UP_IN_FLIGHT_LIMIT = 1_000;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final BenchmarkWorkload workload;
    private final BenchmarkProgressListener watcher;
    private final BenchmarkErrorCollector faults = new BenchmarkErrorCollector();
    private final BenchmarkClients clients;
    private final BenchmarkInFlightLimiter flow;

    private final BenchmarkLatencyRecorder latencies = new BenchmarkLatencyRecorder();
    private BenchmarkThroughputMeter meter;
    private Reading start;
    private Reading end;
    private double drainedPerS;

    /**
     * Creates a run in which producers and consumers use the same connector.
     *
     * @param connector must create XA connections if the workload uses XA
     * @param number distinguishes this run's messages and destinations from those of other runs
     * @param watcher receives progress once per second
     */
    public BenchmarkLoadRun(
            BenchmarkConnectionSupplier connector,
            BenchmarkWorkload workload,
            int number,
            BenchmarkProgressListener watcher) {
        this(connector, connector, workload, number, watcher);
    }

    /**
     * Creates a run in which consumers use a separate connector.
     *
     * @param connector creates the producers' connections
     * @param consumerConnector creates the consumers' connections
     * @param number as above
     * @param watcher as above
     */
    public BenchmarkLoadRun(
            BenchmarkConnectionSupplier connector,
            BenchmarkConnectionSupplier consumerConnector,
            BenchmarkWorkload workload,
            int number,
            BenchmarkProgressListener watcher) {
        this.workload = workload;
        this.watcher = watcher;
        BenchmarkRunContext scope = new BenchmarkRunContext(workload, number, "perf_" + Integer.toHexString(number));
        clients = new BenchmarkClients(connector, consumerConnector, scope, faults);
        int limit = workload.span().isBacklog() ? 0 : workload.sending().inFlightLimit();
        flow = new BenchmarkInFlightLimiter(
                limit, workload.deliveriesPerMessage(), clients.ledgers(), clients.receipts());
    }

    /**
     * Runs the workload and returns once all clients are closed. An exception in a producer or consumer thread stops
     * the run and is reported in the outcome.
     *
     * @throws JMSException if the provider is unreachable or rejects an operation that the workload needs
     */
    public BenchmarkRawMeasurements run() throws JMSException, InterruptedException {
        BenchmarkDurationSettings span = workload.span();
        try (clients) {
            if (!span.isBacklog()) {
                clients.startConsumers(latencies);
            }
            clients.openProducers(latencies, flow);
            // Connecting thousands of consumers is slow, so start the clock only once all are connected.
            long firstNs = System.nanoTime() + HEAD_START_NS;
            produce(firstNs, firstNs + TimeUnit.MILLISECONDS.toNanos(span.warmupMs()));
            drain();
        }
        // Include the latencies recorded since the last tick.
        meter.tick(Stage.DRAINING);
        return new BenchmarkRawMeasurements(
                rates(),
                latencies.allSends(),
                latencies.allDeliveries(),
                new BenchmarkDeliveryVerifier(workload, clients.ledgers(), clients.receipts()).verify(faults.texts()));
    }

    private void produce(long firstNs, long measuredNs) throws InterruptedException {
        long endNs = measuredNs + TimeUnit.MILLISECONDS.toNanos(workload.span().durationMs());
        latencies.measure(measuredNs, endNs);
        meter = new BenchmarkThroughputMeter(clients, latencies, flow, watcher, firstNs);
        List<BenchmarkProducer> producers = clients.producers();
        CountDownLatch left = new CountDownLatch(producers.size());
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < producers.size(); i++) {
            BenchmarkProducer producer = producers.get(i);
            BenchmarkSendPacer pace = scheduleFor(i, firstNs, measuredNs);
            Thread thread = new Thread(() -> send(producer, pace, endNs, left), "perf-producer-" + i);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
        watch(measuredNs, endNs, left);
        if (left.getCount() > 0) {
            threads.forEach(Thread::interrupt);
            if (!left.await(PRODUCER_LIMIT_NS, TimeUnit.NANOSECONDS)) {
                faults.add("run", new JMSException("producers did not stop: count=" + left.getCount()));
            }
        }
    }

    private BenchmarkSendPacer scheduleFor(int producer, long firstNs, long measuredNs) {
        BenchmarkProducerSettings sending = workload.sending();
        if (!sending.isOpenLoop()) {
            return BenchmarkSendPacer.closedLoop(firstNs);
        }
        long scheduledNs = canWarmUpFast() ? firstNs + (measuredNs - firstNs) / 2 : firstNs;
        double ratePerS = sending.ratePerS() / sending.producers();
        // Stagger the producers so that they do not all send at the same instant.
        long offsetNs = (long) (producer * 1e9 / sending.ratePerS());
        BenchmarkSendPacer schedule = BenchmarkSendPacer.openLoop(scheduledNs + offsetNs, measuredNs, ratePerS);
        return BenchmarkSendPacer.switchingAt(scheduledNs, fastWarmUp(firstNs), schedule);
    }

    /** Extra warm-up messages are not possible without consumers or with a fixed message count. */
    private boolean canWarmUpFast() {
        return !workload.span().isBacklog() && workload.span().messageLimit() == 0;
    }

    /**
     * The JIT compiles code after a few thousand calls. At a low rate, compilation would continue throughout the
     * measurement, so the warm-up starts at the provider's maximum rate.
     */
    private BenchmarkSendPacer fastWarmUp(long firstNs) {
        BenchmarkSendPacer closedLoop = BenchmarkSendPacer.closedLoop(firstNs);
        return () -> {
            flow.awaitBelow(FAST_WARM_UP_IN_FLIGHT_LIMIT);
            return closedLoop.awaitNext();
        };
    }

    private void send(BenchmarkProducer producer, BenchmarkSendPacer pace, long endNs, CountDownLatch left) {
        try {
            producer.run(pace, endNs);
        } catch (JMSException | InterruptedException | RuntimeException e) {
            faults.add("producer", e);
        } finally {
            left.countDown();
        }
    }

    /** Emits ticks until all producers have finished, a client has failed, or the producers are long overdue. */
    private void watch(long measuredNs, long endNs, CountDownLatch left) throws InterruptedException {
        start = meter.read();
        boolean isMeasuring = false;
        long limitNs = endNs + PRODUCER_LIMIT_NS;
        while (true) {
            long nowNs = System.nanoTime();
            if (!isMeasuring && nowNs - measuredNs >= 0) {
                start = meter.read();
                isMeasuring = true;
            }
            if (end == null && nowNs - endNs >= 0) {
                end = meter.read();
            }
            if (nowNs - meter.nextTickNs() >= 0) {
                meter.tick(isMeasuring ? Stage.MEASURING : Stage.WARM_UP);
            }
            if (nowNs - limitNs >= 0 || !faults.isEmpty()) {
                break;
            }
            long nextNs = Math.min(meter.nextTickNs(), end == null ? isMeasuring ? endNs : measuredNs : limitNs);
            if (left.await(Math.max(1, nextNs - nowNs), TimeUnit.NANOSECONDS)) {
                break;
            }
        }
        if (end == null) {
            end = meter.read();
        }
    }

    /** Waits until all sent messages have arrived, or none has arrived for the drain timeout. */
    private void drain() throws JMSException {
        boolean isBacklog = workload.span().isBacklog();
        // A watcher may have disconnected consumers. This tick tells it to let them finish.
        meter.tick(Stage.DRAINING);
        Reading first = meter.read();
        if (isBacklog) {
            // Record no latencies: the age of a backlog message is meaningless.
            clients.startConsumers(null);
        }
        long drainTimeoutNs = TimeUnit.MILLISECONDS.toNanos(workload.span().drainMs());
        Reading last = first;
        boolean isComplete = false;
        while (System.nanoTime() - last.atNs() < (isComplete ? LINGER_NS : drainTimeoutNs)) {
            LockSupport.parkNanos(POLL_NS);
            if (System.nanoTime() - meter.nextTickNs() >= 0) {
                meter.tick(Stage.DRAINING);
            }
            Reading now = meter.read();
            if (now.received() != last.received()) {
                last = now;
                isComplete = now.received() >= clients.expectedCount();
            } else if (!isComplete && now.received() >= clients.expectedCount()) {
                isComplete = true;
            }
            if (!faults.isEmpty()) {
                break;
            }
        }
        drainedPerS = isBacklog ? last.receivedPerS(first) : 0;
    }

    private BenchmarkThroughput rates() {
        return new BenchmarkThroughput(
                workload.sending().ratePerS(), sentPerS(), end.receivedPerS(start), drainedPerS, end.seconds(start));
    }

    private double sentPerS() {
        if (!workload.sending().isOpenLoop() || workload.span().messageLimit() > 0) {
            return end.sentPerS(start);
        }
        // Count by intended send time, so that a transaction still open at the end of the interval does not count as
        // late.
        return latencies.allSends().getTotalCount() * 1e3 / workload.span().durationMs();
    }
}
