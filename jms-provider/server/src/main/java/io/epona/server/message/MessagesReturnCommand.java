package io.epona.server.message;

import io.epona.jms.admin.DeadLettersReturned;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Returns dead letters. */
@Command(
        name = "return",
        description = {
            "Move dead letters back to the queues and durable subscriptions that they came from, and print the count.",
            "A topic's other subscriptions do not get them again. Messages that are in flight or locked by an XA branch stay, and are counted as leftInFlight.",
            "Those whose subscription or temporary queue is gone, or that are no dead letters, stay as leftWithoutOrigin.",
            "A return evicts nothing: an origin at a dropOldest or deadLetter limit gets no more, and the command fails and says how many messages remain."
        },
        footer = "  epona messages return queue://DLQ.orders",
        exitCodeList = {
            "0:success",
            "1:failed; standard error shows the progress made",
            "2:usage error",
            "4:some messages have nowhere to return to"
        })
final class MessagesReturnCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Dead-letter or expiry queue, as queue://name.")
    private String queue;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        long limit = filter.limit();
        try (EponaAdmin admin = options.connect()) {
            DeadLettersReturned result = BulkMessageOperationRunner.withProgress(
                    admin,
                    options.err(),
                    "returned",
                    (same, progress) -> same.returnDeadLetters(name, filter.selector(), limit, progress));
            options.print(DeadLetterReturnRow.of(result));
            if (result.leftWithoutOrigin() > 0) {
                throw new CommandFailedException(
                        CliExitCode.INCOMPLETE,
                        "some messages have nowhere to return to, use 'epona messages move' or 'purge': queue=" + name
                                + " messages=" + result.leftWithoutOrigin(),
                        null);
            }
        }
        return CliExitCode.OK;
    }
}
