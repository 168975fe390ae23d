package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** The time from which a destination's history is complete. */
public record HistoryStartRow(String destination, long completeFromMs) implements Row {}
