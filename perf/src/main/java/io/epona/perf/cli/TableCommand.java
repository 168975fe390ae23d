package io.epona.perf.cli;

import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.table.TableBenchmark;
import io.epona.perf.table.TableDefinition;
import io.epona.perf.table.TableSettings;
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
                "Measures the benchmark table of the manual, in about an hour on two cores. Runs Epona and its peers in turn, prints medians, ranges and ratios, and plots latency against throughput.")
final class TableCommand implements Callable<Integer> {
    private static final String NO_PEERS = "none";
    private static final double DURATION_S = 5;
    private static final double QUICK_WARMUP_S = 1;
    private static final double QUICK_DURATION_S = 2;

    @Spec
    private CommandSpec spec;

    @Option(names = "--rows", split = ",", description = "Rows, such as 1,2,7-10 (default: 1 to 19); see --list.")
    private List<String> rows = new ArrayList<>();

    @Option(names = "--list", description = "List the rows and exit.")
    private boolean isList;

    @Option(
            names = "--peers",
            split = ",",
            description =
                    "Providers to compare Epona with, or none (default: artemis-best in rows 1 to 12, whose open loops run at half of the first one's maximum rate; later rows keep those of their own peers that are named).")
    private List<String> peers;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Another built checkout of Epona, whose runs alternate with this one's; may be repeated.")
    private List<Path> baselines = new ArrayList<>();

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "Runs per provider and row (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Warm-up seconds; with --max-warmup, their minimum (default: until the rate is steady).")
    private Double warmupS;

    @Option(
            names = "--max-warmup",
            paramLabel = "S",
            description =
                    "Limit for a warm-up that waits for a steady rate (default: 25; from row 13 on, 60 for a broker's first row and 10 for the others).")
    private Double maxWarmupS;

    @Option(names = "--duration", paramLabel = "S", description = "Measured seconds (default: 5).")
    private Double durationS;

    @Option(
            names = "--turns",
            description = "Time-slice the providers: each runs for one second while the others are suspended, so that"
                    + " changes in machine speed affect all equally. Open-loop and footprint rows, and those from 13 on, still"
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

    @Option(
            names = "--resume",
            description = "Keep the runs that --out already has from the same options, and run only the others.")
    private boolean isResumed;

    @Option(
            names = "--rabbitmq",
            paramLabel = "FILE",
            description = "The rabbitmq-server to start (default: the one on the PATH).")
    private Path rabbitMq;

    @Override
    public Integer call() throws Exception {
        PrintWriter printer = spec.commandLine().getOut();
        if (isList) {
            printer.println(TableDefinition.describe());
            printer.flush();
            return PerfExitCode.DONE;
        }
        if (isResumed && out == null) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "--resume needs the directory to resume: pass --out", null);
        }
        if (rounds < 1) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "value not allowed: rounds=" + rounds + " allowed=1..", null);
        }
        PrintWriter err = spec.commandLine().getErr();
        Path target = out == null ? Path.of("perf-results", BenchmarkClock.fileStamp() + "-table") : out;
        try {
            String table = new TableBenchmark(settings(target), PerfCli.class.getName(), line -> {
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

    private TableSettings settings(Path target) {
        return new TableSettings(
                rows,
                List.of(NO_PEERS).equals(peers) ? List.of() : peers,
                rounds,
                new TableSettings.MeasurementLengths(
                        warmupS == null && isQuick ? Double.valueOf(QUICK_WARMUP_S) : warmupS,
                        maxWarmupS,
                        durationS != null ? durationS : isQuick ? QUICK_DURATION_S : DURATION_S),
                isInTurns,
                rates,
                new TableSettings.TablePaths(data, target, rabbitMq, baselines),
                isResumed);
    }
}
