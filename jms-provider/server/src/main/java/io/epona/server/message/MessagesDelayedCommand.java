package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.DelayedMessageRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.connection.ReportPrinter;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists delayed messages. */
@Command(
        name = "delayed",
        description = "List the delayed messages of a queue, with their due times.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class MessagesDelayedCommand implements Callable<Integer> {
    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        try (EponaAdmin admin = options.connectForListing()) {
            new ReportPrinter<>(ReportType.DELAYED_MESSAGES)
                    .column("MESSAGE", DelayedMessageRow::messageId)
                    .time("DUE", DelayedMessageRow::dueMs)
                    .time("SENT", DelayedMessageRow::timestampMs)
                    .column("DELIVERIES", DelayedMessageRow::deliveries)
                    .column("BYTES", DelayedMessageRow::bytes)
                    .print(admin, "queue://" + name, options);
        }
        return options.listingExitCode();
    }
}
