package io.epona.perf.cli;

import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.table.BenchmarkTableDefinition;
import io.epona.perf.table.BenchmarkTableRun;
import io.epona.perf.table.BenchmarkTableSettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code table} command: measures the benchmark table of the manual. */
@Command(
        name = "table",
        sortOptions = false,
        description =
                "Measures the benchmark table of the manual. Runs Epona and its peers alternately, several times, each"
                        + " in new processes, and prints medians, ranges and ratios.")
final class BenchmarkTableCommand implements Callable<Integer> {
    private static final int ROUNDS = 5;
    private static final double WARMUP_S = 20;
    private static final double DURATION_S = 20;
    private static final double QUICK_WARMUP_S = 1;
    private static final double QUICK_DURATION_S = 2;

    @Spec
    private CommandSpec spec;

    @Option(names = "--rows", split = ",", description = "Rows, such as 1,2,7-10 (default: all); see --list.")
    private List<String> rows = new ArrayList<>();

    @Option(names = "--list", description = "List the rows and exit.")
    private boolean isList;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "artemis-best,artemis",
            description = "Providers to compare Epona with; open loops run at half of the first one's"
                    + " maximum rate (default:"
                    + " ${DEFAULT-VALUE}).")
    private List<String> peers;

    @Option(names = "--rounds", description = "Runs per provider and row (default: 5, or 1 with --quick).")
    private Integer rounds;

    @Option(names = "--warmup", paramLabel = "S", description = "Warm-up seconds, not measured (default: 20).")
    private Double warmupS;

    @Option(names = "--duration", paramLabel = "S", description = "Measured seconds (default: 20).")
    private Double durationS;

    @Option(
            names = "--turns",
            description = "Time-slice the providers: each runs for one second while the others are suspended, so that"
                    + " changes in machine speed affect all equally. Open-loop and footprint rows still"
                    + " run sequentially. Needs enough memory for all providers at once.")
    private boolean isInTurns;

    @Option(names = "--quick", description = "One short round as a smoke test; the figures are meaningless.")
    private boolean isQuick;

    @Option(
            names = "--rate",
            paramLabel = "ROW=RATE",
            description = "Rate of an open-loop row, instead of half of the peer's maximum; may be repeated.")
    private Map<String, Double> rates = new LinkedHashMap<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory for brokers (default: the temporary directory).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Output directory (default: a new directory in perf-results).")
    private Path out;

    @Override
    public Integer call() throws Exception {
        PrintWriter printer = spec.commandLine().getOut();
        if (isList) {
            printer.println(BenchmarkTableDefinition.describe());
            printer.flush();
            return PerfExitCode.DONE;
        }
        PrintWriter err = spec.commandLine().getErr();
        Path target = out == null ? Path.of("perf-results", BenchmarkClock.fileStamp() + "-table") : out;
        BenchmarkTableSettings settings = new BenchmarkTableSettings(
                rows,
                peers,
                rounds != null ? rounds : isQuick ? 1 : ROUNDS,
                warmupS != null ? warmupS : isQuick ? QUICK_WARMUP_S : WARMUP_S,
                durationS != null ? durationS : isQuick ? QUICK_DURATION_S : DURATION_S,
                isInTurns,
                rates,
                data,
                target);
        try {
            String table = new BenchmarkTableRun(settings, PerfCli.class.getName(), line -> {
                        err.println(line);
                        err.flush();
                    })
                    .run();
            printer.print(table);
            printer.println("results: " + target);
            printer.flush();
            return PerfExitCode.DONE;
        } catch (IllegalArgumentException e) {
            throw new PerfCommandException(PerfExitCode.USAGE, e.getMessage(), e);
        }
    }
}
