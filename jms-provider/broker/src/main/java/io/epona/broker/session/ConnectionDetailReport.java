package io.epona.broker.session;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.report.ConnectionDetailRow;

/** Reports one connection, given by its id, with more columns than the list has. An unknown id yields no row. */
public final class ConnectionDetailReport implements Report<ConnectionDetailRow> {
    private final ConnectionRegistry connections;

    public ConnectionDetailReport(ConnectionRegistry connections) {
        this.connections = connections;
    }

    @Override
    public void fill(ReportPageBuilder<ConnectionDetailRow> page, String about, long after) {
        connections.find(about).ifPresent(connection -> page.add(row(connection)));
    }

    private static ConnectionDetailRow row(BrokerConnection connection) {
        long blockedSessions = 0;
        long uncommittedSends = 0;
        for (BrokerSession session : connection.sessions()) {
            blockedSessions += session.blocked().isEmpty() ? 0 : 1;
            uncommittedSends += session.transaction().sendCount();
        }
        ClientSocket socket = connection.clientSocket();
        return new ConnectionDetailRow(
                ConnectionReport.row(connection),
                connection.protocolVersion(),
                connection.generation() - 1L,
                socket == null ? "" : String.join(", ", socket.certificateNames()),
                connection.temporaries().size(),
                blockedSessions,
                uncommittedSends);
    }
}
