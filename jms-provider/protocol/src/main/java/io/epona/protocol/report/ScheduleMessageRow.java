package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/** A property of a schedule's message, or a part of its body, which has no name. */
public record ScheduleMessageRow(boolean isProperty, String name, String text) implements Row {}
