package io.epona.perf.cli;

import io.epona.perf.load.DisconnectInjector;
import io.epona.perf.load.LoadOutcome;
import io.epona.perf.load.LoadProgressListener;
import io.epona.perf.load.LoadRun;
import io.epona.perf.machine.HardwareLimits;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.machine.ProcessUsage;
import io.epona.perf.machine.RunClock;
import io.epona.perf.provider.BenchmarkBrokerProcess;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.JmsConnectionSupplier;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProxiedConnections;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import io.epona.perf.workload.Workload;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Runs a workload against a target and assembles the complete {@link BenchmarkResult}. */
final class BenchmarkRunner {
    private static final long DISK_PROBE_MS = 500;
    private static final int DISK_PROBE_LENGTH = 1024;

    /** Longer than Epona's default time for keeping the unacknowledged messages of a disconnected client. */
    private static final int CUT_S = 7;

    private final BenchmarkTarget target;
    private final JmsConnectionSupplier connector;
    private final List<String> arguments;
    private final Map<String, Object> machine;

    /**
     * @param isXa whether the workloads use XA
     * @param data the broker's data directory
     * @param arguments the command line
     */
    BenchmarkRunner(BenchmarkTarget target, boolean isXa, Path data, List<String> arguments)
            throws ProviderException, IOException {
        this.target = target;
        connector = target.connector(isXa);
        this.arguments = arguments;
        machine = new LinkedHashMap<>(MachineDescription.describe(data));
        // Measure fsync now and on the same disk: it is the lower bound for a durable send.
        machine.put(
                "fdatasync",
                LatencySummary.of(new HardwareLimits(data, DISK_PROBE_MS).sync(DISK_PROBE_LENGTH))
                        .shortMap());
    }

    /** Runs the workload. Not thread-safe. */
    BenchmarkResult run(Workload workload, String label, List<LoadProgressListener> watchers)
            throws ProviderException, IOException, JMSException, InterruptedException {
        String startedAt = RunClock.timestamp();
        BrokerUsage usage = new BrokerUsage();
        int number = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        LoadProgressListener all = tick -> {
            usage.onTick(tick);
            watchers.forEach(watcher -> watcher.onTick(tick));
        };
        LoadOutcome outcome = workload.cutIntervalS() == 0
                ? new LoadRun(connector, workload, number, all).run()
                : runWithCuts(workload, number, all);
        return new BenchmarkResult(
                label,
                startedAt,
                arguments,
                target.describe(),
                workload.toMap(),
                machine,
                outcome.rates(),
                LatencySummary.of(outcome.sends()),
                LatencySummary.of(outcome.deliveries()),
                outcome.verification(),
                usage.toMap());
    }

    private LoadOutcome runWithCuts(Workload workload, int number, LoadProgressListener watcher)
            throws ProviderException, IOException, JMSException, InterruptedException {
        try (ProxiedConnections detours = target.proxiedConnections()) {
            DisconnectInjector cutter = new DisconnectInjector(detours, workload.cutIntervalS(), CUT_S);
            return new LoadRun(connector, detours, workload, number, tick -> {
                        watcher.onTick(tick);
                        cutter.onTick(tick);
                    })
                    .run();
        }
    }

    /** Samples the broker's CPU and memory usage during the measurement. */
    private final class BrokerUsage implements LoadProgressListener {
        private ProcessUsage first;
        private ProcessUsage last;

        @Override
        public void onTick(Tick tick) {
            if (tick.stage() != Stage.DRAINING && target.broker().isPresent()) {
                try {
                    last = target.broker().get().usage();
                    first = first == null || tick.stage() == Stage.WARM_UP ? last : first;
                } catch (IOException e) {
                    // The broker has exited. Its clients fail, and the verification reports that.
                    last = null;
                    first = null;
                }
            }
        }

        private Map<String, Object> toMap() {
            Map<String, Object> map = new LinkedHashMap<>();
            target.broker().map(BenchmarkBrokerProcess::readyMs).ifPresent(ms -> map.put("readyMs", ms));
            if (first != null && first != last) {
                map.put("cpuPercent", last.cpuPercentSince(first));
                map.put("residentBytes", last.residentBytes());
            }
            return map;
        }
    }
}
