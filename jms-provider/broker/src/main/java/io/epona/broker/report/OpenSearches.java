package io.epona.broker.report;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The log searches that a report continues when its next page is requested. The oldest is evicted when there are too
 * many.
 */
public final class OpenSearches<S> {
    private static final int LIMIT = 32;

    private final Map<Long, S> byPlace = new LinkedHashMap<>();
    private long lastPlace;

    /** Removes and returns the search for a cursor; null if it was evicted. */
    public S take(long place) {
        return byPlace.remove(place);
    }

    /** Stores a search and returns the cursor with which to continue it. */
    public long keep(S search) {
        if (byPlace.size() == LIMIT) {
            byPlace.remove(byPlace.keySet().iterator().next());
        }
        byPlace.put(++lastPlace, search);
        return lastPlace;
    }
}
