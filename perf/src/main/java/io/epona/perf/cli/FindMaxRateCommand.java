package io.epona.perf.cli;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code find-max} command: finds the highest rate that a provider sustains within a latency bound. */
@Command(
        name = "find-max",
        sortOptions = false,
        description = "Finds the highest rate at which p99 latency stays within a bound. Starts at --rate, doubles it"
                + " until the bound is exceeded, then bisects. Each rate is a separate run; --warmup and"
                + " --duration apply to each run.")
final class FindMaxRateCommand implements Callable<Integer> {
    private static final double NS_PER_MS = 1e6;
    private static final double DEFAULT_START = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private WorkloadOptions workload;

    @Option(
            names = "--p99",
            paramLabel = "MS",
            required = true,
            description = "Bound on p99 latency in milliseconds: end-to-end, or send latency with --backlog.")
    private double boundMs;

    @Option(
            names = "--precision",
            paramLabel = "SHARE",
            defaultValue = "0.05",
            description = "Relative precision at which the search stops (default: ${DEFAULT-VALUE}).")
    private double precision;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the result of the best run to this file.")
    private Path json;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        TextTable table = new TextTable("rate, /s", "sent, /s", "p50, ms", "p99, ms", "");
        MaxRateSearch search = new MaxRateSearch(start(), precision);
        BenchmarkResult best = null;
        try (BenchmarkTarget opened = target.openFor(List.of(workload.toWorkload()))) {
            List<String> arguments = spec.commandLine().getParseResult().originalArgs();
            BenchmarkRunner measurement = new BenchmarkRunner(opened, target.data(), arguments);
            while (!search.isDone()) {
                double rate = search.next();
                BenchmarkResult result = measurement.run(
                        workload.toWorkload(rate), opened.name() + " at " + NumberFormat.rate(rate) + "/s", List.of());
                boolean isGood = isWithinBound(result);
                search.report(isGood);
                best = isGood ? result : best;
                table.add(row(rate, result, isGood));
                spec.commandLine().getErr().println(String.join("  ", row(rate, result, isGood)));
                spec.commandLine().getErr().flush();
            }
        }
        out.print(table.text());
        out.println("highest rate with p99 <= " + boundMs + " ms: " + NumberFormat.rate(search.highest()) + "/s");
        out.flush();
        if (json != null && best != null) {
            best.writeTo(json);
        }
        return best == null ? PerfExitCode.FAILED : PerfExitCode.DONE;
    }

    private double start() throws PerfCommandException {
        double asked = workload.toWorkload().producerSettings().ratePerS();
        return asked > 0 ? asked : DEFAULT_START;
    }

    private static LatencySummary bounded(BenchmarkResult result) {
        return result.deliveries().count() > 0 ? result.deliveries() : result.sends();
    }

    private boolean isWithinBound(BenchmarkResult result) {
        return PerfExitCode.of(result) == PerfExitCode.DONE && bounded(result).p99Ns() <= boundMs * NS_PER_MS;
    }

    private List<String> row(double rate, BenchmarkResult result, boolean isGood) {
        return List.of(
                NumberFormat.rate(rate),
                NumberFormat.rate(result.throughput().sentPerS()),
                NumberFormat.ms(bounded(result).p50Ns()),
                NumberFormat.ms(bounded(result).p99Ns()),
                isGood || !result.caveat().isEmpty() ? result.caveat() : "TOO SLOW");
    }
}
