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

/** Lists connections. */
@Command(
        name = "list",
        description = "List client connections, including that of this command.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class ConnectionsListCommand implements Callable<Integer> {
    private static final String[] HEADINGS = {
        "CONNECTION", "CLIENT ID", "USER", "ADDRESS", "SINCE", "SESSIONS", "CONSUMERS", "LOST", "NAME"
    };

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ReportPrinter table = new ReportPrinter(
                "connections",
                "",
                HEADINGS,
                "connection",
                "clientId",
                "user",
                "address",
                "sinceMs",
                "sessions",
                "consumers",
                "lost",
                "name");
        try (EponaAdmin admin = options.connectForListing()) {
            table.print(admin, options);
        }
        return options.listingExitCode();
    }
}
