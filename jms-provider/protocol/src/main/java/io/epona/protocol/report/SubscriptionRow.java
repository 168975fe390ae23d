package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * A durable subscription, with its definition and backlog.
 *
 * @param topic a name or wildcard pattern, not a URI
 */
public record SubscriptionRow(
        String topic,
        @Merged(Merged.Rule.KEY) String clientId,
        @Merged(Merged.Rule.KEY) String subscription,
        String selector,
        @Column("shared") boolean isShared,
        @Column("noLocal") boolean isNoLocal,

        @Merged(Merged.Rule.MAX) @Metric(name = "consumers", help = "Open consumers of the durable subscription")
        long consumers,

        @Metric(
                name = "messages",
                help = "Backlog of the durable subscription, including in-flight and delayed messages")
        long messages,

        @Metric(name = "message_bytes", help = "Encoded size of the backlog")
        long bytes,

        long inFlight,
        long delayed,

        @Merged(Merged.Rule.MAX)
        @Metric(
                name = "oldest_message_age_seconds",
                help = "Age of the oldest message in the backlog that is not delayed; 0 if there is none")
        long oldestMs,

        @Column("catchingUp") boolean isCatchingUp)
        implements Row {
    /** Returns the argument of {@link ReportType#SUBSCRIPTION}. */
    public static String about(String clientId, String name) {
        return clientId + '\n' + name;
    }
}
