package io.epona.perf.cli;

import io.epona.logging.FileErrors;
import io.epona.perf.result.Secrets;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of the benchmark harness. {@code epona perf --help} describes its commands. */
@Command(
        name = "perf",
        description = "Measures the latency and throughput of message brokers, and verifies what they deliver.",
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        subcommands = {
            RunBenchmarkCommand.class,
            LatencyBenchmarkCommand.class,
            IdiomsBenchmarkCommand.class,
            CompareBenchmarkResultsCommand.class,
            HardwareLimitsCommand.class,
            SeriesCommand.class,
            TableCommand.class,
            AppServerBenchmarkCommand.class,
            FindMaxRateCommand.class,
            FootprintBenchmarkCommand.class,
            BacklogBenchmarkCommand.class,
            FailoverBenchmarkCommand.class,
            CountFsyncsCommand.class,
            ListBenchmarkProvidersCommand.class
        })
public final class PerfCli implements Runnable {
    private static final Set<String> FOR_USERS = Set.of("run", "latency", "idioms", "compare", "limits");

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows this help.")
    private boolean isHelpAsked;

    private PerfCli() {}

    /** Runs a command and exits with its exit code. The arguments may begin with {@code perf}. */
    public static void main(String[] arguments) {
        int first = arguments.length > 0 && arguments[0].equals("perf") ? 1 : 0;
        System.exit(commandLine().execute(Arrays.copyOfRange(arguments, first, arguments.length)));
    }

    /** Runs a command in this process. */
    static int execute(PrintWriter out, PrintWriter err, String... arguments) {
        return commandLine().setOut(out).setErr(err).execute(arguments);
    }

    private static CommandLine commandLine() {
        CommandLine line = new CommandLine(new PerfCli());
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, PerfCli::listCommands);
        return line.setUsageHelpAutoWidth(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(true)
                .setExecutionStrategy(ResultFiles::checkAndRun)
                .setParameterExceptionHandler((e, arguments) -> {
                    CommandLine command = e.getCommandLine();
                    String name = command.getCommandSpec().qualifiedName();
                    command.getErr().println(name + ": " + describe(e, arguments) + " (see " + name + " --help)");
                    return PerfExitCode.USAGE;
                })
                .setExecutionExceptionHandler((e, command, _) -> {
                    command.getErr().println("perf: " + Secrets.hide(FileErrors.describe(e)));
                    return e instanceof PerfCommandException known ? known.exitCode() : PerfExitCode.FAILED;
                });
    }

    private static String describe(ParameterException mistake, String[] arguments) {
        // The parser would quote the password as an unknown argument.
        return mistake instanceof UnmatchedArgumentException
                        && Arrays.asList(arguments).contains("--password")
                ? "a password is not an argument; use --password-file or EPONA_PASSWORD"
                : Secrets.hide(mistake.getMessage());
    }

    private static String listCommands(Help help) {
        Map<String, Help> first = new LinkedHashMap<>(help.subcommands());
        Map<String, Help> others = new LinkedHashMap<>(first);
        first.keySet().retainAll(FOR_USERS);
        others.keySet().removeAll(FOR_USERS);
        return help.createHeading("%nMeasure your broker:%n")
                + help.commandList(first)
                + help.createHeading("%nFurther benchmarks:%n")
                + help.commandList(others);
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
