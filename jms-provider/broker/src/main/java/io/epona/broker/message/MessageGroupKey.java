package io.epona.broker.message;

/**
 * Packs a queue entry's message group into a long: a key hashed from the group id, and flags in the lowest bits. Groups
 * whose ids collide are treated as one and share a consumer, which is very rare even among millions of groups.
 */
public final class MessageGroupKey {
    /** The value for a message without a group. */
    public static final long NONE = 0;

    private static final long CLOSING = 1;
    private static final long HELD = 1 << 1;
    private static final long FIRST = 1 << 2;
    private static final long KEY_MASK = -(1L << 3);

    private MessageGroupKey() {}

    /**
     * Packs a message's group.
     *
     * @param hash the hash of the group id
     * @param isClosing whether this message closes the group, so that the next one starts it again
     */
    public static long of(long hash, boolean isClosing) {
        long key = hash & KEY_MASK;
        return (key == NONE ? KEY_MASK : key) | (isClosing ? CLOSING : 0);
    }

    /** Clears the flags that the queue has set since the message was sent. */
    public static long asSent(long group) {
        return group & (KEY_MASK | CLOSING);
    }

    /** Whether the message is the first of its group to be delivered to its consumer. */
    public static boolean isFirst(long group) {
        return (group & FIRST) != 0;
    }

    public static long withFirst(long group, boolean isFirst) {
        return isFirst ? group | FIRST : group & ~FIRST;
    }

    /** The group's key, without flags. */
    public static long key(long group) {
        return group & KEY_MASK;
    }

    public static boolean isClosing(long group) {
        return (group & CLOSING) != 0;
    }

    /** Whether an XA branch has consumed the message. */
    public static boolean isHeld(long group) {
        return (group & HELD) != 0;
    }

    public static long withHeld(long group, boolean isHeld) {
        return isHeld ? group | HELD : group & ~HELD;
    }
}
