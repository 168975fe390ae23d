package io.epona.server.message;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.DueTimeParser;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the due time of delayed messages. */
@Command(
        name = "reschedule",
        description = {
            "Change the due time of delayed messages in a queue, and print the count.",
            "Applies to messages sent with a delivery delay, and to some that are waiting for redelivery."
        },
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class MessagesRescheduleCommand implements Callable<Integer> {

    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            required = true,
            description = "New due time: now, 2026-12-19T10:00:00Z, or +2h for two hours from now (units: s, m, h, d).")
    private String to;

    @Mixin
    private DelayedMessageOptions delayedMessageOptions;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        String selector = delayedMessageOptions.selector();
        long limit = delayedMessageOptions.limit();
        Instant due = due();
        return BulkMessageOperationRunner.run(
                options,
                "rescheduled",
                (admin, progress) -> admin.delayed(name).reschedule(selector, due, limit, progress));
    }

    private Instant due() throws CommandFailedException {
        try {
            return DueTimeParser.parse(to, InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, "--to: " + e.getMessage(), e);
        }
    }
}
