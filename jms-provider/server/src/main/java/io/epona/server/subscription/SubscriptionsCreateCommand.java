package io.epona.server.subscription;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationConnectionOptions;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a durable subscription before its application connects. */
@Command(
        name = "create",
        description = {
            "Create a durable subscription to a topic before its application connects.",
            "Without --client-id, the subscription is shared and has no client ID."
        },
        exitCodeList = {"0:created", "1:failed, or the subscription already exists", "2:usage error"})
final class SubscriptionsCreateCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "Subscription name.")
    private String name;

    @Parameters(index = "1", paramLabel = "TOPIC", description = "topic://name")
    private String topic;

    @Option(
            names = "--from",
            paramLabel = "POINT",
            defaultValue = "end",
            description = {
                "Start position: start, end, 2026-12-19T10:00:00Z, -2h for two hours ago (units: s, m, h, d),",
                "or a message ID (default: ${DEFAULT-VALUE})."
            })
    private String from;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            defaultValue = "",
            description = "Client ID of the connections that will use the subscription.")
    private String clientId;

    @Option(names = "--shared", description = "With --client-id: allow several concurrent consumers.")
    private boolean isShared;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "JMS message selector (default: all messages).")
    private String selector;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        SubscriptionsSeekCommand.validatePosition("--from", from);
        if (!topic.startsWith("topic://")) {
            throw new CommandFailedException(CliExitCode.USAGE, "topic must be topic://name: topic=" + topic, null);
        }
        String topicName = AdminCommandOptions.requireName(topic);
        DurableSubscriptionRequest subscription =
                new DurableSubscriptionRequest(topicName, name, clientId, isShared, from, selector);
        try (EponaAdmin admin = options.connect()) {
            if (subscription.exists(admin)) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "subscription exists, use 'epona subscriptions seek' to move it: subscription=" + name,
                        null);
            }
        }
        try (Connection connection = DestinationConnectionOptions.connect(options.broker())) {
            subscription.create(connection);
        }
        return CliExitCode.OK;
    }
}
