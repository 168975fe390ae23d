package io.epona.broker.runtime.report;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The log searches that a report continues when its next page is requested. The oldest is evicted when there are too
 * many.
 */
public final class PagedSearchCache<S> {
    private static final int LIMIT = 32;

    private final Map<Long, S> byCursor = new LinkedHashMap<>();
    private long lastCursor;

    /** Removes and returns the search for a cursor; null if it was evicted. */
    public S take(long cursor) {
        return byCursor.remove(cursor);
    }

    /** Stores a search and returns the cursor with which to continue it. */
    public long keep(S search) {
        if (byCursor.size() == LIMIT) {
            byCursor.remove(byCursor.keySet().iterator().next());
        }
        byCursor.put(++lastCursor, search);
        return lastCursor;
    }
}
