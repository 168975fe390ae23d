package io.epona.perf.cli;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.ProgressPrinter;
import io.epona.perf.report.TextReport;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code series} command: runs several workloads against one broker, which then has to warm up only once. */
@Command(
        name = "series",
        sortOptions = false,
        description =
                "Runs several workloads in turn against one broker, each on new destinations. The exit code is that of the first run that was not good.")
final class SeriesCommand implements Callable<Integer> {
    private static final Pattern RELATIVE_RATE = Pattern.compile("(?<=--rate[ =])(\\d+(\\.\\d+)?)%");
    private static final double PERCENT = 100;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Option(
            names = "--step",
            paramLabel = "NAME=OPTIONS",
            required = true,
            description =
                    "A run with the workload options of `run`, such as 'small=--size 100 --window 256'; may be repeated. --rate 50%% is half of the rate in the last closed-loop step.")
    private Map<String, String> steps = new LinkedHashMap<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            required = true,
            description = "Directory for each step's result, NAME.json.")
    private Path out;

    @Override
    public Integer call() throws Exception {
        int exitCode = PerfExitCode.DONE;
        try (BenchmarkTarget opened = target.openFor(checkedWorkloads())) {
            List<String> arguments = spec.commandLine().getParseResult().originalArgs();
            double closedLoopPerS = 0;
            for (Map.Entry<String, String> step : steps.entrySet()) {
                BenchmarkWorkload workload = workload(step.getValue(), closedLoopPerS);
                Path file = out.resolve(step.getKey() + ".json");
                BenchmarkResult result = new BenchmarkRunner(opened, target.data(), arguments)
                        .runLogged(
                                workload,
                                opened.name() + " " + step.getKey(),
                                List.of(new ProgressPrinter(spec.commandLine().getErr())),
                                file);
                result.writeTo(file);
                spec.commandLine().getOut().println(TextReport.text(result) + "result: " + file);
                spec.commandLine().getOut().flush();
                if (!workload.producerSettings().isOpenLoop()) {
                    closedLoopPerS = result.throughput().receivedPerS() / workload.deliveriesPerMessage();
                }
                exitCode = exitCode == PerfExitCode.DONE ? PerfExitCode.of(result) : exitCode;
            }
        }
        return exitCode;
    }

    /** Parses all steps, so that a mistake in the last one is reported before the broker starts. */
    private List<BenchmarkWorkload> checkedWorkloads() throws PerfCommandException {
        List<BenchmarkWorkload> workloads = new ArrayList<>();
        for (String options : steps.values()) {
            if (RELATIVE_RATE.matcher(options).find()
                    && workloads.stream()
                            .allMatch(earlier -> earlier.producerSettings().isOpenLoop())) {
                throw new PerfCommandException(
                        PerfExitCode.USAGE,
                        "a rate in percent needs an earlier closed-loop step: step=" + options,
                        null);
            }
            workloads.add(workload(options, 0));
        }
        return workloads;
    }

    private static BenchmarkWorkload workload(String options, double closedLoopPerS) throws PerfCommandException {
        String absolute = RELATIVE_RATE
                .matcher(options)
                .replaceAll(share -> Long.toString(
                        Math.max(1, Math.round(closedLoopPerS * Double.parseDouble(share.group(1)) / PERCENT))));
        return WorkloadOptions.parse(absolute);
    }
}
