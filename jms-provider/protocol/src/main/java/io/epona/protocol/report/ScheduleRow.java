package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * A schedule.
 *
 * @param body empty if the user may not read it; a long one is truncated
 */
public record ScheduleRow(
        String name, String cron, String zone, String destination, long nextMs, String body, long bodyLength)
        implements Row {}
