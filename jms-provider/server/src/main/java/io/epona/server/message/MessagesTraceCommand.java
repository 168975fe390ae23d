package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.TraceEventRow;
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

/** Shows the lifecycle of a message. */
@Command(
        name = "trace",
        description = {
            "Show the lifecycle of a persistent message.",
            "From the retained journal: when it was stored, requeued, moved, dead-lettered, replayed and removed.",
            "From the broker's recent trace: which consumers it was delivered to, and why it was removed."
        },
        exitCodeList = {"0:success, even if nothing was found", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class MessagesTraceCommand implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "The JMSMessageID.")
    private String id;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connectForListing()) {
            new ReportPrinter<>(ReportType.MESSAGE_TRACE)
                    .time("TIME", TraceEventRow::timeMs)
                    .column("EVENT", TraceEventRow::event)
                    .column("DESTINATION", TraceEventRow::destination)
                    .column("DETAIL", TraceEventRow::detail)
                    .print(admin, id, options);
        }
        return options.listingExitCode();
    }
}
