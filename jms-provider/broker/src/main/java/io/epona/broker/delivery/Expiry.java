package io.epona.broker.delivery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.Rescheduling;
import io.epona.broker.store.EffectWriter;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Takes messages that have expired out of one queue at a time, and tells the journal of all of them together: a restart
 * that does not know would find them expired anyway, so nobody waits for the disk.
 */
public final class Expiry implements EntryVisitor {
    /** After which time one that could not be moved is tried again. */
    private static final long RETRY_MS = 1_000;

    private final DeadLetters deadLetters;
    private final Removal removal;
    private final EffectWriter effects;
    private final LongArrayList dropped = new LongArrayList();
    private long nowMs;

    public Expiry(DeadLetters deadLetters, Removal removal, EffectWriter effects) {
        this.deadLetters = deadLetters;
        this.removal = removal;
        this.effects = effects;
    }

    /** The messages that it is given next are of one queue. {@link #end} follows. */
    void begin(long newNowMs) {
        nowMs = newNowMs;
        dropped.clear();
    }

    @Override
    public void onEntry(EntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        switch (deadLetters.giveUp(queue, chunk, index, DeadLetters.Cause.EXPIRED, nowMs)) {
            case MOVED -> {
                // The message has gone to the expiry queue.
            }
            case TO_BE_DROPPED -> removal.remove(queue, chunk, index, dropped);
            case TO_BE_KEPT -> Rescheduling.keepExpired(queue, chunk, index, nowMs + RETRY_MS);
            default -> throw new IllegalStateException("queue=" + queue.name());
        }
    }

    /** All messages of the queue have been given. */
    void end(MessageQueue queue) {
        if (!dropped.isEmpty()) {
            effects.need(Durability.OS).run(() -> removal.record(queue, dropped, true));
        }
    }
}
