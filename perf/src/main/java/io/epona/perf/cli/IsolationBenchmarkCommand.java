package io.epona.perf.cli;

import io.epona.perf.isolation.IsolationBenchmark;
import io.epona.perf.isolation.IsolationResult;
import io.epona.perf.isolation.IsolationRow;
import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code isolation} command: measures how much backpressure on others delays a bystander. */
@Command(
        name = "isolation",
        sortOptions = false,
        description =
                "Starts an Epona broker and measures the latency of a bystander, first idle, then beside a full"
                        + " queue, a slow consumer, a large message or a flood. The p99 should stay within 3 times its idle value.")
final class IsolationBenchmarkCommand implements Callable<Integer> {
    private static final double MIN_S = 0.001;
    private static final int MAX_S = 3_600;
    private static final int MS_PER_S = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private OutputOptions output;

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            description =
                    "Some of full-queue, catch-up, large-message, large-fan-out, slow-subscriber and quota-flood (default: all).")
    private List<String> rowIds = new ArrayList<>();

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "15",
            description = "Seconds at full speed before the first row (default: ${DEFAULT-VALUE}).")
    private double warmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "8",
            description = "Seconds for each of a row's two phases (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(
            names = "--timeout",
            paramLabel = "S",
            defaultValue = "5",
            description =
                    "Seconds that a send may block, and to wait for messages after a phase (default: ${DEFAULT-VALUE}).")
    private double timeoutS;

    @Option(
            names = "--steal-retries",
            paramLabel = "N",
            defaultValue = "1",
            description = "How often to repeat a row that CPU steal has disturbed (default: ${DEFAULT-VALUE}).")
    private int stealRetries;

    @Option(
            names = "--direct-memory",
            paramLabel = "SIZE",
            defaultValue = "512m",
            description = "The broker's MaxDirectMemorySize, which bounds its unsent frames. With a large machine's"
                    + " default, all large messages would fit (default: ${DEFAULT-VALUE}).")
    private String directMemory;

    @Override
    public Integer call() throws Exception {
        requireSeconds("warmup", warmupS, 0);
        requireSeconds("duration", durationS, MIN_S);
        requireSeconds("timeout", timeoutS, MIN_S);
        List<IsolationRow> rows = rows();
        Map<String, IsolationResult> results = new LinkedHashMap<>();
        Map<String, Object> description = null;
        for (List<IsolationRow> group : rows.stream()
                .collect(Collectors.partitioningBy(IsolationRow::needsUsers))
                .values()) {
            if (!group.isEmpty()) {
                Map<String, Object> described = runOnOneBroker(group, results);
                description = description == null ? described : description;
            }
        }
        Map<String, Object> figures = new LinkedHashMap<>();
        results.forEach((id, result) -> figures.put(id, result.toMap()));
        output.write("epona-perf-isolation/1", spec, figures, description, target.data());
        return results.values().stream().allMatch(IsolationResult::isComplete)
                ? PerfExitCode.DONE
                : PerfExitCode.NOT_VERIFIED;
    }

    /** Returns the description of the broker. */
    private Map<String, Object> runOnOneBroker(List<IsolationRow> rows, Map<String, IsolationResult> results)
            throws Exception {
        Path files = Files.createTempDirectory("perf-isolation-");
        try (BenchmarkTarget opened =
                target.open(settings(rows, files), List.of("-XX:MaxDirectMemorySize=" + directMemory))) {
            warmUp(opened);
            IsolationBenchmark benchmark = new IsolationBenchmark(opened, durationS, Math.round(timeoutS * MS_PER_S));
            PrintWriter out = spec.commandLine().getOut();
            for (IsolationRow row : rows) {
                IsolationResult result = benchmark.run(row);
                for (int retry = 0; retry < stealRetries && result.hasSteal(); retry++) {
                    result = benchmark.run(row);
                }
                out.println(row.id() + ": " + result.text());
                out.flush();
                results.put(row.id(), result);
            }
            return opened.describe();
        } finally {
            delete(files);
        }
    }

    private static Map<String, String> settings(List<IsolationRow> rows, Path files) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (IsolationRow row : rows) {
            settings.putAll(row.brokerSettings(files));
        }
        return settings;
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private static void requireSeconds(String name, double value, double minimum) throws PerfCommandException {
        if (!(value >= minimum && value <= MAX_S)) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "value not allowed: " + name + "=" + value + " allowed=" + minimum + ".." + MAX_S,
                    null);
        }
    }

    private List<IsolationRow> rows() throws PerfCommandException {
        try {
            return rowIds.isEmpty()
                    ? List.of(IsolationRow.values())
                    : rowIds.stream().map(IsolationRow::of).distinct().toList();
        } catch (IllegalArgumentException e) {
            throw new PerfCommandException(PerfExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** Without this, JIT compilation would raise the first idle p99, and so lower the ratio. */
    private void warmUp(BenchmarkTarget opened) throws Exception {
        if (warmupS >= MIN_S) {
            WorkloadOptions options = new WorkloadOptions();
            new CommandLine(options)
                    .parseArgs("--window", "1", "--warmup", "0", "--duration", Double.toString(warmupS));
            BenchmarkWorkload workload = options.toWorkload();
            new LoadMeasurement(opened.driver(workload), workload, 1, List.of(), _ -> {}).run();
        }
    }
}
