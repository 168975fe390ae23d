package io.epona.broker.message.recall;

import java.util.function.LongConsumer;

/**
 * The message group that a consumer keeps without a message in flight. In the automatic modes, {@code receive}
 * acknowledges before the work begins, and no other consumer may begin the group's next message meanwhile. The key 0
 * stands for no group.
 */
public final class KeptGroup {
    private final LongConsumer onReleased;
    private long key;

    /** Null unless the hold has a timeout. */
    private Runnable cancelTimeout;

    private long lastAcknowledgedKey;
    private boolean endsAtCredit;

    /** @param onReleased receives the key of a group whose hold has ended */
    public KeptGroup(LongConsumer onReleased) {
        this.onReleased = onReleased;
    }

    public long key() {
        return key;
    }

    /** Ends the present hold. The queue must already count the new group as kept. */
    public void replace(long newKey) {
        long released = key;
        key = newKey;
        endsAtCredit = false;
        if (cancelTimeout != null) {
            cancelTimeout.run();
            cancelTimeout = null;
        }
        if (released != 0) {
            onReleased.accept(released);
        }
    }

    /** @param cancel cancels the timer that will end the present hold */
    public void setTimeout(Runnable cancel) {
        cancelTimeout = cancel;
    }

    /** @param groupKey that of the message if it was acknowledged outside a transaction */
    public void onAcknowledged(long groupKey) {
        lastAcknowledgedKey = groupKey;
    }

    public long lastAcknowledgedKey() {
        return lastAcknowledgedKey;
    }

    /** A client without {@code KeepGroup} reports its work only at a recall, and its next credit ends the hold. */
    public void endAtCredit() {
        endsAtCredit = true;
    }

    public void onCredit() {
        if (endsAtCredit) {
            replace(0);
        }
    }
}
