package io.epona.broker.runtime.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.row.Row;

/**
 * A tabular monitoring report, read in pages. It runs on the event loop, so each page must be cheap enough not to delay
 * sends.
 *
 * @param <R> the record that defines its columns
 */
public interface Report<R extends Row> {
    /** Whether any user may request the report, because {@link #fill} checks the permission. */
    default boolean checksPermission() {
        return false;
    }

    /** Whether a page is sent only once the state that it shows is durable, because decisions depend on it. */
    default boolean awaitsDurability() {
        return false;
    }

    /** Whether each row describes one destination, so that a user who administers only some can see those rows. */
    default boolean isByDestination() {
        return false;
    }

    /**
     * Adds rows until the page is full, the report is complete, or the scan limit is reached.
     *
     * @param about the subject to report on; empty for everything
     * @param after the {@linkplain ReportPageBuilder#continueAfter cursor} of the previous page; 0 for the first
     * @throws RequestRejectedException if the subject does not exist
     */
    void fill(ReportPageBuilder<R> page, String about, long after) throws RequestRejectedException;

    /** Parses a subject that names a destination or the broker. */
    static PermissionScope scope(String about) throws RequestRejectedException {
        try {
            return PermissionScope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
    }
}
