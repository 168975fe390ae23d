package io.epona.perf.cli;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Entry point of the benchmark harness. {@code epona perf --help} describes its commands. */
@Command(
        name = "perf",
        description = "Measures the latency and throughput of message brokers, and verifies what they deliver.",
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        subcommands = {
            RunBenchmarkCommand.class,
            SeriesCommand.class,
            TableCommand.class,
            IdiomsBenchmarkCommand.class,
            AppServerBenchmarkCommand.class,
            LatencyBenchmarkCommand.class,
            CompareBenchmarkResultsCommand.class,
            FindMaxRateCommand.class,
            HardwareLimitsCommand.class,
            FootprintBenchmarkCommand.class,
            BacklogBenchmarkCommand.class,
            DelaysBenchmarkCommand.class,
            ShardsBenchmarkCommand.class,
            StandbyBenchmarkCommand.class,
            ShardIsolationBenchmarkCommand.class,
            AmqpBenchmarkCommand.class,
            FailoverBenchmarkCommand.class,
            ReplayBenchmarkCommand.class,
            SearchBenchmarkCommand.class,
            IsolationBenchmarkCommand.class,
            CountFsyncsCommand.class,
            ListBenchmarkProvidersCommand.class
        })
public final class PerfCli implements Runnable {
    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows this help.")
    private boolean isHelpAsked;

    private PerfCli() {}

    /** Runs a command and exits with its exit code. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Runs a command in this process. */
    static int execute(PrintWriter out, PrintWriter err, String... arguments) {
        return commandLine().setOut(out).setErr(err).execute(arguments);
    }

    private static CommandLine commandLine() {
        return new CommandLine(new PerfCli())
                .setUsageHelpAutoWidth(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(true)
                .setParameterExceptionHandler((e, arguments) -> {
                    CommandLine command = e.getCommandLine();
                    String name = command.getCommandSpec().qualifiedName();
                    command.getErr().println(name + ": " + e.getMessage() + " (see " + name + " --help)");
                    return PerfExitCode.USAGE;
                })
                .setExecutionExceptionHandler((e, command, parsed) -> {
                    command.getErr().println("perf: " + (e.getMessage() == null ? e : e.getMessage()));
                    return e instanceof PerfCommandException known ? known.exitCode() : PerfExitCode.FAILED;
                });
    }

    /** Rejects a command line without a subcommand. */
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing command: expected one of "
                        + String.join(", ", spec.subcommands().keySet()));
    }
}
