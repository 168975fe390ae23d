package io.epona.protocol.report;

import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;

/** A connection, with the columns that are too costly for a list. */
public record ConnectionDetailRow(
        @Inline ConnectionRow summary,
        long protocolVersion,
        long reconnects,
        String certificateNames,
        long temporaryDestinations,
        long blockedSessions,
        long uncommittedSends)
        implements Row {}
