package io.epona.perf.cli;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkProgressListener.Tick;
import io.epona.perf.load.DisconnectInjector;
import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.load.RawMeasurements;
import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.machine.ProcessResourceUsage;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.BrokerProcess;
import io.epona.perf.provider.ProxiedConnections;
import io.epona.perf.report.LatencyIntervalLog;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySecond;
import io.epona.perf.result.LatencySummary;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ProducerSettings;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;

/** Runs a workload against a target and assembles the complete {@link BenchmarkResult}. */
final class BenchmarkRunner {
    private static final long DISK_PROBE_MS = 500;
    private static final int DISK_PROBE_LENGTH = 1024;
    private static final long SHORT_TICK_MS = 500;

    /** Longer than Epona's default time for keeping the unacknowledged messages of a disconnected client. */
    private static final int CUT_S = 7;

    private final BenchmarkTarget target;

    private final List<String> arguments;
    private final Map<String, Object> machine;

    /**
     *
     * @param data the broker's data directory
     * @param arguments the command line
     */
    BenchmarkRunner(BenchmarkTarget target, Path data, List<String> arguments) throws IOException {
        this.target = target;

        this.arguments = arguments;
        machine = new LinkedHashMap<>(MachineDescription.describe(data));
        // Measure fsync now and on the same disk: it is the lower bound for a durable send.
        machine.put(
                "fdatasync",
                LatencySummary.of(new HardwareLimitsBenchmark(data, DISK_PROBE_MS).sync(DISK_PROBE_LENGTH))
                        .shortMap());
    }

    /** Runs the workload. Not thread-safe. */
    BenchmarkResult run(BenchmarkWorkload workload, String label, List<BenchmarkProgressListener> watchers)
            throws Exception {
        String startedAt = BenchmarkClock.timestamp();
        BrokerUsage usage = new BrokerUsage();
        int number = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        Map<String, Object> provider = new LinkedHashMap<>(target.describe());
        if (confirmsEarly(new MeasurementContext(workload, number))) {
            provider.put(BenchmarkResult.CONFIRMS_EARLY, true);
        }
        List<LatencySecond> seconds = new ArrayList<>();
        BenchmarkProgressListener all = tick -> {
            usage.onTick(tick);
            addSecond(seconds, tick);
            for (BenchmarkProgressListener watcher : watchers) {
                BenchmarkProgressListener.giveWay();
                watcher.onTick(tick);
            }
        };
        RawMeasurements outcome = workload.cutIntervalS() == 0
                ? runLoad(target.driver(workload), workload, number, all)
                : runWithCuts(workload, number, all);
        return new BenchmarkResult(
                label,
                startedAt,
                arguments,
                provider,
                workload.toMap(),
                machine,
                outcome.throughput(),
                LatencySummary.of(outcome.sends()),
                LatencySummary.of(outcome.deliveries()),
                outcome.deliveryCheck(),
                usage.toMap(),
                outcome.warmUp(),
                outcome.cpu(),
                LatencySummary.of(outcome.quietDeliveries()),
                seconds);
    }

    /** The presets configure the clients of their own brokers. A commit is never confirmed early. */
    private boolean confirmsEarly(MeasurementContext context) throws Exception {
        ProducerSettings producers = context.workload().producerSettings();
        if (!target.isBorrowed() || !producers.isPersistent() || producers.batch() > 0) {
            return false;
        }
        BenchmarkDriver driver = target.driver(context.workload());
        try {
            return driver.confirmsEarly(context);
        } catch (UnsupportedOperationException e) {
            if (producers.window() == 0) {
                return false;
            }
            throw new PerfCommandException(
                    PerfExitCode.FAILED,
                    "the client lacks a call; if it has no asynchronous sends, use --window 0: problem="
                            + e.getMessage(),
                    e);
        } catch (JMSException | JMSRuntimeException | ExecutionException | TimeoutException _) {
            // The provider may lack transactions. The measurement meets any other cause too, and reports it.
            return false;
        }
    }

    private static void addSecond(List<LatencySecond> seconds, Tick tick) {
        if (tick.stage() == Stage.WARM_UP) {
            // CPU steal may have sent the measurement back to its warm-up.
            seconds.clear();
        } else if (tick.sends().getTotalCount() + tick.deliveries().getTotalCount() > 0) {
            LatencySecond second = new LatencySecond(
                    tick.sends().getEndTimeStamp(),
                    tick.sends().getMaxValue(),
                    tick.deliveries().getMaxValue());
            int last = seconds.size() - 1;
            // The ticks at the end of a measurement follow each other at once.
            if (last >= 0 && second.endMs() - seconds.get(last).endMs() < SHORT_TICK_MS) {
                seconds.set(last, seconds.get(last).extendedBy(second));
            } else {
                seconds.add(second);
            }
        }
    }

    /** Runs the workload, and writes the HdrHistogram log next to where the result file will be. */
    BenchmarkResult runLogged(
            BenchmarkWorkload workload, String label, List<BenchmarkProgressListener> watchers, Path file)
            throws Exception {
        String name = file.getFileName().toString().replaceFirst("\\.json$", "");
        try (LatencyIntervalLog log =
                new LatencyIntervalLog(file.toAbsolutePath().resolveSibling(name + ".hlog"))) {
            List<BenchmarkProgressListener> all = new ArrayList<>(watchers);
            all.add(log);
            return run(workload, label, all);
        }
    }

    private RawMeasurements runLoad(
            BenchmarkDriver driver, BenchmarkWorkload workload, int number, BenchmarkProgressListener listener)
            throws Exception {
        LoadMeasurement measurement = new LoadMeasurement(driver, workload, number, target.processes(), listener);
        if (workload.probeRatePerS() == 0) {
            return measurement.run();
        }
        BenchmarkWorkload quiet = workload.quietQueue();
        return measurement.runBeside(target.driver(quiet), quiet);
    }

    private RawMeasurements runWithCuts(BenchmarkWorkload workload, int number, BenchmarkProgressListener listener)
            throws Exception {
        try (ProxiedConnections detours = target.proxiedConnections()) {
            DisconnectInjector cutter = new DisconnectInjector(detours, workload.cutIntervalS(), CUT_S);
            return runLoad(target.driver(detours), workload, number, tick -> {
                listener.onTick(tick);
                cutter.onTick(tick);
            });
        }
    }

    /** Samples the broker's CPU and memory usage at both ends of the measurement. */
    private final class BrokerUsage implements BenchmarkProgressListener {
        private ProcessResourceUsage first;
        private ProcessResourceUsage last;

        @Override
        public void onTick(Tick tick) {
            // The readings in between would only take CPU time from the measured threads.
            boolean isDue =
                    first == null ? tick.stage() != Stage.DRAINING : tick.stage() != Stage.MEASURING && first == last;
            if (isDue && target.broker().isPresent()) {
                try {
                    last = target.broker().get().usage();
                    first = first == null || tick.stage() == Stage.WARM_UP ? last : first;
                } catch (IOException _) {
                    // The broker has exited. Its clients fail, and the verification reports that.
                    last = null;
                    first = null;
                }
            }
        }

        private Map<String, Object> toMap() {
            Map<String, Object> map = new LinkedHashMap<>();
            target.broker().map(BrokerProcess::readyMs).ifPresent(ms -> map.put("readyMs", ms));
            if (first != null && first != last) {
                map.put("cpuPercent", last.cpuPercentSince(first));
                map.put("residentBytes", last.residentBytes());
            }
            return map;
        }
    }
}
