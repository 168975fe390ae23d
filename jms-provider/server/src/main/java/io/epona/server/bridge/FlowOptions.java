package io.epona.server.bridge;

import io.epona.bridge.FlowPlanner;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.bridge.provider.Secrets;
import io.epona.logging.AsyncLogger;
import io.epona.server.config.PropertiesFile;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.PasswordReader;
import io.epona.server.shell.Terminals;
import io.epona.server.text.SettingText;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that {@code bridge} and {@code migrate} share. */
final class FlowOptions {
    @Parameters(
            arity = "1..*",
            paramLabel = "FLOW",
            description =
                    "SOURCE, for a target of the same name, or SOURCE=TARGET; each is queue://name or topic://name. A queue name with wildcards stands for the queues that match at the start.")
    private List<String> flows;

    @Option(names = "--from", paramLabel = "URL", description = "The source broker's URL, as its own client takes it.")
    private String fromUrl;

    @Option(
            names = "--from-classpath",
            paramLabel = "PATHS",
            description =
                    "Its client's jars, or directories of them, separated as in a Java class path. None for Epona.")
    private String fromClassPath;

    @Option(
            names = "--from-jndi",
            paramLabel = "FILE",
            description = "Instead of a URL: a properties file with the environment of a JNDI context.")
    private Path fromJndi;

    @Option(
            names = "--from-factory",
            paramLabel = "NAME",
            description =
                    "The connection factory's JNDI name (default: ConnectionFactory), or else its class (default: that of Artemis or ActiveMQ Classic).")
    private String fromFactory;

    @Option(names = "--from-user", paramLabel = "NAME", description = "User name at the source.")
    private String fromUser;

    @Option(
            names = "--from-password-file",
            paramLabel = "FILE",
            description = "Read its password from this file, instead of EPONA_FROM_PASSWORD or a prompt.")
    private Path fromPasswordFile;

    @Option(names = "--to", paramLabel = "URL", description = "The target broker's URL, as its own client takes it.")
    private String toUrl;

    @Option(
            names = "--to-classpath",
            paramLabel = "PATHS",
            description =
                    "Its client's jars, or directories of them, separated as in a Java class path. None for Epona.")
    private String toClassPath;

    @Option(
            names = "--to-jndi",
            paramLabel = "FILE",
            description = "Instead of a URL: a properties file with the environment of a JNDI context.")
    private Path toJndi;

    @Option(
            names = "--to-factory",
            paramLabel = "NAME",
            description =
                    "The connection factory's JNDI name (default: ConnectionFactory), or else its class (default: that of Artemis or ActiveMQ Classic).")
    private String toFactory;

    @Option(names = "--to-user", paramLabel = "NAME", description = "User name at the target.")
    private String toUser;

    @Option(
            names = "--to-password-file",
            paramLabel = "FILE",
            description = "Read its password from this file, instead of EPONA_TO_PASSWORD or a prompt.")
    private Path toPasswordFile;

    @Option(names = "--selector", paramLabel = "SELECTOR", description = "Move only the messages that match.")
    private String selector;

    @Option(
            names = "--guarantee",
            paramLabel = "KIND",
            description = "${COMPLETION-CANDIDATES} (default: xa from Epona, otherwise duplicate-id).")
    private Guarantee guarantee;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Identifies the flows across runs (default: the brokers' identities do).")
    private String name;

    @Option(
            names = "--batch-size",
            paramLabel = "COUNT",
            description = "Maximum messages in a transaction (default: ${DEFAULT-VALUE}).")
    private int batchSize = 2_000;

    @Option(names = "--max-body-size", paramLabel = "BYTES", description = "Park the messages with a larger body.")
    private long maxBodySize = Long.MAX_VALUE;

    @Option(
            names = "--rename-properties",
            description = "Replace invalid characters in property names with _, instead of parking the message.")
    private boolean renamesProperties;

    @Option(
            names = "--deserialize",
            description =
                    "Deserialize object bodies if a client has no other access to them, instead of parking the message. Only for producers that you trust.")
    private boolean deserializes;

    @Option(
            names = "--assume-no-body",
            description = "Move the plain messages of a JMS 1.1 client without a body, instead of parking them.")
    private boolean assumesNoBody;

    @Mixin
    private LoggingOptions logging;

    LoggingOptions logging() {
        return logging;
    }

    /** Loads both clients, but does not connect. */
    FlowSettings settings(boolean movesDelayed) throws CommandFailedException, IOException {
        try {
            flows.forEach(FlowEnds::parse);
            Provider source =
                    provider("from", fromUrl, fromClassPath, fromJndi, fromFactory, fromUser, fromPasswordFile);
            Provider target = provider("to", toUrl, toClassPath, toJndi, toFactory, toUser, toPasswordFile);
            return new FlowSettings(
                    source, target, name, guarantee, selector, batchSize, maxBodySize, renamesProperties, movesDelayed);
        } catch (IllegalArgumentException e) {
            throw usage(e);
        }
    }

    /** Connects to the source if a name has wildcards. */
    List<Flow> flows(FlowSettings settings) throws CommandFailedException, JMSException {
        try {
            return FlowPlanner.plan(
                    settings, flows.stream().map(FlowEnds::parse).toList());
        } catch (IllegalArgumentException e) {
            throw usage(e);
        }
    }

    static CommandFailedException usage(IllegalArgumentException cause) {
        return new CommandFailedException(CliExitCode.USAGE, cause.getMessage(), cause);
    }

    private Provider provider(
            String side, String url, String classPath, Path jndi, String factory, String user, Path passwordFile)
            throws CommandFailedException, IOException {
        if ((url == null) == (jndi == null)) {
            throw new IllegalArgumentException("give either --" + side + " or --" + side + "-jndi");
        }
        List<Path> entries = Stream.ofNullable(classPath)
                .flatMap(text -> Stream.of(text.split(File.pathSeparator)))
                .filter(entry -> !entry.isEmpty())
                // As for the java command, lib/* stands for the jars in lib.
                .map(entry -> SettingText.path(entry.replaceFirst("\\*$", ".")))
                .toList();
        String password = password(side, user, passwordFile);
        ProviderSettings settings = new ProviderSettings(
                url, user, password, entries, environment(jndi), factory, deserializes, assumesNoBody);
        try {
            return Providers.of(settings);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--" + side + ": " + Secrets.redact(e.getMessage()));
        }
    }

    private static Map<String, String> environment(Path file) throws IOException {
        if (file == null) {
            return Map.of();
        }
        Properties properties = PropertiesFile.read(
                file, warning -> AsyncLogger.of(FlowOptions.class).warn("{}", warning));
        if (!properties.containsKey("java.naming.factory.initial")) {
            throw new IllegalArgumentException("JNDI environment has no java.naming.factory.initial: file=" + file);
        }
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(
                        key -> key, key -> properties.getProperty(key).strip()));
    }

    private static String password(String side, String user, Path file) throws CommandFailedException, IOException {
        String variable = "EPONA_" + side.toUpperCase(Locale.ROOT) + "_PASSWORD";
        if (user == null) {
            return null;
        } else if (file != null) {
            return PasswordReader.ofFile(file);
        } else if (System.getenv(variable) != null) {
            return System.getenv(variable);
        } else if (Terminals.console().isPresent()) {
            return PasswordReader.ofConsole(Terminals.console().orElseThrow(), "Password for " + user);
        }
        throw new IllegalArgumentException("password is required: use --" + side + "-password-file or set " + variable);
    }

    /**
     * Logs in to a broker once.
     *
     * @param waits whether only a rejected login is a failure
     */
    static void checkLogin(String side, Provider provider, FlowSettings settings, boolean waits)
            throws CommandFailedException {
        try {
            provider.connect(settings.guarantee() == Guarantee.XA, null).close();
        } catch (JMSException e) {
            if (!waits || e instanceof JMSSecurityException) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "cannot connect to the " + side + ": " + Secrets.redact(CommandErrorReporter.rootCause(e)),
                        null);
            }
        }
    }
}
