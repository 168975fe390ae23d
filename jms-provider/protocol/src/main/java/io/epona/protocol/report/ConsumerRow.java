package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A consumer, with its connection.
 *
 * @param name the name of the connection
 */
public record ConsumerRow(
        String destination,
        String subscription,
        String connection,
        String clientId,
        String user,
        String address,
        long sinceMs,
        String selector,
        long prefetched,
        long unacknowledged,
        long acknowledgedMs,
        @Column("closed") boolean isClosed,
        @Column("slow") boolean isSlow,
        String name,
        String protocol)
        implements Row {
    /** Asks the report for the consumers whose clients cannot route between shards. */
    public static final String WITHOUT_ROUTING = "routing=false";

    /** Asks the report for the consumers that have long had messages in flight without acknowledging any. */
    public static final String NOT_ACKNOWLEDGING = "acknowledging=false";
}
