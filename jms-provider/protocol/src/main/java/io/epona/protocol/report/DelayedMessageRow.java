package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** A message that is not yet due. */
public record DelayedMessageRow(
        String messageId,
        long dueMs,
        long timestampMs,
        long deliveries,
        long priority,
        long bytes,
        String type,
        String correlationId)
        implements Row {}
