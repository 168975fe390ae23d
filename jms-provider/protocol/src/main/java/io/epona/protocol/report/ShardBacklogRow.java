package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * Something that keeps a move from ending on a shard.
 *
 * @param kind {@code transaction}, {@code backlog}, {@code schedule} or {@code temporary}. The rows of
 *     {@link #HANDOVER} have {@code handover}, {@code consumer} or {@code branch}
 */
public record ShardBacklogRow(String kind, String subject) implements Row {
    public static final String TRANSACTION = "transaction";
    public static final String BACKLOG = "backlog";
    public static final String TEMPORARY = "temporary";

    /**
     * With a shard's number, asks the report for the prepared transactions on three or more shards that it coordinates.
     */
    public static final String COORDINATOR = "coordinator=";

    /**
     * Asks the report for the handover that is under way. The first row has about how many messages are left. The
     * others say why it waits, and who has the messages in flight.
     */
    public static final String HANDOVER = "handover";

    /** With a rule's destinations, asks the report for the open work behind which their move would stall consumers. */
    public static final String STALLS = "stalls=";
}
