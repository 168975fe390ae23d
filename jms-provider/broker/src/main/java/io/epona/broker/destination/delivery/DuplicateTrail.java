package io.epona.broker.destination.delivery;

import io.epona.protocol.GroupHash;
import io.epona.protocol.message.DuplicateIdProperties;
import java.util.ArrayList;
import java.util.List;

/**
 * The format of {@link DuplicateIdProperties#TRAIL}, which counts the <em>visits</em> of a message: how often it has
 * been sent to a destination with an id.
 *
 * <p>A trail is a list of entries, separated by spaces, with the latest one last. An entry is the hash of a destination
 * and an id, followed from the second visit on by {@code *} and the count. Stored messages have trails, so neither the
 * format nor the hash may change. A trail comes from a client, and may be any text.
 */
final class DuplicateTrail {
    private static final int MAX_ENTRIES = 16;
    private static final int MAX_ENTRY_LENGTH = DuplicateIdProperties.MAX_TRAIL_LENGTH / MAX_ENTRIES - 1;
    private static final char COUNT_PREFIX = '*';

    private DuplicateTrail() {}

    /** @param destinationAndId the URI to which a message is addressed, a line feed, and its id */
    static String keyOf(String destinationAndId) {
        return Long.toUnsignedString(GroupHash.of(destinationAndId), Character.MAX_RADIX);
    }

    /** A quick check of whether any count is above 1. */
    static boolean hasReturn(String trail) {
        return trail != null && trail.indexOf(COUNT_PREFIX) >= 0;
    }

    /** @param trail null for none */
    static long visits(String trail, String key) {
        for (String entry : entries(trail)) {
            if (hasKey(entry, key)) {
                return entry.length() == key.length() ? 1 : count(entry.substring(key.length() + 1));
            }
        }
        return 0;
    }

    /** Returns a trail whose last entry has this key and count. The oldest entries make room for it. */
    static String with(String trail, String key, long visits) {
        String latest = visits > 1 ? key + COUNT_PREFIX + visits : key;
        if (trail == null) {
            return latest;
        }
        List<String> entries = new ArrayList<>(entries(trail));
        entries.removeIf(entry -> hasKey(entry, key) || entry.length() > MAX_ENTRY_LENGTH);
        entries.add(latest);
        return String.join(" ", entries.subList(Math.max(0, entries.size() - MAX_ENTRIES), entries.size()));
    }

    private static List<String> entries(String trail) {
        boolean isValid = trail != null && !trail.isEmpty() && trail.length() <= DuplicateIdProperties.MAX_TRAIL_LENGTH;
        return isValid ? List.of(trail.split(" ")) : List.of();
    }

    private static boolean hasKey(String entry, String key) {
        return entry.startsWith(key) && (entry.length() == key.length() || entry.charAt(key.length()) == COUNT_PREFIX);
    }

    private static long count(String digits) {
        try {
            return Math.max(1, Integer.parseInt(digits));
        } catch (NumberFormatException e) {
            return 1;
        }
    }
}
