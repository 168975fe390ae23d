package io.epona.perf.cli;

import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.load.RawMeasurements;
import io.epona.perf.machine.FsyncSyscallCounter;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.workload.BenchmarkWorkload;
import java.util.ArrayList;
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
                + " per message, for each node. This exposes a broker that claims durability but never syncs."
                + " Throughput and latency"
                + " are meaningless in this run, because strace slows the broker down.")
final class CountFsyncsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private WorkloadOptions workload;

    @Override
    public Integer call() throws Exception {
        BenchmarkWorkload work = workload.toWorkload();
        try (BenchmarkTarget opened = target.openFor(List.of(work))) {
            if (opened.processes().isEmpty()) {
                throw new PerfCommandException(
                        PerfExitCode.USAGE, "syncs requires a broker started by the harness", null);
            }
            int number = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            TextTable table = new TextTable("system call", "node", "calls", "for a message");
            List<FsyncSyscallCounter> traces = new ArrayList<>();
            RawMeasurements outcome;
            try {
                for (ProcessHandle node : opened.processes()) {
                    traces.add(FsyncSyscallCounter.start(node.pid(), target.data()));
                }
                outcome = new LoadMeasurement(opened.driver(work), work, number, opened.processes(), _ -> {}).run();
                for (int node = 0; node < traces.size(); node++) {
                    addCalls(
                            table,
                            node,
                            traces.get(node).stop(),
                            outcome.deliveryCheck().sent());
                }
            } finally {
                for (FsyncSyscallCounter trace : traces) {
                    trace.close();
                }
            }
            long sent = outcome.deliveryCheck().sent();
            spec.commandLine().getOut().println(opened.name() + ": " + sent + " messages");
            spec.commandLine().getOut().print(table.text());
            spec.commandLine().getOut().println(outcome.deliveryCheck().text());
            spec.commandLine().getOut().flush();
            return outcome.deliveryCheck().isGood() ? PerfExitCode.DONE : PerfExitCode.NOT_VERIFIED;
        }
    }

    private static void addCalls(TextTable table, int node, Map<String, Long> calls, long sent) {
        calls.forEach((name, count) -> table.add(List.of(
                name,
                Integer.toString(node),
                count.toString(),
                NumberFormat.significant((double) count / Math.max(1, sent)))));
    }
}
