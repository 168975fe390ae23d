package io.epona.broker.session;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.outbound.ClientSocket;
import java.util.List;

/** Reports the connections, in creation order. */
public final class ConnectionReport implements Report {
    static final List<String> COLUMNS = List.of(
            "connection",
            "clientId",
            "user",
            "address",
            "sinceMs",
            "sessions",
            "consumers",
            "lost",
            "takesData",
            "name",
            "protocol");

    private final ConnectionRegistry connections;

    public ConnectionReport(ConnectionRegistry connections) {
        this.connections = connections;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(ReportPageBuilder page, String about, long after) {
        long cursor = after;
        for (BrokerConnection connection : connections.from((int) after + 1)) {
            if (page.isFull()) {
                page.continueAfter(cursor);
                return;
            }
            cursor = connection.number();
            page.add(cells(connection).toArray());
        }
    }

    /** Returns the values of the {@link #COLUMNS}. */
    static List<Object> cells(BrokerConnection connection) {
        ClientSocket socket = connection.clientSocket();
        return List.of(
                connection.id().toString(),
                connection.clientId(),
                connection.userName(),
                connection.address(),
                connection.sinceMs(),
                (long) connection.sessions().size(),
                (long) connection.consumers().count(),
                socket == null,
                socket != null && socket.isWritable(),
                connection.displayName(),
                connection.protocol());
    }
}
