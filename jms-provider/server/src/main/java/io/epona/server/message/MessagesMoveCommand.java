package io.epona.server.message;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Moves messages. */
@Command(
        name = "move",
        description = {
            "Move the current messages of a queue to the tail of another, and print the count.",
            "Only their destination changes; delivery delays are preserved.",
            "Messages that are in flight or locked by an XA branch stay, and are counted as leftInFlight.",
            "A move evicts nothing: at a dropOldest or deadLetter limit of the target, it fails and says how many messages remain."
        },
        exitCodeList = {"0:success", "1:failed; standard error shows the progress made", "2:usage error"})
final class MessagesMoveCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Source queue, as queue://name.")
    private String queue;

    @Parameters(index = "1", paramLabel = "TARGET", description = "Target queue, as queue://name; must exist.")
    private String target;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String from = AdminCommandOptions.queueName(queue);
        String to = AdminCommandOptions.queueName(target);
        long limit = filter.limit();
        return BulkMessageOperationRunner.run(
                options, "moved", (admin, progress) -> admin.move(from, to, filter.selector(), limit, progress));
    }
}
