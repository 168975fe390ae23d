package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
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
    private static final String[] HEADINGS = {
        "DESTINATION",
        "CONNECTION",
        "CLIENT ID",
        "USER",
        "ADDRESS",
        "NAME",
        "SINCE",
        "PREFETCHED",
        "UNACKNOWLEDGED",
        "LAST ACKNOWLEDGED",
        "SLOW"
    };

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
        ReportPrinter table = new ReportPrinter(
                "consumers",
                destination,
                HEADINGS,
                "destination",
                "connection",
                "clientId",
                "user",
                "address",
                "name",
                "sinceMs",
                "prefetched",
                "unacknowledged",
                "acknowledgedMs",
                "slow");
        try (EponaAdmin admin = options.connectForListing()) {
            table.print(admin, options);
        }
        return options.listingExitCode();
    }
}
