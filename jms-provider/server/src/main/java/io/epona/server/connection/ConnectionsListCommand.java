package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ConnectionRow;
import io.epona.protocol.report.ReportType;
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
    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        ReportPrinter<ConnectionRow> table = new ReportPrinter<>(ReportType.CONNECTIONS)
                .column("CONNECTION", ConnectionRow::connection)
                .column("CLIENT ID", ConnectionRow::clientId)
                .column("USER", ConnectionRow::user)
                .column("ADDRESS", ConnectionRow::address)
                .time("SINCE", ConnectionRow::sinceMs)
                .column("SESSIONS", ConnectionRow::sessions)
                .column("CONSUMERS", ConnectionRow::consumers)
                .column("LOST", ConnectionRow::isLost)
                .column("NAME", ConnectionRow::name)
                .protocol(ConnectionRow::protocol);
        try (EponaAdmin admin = options.connectForListing()) {
            table.print(admin, "", options);
        }
        return options.listingExitCode();
    }
}
