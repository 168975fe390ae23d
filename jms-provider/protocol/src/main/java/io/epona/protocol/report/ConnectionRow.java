package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A client's connection.
 *
 * @param isLost whether it has no socket, and waits to be resumed
 * @param isWritable whether its socket accepts more data
 */
public record ConnectionRow(
        String connection,
        String clientId,
        String user,
        String address,
        long sinceMs,
        long sessions,
        long consumers,
        @Column("lost") boolean isLost,
        @Column("takesData") boolean isWritable,
        String name,
        String protocol)
        implements Row {}
