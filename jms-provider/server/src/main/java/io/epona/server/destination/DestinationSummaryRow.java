package io.epona.server.destination;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.admin.DestinationInfo;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.Map;

/**
 * A queue or topic, as commands print it.
 *
 * @param subscriptions null for a queue
 * @param pause null if it is not paused
 */
record DestinationSummaryRow(
        String destination,
        long messages,
        long inFlight,
        long delayed,
        long bytes,
        long consumers,
        @Column(omit = IF_NULL) Long subscriptions,
        @Inline Pause pause,
        @Column(omit = IF_EMPTY) Map<String, String> properties)
        implements Row {
    record Pause(String paused, String pauseReason) implements Row {}

    static DestinationSummaryRow of(DestinationInfo info) {
        return new DestinationSummaryRow(
                uri(info),
                info.messages(),
                info.inFlight(),
                info.delayed(),
                info.bytes(),
                info.consumers(),
                info.isQueue() ? null : info.subscriptions(),
                info.paused().isEmpty() ? null : new Pause(info.paused(), info.pauseReason()),
                info.properties());
    }

    static String uri(DestinationInfo info) {
        return (info.isQueue() ? "queue://" : "topic://") + info.name();
    }
}
