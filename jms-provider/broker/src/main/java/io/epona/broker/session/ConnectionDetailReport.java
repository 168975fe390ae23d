package io.epona.broker.session;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.outbound.ClientSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reports one connection, given by its id, with more columns than the list has. An unknown id yields no row. */
public final class ConnectionDetailReport implements Report {
    private static final List<String> COLUMNS = Stream.concat(
                    ConnectionReport.COLUMNS.stream(),
                    Stream.of(
                            "protocolVersion",
                            "reconnects",
                            "certificateNames",
                            "temporaryDestinations",
                            "blockedSessions",
                            "uncommittedSends"))
            .toList();

    private final ConnectionRegistry connections;

    public ConnectionDetailReport(ConnectionRegistry connections) {
        this.connections = connections;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(ReportPageBuilder page, String about, long after) {
        connections
                .find(about)
                .ifPresent(connection -> page.add(cells(connection).toArray()));
    }

    private static List<Object> cells(BrokerConnection connection) {
        long blockedSessions = 0;
        long uncommittedSends = 0;
        for (BrokerSession session : connection.sessions()) {
            blockedSessions += session.blocked().isEmpty() ? 0 : 1;
            uncommittedSends += session.transaction().sendCount();
        }
        ClientSocket socket = connection.clientSocket();
        List<Object> cells = new ArrayList<>(ConnectionReport.cells(connection));
        cells.addAll(List.of(
                (long) connection.protocolVersion(),
                connection.generation() - 1L,
                socket == null ? "" : String.join(", ", socket.certificateNames()),
                (long) connection.temporaries().size(),
                blockedSessions,
                uncommittedSends));
        return cells;
    }
}
