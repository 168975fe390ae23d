package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderPreset;
import io.epona.perf.report.ProgressPrinter;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.table.LatencyCurves;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code latency} command: plots latency by percentile at a fixed rate, beside the machine's floor. */
@Command(
        name = "latency",
        sortOptions = false,
        description = "Measures and plots the latency of persistent 1 KiB messages at a fixed rate, up to p99.99,"
                + " beside a bare round trip with an fsync. The exit code is that of the first run that was not good.")
final class LatencyBenchmarkCommand implements Callable<Integer> {
    private static final double SETTLE_S = 1;
    private static final long FLOOR_WARMUP_MS = 3_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--providers",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "epona,epona-cluster",
            description = "The presets to measure (default: ${DEFAULT-VALUE}).")
    private List<String> providers;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Messages per second (default: ${DEFAULT-VALUE}).")
    private int ratePerS;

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
            description = "Directory for latency.md, latency.svg and each run's result (default: ${DEFAULT-VALUE}).")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "Parent of the brokers' data directories.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    private final LatencyCurves curves = new LatencyCurves();
    private int exitCode = PerfExitCode.DONE;

    @Override
    public Integer call() throws Exception {
        require(ratePerS >= 1, "rate=" + ratePerS + " minimum=1");
        require(rounds >= 1, "rounds=" + rounds + " minimum=1");
        long durationMs = workload(1).durations().durationMs();
        List<ProviderPreset> presets = new ArrayList<>();
        for (String provider : providers) {
            presets.add(PresetRegistry.named(provider));
        }
        Files.createDirectories(out);
        Files.createDirectories(data);
        measureFloor(durationMs);
        for (ProviderPreset preset : presets) {
            measure(preset);
            // After each broker, so that an interrupted benchmark leaves what it has measured.
            Files.writeString(out.resolve("latency.md"), curves.markdown());
            Files.writeString(out.resolve("latency.svg"), curves.svg());
        }
        spec.commandLine().getOut().println(curves.markdown() + "results: " + out);
        spec.commandLine().getOut().flush();
        return exitCode;
    }

    private BenchmarkWorkload workload(int round) throws PerfCommandException {
        String options = "--rate " + ratePerS + " --window " + window + " --duration " + durationS;
        if (round == 1) {
            return WorkloadOptions.parse(options + " --warmup " + warmupS);
        }
        // A measurement with a message limit does not begin at full speed, which would disturb a warm broker.
        long unreachedLimit = Math.round(2 * (SETTLE_S + durationS) * ratePerS);
        return WorkloadOptions.parse(options + " --warmup " + SETTLE_S + " --messages " + unreachedLimit);
    }

    private void measureFloor(long durationMs) throws IOException {
        spec.commandLine().getErr().println("measuring the floor");
        spec.commandLine().getErr().flush();
        new HardwareLimitsBenchmark(data, Math.min(durationMs, FLOOR_WARMUP_MS), ratePerS).scheduledDurableLoopback();
        for (int round = 1; round <= rounds; round++) {
            curves.addFloor(new HardwareLimitsBenchmark(data, durationMs, ratePerS).scheduledDurableLoopback());
        }
    }

    private void measure(ProviderPreset preset) throws Exception {
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        try (BenchmarkTarget target = BenchmarkTarget.start(preset, data)) {
            BenchmarkRunner runner = new BenchmarkRunner(target, data, arguments);
            for (int round = 1; round <= rounds; round++) {
                Path file = out.resolve(preset.name() + "-" + round + ".json");
                String label = preset.name() + " round " + round;
                BenchmarkResult result = runner.runLogged(workload(round), label, List.of(progress), file);
                result.writeTo(file);
                curves.add(preset.name(), result);
                exitCode = exitCode == PerfExitCode.DONE ? PerfExitCode.of(result) : exitCode;
            }
        }
    }
}
