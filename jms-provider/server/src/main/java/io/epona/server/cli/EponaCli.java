package io.epona.server.cli;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.transport.Transports;
import io.epona.server.LogConfigurator;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliVersionProvider;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.InertLineWriter;
import io.epona.server.text.SettingText;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** The entry point of the {@code epona} command-line tool. */
@Command(
        name = "epona",
        description = {
            "A Jakarta Messaging 3.1 provider.",
            "Commands connect to --url or EPONA_URL, and log in as --user or EPONA_USER."
        },
        footer = {
            "  epona run                                     # a local broker, without users",
            "  echo hello | epona send queue://orders        # send a message",
            "  epona receive queue://orders                  # print and consume it",
            "  epona status                                  # check the broker",
            "  epona init broker                             # write a secured set-up",
            "  epona run --config broker/epona.properties    # start it",
            "  epona help messages browse                    # the options of a command"
        },
        exitCodeList = {
            "0:success",
            "1:failed; see standard error",
            "2:usage error",
            "3:the broker could not start; see standard error",
            "4:the command ran, but its result is incomplete or needs attention",
            "78:a restart of the broker cannot help; only with --report-permanent-failures"
        })
public final class EponaCli implements StandardStreams.Owner {
    private final StandardStreams streams;
    private final BrokerSignals signals;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    private boolean isHelpAsked;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show the version.")
    private boolean isVersionAsked;

    private EponaCli(StandardStreams streams, BrokerSignals signals) {
        this.signals = signals;
        this.streams = streams;
    }

    /** Runs a command, and exits with its exit code. */
    public static void main(String[] arguments) {
        runAndExit(System.getenv(), arguments);
    }

    /** @param environment the variables for a plain {@code epona run}; other commands read those of the process */
    static void runAndExit(Map<String, String> environment, String... arguments) {
        BrokerSignals signals = new BrokerSignals();
        if (isRun(arguments)) {
            signals.install();
        }
        int exitCode;
        try {
            exitCode = execute(signals, environment, arguments);
        } finally {
            signals.release();
        }
        System.exit(exitCode);
    }

    private static boolean isRun(String... arguments) {
        return arguments.length > 0 && arguments[0].equals("run");
    }

    static void setLoggingProperties() {
        // No appender of this process waits for Epona, and a line that is already written survives a kill.
        System.setProperty(AsyncLogger.SYNCHRONOUS_PROPERTY, "true");
        // The layout escapes every line, and would double the backslashes of earlier escapes.
        System.setProperty(AsyncLogger.UNESCAPED_PROPERTY, "true");
    }

    private static int execute(BrokerSignals signals, Map<String, String> environment, String... arguments) {
        setLoggingProperties();
        Optional<String> problem = ArgumentEncodingCheck.findProblem(arguments, environment);
        if (problem.isPresent()) {
            System.err.println("epona: " + problem.get());
            return CliExitCode.USAGE;
        }
        if (isRun(arguments)) {
            // Initialize SLF4J first: a thread that requests a logger during initialization gets a substitute.
            LoggerFactory.getILoggerFactory();
            // Preload the transports while this thread parses the command line and the configuration.
            Thread loading = new Thread(Transports::load, "epona-loading");
            loading.setDaemon(true);
            loading.start();
        }
        Optional<BrokerProcessRunner> plain = FastRunArgumentParser.parse(environment, arguments);
        return plain.isPresent()
                ? execute(plain.get(), signals)
                : commandLine(new EponaCli(StandardStreams.ofProcess(), signals), arguments)
                        .execute(arguments);
    }

    private static int execute(BrokerProcessRunner run, BrokerSignals signals) {
        PrintWriter err = standardError();
        LogConfigurator.setLevel(LogLevel.INFO);
        try {
            return run.run(signals, new PrintWriter(System.out, true), err);
        } catch (Exception e) {
            return CommandErrorReporter.onFailure(e, err);
        }
    }

    private static PrintWriter standardError() {
        return new InertLineWriter(new PrintWriter(System.err), true);
    }

    /** Runs a command in this process. */
    static int execute(String... arguments) {
        return commandLine(StandardStreams.ofProcess(), arguments).execute(arguments);
    }

    /** The parser for these arguments, ready to execute them. */
    static CommandLine commandLine(StandardStreams streams, String... arguments) {
        return commandLine(new EponaCli(streams, new BrokerSignals()), arguments);
    }

    private static CommandLine commandLine(EponaCli cli, String... arguments) {
        CommandLine line = new CommandLine(cli);
        neededCommands(arguments).forEach(line::addSubcommand);
        applyHelpStyle(line.getCommandSpec());
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroup::render);
        // Always UTF-8: scripts and configuration files reuse the output, and containers often default to ASCII.
        return line.setOut(new InertLineWriter(new OutputStreamWriter(cli.streams.out(), StandardCharsets.UTF_8), true))
                .setErr(new InertLineWriter(line.getErr(), true))
                .setUsageHelpAutoWidth(true)
                // A shell does not expand the tilde in --data=~/epona.
                .registerConverter(Path.class, SettingText::path)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(true)
                // A name may begin with @, and must not be replaced by the content of a file.
                .setExpandAtFiles(false)
                .setExecutionStrategy(EponaCli::dispatch)
                .setParameterExceptionHandler(CommandErrorReporter::onUsage)
                .setExecutionExceptionHandler(CommandErrorReporter::onFailure);
    }

    /** Introspecting all commands would take most of the startup time. */
    private static Collection<Class<?>> neededCommands(String... arguments) {
        if (arguments.length == 1 && List.of("--version", "-V").contains(arguments[0])) {
            return List.of();
        }
        Map<String, Class<?>> commands = CommandGroup.allCommands();
        Class<?> named = arguments.length == 0 ? null : commands.get(arguments[0]);
        return named == null || named == CliHelpCommand.class ? commands.values() : List.of(named);
    }

    private static void applyHelpStyle(CommandSpec command) {
        UsageMessageSpec usage =
                command.versionProvider(new CliVersionProvider()).usageMessage();
        usage.sortOptions(false).synopsisSubcommandLabel("COMMAND");
        if (usage.exitCodeList().isEmpty() && command.subcommands().isEmpty()) {
            usage.exitCodeList(
                    UsageMessageSpec.keyValuesMap("0:success", "1:failed; see standard error", "2:usage error"));
        }
        if (!usage.exitCodeList().isEmpty()) {
            usage.exitCodeListHeading("%nExit codes:%n");
        }
        if (usage.footer().length > 0) {
            usage.footerHeading("%nExamples:%n");
        }
        command.subcommands().values().forEach(subcommand -> applyHelpStyle(subcommand.getCommandSpec()));
    }

    /** Runs the last command on the line. One that has subcommands only groups them. */
    private static int dispatch(ParseResult parsed) {
        Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
        if (helpExitCode != null) {
            return helpExitCode;
        }
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine command = path.getLast();
        if (!command.getSubcommands().isEmpty()) {
            throw new ParameterException(
                    command,
                    "missing command, expected one of: "
                            + String.join(", ", command.getSubcommands().keySet()));
        }
        LoggingOptions.of(command.getCommandSpec()).ifPresent(logging -> logging.apply(LogLevel.WARN));
        return new CommandLine.RunLast().execute(parsed);
    }

    BrokerSignals signals() {
        return signals;
    }

    @Override
    public StandardStreams streams() {
        return streams;
    }
}
