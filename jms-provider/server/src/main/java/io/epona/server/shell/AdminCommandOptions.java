package io.epona.server.shell;

import io.epona.jms.admin.EponaAdmin;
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

    public boolean isJson() {
        return isJson;
    }

    /** Returns fields as one line, of JSON or of key=value pairs. */
    public String format(Map<String, ?> fields) {
        return isJson ? JsonWriter.of(fields) : KeyValueFormat.of(fields);
    }

    /** Prints the result of a change. */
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

    /** Connects. The caller closes the connection. */
    public EponaAdmin connect() throws CommandFailedException, JMSException, IOException {
        return connect(broker.password());
    }

    /** Connects with a given password, for a command that connects repeatedly and must prompt only once. */
    public EponaAdmin connect(String password) throws CommandFailedException, JMSException {
        try {
            return EponaAdmin.connect(broker.url(), broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }

    /** The name in {@code queue://name}. */
    public static String queueName(String destination) throws CommandFailedException {
        if (!DestinationUriParser.isValid(destination) || DestinationUriParser.isTopic(destination)) {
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
