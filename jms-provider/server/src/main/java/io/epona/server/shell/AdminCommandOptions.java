package io.epona.server.shell;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.UriOption;
import io.epona.protocol.row.Row;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options common to all administrative commands. */
public final class AdminCommandOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Mixin
    private BrokerLoginOptions broker;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    private PartialResults partial;

    public boolean isJson() {
        return isJson;
    }

    /** Returns fields as one line, of JSON or of key=value pairs. */
    public String format(Map<String, ?> fields) {
        return isJson ? JsonWriter.of(fields) : KeyValueFormat.of(fields);
    }

    /** Prints the result of a change. */
    public void print(Row result) {
        print(result.toMap());
    }

    /** Prints the result of a change, for one that is too small for a record. */
    public void print(Map<String, ?> fields) {
        PrintWriter out = command.commandLine().getOut();
        out.println(format(fields));
        out.flush();
    }

    /** Standard error, for progress and notices. */
    public PrintWriter err() {
        return command.commandLine().getErr();
    }

    /** Buffered standard output, for a listing. The caller closes it. */
    public PrintWriter output() {
        return StandardStreams.of(command).bufferedOut();
    }

    public BrokerLoginOptions broker() {
        return broker;
    }

    /** Hides the client's warnings by default, for a command that itself makes the leader close its connections. */
    public void expectLeaderChange() {
        logging.apply(LogLevel.ERROR);
    }

    /** Connects. The caller closes the connection. */
    public EponaAdmin connect() throws CommandFailedException, JMSException, IOException {
        return connect(broker.connectionUrl());
    }

    /**
     * Connects for a command that leaves out unreachable shards with a warning, and returns {@link #listingExitCode}.
     */
    public EponaAdmin connectForListing() throws CommandFailedException, JMSException, IOException {
        EponaAdmin admin = connect();
        partial = new PartialResults(err());
        admin.allowPartialResults(partial);
        return admin;
    }

    /** The exit code after {@link #connectForListing}. */
    public int listingExitCode() {
        return partial.exitCode();
    }

    /** Connects only to the broker in the URL, so that other shards can neither delay nor fail the command. */
    public EponaAdmin connectWithoutRouting() throws CommandFailedException, JMSException, IOException {
        return connect(BrokerLogin.withOptionOff(broker.connectionUrl(), UriOption.SHARD_ROUTING));
    }

    private EponaAdmin connect(String url) throws CommandFailedException, JMSException, IOException {
        String password = broker.password();
        try {
            return EponaAdmin.connect(url, broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }

    /** The name of a queue that is given as {@code name} or as {@code queue://name}. */
    public static String queueName(String destination) throws CommandFailedException {
        if (!destination.isEmpty() && !destination.contains("://")) {
            return destination;
        } else if (!DestinationUriParser.isValid(destination) || DestinationUriParser.isTopic(destination)) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "queue must be queue://name: destination=" + destination, null);
        }
        return name(destination);
    }

    /** The name in {@code queue://name} or {@code topic://name}. */
    public static String requireName(String destination) throws CommandFailedException {
        if (!DestinationUriParser.isValid(destination)) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "destination must be queue://name or topic://name: destination=" + destination,
                    null);
        }
        return name(destination);
    }

    private static String name(String destination) {
        return destination.substring(destination.indexOf("://") + "://".length());
    }
}
