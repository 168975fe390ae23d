package io.epona.server.message;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes delayed messages. */
@Command(
        name = "cancel",
        description = "Remove delayed messages from a queue, and print the count. Other messages are not affected.",
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class MessagesCancelCommand implements Callable<Integer> {

    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private DelayedMessageOptions delayedMessageOptions;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        String selector = delayedMessageOptions.selector();
        long limit = delayedMessageOptions.limit();
        return BulkMessageOperationRunner.run(
                options, "cancelled", (admin, progress) -> admin.delayed(name).cancel(selector, limit, progress));
    }
}
