package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A user of a broker.
 *
 * @param user empty for anonymous clients
 * @param roles comma-separated
 */
public record UserRow(
        String user, String roles, @Column("monitor") boolean isMonitor) implements Row {}
