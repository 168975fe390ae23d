package io.epona.broker.report;

import io.epona.broker.users.Scope;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import java.util.ArrayList;
import java.util.List;

/** Some rows of a report, and where to go on. */
public final class Sheet {
    /** To collect so many takes some 30 microseconds. */
    private static final int MAX_ROWS = 100;
    /** In characters. The row that reaches it is the last, so a page is far smaller than the largest frame. */
    private static final int TEXT_LIMIT = 64 * 1024;

    private final int limit;
    private final Viewer viewer;
    private final List<Object[]> rows = new ArrayList<>();
    private int textLength;
    private long next;
    private boolean isComplete = true;

    /**
     * An empty one.
     *
     * @param wantedRows how many rows are asked for; there may be fewer on it
     */
    public Sheet(int wantedRows, Viewer viewer) {
        this.viewer = viewer;
        limit = Math.max(1, Math.min(MAX_ROWS, wantedRows));
    }

    public boolean isFull() {
        return rows.size() >= limit || textLength >= TEXT_LIMIT;
    }

    /** Whether a row about a destination may be added, provided that it says nothing of its messages' contents. */
    public boolean shows(Scope destination) {
        return viewer.mayMonitor(destination);
    }

    /** Who reads it. */
    public Viewer viewer() {
        return viewer;
    }

    /** @param values for each column a {@link Long}, a {@link Boolean} or text; text that exceeds a cell is truncated */
    public void add(Object... values) {
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof String text) {
                String cell = Utf8.truncate(text, Protocol.MAX_TEXT_LENGTH);
                values[i] = cell;
                textLength += cell.length();
            }
        }
        rows.add(values);
    }

    /** There is more behind a place, which the next sheet is given. */
    public void goOnBehind(long place) {
        next = place;
        isComplete = false;
    }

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
