package io.epona.jms.message;

import io.epona.protocol.message.DuplicateIdProperties;

/**
 * The duplicate id that a thread has last read from a received message, with that message's
 * {@link DuplicateIdProperties#TRAIL}. If an application copies only the id into a new message, the trail follows it.
 */
final class ReceivedDuplicateId {
    /** The id and the trail. An array does not keep the client's class loader alive in a server's threads. */
    private static final ThreadLocal<Object[]> LAST = new ThreadLocal<>();

    private ReceivedDuplicateId() {}

    /** @param trail null if the message has none */
    static void onRead(Object id, Object trail) {
        // Boxed numbers may be shared, so their identity says nothing about where they come from.
        if (id instanceof String && trail != null) {
            LAST.set(new Object[] {id, trail});
        }
    }

    /** Null unless the id is the very object that was read. An equal one is a producer's repeat. */
    static Object trailOf(Object id) {
        Object[] last = LAST.get();
        return last != null && last[0] == id ? last[1] : null;
    }
}
