package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists consumers. */
@Command(
        name = "list",
        description = "List the consumers of one or all destinations, with their prefetched and unacknowledged counts.",
        exitCodeList = {"0:success", "1:failed, or no such destination", "2:usage error", PartialResults.EXIT_CODE})
final class ConsumersListCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "DESTINATION",
            arity = "0..1",
            defaultValue = "",
            description = "queue://name or topic://name (default: all).")
    private String destination;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        if (!destination.isEmpty()) {
            AdminCommandOptions.requireName(destination);
        }
        ReportPrinter<ConsumerRow> table = new ReportPrinter<>(ReportType.CONSUMERS)
                .column("DESTINATION", ConsumerRow::destination)
                .column("CONNECTION", ConsumerRow::connection)
                .column("CLIENT ID", ConsumerRow::clientId)
                .column("USER", ConsumerRow::user)
                .column("ADDRESS", ConsumerRow::address)
                .column("NAME", ConsumerRow::name)
                .time("SINCE", ConsumerRow::sinceMs)
                .column("PREFETCHED", ConsumerRow::prefetched)
                .column("UNACKNOWLEDGED", ConsumerRow::unacknowledged)
                .time("LAST ACKNOWLEDGED", ConsumerRow::acknowledgedMs)
                .column("SLOW", ConsumerRow::isSlow)
                .protocol(ConsumerRow::protocol);
        try (EponaAdmin admin = options.connectForListing()) {
            table.print(admin, destination, options);
        }
        return options.listingExitCode();
    }
}
