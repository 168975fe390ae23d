package io.epona.broker.session;

import io.epona.broker.agent.Peer;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import java.util.List;

/** Reports the connections, in creation order. */
public final class ConnectionReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "connection",
            "clientId",
            "user",
            "address",
            "sinceMs",
            "sessions",
            "consumers",
            "lost",
            "takesData",
            "name");

    private final Connections connections;

    public ConnectionReport(Connections connections) {
        this.connections = connections;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) {
        long place = after;
        for (Connection connection : connections.from((int) after + 1)) {
            if (sheet.isFull()) {
                sheet.goOnBehind(place);
                return;
            }
            place = connection.number();
            Peer peer = connection.peer();
            sheet.add(
                    connection.id().toString(),
                    connection.clientId(),
                    connection.userName(),
                    connection.address(),
                    connection.sinceMs(),
                    (long) connection.sessions().size(),
                    (long) connection.consumers().count(),
                    peer == null,
                    peer != null && peer.isWritable(),
                    connection.ownName());
        }
    }
}
