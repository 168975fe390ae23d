package io.epona.jms.receive;

import io.epona.protocol.Protocol;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The encoded messages that a consumer had prefetched when a rollback returned them. The broker requeues and dispatches
 * them like any others, so the cache has no influence on who receives what, or in which order. It only lets the broker
 * omit the message from a delivery.
 *
 * <p>The broker must never refer to a message that is not here. So both sides forget one when it is delivered, and all
 * of them when a higher message number than the listed ones is delivered, or the link is lost. Guarded by the session
 * lock.
 */
final class ReturnedMessageCache {
    private static final long UNLISTED = Long.MAX_VALUE;

    private final NavigableMap<Long, byte[]> byNumber = new TreeMap<>();

    /** The highest number in the broker's list, unless the cache has grown or been cleared since. */
    private long listedTo = UNLISTED;

    /** See {@link ConsumerDeliveryTracker#touch}. */
    int touch() {
        return (int) listedTo;
    }

    /** Adds deliveries that the application has not received. */
    void addAll(List<InboundDelivery> deliveries) {
        for (InboundDelivery delivery : deliveries) {
            byNumber.put(delivery.messageNumber(), delivery.message());
            listedTo = UNLISTED;
        }
    }

    /** Whether it has messages that the broker has not been told of. */
    boolean hasUnlisted() {
        return listedTo == UNLISTED && !byNumber.isEmpty();
    }

    /** Keeps the oldest messages that fit the limit, and returns their numbers for the broker. */
    long[] list(long maxBytes) {
        int count = 0;
        long room = maxBytes;
        for (Iterator<byte[]> messages = byNumber.values().iterator(); messages.hasNext(); ) {
            room -= messages.next().length;
            if (room < 0 || ++count > Protocol.MAX_CACHED_COUNT) {
                messages.remove();
            }
        }
        listedTo = byNumber.isEmpty() ? UNLISTED : byNumber.lastKey();
        return byNumber.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    /** Removes and returns a message; null if it is not here. */
    byte[] take(long messageNumber) {
        return byNumber.remove(messageNumber);
    }

    /** Once dispatch has passed the listed messages, those that are left have most likely gone to competitors. */
    void onDelivered(long messageNumber) {
        if (messageNumber > listedTo) {
            clear();
        }
    }

    void clear() {
        byNumber.clear();
        listedTo = UNLISTED;
    }
}
