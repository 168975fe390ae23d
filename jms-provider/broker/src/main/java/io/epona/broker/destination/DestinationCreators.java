package io.epona.broker.destination;

import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * This table maps each queue, topic and durable subscription that counts against a quota to the user who created it.
 * Event loop only.
 */
public final class DestinationCreators {
    /** The creator of a destination that counts against no quota. */
    public static final String NONE = "";

    private final Int2ObjectHashMap<String> byNumber = new Int2ObjectHashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private long totalLength;

    DestinationCreators() {}

    public String of(int number) {
        return byNumber.getOrDefault(number, NONE);
    }

    /** Replaces the creator, since recovery may read several records of one destination. */
    public void set(int number, String creator) {
        forget(number);
        if (!creator.equals(NONE)) {
            // Recovery decodes a new string for each destination.
            byNumber.put(number, creator.intern());
            counts.merge(creator, 1, Integer::sum);
            totalLength += creator.length();
        }
    }

    void forget(int number) {
        String creator = byNumber.remove(number);
        if (creator != null) {
            counts.compute(creator, (_, count) -> count == 1 ? null : count - 1);
            totalLength -= creator.length();
        }
    }

    /** A live view of how many each creator has, without those who have none. */
    public Map<String, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** The approximate size of the names in the journal. */
    long recordedLength() {
        return totalLength;
    }
}
