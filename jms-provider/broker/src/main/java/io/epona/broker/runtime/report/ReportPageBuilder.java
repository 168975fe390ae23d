package io.epona.broker.runtime.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Protocol;
import io.epona.protocol.row.Row;
import io.epona.protocol.row.RowType;
import io.epona.protocol.text.Utf8;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a report's rows, with the cursor for the next page.
 *
 * @param <R> the record of a row
 */
public final class ReportPageBuilder<R extends Row> {
    /** Collecting this many rows takes about 30 microseconds. */
    private static final int MAX_ROWS = 100;
    /** In characters. The row that reaches it is the last, so a page is far smaller than the largest frame. */
    private static final int TEXT_LIMIT = 64 * 1024;

    private final RowType<R> type;
    private final int limit;
    private final ReportAuthorizer authorizer;
    private final List<Object[]> rows = new ArrayList<>();
    private int textLength;
    private long next;
    private boolean isComplete = true;
    private Continuation afterRead;

    /** Fills the rest of a page. */
    @FunctionalInterface
    public interface Continuation {
        void run() throws RequestRejectedException;
    }

    /**
     * Creates an empty page.
     *
     * @param wantedRows the requested number of rows; the page may hold fewer
     */
    public ReportPageBuilder(RowType<R> type, int wantedRows, ReportAuthorizer authorizer) {
        this.type = type;
        this.authorizer = authorizer;
        limit = Math.max(1, Math.min(MAX_ROWS, wantedRows));
    }

    /** How many more rows the page takes at most. */
    public int room() {
        return limit - rows.size();
    }

    public boolean isFull() {
        return rows.size() >= limit || textLength >= TEXT_LIMIT;
    }

    /** Whether the viewer may see a row about the destination, provided that it reveals no message content. */
    public boolean shows(PermissionScope destination) {
        return authorizer.mayMonitor(destination);
    }

    /** Returns the permissions of the client that reads the page. */
    public ReportAuthorizer authorizer() {
        return authorizer;
    }

    /** Adds a row. Text that exceeds a cell is truncated. */
    public void add(R row) {
        Object[] values = type.values(row).toArray();
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof String text) {
                String cell = Utf8.truncate(text, Protocol.MAX_TEXT_LENGTH);
                values[i] = cell;
                textLength += cell.length();
            } else if (values[i] instanceof Integer number) {
                values[i] = number.longValue();
            }
        }
        rows.add(values);
    }

    /** Marks the report as incomplete, and sets the cursor from which the next page continues. */
    public void continueAfter(long cursor) {
        next = cursor;
        isComplete = false;
    }

    /** Delays the response, because a fetch has just failed. The task fills the rest of the page after the read. */
    public void continueAfterRead(Continuation task) {
        afterRead = task;
    }

    /** Returns the task of {@link #continueAfterRead} once; null if the page is ready. */
    public Continuation takeTaskAfterRead() {
        Continuation task = afterRead;
        afterRead = null;
        return task;
    }

    public List<String> columns() {
        return type.names();
    }

    /** Returns the cells of each row: a {@link Long}, a {@link Boolean} or text. */
    public List<Object[]> rows() {
        return rows;
    }

    public long next() {
        return next;
    }

    public boolean isComplete() {
        return isComplete;
    }
}
