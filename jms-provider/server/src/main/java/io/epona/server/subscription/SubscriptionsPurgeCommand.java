package io.epona.server.subscription;

import io.epona.server.message.BulkMessageOperationRunner;
import io.epona.server.message.MessageFilterOptions;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Removes messages from a durable subscription. */
@Command(
        name = "purge",
        description = {
            "Remove the current messages of a durable subscription, including delayed ones, and print the count.",
            "Messages that are in flight or locked by an XA branch stay, and are counted as leftInFlight."
        },
        exitCodeList = {"0:success", "1:failed, or no such subscription", "2:usage error"})
final class SubscriptionsPurgeCommand implements Callable<Integer> {

    @Mixin
    private SubscriptionKeyArguments key;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        long limit = filter.limit();
        return BulkMessageOperationRunner.run(
                options,
                "purged",
                (admin, progress) -> admin.durableSubscriptions()
                        .purge(key.clientId(), key.name(), filter.selector(), limit, progress));
    }
}
