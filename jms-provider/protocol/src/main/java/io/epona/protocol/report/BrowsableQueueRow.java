package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** A queue that exists, and that the user may browse. */
public record BrowsableQueueRow(String destination) implements Row {}
