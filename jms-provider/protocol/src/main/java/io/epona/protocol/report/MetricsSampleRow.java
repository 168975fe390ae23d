package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** The traffic of a broker or destination in one interval. */
public record MetricsSampleRow(
        long timeMs,
        long durationMs,
        long received,
        long acknowledged,
        long messages,
        long syncs,
        long syncNs,
        long syncP99Ns)
        implements Row {}
