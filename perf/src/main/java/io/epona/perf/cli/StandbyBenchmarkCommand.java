package io.epona.perf.cli;

import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.DestinationPreloader;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.EponaSitePair;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.SiteLagReader;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.BytesMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code standby} command: measures what a standby site costs its primary, and how closely it follows. */
@Command(
        name = "standby",
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Measures a standby site behind a link with a delay, at half of the maximum rate: the primary's latency with and without it, its lag, the traffic with a backlog, and a switchover.")
final class StandbyBenchmarkCommand implements Callable<Integer> {
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(37);
    private static final int BODY_LENGTH = 1024;
    private static final double NS_PER_MS = 1e6;

    /** Low, so that the longest send is the pause, and not the time to catch up with the schedule. */
    private static final int SWITCHOVER_RATE = 1_000;

    @Spec
    private CommandSpec spec;

    @Option(names = "--round-trip", paramLabel = "MS", defaultValue = "50", description = "Delay between the sites.")
    private int roundTripMs;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Unconfirmed sends; 0: blocking sends.")
    private int window;

    @Option(
            names = "--backlog",
            paramLabel = "N",
            defaultValue = "500000",
            description = "Messages that stay queued, and that compaction copies.")
    private int backlog;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Alternating runs with and without the standby.")
    private int rounds;

    @Option(names = "--duration", paramLabel = "S", defaultValue = "10", description = "Measured seconds of each run.")
    private double durationS;

    @Option(names = "--data", paramLabel = "DIR", description = "Parent of the primary's data directory.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--standby-data",
            paramLabel = "DIR",
            description = "The same for the standby, best on another disk; otherwise as --data.")
    private Path standbyData;

    @Mixin
    private OutputOptions output;

    private final Map<String, Object> figures = new LinkedHashMap<>();
    private final Map<BenchmarkTarget, BenchmarkRunner> runners = new HashMap<>();
    private final Histogram lagsMs = new Histogram(3);
    private int exitCode = PerfExitCode.DONE;

    @Override
    public Integer call() throws Exception {
        if (roundTripMs < 0 || backlog < 1 || rounds < 1) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "value too low: roundTrip=" + roundTripMs + " backlog=" + backlog + " rounds=" + rounds,
                    null);
        }
        BenchmarkWorkload unlimited = workload(0, 2 * durationS);
        try (EponaSitePair sites = new EponaSitePair(roundTripMs, standbyData == null ? data : standbyData);
                BenchmarkTarget alone = BenchmarkTarget.start(PresetRegistry.named("epona"), data);
                BenchmarkTarget primary = BenchmarkTarget.start(sites, data);
                SiteLagReader lag =
                        new SiteLagReader(primary.broker().orElseThrow().factory())) {
            double rate = run(alone, unlimited, _ -> {}).throughput().receivedPerS() / 2;
            figures.put("half of the maximum rate, messages/s", rate);
            // Warms up the primary and its standby.
            run(primary, workload(rate, 3 * durationS), _ -> {});
            compareLatency(alone, primary, lag, workload(rate, durationS / 4));
            measureTraffic(sites, primary, lag);
            measureSwitchover(sites, primary);
            output.report("epona-perf-standby/1", spec, figures, primary.describe(), data);
        }
        return exitCode;
    }

    private void compareLatency(
            BenchmarkTarget alone, BenchmarkTarget primary, SiteLagReader lag, BenchmarkWorkload workload)
            throws Exception {
        List<LatencySummary> without = new ArrayList<>();
        List<LatencySummary> with = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            awaitCaughtUp(lag);
            without.add(sendsOf(run(alone, workload, _ -> {})));
            AtomicBoolean isMeasuring = new AtomicBoolean();
            FutureTask<BenchmarkResult> running =
                    start(() -> run(primary, workload, tick -> isMeasuring.set(tick.stage() == Stage.MEASURING)));
            while (!running.isDone()) {
                LockSupport.parkNanos(SAMPLE_NS);
                long lagMs = lag.lagMs();
                lagsMs.recordValueWithCount(lagMs, isMeasuring.get() ? 1 : 0);
            }
            with.add(sendsOf(running.get()));
        }
        figures.put("send p50 without a standby, ms", medianMs(without, LatencySummary::p50Ns));
        figures.put("send p50 with a standby, ms", medianMs(with, LatencySummary::p50Ns));
        figures.put("send p99 without a standby, ms", medianMs(without, LatencySummary::p99Ns));
        figures.put("send p99 with a standby, ms", medianMs(with, LatencySummary::p99Ns));
        figures.put("lag p50, ms", (double) lagsMs.getValueAtPercentile(50));
        figures.put("lag p99, ms", (double) lagsMs.getValueAtPercentile(99));
    }

    private LatencySummary sendsOf(BenchmarkResult result) {
        spec.commandLine()
                .getErr()
                .println(result.label() + ": send p99 "
                        + NumberFormat.ms(result.sends().p99Ns()) + " ms " + result.caveat());
        spec.commandLine().getErr().flush();
        exitCode = PerfExitCode.of(result) == PerfExitCode.DONE ? exitCode : PerfExitCode.of(result);
        return result.sends();
    }

    private static double medianMs(List<LatencySummary> measurements, ToLongFunction<LatencySummary> percentile) {
        return measurements.stream().mapToLong(percentile).sorted().toArray()[measurements.size() / 2] / NS_PER_MS;
    }

    /** Compaction copies the backlog once for about as many messages that pass it. */
    private void measureTraffic(EponaSitePair sites, BenchmarkTarget primary, SiteLagReader lag) throws Exception {
        figures.put("shipped per message, bytes", shippedPerMessage(sites, primary, lag, backlog));
        DestinationPreloader.fill(
                primary.connector(false),
                session -> session.createQueue("perf_queued"),
                (session, _) -> {
                    BytesMessage message = session.createBytesMessage();
                    message.writeBytes(new byte[BODY_LENGTH]);
                    return message;
                },
                backlog,
                1);
        figures.put(
                "shipped per message with the backlog, bytes", shippedPerMessage(sites, primary, lag, 4L * backlog));
    }

    private double shippedPerMessage(EponaSitePair sites, BenchmarkTarget primary, SiteLagReader lag, long count)
            throws Exception {
        awaitCaughtUp(lag);
        long before = sites.shippedBytes();
        // A standby that fell behind would delay compaction.
        for (long sent = 0; sent < count; sent += backlog) {
            run(
                    primary,
                    WorkloadOptions.parse("--window 1024 --warmup 0 --duration 3600 --messages " + backlog),
                    _ -> {});
            awaitCaughtUp(lag);
        }
        return (double) (sites.shippedBytes() - before) / count;
    }

    private void measureSwitchover(EponaSitePair sites, BenchmarkTarget primary) throws Exception {
        FutureTask<Boolean> switchover = new FutureTask<>(() -> {
            sites.switchOver();
            return true;
        });
        AtomicBoolean isStarted = new AtomicBoolean();
        long longestNs = 0;
        while (!switchover.isDone()) {
            BenchmarkResult result = run(primary, workload(SWITCHOVER_RATE, 0), _ -> {
                if (!isStarted.getAndSet(true)) {
                    new Thread(switchover, "perf-switchover").start();
                }
            });
            longestNs = Math.max(longestNs, result.deliveries().maxNs());
        }
        switchover.get();
        figures.put("longest delivery in a switchover with the backlog, ms", longestNs / NS_PER_MS);
    }

    private static void awaitCaughtUp(SiteLagReader lag) throws ReflectiveOperationException, ProviderException {
        long startNs = System.nanoTime();
        while (lag.lagMs() > 0) {
            if (System.nanoTime() - startNs > TimeUnit.MINUTES.toNanos(5)) {
                throw new ProviderException("standby does not catch up: lagMs=" + lag.lagMs());
            }
            LockSupport.parkNanos(SAMPLE_NS);
        }
    }

    private static <T> FutureTask<T> start(Callable<T> task) {
        FutureTask<T> future = new FutureTask<>(task);
        new Thread(future, "perf-standby").start();
        return future;
    }

    private BenchmarkWorkload workload(double rate, double warmupS) throws PerfCommandException {
        return WorkloadOptions.parse("--window " + window + " --rate " + Math.round(rate) + " --warmup " + warmupS
                + " --duration " + durationS);
    }

    private BenchmarkResult run(BenchmarkTarget target, BenchmarkWorkload workload, BenchmarkProgressListener listener)
            throws Exception {
        if (!runners.containsKey(target)) {
            runners.put(
                    target,
                    new BenchmarkRunner(
                            target, data, spec.commandLine().getParseResult().originalArgs()));
        }
        BenchmarkResult result = runners.get(target).run(workload, target.name(), List.of(listener));
        if (!result.deliveryCheck().isGood()) {
            throw new PerfCommandException(
                    PerfExitCode.NOT_VERIFIED, result.deliveryCheck().text(), null);
        }
        return result;
    }
}
