package io.epona.broker.destination.delivery;

import io.epona.protocol.GroupHash;
import io.epona.protocol.message.DuplicateIdProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The format of {@link DuplicateIdProperties#TRAIL}, which counts the <em>visits</em> of a message: how often it has
 * been sent to a destination with an id.
 *
 * <p>A trail is a list of entries, separated by spaces, with the latest one last. An entry is the hash of a destination
 * and an id, a dot, and the incarnation of the broker that wrote it. From the second visit on, the count follows: after
 * {@code *} if the same incarnation had seen the previous visit, and otherwise after {@code +}. Stored messages have
 * trails, so neither the format nor the hash may change. A trail comes from a client, and may be any text.
 */
final class DuplicateTrail {
    private static final int RADIX = Character.MAX_RADIX;
    private static final int MAX_ENTRIES = 16;
    private static final int MAX_ENTRY_LENGTH = DuplicateIdProperties.MAX_TRAIL_LENGTH / MAX_ENTRIES - 1;
    private static final int INCARNATION_LENGTH = 6;
    private static final char LOCAL = '*';
    private static final char REMOTE = '+';

    /** Tells this broker from others, until it restarts. */
    private final String incarnation = Long.toString(
                    ThreadLocalRandom.current().nextLong(1L << 32, Long.MAX_VALUE), RADIX)
            .substring(1, 1 + INCARNATION_LENGTH);

    /**
     * The latest send of a message to a destination.
     *
     * @param count 0 if there was none
     * @param isLocalReturn whether the send before it certainly went to the same broker
     */
    record Visit(long count, boolean isLocalReturn) {
        static final Visit FIRST = new Visit(1, false);
    }

    /** @param destinationAndId the URI to which a message is addressed, a line feed, and its id */
    static String keyOf(String destinationAndId) {
        long hash = GroupHash.of(destinationAndId);
        // Long.toUnsignedString has the same result, but goes through BigInteger for half of all hashes.
        long leading = Long.divideUnsigned(hash, RADIX);
        char last = Character.forDigit((int) Long.remainderUnsigned(hash, RADIX), RADIX);
        return (leading == 0 ? "" : Long.toString(leading, RADIX)) + last + '.';
    }

    /** A quick check of whether any count is above 1. */
    static boolean hasReturn(String trail) {
        return trail != null && (trail.indexOf(LOCAL) >= 0 || trail.indexOf(REMOTE) >= 0);
    }

    /** @param trail null for none */
    static Visit latest(String trail, String key) {
        String entry = find(trail, key);
        int countIndex = key.length() + INCARNATION_LENGTH + 1;
        return entry.length() <= countIndex
                ? new Visit(entry.isEmpty() ? 0 : 1, false)
                : new Visit(count(entry.substring(countIndex)), entry.charAt(countIndex - 1) == LOCAL);
    }

    /**
     * Returns a trail whose last entry counts one more visit. The oldest entries make room for it.
     *
     * @param received the trail with which the message was sent, or null
     * @param trail the same, or the result of an earlier call for that send
     * @param minVisits the earlier visits that are known without a trail
     */
    String extend(String received, String trail, String key, int minVisits) {
        long visits = Math.max(minVisits, latest(received, key).count()) + 1;
        String first = key + incarnation;
        String latest = visits == 1 ? first : first + (find(received, key).startsWith(first) ? LOCAL : REMOTE) + visits;
        if (trail == null) {
            return latest;
        }
        List<String> entries = new ArrayList<>(entries(trail));
        entries.removeIf(entry -> entry.startsWith(key) || entry.length() > MAX_ENTRY_LENGTH);
        entries.add(latest);
        return String.join(" ", entries.subList(Math.max(0, entries.size() - MAX_ENTRIES), entries.size()));
    }

    /** Returns an empty text if no entry has the key. */
    private static String find(String trail, String key) {
        for (String entry : entries(trail)) {
            if (entry.startsWith(key)) {
                return entry;
            }
        }
        return "";
    }

    private static List<String> entries(String trail) {
        boolean isValid = trail != null && !trail.isEmpty() && trail.length() <= DuplicateIdProperties.MAX_TRAIL_LENGTH;
        return isValid ? List.of(trail.split(" ")) : List.of();
    }

    private static long count(String digits) {
        try {
            return Math.max(1, Integer.parseInt(digits));
        } catch (NumberFormatException _) {
            return 1;
        }
    }
}
