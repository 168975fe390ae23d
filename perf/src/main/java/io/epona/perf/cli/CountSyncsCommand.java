package io.epona.perf.cli;

import io.epona.perf.load.LoadOutcome;
import io.epona.perf.load.LoadRun;
import io.epona.perf.machine.SyncCallTracer;
import io.epona.perf.provider.BenchmarkBrokerProcess;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.FigureFormat;
import io.epona.perf.report.TextTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code syncs} command: counts a broker's fsyncs and related system calls. */
@Command(
        name = "syncs",
        sortOptions = false,
        description = "Runs a workload under strace and reports the broker's write and sync system calls"
                + " per message. This exposes a broker that claims durability but never syncs."
                + " Throughput and latency"
                + " are meaningless in this run, because strace slows the broker down.")
final class CountSyncsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BenchmarkTargetOptions target;

    @Mixin
    private WorkloadOptions workload;

    @Override
    public Integer call() throws Exception {
        try (BenchmarkTarget opened = target.open()) {
            BenchmarkBrokerProcess broker = opened.broker()
                    .orElseThrow(() -> new PerfCommandException(
                            PerfExitCode.USAGE, "syncs requires a broker started by the harness", null));
            int number = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            LoadOutcome outcome;
            Map<String, Long> calls;
            try (SyncCallTracer trace = SyncCallTracer.start(broker.pid(), target.data())) {
                outcome =
                        new LoadRun(opened.connector(workload.isXa()), workload.toWorkload(), number, tick -> {}).run();
                calls = trace.stop();
            }
            long sent = outcome.verification().sent();
            TextTable table = new TextTable("system call", "calls", "for a message");
            calls.forEach((name, count) -> table.add(
                    List.of(name, count.toString(), FigureFormat.significant((double) count / Math.max(1, sent)))));
            spec.commandLine().getOut().println(opened.name() + ": " + sent + " messages");
            spec.commandLine().getOut().print(table.text());
            spec.commandLine().getOut().println(outcome.verification().text());
            spec.commandLine().getOut().flush();
            return outcome.verification().isGood() ? PerfExitCode.DONE : PerfExitCode.NOT_VERIFIED;
        }
    }
}
