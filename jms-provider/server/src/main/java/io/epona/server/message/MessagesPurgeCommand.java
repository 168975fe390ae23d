package io.epona.server.message;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes messages. */
@Command(
        name = "purge",
        description = {
            "Remove the current messages of a queue, including delayed ones, and print the count.",
            "Messages that are in flight or locked by an XA branch stay, and are counted as leftInFlight."
        },
        exitCodeList = {"0:success", "1:failed; standard error shows the progress made", "2:usage error"})
final class MessagesPurgeCommand implements Callable<Integer> {

    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        long limit = filter.limit();
        return BulkMessageOperationRunner.run(
                options, "purged", (admin, progress) -> admin.purge(name, filter.selector(), limit, progress));
    }
}
