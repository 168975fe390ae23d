package io.epona.broker.session;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.protocol.report.ProtocolRow;
import java.util.List;

/** Counts the connections and consumers of each protocol, also of one without any. */
public final class ProtocolReport implements Report<ProtocolRow> {
    private static final List<String> PROTOCOLS = List.of(CurrentConnectionSocket.NATIVE_PROTOCOL, "amqp", "stomp");

    private final ConnectionRegistry connections;

    public ProtocolReport(ConnectionRegistry connections) {
        this.connections = connections;
    }

    @Override
    public void fill(ReportPageBuilder<ProtocolRow> page, String about, long after) {
        for (long row = Math.max(0, after); row < PROTOCOLS.size(); row++) {
            if (page.isFull()) {
                page.continueAfter(row);
                return;
            }
            add(page, PROTOCOLS.get((int) row));
        }
    }

    private void add(ReportPageBuilder<ProtocolRow> page, String protocol) {
        long connectionCount = 0;
        long consumerCount = 0;
        for (BrokerConnection connection : connections.from(0)) {
            if (connection.protocol().equals(protocol)) {
                connectionCount++;
                consumerCount += connection.consumers().count();
            }
        }
        page.add(new ProtocolRow(protocol, connectionCount, consumerCount));
    }
}
