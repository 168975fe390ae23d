package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.machine.CpuMeter;
import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.machine.MachineCpuTime;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import io.epona.perf.report.ProgressPrinter;
import io.epona.perf.report.TextReport;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.result.WarmUpResult;
import io.epona.perf.table.LatencyCurves;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code latency} command: plots latency by percentile and over time at a fixed rate, beside the machine's floor.
 */
@Command(
        name = "latency",
        sortOptions = false,
        description = "Measures and plots the latency of persistent messages at a fixed rate, up to p99.99,"
                + " beside a bare round trip with an fsync. The exit code is that of the first run that was not good.")
final class LatencyBenchmarkCommand implements Callable<Integer> {
    /** Each round has new connections, for which the JIT compilers replace some code. */
    private static final double MAX_SETTLE_S = 10;

    private static final long FLOOR_WARMUP_MS = 3_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--providers",
            paramLabel = "NAME",
            split = ",",
            description = "The presets to measure (default: epona,epona-cluster). With --url, the one preset that"
                    + " provides the client (default: epona). Among several URLs, Epona's always have its own.")
    private List<String> providers;

    @Mixin
    private RunningBrokerOptions running;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Messages per second (default: ${DEFAULT-VALUE}).")
    private int ratePerS;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            defaultValue = "1k",
            description =
                    "Body size in bytes: 100, 64k, 100-2000, or a mix such as 200:90,64k:10 (default: ${DEFAULT-VALUE}).")
    private String size;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "4096",
            description = "The most unconfirmed sends; 0: blocking sends (default: ${DEFAULT-VALUE}).")
    private int window;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per provider (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "90",
            description = "Warm-up seconds of each broker (default: ${DEFAULT-VALUE}).")
    private double warmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "60",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "perf-results/latency",
            description =
                    "Directory for latency.html, its table and plots, and each run's result (default: ${DEFAULT-VALUE}).")
    private Path out;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The disk of the floor, and the parent of the brokers' data directories.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    private LatencyCurves curves;
    private int exitCode = PerfExitCode.DONE;

    @Override
    public Integer call() throws Exception {
        require(ratePerS >= 1, "rate=" + ratePerS + " minimum=1");
        require(rounds >= 1, "rounds=" + rounds + " minimum=1");
        require(!size.contains(" "), "size=" + size);
        BenchmarkWorkload workload = workload(1);
        List<ProviderPreset> presets = presets();
        curves = new LatencyCurves(conditions());
        Files.createDirectories(out);
        Files.createDirectories(data);
        if (running.isGiven()) {
            measureRunningBrokers(presets.getFirst(), workload);
        } else {
            running.requireUnused();
            measureFloor(workload);
            for (ProviderPreset preset : presets) {
                try (BenchmarkTarget target = BenchmarkTarget.start(preset, data)) {
                    measure(target, target.name());
                }
            }
        }
        spec.commandLine().getOut().println(curves.markdown() + "results: " + out);
        spec.commandLine().getOut().flush();
        return exitCode;
    }

    private void measureRunningBrokers(ProviderPreset preset, BenchmarkWorkload workload) throws Exception {
        Map<String, BenchmarkTarget> targets = new LinkedHashMap<>();
        try {
            for (int i = 0; i < running.brokerCount(); i++) {
                BenchmarkTarget target = running.connect(preset, i);
                // The name of a factory's class would not fit into the table.
                String name = target.name().substring(target.name().lastIndexOf('.') + 1);
                if (running.brokerCount() > 1) {
                    name = (name + " " + running.addressOf(i)).strip();
                }
                targets.put(targets.containsKey(name) ? name + " " + (i + 1) : name, target);
                // A wrong address, password or permission ends the command before the floor has taken its minutes.
                target.driver(workload).checkReady();
                DeliveryCheckResult trial = new BenchmarkRunner(target, data, List.of())
                        .run(WorkloadOptions.parse("--messages 1 --warmup 0 --size " + size), name, List.of())
                        .deliveryCheck();
                if (!trial.isGood()) {
                    throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, trial.text(), null);
                }
            }
            measureFloor(workload);
            for (Map.Entry<String, BenchmarkTarget> target : targets.entrySet()) {
                measure(target.getValue(), target.getKey());
            }
        } finally {
            targets.values().forEach(BenchmarkTarget::close);
        }
    }

    private List<ProviderPreset> presets() throws PerfCommandException, ProviderException {
        if (providers != null && running.isGiven() && (providers.size() > 1 || running.hasFactory())) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "a running broker has one client: choose one of --providers, or --factory",
                    null);
        }
        List<String> defaults = running.isGiven() ? List.of("epona") : List.of("epona", "epona-cluster");
        List<ProviderPreset> presets = new ArrayList<>();
        for (String provider : providers == null ? defaults : providers) {
            presets.add(PresetRegistry.named(provider));
        }
        return presets;
    }

    private List<String> conditions() {
        String load = String.format(
                Locale.ROOT,
                "%,d persistent messages of %s per second, sent %s, in %d %s of %s s.",
                ratePerS,
                size.matches("\\d+k") ? size.replace("k", " KiB") : size + " bytes",
                window == 0 ? "blocking" : "asynchronously",
                rounds,
                rounds == 1 ? "round" : "rounds",
                BigDecimal.valueOf(durationS).stripTrailingZeros().toPlainString());
        String machine = running.isGiven() ? "Machine of the clients and the floor: " : "Machine: ";
        return List.of(load, machine + MachineDescription.summary());
    }

    private BenchmarkWorkload workload(int round) throws PerfCommandException {
        String options = "--rate " + ratePerS + " --window " + window + " --size " + (size.equals("1k") ? "1024" : size)
                + " --duration " + durationS;
        if (round == 1 && !running.isGiven()) {
            return WorkloadOptions.parse(options + " --warmup " + warmupS);
        }
        // A measurement with a message limit does not begin at full speed, which would disturb a warm broker, or the
        // applications of a running one.
        double settleS = round == 1 ? warmupS : Math.min(MAX_SETTLE_S, warmupS);
        long unreachedLimit = Math.round(2 * (settleS + durationS) * ratePerS);
        return WorkloadOptions.parse(options + " --warmup " + settleS + " --messages " + unreachedLimit);
    }

    private void measureFloor(BenchmarkWorkload workload) throws IOException {
        long durationMs = workload.durations().durationMs();
        // The floor is a lower bound.
        int length =
                Math.min(workload.messageSettings().sizes().smallest(), HardwareLimitsBenchmark.MAX_MESSAGE_LENGTH);
        spec.commandLine().getErr().println("measuring the floor");
        spec.commandLine().getErr().flush();
        new HardwareLimitsBenchmark(data, Math.min(durationMs, FLOOR_WARMUP_MS), ratePerS)
                .scheduledDurableLoopback(length);
        for (int round = 1; round <= rounds; round++) {
            CpuMeter cpu = new CpuMeter(List.of());
            long ownNs = cpu.clientNs();
            MachineCpuTime start = MachineCpuTime.read();
            Histogram latencies =
                    new HardwareLimitsBenchmark(data, durationMs, ratePerS).scheduledDurableLoopback(length);
            MachineCpuTime end = MachineCpuTime.read();
            double stealShare = (end.stealPerCpuNs() - start.stealPerCpuNs()) / (durationMs * 1e6);
            double foreignShare = end.foreignShareSince(start, cpu.clientNs() - ownNs);
            curves.addFloor(round, latencies, new WarmUpResult(0, false, stealShare, foreignShare));
        }
    }

    private void measure(BenchmarkTarget target, String name) throws Exception {
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        BenchmarkRunner runner = new BenchmarkRunner(target, data, arguments);
        for (int round = 1; round <= rounds; round++) {
            Path file = out.resolve(name.replaceAll("[^\\w.$-]+", "-") + "-" + round + ".json");
            BenchmarkResult result =
                    runner.runLogged(workload(round), name + " round " + round, List.of(progress), file);
            result.writeTo(file);
            if (!result.deliveryCheck().isGood()) {
                spec.commandLine().getErr().println(result.deliveryCheck().text());
            }
            TextReport.warnings(result).forEach(spec.commandLine().getErr()::println);
            spec.commandLine().getErr().flush();
            curves.add(name, result);
            exitCode = exitCode == PerfExitCode.DONE ? PerfExitCode.of(result) : exitCode;
            // After each round, so that an interrupted benchmark leaves what it has measured.
            curves.writeTo(out);
        }
    }
}
