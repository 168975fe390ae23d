package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** An event in the lifecycle of a message. */
public record TraceEventRow(long timeMs, String event, String destination, String detail, String subscription)
        implements Row {}
