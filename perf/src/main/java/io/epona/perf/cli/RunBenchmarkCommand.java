package io.epona.perf.cli;

import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.ProgressPrinter;
import io.epona.perf.report.TextReport;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.nio.file.Path;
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
    private TargetOptions target;

    @Mixin
    private DelayOptions delays;

    @Mixin
    private WorkloadOptions workload;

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
        target.delayBy(delays);
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        BenchmarkResult result;
        Path file;
        try (BenchmarkTarget opened = target.openFor(List.of(work))) {
            file = json == null ? defaultFile(opened.name()) : json;
            List<BenchmarkProgressListener> watchers = isQuiet
                    ? List.of()
                    : List.of(new ProgressPrinter(spec.commandLine().getErr()));
            result = new BenchmarkRunner(opened, target.data(), arguments)
                    .runLogged(work, label == null ? opened.name() : label, watchers, file);
        }
        result.writeTo(file);
        spec.commandLine().getOut().print(TextReport.text(result));
        spec.commandLine().getOut().println("result: " + file);
        spec.commandLine().getOut().flush();
        return PerfExitCode.of(result);
    }

    private static Path defaultFile(String name) {
        return Path.of("perf-results", BenchmarkClock.fileStamp() + "-" + name + ".json");
    }
}
