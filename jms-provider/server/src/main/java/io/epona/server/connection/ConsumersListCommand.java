package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists consumers. */
@Command(
        name = "list",
        sortOptions = false,
        description = "List the consumers of one or all destinations, with their prefetched and unacknowledged counts.",
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "1:failed, or no such destination", "2:usage error"})
final class ConsumersListCommand implements Callable<Integer>, Verbose {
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
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        if (!destination.isEmpty()) {
            AdminOptions.requireName(destination);
        }
        RowTable table = new RowTable(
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
        try (EponaAdmin admin = options.connect()) {
            table.print(admin, options);
        }
        return ExitCode.OK;
    }
}
