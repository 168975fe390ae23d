package io.epona.perf.cli;

import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.BenchmarkProgressPrinter;
import io.epona.perf.report.BenchmarkTextReport;
import io.epona.perf.report.LatencyIntervalLog;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code run} command: runs one workload against one provider. */
@Command(
        name = "run",
        sortOptions = false,
        description = "Runs a workload once, verifies exactly-once and in-order delivery, and reports throughput"
                + " and latency.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:completed and verified",
            "1:failed; see standard error",
            "2:invalid command line",
            "3:not verified: a message was lost, duplicated, reordered or corrupted, or a client failed",
            "4:the target rate was missed"
        })
final class RunBenchmarkCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BenchmarkTargetOptions target;

    @Mixin
    private BenchmarkWorkloadOptions workload;

    @Option(names = "--label", paramLabel = "TEXT", description = "Name of the run (default: the provider).")
    private String label;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Result file; the HdrHistogram log is written next to it with the extension .hlog (default: a"
                    + " new file in the directory perf-results).")
    private Path json;

    @Option(names = "--quiet", description = "Do not print per-second progress.")
    private boolean isQuiet;

    @Override
    public Integer call() throws Exception {
        BenchmarkWorkload work = workload.toWorkload();
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        BenchmarkResult result;
        Path file;
        try (BenchmarkTarget opened = target.open()) {
            file = json == null ? defaultFile(opened.name()) : json;
            BenchmarkRunner measurement = new BenchmarkRunner(opened, workload.isXa(), target.data(), arguments);
            try (LatencyIntervalLog log = new LatencyIntervalLog(logBeside(file))) {
                List<BenchmarkProgressListener> watchers = new ArrayList<>(List.of(log));
                if (!isQuiet) {
                    watchers.add(new BenchmarkProgressPrinter(spec.commandLine().getErr()));
                }
                result = measurement.run(work, label == null ? opened.name() : label, watchers);
            }
        }
        result.writeTo(file);
        spec.commandLine().getOut().print(BenchmarkTextReport.text(result));
        spec.commandLine().getOut().println("result: " + file);
        spec.commandLine().getOut().flush();
        if (!result.verification().isGood()) {
            return PerfExitCode.NOT_VERIFIED;
        }
        return result.rates().isMissed() ? PerfExitCode.MISSED_RATE : PerfExitCode.DONE;
    }

    private static Path defaultFile(String name) {
        return Path.of("perf-results", BenchmarkClock.fileStamp() + "-" + name + ".json");
    }

    private static Path logBeside(Path file) {
        String name = file.getFileName().toString().replaceFirst("\\.json$", "");
        return file.toAbsolutePath().resolveSibling(name + ".hlog");
    }
}
