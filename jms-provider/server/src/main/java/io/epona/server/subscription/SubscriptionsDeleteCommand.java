package io.epona.server.subscription;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DeletionResult;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes a durable subscription. */
@Command(
        name = "delete",
        description = {
            "Delete a durable subscription. Requires --force if it has messages.",
            "One that has consumers, or messages in flight or locked by an XA branch, is never deleted."
        },
        exitCodeList = {"0:deleted", "1:failed, in use, or no such subscription", "2:usage error"})
final class SubscriptionsDeleteCommand implements Callable<Integer> {
    @Mixin
    private SubscriptionKeyArguments key;

    @Option(names = "--force", description = "Delete the subscription even if it has messages.")
    private boolean isForced;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect();
                PrintWriter out = options.output()) {
            long dropped = admin.durableSubscriptions().delete(key.clientId(), key.name(), isForced);
            out.println(options.format(new DeletionResult(key.name(), dropped).toMap()));
        }
        return CliExitCode.OK;
    }
}
