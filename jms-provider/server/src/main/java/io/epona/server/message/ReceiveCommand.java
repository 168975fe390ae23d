package io.epona.server.message;

import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationConnectionOptions;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.shell.InterruptHook;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.shell.StandardStreams;
import io.epona.server.shell.Terminals;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Receives messages and prints them. */
@Command(
        name = "receive",
        description = {
            "Consume messages and print one body per line: text unchanged, bytes and serialized objects in Base64, maps and streams as JSON.",
            "A message without a body is printed as with --json.",
            "On a terminal, control characters other than line breaks and tabs are escaped.",
            "A message is acknowledged only after its line is written, and synced if the output is a file, so a write error leaves it on the broker."
        },
        footer = {
            "  epona receive queue://orders --count 1",
            "  epona receive topic://news --durable archive --client-id desk --follow"
        },
        exitCodeList = {
            "0:all available messages, or --count messages, received",
            "1:failed, or timed out before --count messages arrived",
            "2:usage error"
        })
public final class ReceiveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private DestinationConnectionOptions connection;

    @Option(names = "--count", paramLabel = "N", description = "Exit after N messages.")
    private Long count;

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            defaultValue = "1000",
            description = "Exit if no message arrives for this many milliseconds (default: ${DEFAULT-VALUE}).")
    private long timeoutMs;

    @Option(names = "--follow", description = "Keep waiting for messages until interrupted.")
    private boolean isFollowing;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            description = "JMS message selector (default: all messages). An existing durable subscription has its own.")
    private String selector;

    @Option(
            names = "--durable",
            paramLabel = "NAME",
            description = "Consume from this durable subscription of the topic; created if missing.")
    private String subscription;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "Client ID that owns the subscription; required to create one.")
    private String clientId;

    @Option(names = "--json", description = "Print each message as a JSON object, with its headers and properties.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String destination = connection.destination();
        if (subscription != null && !connection.isTopic()) {
            throw new ParameterException(spec.commandLine(), "--durable needs a topic");
        }
        MessageProgressMeter progress =
                new MessageProgressMeter(spec.commandLine().getErr(), "received");
        // Only a terminal replaces the running count. Elsewhere it would read like a second total.
        boolean wouldRepeatTotal = !isFollowing && !Terminals.isStandardError();
        if (wouldRepeatTotal || StandardStreams.of(spec).isOutTerminal() || Terminals.mayShareScreen()) {
            progress.hideRunningCount();
        }
        ReceiveAndPrintLoop reception = new ReceiveAndPrintLoop(
                StandardStreams.of(spec),
                isJson,
                progress,
                count == null ? Long.MAX_VALUE : count,
                isFollowing ? Long.MAX_VALUE : timeoutMs);
        InterruptHook interruption = InterruptHook.arm(reception::stop);
        try (Connection open = connection.connect()) {
            if (clientId != null) {
                open.setClientID(clientId);
            }
            Session session = open.createSession(Session.CLIENT_ACKNOWLEDGE);
            MessageConsumer consumer = consumer(session, destination);
            open.start();
            reception.run(consumer);
        } finally {
            interruption.disarm();
        }
        return count == null || progress.count() == count ? CliExitCode.OK : CliExitCode.FAILED;
    }

    private MessageConsumer consumer(Session session, String uri)
            throws CommandFailedException, JMSException, IOException {
        Destination destination = DestinationUriParser.of(session, uri);
        if (subscription == null) {
            return session.createConsumer(destination, selector);
        }
        Topic topic = (Topic) destination;
        DurableSubscriptionInfo known = findSubscription();
        if (known == null && clientId == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--durable needs --client-id, unless it names a shared subscription without one");
        } else if (known == null) {
            return session.createDurableConsumer(topic, subscription, selector, false);
        } else if (!known.topic().equals(topic.getTopicName())
                || selector != null && !selector.equals(known.selector())) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "subscription exists with another topic or selector, use those or 'epona subscriptions delete': "
                            + "subscription=" + subscription + " topic=" + known.topic() + " selector=\""
                            + known.selector() + '"',
                    null);
        }
        return known.isShared()
                ? session.createSharedDurableConsumer(topic, subscription, known.selector())
                : session.createDurableConsumer(topic, subscription, known.selector(), known.isNoLocal());
    }

    /** Returns null if there is none. */
    private DurableSubscriptionInfo findSubscription() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = connection.connectAdmin()) {
            return admin.durableSubscriptions().find(Objects.requireNonNullElse(clientId, ""), subscription);
        }
    }
}
