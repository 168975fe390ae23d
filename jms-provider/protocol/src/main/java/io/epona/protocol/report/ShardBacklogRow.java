package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * Something that keeps a move from ending on a shard.
 *
 * @param kind {@code transaction}, {@code backlog}, {@code schedule} or {@code temporary}
 */
public record ShardBacklogRow(String kind, String subject) implements Row {
    /** With a shard's number, asks the report for the prepared transactions on three or more shards that it coordinates. */
    public static final String COORDINATOR = "coordinator=";

    /** Ends the subject of a backlog to which a catch-up or a seek is still adding history. */
    public static final String CATCHING_UP = " catchingUp=true";
}
