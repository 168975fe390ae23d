package io.epona.perf.load;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkProgressListener.Tick;
import io.epona.perf.load.ThroughputMeter.Reading;
import io.epona.perf.machine.CpuMeter;
import io.epona.perf.machine.MachineCpuTime;
import io.epona.perf.result.CpuCost;
import io.epona.perf.result.Throughput;
import io.epona.perf.result.WarmUpResult;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.ProducerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Runs a workload once against one provider: connects the clients, warms up, measures, drains, and verifies. Single-use
 * and not thread-safe.
 */
public final class LoadMeasurement {
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PRODUCER_LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    /** How long to wait for duplicates after all expected messages have arrived. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** In-flight limit during the fast warm-up. It is small so that the schedule starts without a backlog. */
    private static final long FAST_WARM_UP_IN_FLIGHT_LIMIT = 1_000;

    private static final long QUIET_QUEUE_LIMIT_MINUTES = 10;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final BenchmarkWorkload workload;
    private final BenchmarkProgressListener listener;
    private final ErrorCollector errors = new ErrorCollector();
    private final BenchmarkClients clients;
    private final InFlightLimiter limiter;

    private final MeasurementContext context;
    private final CpuMeter cpu;
    private final Timeline timeline;
    private final LatencyRecorder latencies;
    private final WarmUp warmUp;
    private final StealMonitor steal;
    /** A measurement on the quiet queue follows the timeline of the main measurement, and never sends at full speed. */
    private final boolean isQuietQueue;

    private ThroughputMeter meter;
    private Boundary start;
    private Boundary end;
    private double drainedPerS;

    /** The counters and CPU times at one end of the measured interval. */
    private record Boundary(Reading counts, long brokerCpuNs, long clientCpuNs, MachineCpuTime machine) {}

    /**
     * @param number distinguishes this measurement's messages and destinations from those of other measurements
     * @param brokers the broker's processes; empty if the harness did not start it
     * @param listener receives progress once per second
     */
    public LoadMeasurement(
            BenchmarkDriver driver,
            BenchmarkWorkload workload,
            int number,
            List<ProcessHandle> brokers,
            BenchmarkProgressListener listener) {
        this(driver, new MeasurementContext(workload, number), new CpuMeter(brokers), listener, new Timeline(), false);
    }

    private LoadMeasurement(
            BenchmarkDriver driver,
            MeasurementContext context,
            CpuMeter cpu,
            BenchmarkProgressListener listener,
            Timeline timeline,
            boolean isQuietQueue) {
        this.context = context;
        this.cpu = cpu;
        this.listener = listener;
        this.timeline = timeline;
        this.isQuietQueue = isQuietQueue;
        workload = context.workload();
        latencies = new LatencyRecorder(timeline);
        warmUp = new WarmUp(workload, timeline, cpu);
        steal = new StealMonitor(
                timeline, () -> MachineCpuTime.read().stealPerCpuNs(), warmUp.isAdaptive() && !isQuietQueue);
        clients = new BenchmarkClients(driver, context, errors);
        int limit = workload.durations().isBacklog()
                ? 0
                : workload.producerSettings().inFlightLimit();
        limiter = new InFlightLimiter(limit, workload.deliveriesPerMessage(), clients.streams(), clients.receipts());
    }

    /**
     * Runs the workload and returns once all clients are closed. An exception in a producer or consumer thread stops
     * the measurement and is reported in the outcome.
     *
     * @throws Exception if the provider is unreachable or rejects an operation that the workload needs
     */
    public RawMeasurements run() throws Exception {
        try (clients) {
            clients.createDestinations();
            if (!workload.durations().isBacklog()) {
                clients.startConsumers(latencies);
            }
            clients.openProducers(latencies, limiter);
            // Connecting thousands of consumers is slow, so start the clock only once all are connected.
            produce(System.nanoTime() + HEAD_START_NS);
            drain();
        }
        // Include the latencies recorded since the last tick.
        meter.tick(Stage.DRAINING);
        return new RawMeasurements(
                throughput(),
                latencies.allSends(),
                latencies.allDeliveries(),
                clients.verifier().verify(errors.texts()),
                warmUp.result(steal.share(), foreignShare()),
                cpuCost(),
                new Histogram(0));
    }

    /**
     * As {@link #run}, while another producer and consumer use a queue of their own at a low rate.
     *
     * @param driver a second driver, so that they share no socket with the main load
     * @param quiet their workload, an open loop; it is measured over the same interval as this measurement
     */
    public RawMeasurements runBeside(BenchmarkDriver driver, BenchmarkWorkload quiet) throws Exception {
        MeasurementContext quietScope = new MeasurementContext(quiet, ~context.measurement());
        FutureTask<RawMeasurements> quietMeasurement =
                new FutureTask<>(new LoadMeasurement(driver, quietScope, cpu, _ -> {}, timeline, true)::run);
        Thread thread = new Thread(quietMeasurement, "perf-quiet-queue");
        thread.setDaemon(true);
        thread.start();
        RawMeasurements main;
        try {
            main = run();
        } finally {
            // If this measurement ended early, the other must end, too.
            long nowNs = System.nanoTime();
            if (nowNs - timeline.endNs() < 0) {
                timeline.set(timeline.scheduledNs(), timeline.measuredNs(), nowNs);
            }
        }
        return main.withQuietQueue(quietMeasurement.get(QUIET_QUEUE_LIMIT_MINUTES, TimeUnit.MINUTES));
    }

    private void produce(long firstNs) throws InterruptedException {
        if (!isQuietQueue) {
            warmUp.start(firstNs);
        }
        meter = new ThroughputMeter(clients, latencies, limiter, listener, firstNs);
        List<BenchmarkProducer> producers = clients.producers();
        CountDownLatch left = new CountDownLatch(producers.size());
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < producers.size(); i++) {
            BenchmarkProducer producer = producers.get(i);
            SendPacer pace = scheduleFor(i, firstNs);
            Thread thread = new Thread(() -> send(producer, pace, left), "perf-producer-" + i);
            thread.setDaemon(true);
            threads.add(thread);
        }
        start = readBoundary();
        threads.forEach(Thread::start);
        watch(left);
        if (left.getCount() > 0) {
            threads.forEach(Thread::interrupt);
            if (!left.await(PRODUCER_LIMIT_NS, TimeUnit.NANOSECONDS)) {
                errors.add("run", new TimeoutException("producers did not stop: count=" + left.getCount()));
            }
        }
    }

    private SendPacer scheduleFor(int producer, long firstNs) {
        ProducerSettings producerSettings = workload.producerSettings();
        if (!producerSettings.isOpenLoop()) {
            return SendPacer.closedLoop(firstNs);
        }
        double ratePerS = producerSettings.ratePerS() / producerSettings.producers();
        // Stagger the producers so that they do not all send at the same instant.
        long offsetNs = (long) (producer * 1e9 / producerSettings.ratePerS());
        Supplier<SendPacer> schedule =
                () -> SendPacer.openLoop(timeline.scheduledNs() + offsetNs, timeline::measuredNs, ratePerS);
        if (timeline.scheduledNs() == firstNs) {
            return schedule.get();
        }
        SendPacer first = warmUp.startsFast() && !isQuietQueue
                ? fastWarmUp(firstNs)
                : SendPacer.openLoop(firstNs + offsetNs, () -> firstNs, ratePerS);
        return SendPacer.switchingAt(timeline::scheduledNs, first, schedule);
    }

    /**
     * The JIT compiles code after a few thousand calls. At a low rate, compilation would continue throughout the
     * measurement, so the warm-up starts at the provider's maximum rate.
     */
    private SendPacer fastWarmUp(long firstNs) {
        SendPacer closedLoop = SendPacer.closedLoop(firstNs);
        return () -> {
            limiter.awaitBelow(FAST_WARM_UP_IN_FLIGHT_LIMIT);
            return closedLoop.awaitNext();
        };
    }

    private void send(BenchmarkProducer producer, SendPacer pace, CountDownLatch left) {
        try {
            producer.run(pace, timeline);
        } catch (Exception e) {
            errors.add(ErrorCollector.PRODUCER, e);
        } finally {
            left.countDown();
        }
    }

    /** Emits ticks until all producers have finished, a client has failed, or the producers are long overdue. */
    private void watch(CountDownLatch left) throws InterruptedException {
        long catchUpNs = TimeUnit.MILLISECONDS.toNanos(workload.durations().drainMs());
        boolean isMeasuring = false;
        while (true) {
            long nowNs = System.nanoTime();
            if (isMeasuring && end == null && steal.isDue(nowNs)) {
                steal.check(nowNs);
            }
            if (isMeasuring && nowNs - timeline.measuredNs() < 0) {
                latencies.discardCounted();
                isMeasuring = false;
            } else if (!isMeasuring && nowNs - timeline.measuredNs() >= 0) {
                start = readBoundary();
                steal.onStart(nowNs);
                isMeasuring = true;
            }
            if (end == null && nowNs - timeline.endNs() >= 0) {
                end = readBoundary();
            }
            if (nowNs - meter.nextTickNs() >= 0) {
                Tick tick = meter.tick(isMeasuring ? Stage.MEASURING : Stage.WARM_UP);
                if (!isQuietQueue) {
                    warmUp.onTick(tick);
                }
            }
            long limitNs = timeline.endNs() + PRODUCER_LIMIT_NS + catchUpNs;
            if (nowNs - limitNs >= 0 || !errors.isEmpty()) {
                break;
            }
            long boundaryNs = isMeasuring ? timeline.endNs() : timeline.measuredNs();
            long nextNs = Math.min(meter.nextTickNs(), end == null ? boundaryNs : limitNs);
            long waitNs = Math.min(nextNs - nowNs, StealMonitor.CHECK_INTERVAL_NS);
            if (left.await(Math.max(1, waitNs), TimeUnit.NANOSECONDS)) {
                break;
            }
        }
        if (isMeasuring && end == null) {
            steal.check(timeline.endNs());
        }
        if (end == null) {
            end = readBoundary();
        }
    }

    private Boundary readBoundary() {
        return new Boundary(meter.read(), cpu.brokerNs(), cpu.clientNs(), MachineCpuTime.read());
    }

    /** Waits until all sent messages have arrived, or none has arrived for the drain timeout. */
    private void drain() throws Exception {
        boolean isBacklog = workload.durations().isBacklog();
        // A watcher may have disconnected consumers. This tick tells it to let them finish.
        meter.tick(Stage.DRAINING);
        Reading first = meter.read();
        if (isBacklog) {
            // Record no latencies: the age of a backlog message is meaningless.
            clients.startConsumers(null);
        }
        long drainTimeoutNs = TimeUnit.MILLISECONDS.toNanos(workload.durations().drainMs());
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
            if (!errors.canReceive()) {
                break;
            }
        }
        drainedPerS = isBacklog ? last.receivedPerS(first) : 0;
    }

    private Throughput throughput() {
        return new Throughput(
                workload.producerSettings().ratePerS(),
                sentPerS(),
                end.counts.receivedPerS(start.counts),
                drainedPerS,
                end.counts.seconds(start.counts));
    }

    private CpuCost cpuCost() {
        double messages = workload.durations().isBacklog()
                ? end.counts.confirmed() - start.counts.confirmed()
                : end.counts.received() - start.counts.received();
        if (messages <= 0) {
            return new CpuCost(0, 0);
        }
        // The broker's total falls if a node is killed.
        return new CpuCost(
                Math.max(0, end.brokerCpuNs - start.brokerCpuNs) / messages,
                (end.clientCpuNs - start.clientCpuNs) / messages);
    }

    /** See {@link WarmUpResult#foreignShare}. */
    private double foreignShare() {
        // A broker that the harness did not start may run on this machine, and a closed loop is meant to saturate it.
        if (cpu.brokers().isEmpty() && !workload.producerSettings().isOpenLoop()) {
            return 0;
        }
        long ownNs = Math.max(0, end.brokerCpuNs - start.brokerCpuNs) + end.clientCpuNs - start.clientCpuNs;
        return end.machine.foreignShareSince(start.machine, ownNs);
    }

    private double sentPerS() {
        if (!workload.producerSettings().isOpenLoop() || canReachMessageLimit()) {
            return end.counts.sentPerS(start.counts);
        }
        // Count by intended send time, so that a transaction still open at the end of the interval does not count as
        // late.
        long overdue = clients.producers().stream()
                .mapToLong(BenchmarkProducer::overdueCount)
                .sum();
        return Math.max(0, latencies.allSends().getTotalCount() - overdue)
                * 1e3
                / workload.durations().durationMs();
    }

    /** Whether an open loop may end before its time is up. */
    private boolean canReachMessageLimit() {
        DurationSettings durations = workload.durations();
        double lengthS = (durations.warmupMs() + durations.durationMs()) / 1e3;
        double scheduled = lengthS * workload.producerSettings().ratePerS();
        return durations.messageLimit() > 0 && (warmUp.isAdaptive() || durations.messageLimit() <= scheduled);
    }
}
