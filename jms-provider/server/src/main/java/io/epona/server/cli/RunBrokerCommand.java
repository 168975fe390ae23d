package io.epona.server.cli;

import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.QuantityUnit;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.IgnoredConfigFiles;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.text.SettingText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code epona run}: runs a broker until it is stopped. */
@Command(
        name = "run",
        description = "Run a broker. SIGTERM or Ctrl-C shuts it down gracefully, with all confirmed data on disk.",
        footer = {
            "  epona run --config broker/epona.properties",
            "  epona run --config broker/epona.properties --print-config",
            "  epona run --memory --port 0"
        },
        exitCodeList = {
            "0:stopped by SIGTERM or Ctrl-C",
            "1:the broker failed while running",
            "2:usage error",
            "3:could not start: directory or address unavailable, or invalid configuration",
            "78:with --report-permanent-failures: a restart cannot help"
        })
final class RunBrokerCommand implements Callable<Integer> {
    @ParentCommand
    private EponaCli cli;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = {
                "Configuration file (default: the environment variable EPONA_CONFIG).",
                "Options take precedence over EPONA_ variables, and those over the file."
            })
    private Path configFile;

    @Option(names = "--print-config", description = "Print the effective configuration and its sources, then exit.")
    private boolean isPrintConfig;

    @ArgGroup
    private StorageOptions store;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "Address to listen on (default: 127.0.0.1, local connections only).")
    private String host;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port to listen on; 0 picks a free port (default: " + Protocol.DEFAULT_PORT + ").")
    private Integer port;

    @Option(
            names = "--amqp-port",
            paramLabel = "PORT",
            description = "Port for AMQP 1.0 clients, usually 5672; 0 picks a free port (default: off).")
    private Integer amqpPort;

    @Option(
            names = "--stomp-port",
            paramLabel = "PORT",
            description = "Port for STOMP clients, usually 61613; 0 picks a free port (default: off).")
    private Integer stompPort;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "Port for the console and metrics; 0 picks a free port, -1 disables it (default: "
                    + (Protocol.DEFAULT_PORT + 1) + ").")
    private Integer httpPort;

    @Option(
            names = "--durability",
            paramLabel = "LEVEL",
            description = {
                "What a send, commit or acknowledgement waits for, unless a message overrides it:",
                "fsync waits for the disk, os for the page cache, memory for neither (default: fsync)."
            })
    private Durability durability;

    @Option(
            names = "--segment-length",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Size of each journal segment, a multiple of 4096 (default: 64MB).")
    private Long segmentLength;

    @Option(
            names = "--users",
            paramLabel = "FILE",
            description = {
                "Authenticate clients against this users file (see epona users), which is reloaded when it changes",
                "(default: no authentication, and every client has full access)."
            })
    private Path users;

    @Option(
            names = "--rights",
            paramLabel = "FILE",
            description = {
                "With --users: permissions file that grants roles access to destinations",
                "(default: every user may send and receive on every destination)."
            })
    private Path rights;

    @Option(
            names = "--quotas",
            paramLabel = "FILE",
            description = {
                "With --users: quota file that limits each user's connections, consumers, destinations and send rate",
                "(default: no quotas)."
            })
    private Path quotas;

    @Option(
            names = "--anonymous",
            paramLabel = "true|false",
            arity = "1",
            description = "With --users: whether to accept anonymous clients as well (default: false).")
    private Boolean isAnonymousAllowed;

    @Option(
            names = "--cluster-node",
            paramLabel = "NUMBER",
            description = "Index of this node in the list of cluster members, starting at 0.")
    private Integer clusterNode;

    @Option(
            names = "--cluster-members",
            paramLabel = "HOST:PORT,...",
            description = {
                "Run as a node of a cluster with these 3, 5 or 7 members. The list must be the same on all nodes.",
                "Each node uses five consecutive ports for traffic between nodes."
            })
    private String clusterMembers;

    @Option(
            names = "--report-permanent-failures",
            description = "Exit with 78 if a restart cannot help: the journal is damaged, or the node was removed.")
    private boolean reportsPermanentFailures;

    @Option(names = "--until-stdin-ends", hidden = true, description = "Stop when standard input is closed.")
    private boolean isUntilStdinEnds;

    @Mixin
    private LoggingOptions logging;

    private static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.valueOf(QuantityUnit.BYTES.toPlain(text));
            } catch (NumberFormatException _) {
                throw new TypeConversionException("not a size: value=" + text + QuantityUnit.BYTES.hint(text));
            }
        }
    }

    private static final class StorageOptions {
        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "Data directory; created if missing (default: epona-data).")
        private Path directory;

        @Option(names = "--memory", description = "Keep all data in memory; it is lost when the broker stops.")
        private boolean isMemory;
    }

    @Override
    public Integer call() throws CommandFailedException, InterruptedException {
        logging.apply(defaultLogLevel());
        ServerConfiguration configuration = configuration();
        PrintWriter out = spec.commandLine().getOut();
        if (isPrintConfig) {
            IgnoredConfigFiles.warnings(configuration)
                    .forEach(spec.commandLine().getErr()::println);
            configuration.warnings().forEach(spec.commandLine().getErr()::println);
            configuration.lines().forEach(out::println);
            out.flush();
            return CliExitCode.OK;
        }
        return new BrokerProcessRunner(configuration, isUntilStdinEnds, reportsPermanentFailures)
                .run(cli.signals(), out, spec.commandLine().getErr());
    }

    private ServerConfiguration configuration() throws CommandFailedException {
        try {
            return ServerConfiguration.read(configFile)
                    .override(ConfigKey.HOST, host)
                    .override(ConfigKey.PORT, port)
                    .override(ConfigKey.AMQP_PORT, amqpPort)
                    .override(ConfigKey.STOMP_PORT, stompPort)
                    .override(ConfigKey.HTTP_PORT, httpPort)
                    .override(ConfigKey.DURABILITY, durability == null ? null : durability.label())
                    .override(ConfigKey.SEGMENT_LENGTH, segmentLength)
                    .override(ConfigKey.USERS, users)
                    .override(ConfigKey.RIGHTS, rights)
                    .override(ConfigKey.QUOTAS, quotas)
                    .override(ConfigKey.ANONYMOUS, isAnonymousAllowed)
                    .override(ConfigKey.CLUSTER_NODE, clusterNode)
                    .override(ConfigKey.CLUSTER_MEMBERS, clusterMembers)
                    .override(ConfigKey.DATA, store == null ? null : store.directory)
                    .override(ConfigKey.MEMORY, store == null ? null : store.isMemory);
        } catch (ConfigException e) {
            throw new CommandFailedException(CliExitCode.START_REFUSED, e.getMessage(), e);
        }
    }

    private static LogLevel defaultLogLevel() throws CommandFailedException {
        String text = SettingText.variable("EPONA_LOG_LEVEL");
        try {
            return text.isEmpty() ? LogLevel.INFO : LogLevel.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    CliExitCode.START_REFUSED,
                    "value not allowed: variable=EPONA_LOG_LEVEL value=" + text
                            + " allowed=error,warn,info,debug,trace",
                    e);
        }
    }
}
