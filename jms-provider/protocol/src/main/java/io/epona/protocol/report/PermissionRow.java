package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * The decision on one permission of a user.
 *
 * @param line the deciding line of the permissions file, or 0
 */
public record PermissionRow(
        String permission, @Column("allowed") boolean isAllowed, long line, String reason) implements Row {
    /** Stands for a permission in the row that says whether the client's first use creates a missing destination. */
    public static final String AUTO_CREATE = "autoCreate";
}
