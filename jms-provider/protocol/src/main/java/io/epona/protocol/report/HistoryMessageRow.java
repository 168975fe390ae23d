package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A message in the log, consumed or not.
 *
 * @param state {@code waiting}, {@code delayed}, {@code inFlight} or {@code gone}
 */
public record HistoryMessageRow(
        String messageId,
        String destination,
        @Column("cameMs") long arrivalMs,
        String state,
        long bytes,
        long priority,
        long timestampMs,
        String type,
        String correlationId)
        implements Row {}
