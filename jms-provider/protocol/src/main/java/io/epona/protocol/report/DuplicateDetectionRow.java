package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * The duplicate detection in effect for a destination.
 *
 * @param exists false if the broker lacks the destination, and so reports only its configuration
 */
public record DuplicateDetectionRow(String duplicateIdKey, long duplicateWindow, boolean exists) implements Row {}
