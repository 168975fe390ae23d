package io.epona.broker.delivery;

import io.epona.broker.destination.BacklogIndex;
import io.epona.broker.destination.Backlogs;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/** Keeps each {@link BacklogIndex} up to date, and removes the messages that newer values have replaced. Event loop only. */
public final class BacklogIndexer implements BacklogIndex.Source {
    /** A burst of more than a thousand messages in a millisecond takes their numbers up to about so far ahead of the clock. */
    private static final long BURST_MS = 100;

    /** How many older entries one run scans, of all queues together. */
    private static final int SCAN_LIMIT = 1_000;

    /** It also scans up to so many new entries of each queue, so that producers cannot outrun it and starve consumers. */
    private static final int NEW_ENTRY_LIMIT = 50_000;

    private final Queue<BacklogIndex> pending;
    private final Deliveries deliveries;
    private final Publisher publisher;
    private final EffectWriter effects;
    private final EpochClock clock;
    private final EncodedMessage encoded = new EncodedMessage();
    private final LongArrayList removed = new LongArrayList();
    private final EntryVisitor onReplaced = this::replace;
    private boolean isInFlightRemoved;

    public BacklogIndexer(
            Backlogs backlogs, Deliveries deliveries, Publisher publisher, EffectWriter effects, EpochClock clock) {
        this.pending = backlogs.toCatchUp();
        this.deliveries = deliveries;
        this.publisher = publisher;
        this.effects = effects;
        this.clock = clock;
    }

    /** Does a bounded amount of work; whether there was any. No group of records may be open. */
    public boolean run() {
        int count = pending.size();
        int left = SCAN_LIMIT;
        for (int i = 0; i < count; i++) {
            BacklogIndex index = pending.remove();
            if (index.isCurrent()) {
                int added = (int) Math.min(NEW_ENTRY_LIMIT, index.takeAddedCount());
                // One more, so that the scan notices its end.
                int scanned = catchUp(index, added + left + 1);
                left = Math.max(0, left - Math.max(0, scanned - added));
            }
        }
        return count > 0;
    }

    private int catchUp(BacklogIndex index, int limit) {
        removed.clear();
        isInFlightRemoved = false;
        int scanned = index.catchUp(limit, onReplaced);
        if (!removed.isEmpty()) {
            // A restart that misses the record replaces the messages again. But for one in flight the record also
            // stands for
            // the acknowledgement, which writes none of its own.
            effects.need(isInFlightRemoved ? effects.usualLevel() : Durability.OS)
                    .run(() -> deliveries.removal().record(index.queue(), removed, true));
        }
        return scanned;
    }

    /**
     * A message in flight leaves the journal at once, too. Otherwise: 1. The newer one is consumed. 2. The broker restarts, and
     * finds only the older one. 3. A consumer gets the stale value last.
     */
    private void replace(EntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        if (chunk.isInFlight(index)) {
            isInFlightRemoved |=
                    deliveries.removal().moveToMemory(queue, chunk, index, deliveries.stored(chunk, index), removed);
        } else {
            deliveries.traffic().history().onLeft(queue, chunk.number(index), "replaced by a newer value");
            deliveries.remove(queue, chunk, index, removed);
            deliveries.traffic().onTaken(queue, 1);
        }
    }

    @Override
    public EncodedMessage read(EntryChunk chunk, int index) {
        StoredMessage message = deliveries.stored(chunk, index);
        encoded.wrap(message.buffer(), message.offset(), message.length());
        return encoded;
    }

    @Override
    public long arrivalOnRelease(long dueMs) {
        long nowMs = clock.time();
        // Numbers are ahead of a clock that was set back, and cannot be compared with due times then.
        boolean isClockBehind = TimeUnit.MICROSECONDS.toMillis(publisher.lastNumber()) > nowMs + BURST_MS;
        return dueMs > nowMs || isClockBehind ? publisher.takeNumber() : arrivalAt(dueMs);
    }

    @Override
    public long arrivalByHeaders(EncodedMessage message) {
        // One that is due before its delivery time was rescheduled.
        long dueMs = message.dueMs();
        return dueMs <= 0 || dueMs > clock.time() ? 0 : arrivalAt(dueMs);
    }

    private long arrivalAt(long dueMs) {
        long arrivalUs = TimeUnit.MILLISECONDS.toMicros(dueMs);
        // Later messages must count as newer even if the clock is set back.
        publisher.resumeAfter(arrivalUs);
        return arrivalUs;
    }
}
