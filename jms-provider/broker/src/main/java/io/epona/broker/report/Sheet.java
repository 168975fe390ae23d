package io.epona.broker.report;

import io.epona.broker.users.Scope;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Some rows of a report, and where to go on. */
public final class Sheet {
    /** To collect so many takes some 30 microseconds. */
    private static final int MAX_ROWS = 100;
    /** In characters. The row that reaches it is the last, so a page is far smaller than the largest frame. */
    private static final int TEXT_LIMIT = 64 * 1024;
    /** The most that the wire format's {@code shortText} holds, in bytes of UTF-8. */
    private static final int MAX_CELL_LENGTH = 65_534;

    private static final int MAX_BYTES_PER_CHAR = 3;

    private final int limit;
    private final Predicate<Scope> isShown;
    private final List<Object[]> rows = new ArrayList<>();
    private int textLength;
    private long next;
    private boolean isComplete = true;

    /**
     * An empty one.
     *
     * @param wantedRows how many rows are asked for; there may be fewer on it
     * @param isShown which destinations whoever reads it may see
     */
    public Sheet(int wantedRows, Predicate<Scope> isShown) {
        this.isShown = isShown;
        limit = Math.max(1, Math.min(MAX_ROWS, wantedRows));
    }

    public boolean isFull() {
        return rows.size() >= limit || textLength >= TEXT_LIMIT;
    }

    /** Whether a row about a destination may be added. */
    public boolean shows(Scope destination) {
        return isShown.test(destination);
    }

    /** @param values for each column a {@link Long}, a {@link Boolean} or text; text that exceeds a cell is truncated */
    public void add(Object... values) {
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof String text) {
                String cell = truncate(text);
                values[i] = cell;
                textLength += cell.length();
            }
        }
        rows.add(values);
    }

    /** Cuts between code points. */
    private static String truncate(String text) {
        if (text.length() <= MAX_CELL_LENGTH / MAX_BYTES_PER_CHAR) {
            return text;
        }
        CharBuffer chars = CharBuffer.wrap(text);
        StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(chars, ByteBuffer.allocate(MAX_CELL_LENGTH), true);
        return text.substring(0, chars.position());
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
