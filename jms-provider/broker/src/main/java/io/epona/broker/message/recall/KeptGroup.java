package io.epona.broker.message.recall;

import java.util.function.LongConsumer;

/**
 * The message group that a recalled consumer keeps until its next credit. In the automatic modes, {@code receive}
 * acknowledges before the work begins, and no other consumer should begin the group's next message meanwhile. The key 0
 * stands for no group.
 */
public final class KeptGroup {
    private final LongConsumer onChanged;
    private long lastAcknowledgedKey;
    private long key;

    /** Null unless a group is kept. */
    private Runnable onReleased;

    /** @param onChanged receives the key of a group that is kept or released */
    public KeptGroup(LongConsumer onChanged) {
        this.onChanged = onChanged;
    }

    /** @param groupKey that of the message if it was acknowledged automatically */
    public void onAcknowledged(long groupKey) {
        lastAcknowledgedKey = groupKey;
    }

    /** Keeps the group of the last acknowledged message. */
    public void keep(Runnable newOnReleased) {
        release();
        onReleased = newOnReleased;
        key = lastAcknowledgedKey;
        onChanged.accept(key);
    }

    public void release() {
        if (onReleased != null) {
            long released = key;
            key = 0;
            onReleased.run();
            onReleased = null;
            onChanged.accept(released);
        }
    }

    public long key() {
        return key;
    }
}
