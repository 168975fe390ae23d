package io.epona.server.cli;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.transport.Transports;
import io.epona.server.LogConfigurator;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.backup.BackupCommand;
import io.epona.server.backup.RestoreCommand;
import io.epona.server.certificate.CertificateCommand;
import io.epona.server.cluster.ClusterCommand;
import io.epona.server.connection.ConnectionsCommand;
import io.epona.server.connection.ConsumersCommand;
import io.epona.server.definition.DefinitionsCommand;
import io.epona.server.destination.DestinationsCommand;
import io.epona.server.doctor.DoctorCommand;
import io.epona.server.journal.JournalCommand;
import io.epona.server.message.MessagesCommand;
import io.epona.server.message.ReceiveCommand;
import io.epona.server.message.SendCommand;
import io.epona.server.monitor.StatusCommand;
import io.epona.server.schedule.SchedulesCommand;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliStandardStreams;
import io.epona.server.shell.CliVersionProvider;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.subscription.SubscriptionsCommand;
import io.epona.server.text.InertLineWriter;
import io.epona.server.text.SettingText;
import io.epona.server.transaction.TxCommand;
import io.epona.server.user.UsersCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The entry point of the {@code epona} command-line tool. */
@Command(
        name = "epona",
        description = "A Jakarta Messaging 3.1 provider.",
        versionProvider = CliVersionProvider.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failed; see standard error",
            "2:usage error",
            "3:the broker could not start; see standard error"
        })
public final class EponaCli implements Runnable, CliStandardStreams.Owner {
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("run", RunBrokerCommand.class);
        COMMANDS.put("reload", ReloadUsersCommand.class);
        COMMANDS.put("send", SendCommand.class);
        COMMANDS.put("receive", ReceiveCommand.class);
        COMMANDS.put("demo", FailoverDemoCommand.class);
        COMMANDS.put("status", StatusCommand.class);
        COMMANDS.put("doctor", DoctorCommand.class);
        COMMANDS.put("destinations", DestinationsCommand.class);
        COMMANDS.put("messages", MessagesCommand.class);
        COMMANDS.put("subscriptions", SubscriptionsCommand.class);
        COMMANDS.put("schedules", SchedulesCommand.class);
        COMMANDS.put("definitions", DefinitionsCommand.class);
        COMMANDS.put("connections", ConnectionsCommand.class);
        COMMANDS.put("consumers", ConsumersCommand.class);
        COMMANDS.put("users", UsersCommand.class);
        COMMANDS.put("certificate", CertificateCommand.class);
        COMMANDS.put("backup", BackupCommand.class);
        COMMANDS.put("restore", RestoreCommand.class);
        COMMANDS.put("journal", JournalCommand.class);
        COMMANDS.put("tx", TxCommand.class);
        COMMANDS.put("cluster", ClusterCommand.class);
        COMMANDS.put("help", CliHelpCommand.class);
    }

    private final CliStandardStreams streams;

    @Spec
    private CommandSpec spec;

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

    private EponaCli(CliStandardStreams streams) {
        this.streams = streams;
    }

    /** Runs a command, and exits with its exit code. */
    public static void main(String[] arguments) {
        runAndExit(System.getenv(), arguments);
    }

    /** @param environment the variables for a plain {@code epona run}; other commands read those of the process */
    static void runAndExit(Map<String, String> environment, String... arguments) {
        // No appender of this process waits for Epona, and a line that is already written survives a kill.
        System.setProperty(AsyncLogger.SYNCHRONOUS_PROPERTY, "true");
        ArgumentEncodingCheck.findProblem(arguments, environment).ifPresent(problem -> {
            System.err.println("epona: " + problem);
            System.exit(CliExitCode.USAGE);
        });
        if (arguments.length > 0 && arguments[0].equals("run")) {
            // Initialize SLF4J first: a thread that requests a logger during initialization gets a substitute.
            LoggerFactory.getILoggerFactory();
            // Preload the transports while this thread parses the command line and the configuration.
            Thread loading = new Thread(Transports::load, "epona-loading");
            loading.setDaemon(true);
            loading.start();
        }
        Optional<BrokerProcessRunner> plain = FastRunArgumentParser.parse(environment, arguments);
        System.exit(plain.isPresent() ? execute(plain.get()) : execute(arguments));
    }

    private static int execute(BrokerProcessRunner run) {
        PrintWriter err = standardError();
        LogConfigurator.setLevel(LogLevel.INFO);
        try {
            return run.run(new PrintWriter(System.out, true), err);
        } catch (Exception e) {
            return CommandErrorReporter.onFailure(e, err);
        }
    }

    private static PrintWriter standardError() {
        return new InertLineWriter(new PrintWriter(System.err), true);
    }

    /** Runs a command in this process. */
    static int execute(String... arguments) {
        return commandLine(CliStandardStreams.ofProcess(), arguments).execute(arguments);
    }

    /** The parser for these arguments, ready to execute them. */
    static CommandLine commandLine(CliStandardStreams streams, String... arguments) {
        CommandLine line = new CommandLine(new EponaCli(streams));
        // Register only the named command: introspecting all of them takes a third of the startup time.
        Class<?> named = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        boolean needsAll = named == null || named == CliHelpCommand.class;
        (needsAll ? COMMANDS.values() : List.of(named)).forEach(line::addSubcommand);
        // Always UTF-8: scripts and configuration files reuse the output, and containers often default to ASCII.
        return line.setOut(new InertLineWriter(new OutputStreamWriter(streams.out(), StandardCharsets.UTF_8), true))
                .setErr(new InertLineWriter(line.getErr(), true))
                .setUsageHelpAutoWidth(true)
                // A shell does not expand the tilde in --data=~/epona.
                .registerConverter(Path.class, SettingText::path)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(true)
                // A name may begin with @, and must not be replaced by the content of a file.
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(CommandErrorReporter::onUsage)
                .setExecutionExceptionHandler(CommandErrorReporter::onFailure);
    }

    @Override
    public CliStandardStreams streams() {
        return streams;
    }

    /** Reports a usage error, since a subcommand is required. */
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing command, expected one of: " + String.join(", ", COMMANDS.keySet()));
    }
}
