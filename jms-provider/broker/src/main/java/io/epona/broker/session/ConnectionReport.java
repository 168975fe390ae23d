package io.epona.broker.session;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.report.ConnectionRow;

/** Reports the connections, in the order of their {@linkplain BrokerConnection#number numbers}. */
public final class ConnectionReport implements Report<ConnectionRow> {
    private final ConnectionRegistry connections;

    public ConnectionReport(ConnectionRegistry connections) {
        this.connections = connections;
    }

    @Override
    public void fill(ReportPageBuilder<ConnectionRow> page, String about, long after) {
        long cursor = after;
        for (BrokerConnection connection : connections.from((int) after + 1)) {
            if (page.isFull()) {
                page.continueAfter(cursor);
                return;
            }
            cursor = connection.number();
            page.add(row(connection));
        }
    }

    static ConnectionRow row(BrokerConnection connection) {
        ClientSocket socket = connection.clientSocket();
        return new ConnectionRow(
                connection.id().toString(),
                connection.clientId(),
                connection.userName(),
                connection.address(),
                connection.sinceMs(),
                connection.sessions().size(),
                connection.consumers().count(),
                socket == null,
                socket != null && socket.isWritable(),
                connection.displayName(),
                connection.protocol());
    }
}
