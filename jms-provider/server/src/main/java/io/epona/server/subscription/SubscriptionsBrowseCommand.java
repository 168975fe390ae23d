package io.epona.server.subscription;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.message.BrowsedMessagePrinter;
import io.epona.server.message.MessageFilterOptions;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Enumeration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Browses a durable subscription. */
@Command(
        name = "browse",
        description = {
            "List the messages of a durable subscription in delivery order, without consuming them.",
            "With --json, also prints properties and bodies; bodies are formatted as by epona receive."
        },
        exitCodeList = {"0:success", "1:failed, or no such subscription", "2:usage error", PartialResults.EXIT_CODE})
final class SubscriptionsBrowseCommand implements Callable<Integer> {
    @Mixin
    private SubscriptionKeyArguments key;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        long limit = filter.limit();
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            Enumeration<Message> messages =
                    admin.durableSubscriptions().browse(key.clientId(), key.name(), filter.selector());
            BrowsedMessagePrinter.print(messages, limit, options.isJson(), out);
        }
        return options.listingExitCode();
    }
}
