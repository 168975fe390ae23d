package io.epona.broker.destination.delivery;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.EpochClock;

/**
 * Keeps each {@link BacklogIndex} up to date, and removes the messages that newer values have replaced. Event loop
 * only.
 */
public final class BacklogIndexUpdater implements BacklogIndex.BacklogMessageSource {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BacklogIndexUpdater.class);

    /** How often a postponed rebuild is reconsidered, which may take a census. */
    private static final int RETRY_MS = 100;

    /** How many older entries one pass scans, over all queues. */
    private static final int SCAN_LIMIT = 1_000;

    /**
     * A pass also scans up to this many new entries per queue, so that producers cannot outrun it and starve consumers.
     */
    private static final int NEW_ENTRY_LIMIT = 50_000;

    private final BacklogIndexRegistry backlogs;
    private final Queue<BacklogIndex> pending;
    /** Indexes for which the heap budget has no room until consumers have drained enough. */
    private final List<BacklogIndex> postponed = new ArrayList<>();

    private final QueuedMessageReader reader;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final MessageNumberSequence numbers;
    private final JournalEffectWriter effects;
    private final HeapBudget heap;
    private final EpochClock clock;
    private final EncodedMessage encoded = new EncodedMessage();
    private final LongArrayList removed = new LongArrayList();
    private final QueueEntryVisitor onReplaced = this::replace;
    private boolean isInFlightRemoved;
    private long retriedMs;

    public BacklogIndexUpdater(
            BacklogIndexRegistry backlogs,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            MessageNumberSequence numbers,
            JournalEffectWriter effects,
            HeapBudget heap,
            EpochClock clock) {
        this.backlogs = backlogs;
        this.pending = backlogs.toCatchUp();
        this.reader = reader;
        this.removal = removal;
        this.statistics = statistics;
        this.numbers = numbers;
        this.effects = effects;
        this.heap = heap;
        this.clock = clock;
    }

    /** Does a bounded amount of work, and returns whether there was any. No record group may be open. */
    public boolean run() {
        retryPostponed();
        int count = pending.size();
        int left = SCAN_LIMIT;

        for (int i = 0; i < count; i++) {
            BacklogIndex index = pending.remove();
            if (index.isCurrent() && !mayScan(index)) {
                postpone(index);
            } else if (index.isCurrent()) {
                int added = (int) Math.min(NEW_ENTRY_LIMIT, index.takeAddedCount());
                // One extra, so that the scan detects its end.
                int scanned = catchUp(index, added + left + 1);
                if (index.grownBytes() > 0) {
                    heap.tryCharge(HeapBudget.Use.DRAINING, index.grownBytes());
                }
                left = Math.max(0, left - Math.max(0, scanned - added));
            }
        }
        backlogs.onScanned();
        return count > 0;
    }

    private boolean mayScan(BacklogIndex index) {
        if (index.isAwaitingHeap() && !tryCharge(index)) {
            return false;
        } else if (index.maxGrowthBytes() == 0 || heap.hasRoomFor(HeapBudget.Use.DRAINING, index.maxGrowthBytes())) {
            return true;
        }
        // Consumers may have left backlogs empty, and no other work frees them.
        index.shrink();
        return false;
    }

    private boolean tryCharge(BacklogIndex index) {
        boolean isCharged = heap.tryCharge(HeapBudget.Use.DRAINING, BacklogIndex.uncoveredBytes(index.queue()));
        if (isCharged) {
            index.onHeapCharged();
        }
        return isCharged;
    }

    private void postpone(BacklogIndex index) {
        postponed.add(index);
        LOGGER.warn(
                "limits evict nothing until the backlog is smaller, its index does not fit the heap budget: queue={}"
                        + " neededBytes={} budget={} setting=limits.heap",
                index.queue().name(),
                Math.max(BacklogIndex.uncoveredBytes(index.queue()), index.maxGrowthBytes()),
                heap.limit());
    }

    private void retryPostponed() {
        // The clock may be set back.
        if (!postponed.isEmpty() && Math.abs(clock.time() - retriedMs) >= RETRY_MS) {
            retriedMs = clock.time();
            postponed.removeIf(index -> !index.isCurrent() || mayScan(index) && pending.add(index));
        }
    }

    private int catchUp(BacklogIndex index, int limit) {
        removed.clear();
        isInFlightRemoved = false;
        int scanned = index.catchUp(limit, onReplaced);
        if (!removed.isEmpty()) {
            // If the record is lost, the messages are replaced again after the restart. An in-flight one, however,
            // would first be reclaimed by its consumer.
            effects.require(isInFlightRemoved ? effects.defaultLevel() : Durability.OS)
                    .run(() -> removal.record(index.queue(), removed));
        }
        return scanned;
    }

    /**
     * An in-flight message is also removed from the journal at once. Otherwise: 1. The newer message is consumed. 2.
     * The broker restarts, and finds only the older one. 3. A consumer receives the stale value last.
     */
    private void replace(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        if (chunk.isInFlight(index)) {
            isInFlightRemoved |= removal.removeAtRestart(queue, chunk, index, removed);
        } else {
            statistics.trace().onLeft(queue, chunk.number(index), "replaced by a newer value");
            removal.remove(queue, chunk, index, removed);
            statistics.onTaken(queue, 1);
        }
    }

    @Override
    public boolean fetch(QueueEntryChunk chunk, int index) {
        return reader.fetch(chunk, index);
    }

    @Override
    public void park(Runnable resume) {
        reader.park(resume);
    }

    @Override
    public EncodedMessage read(QueueEntryChunk chunk, int index) {
        StoredMessage message = reader.stored(chunk, index);
        encoded.wrap(message.buffer(), message.offset(), message.length());
        return encoded;
    }

    @Override
    public long arrivalOnRelease(long dueMs) {
        long nowMs = clock.time();
        // If the clock was set back, message numbers are ahead of it and cannot be compared with due times.
        boolean isClockBehind = MessageNumbers.timeMs(numbers.last()) > nowMs + MessageAges.BURST_MS;
        return dueMs > nowMs || isClockBehind ? numbers.take() : arrivalAt(dueMs);
    }

    @Override
    public long arrivalByHeaders(EncodedMessage message) {
        // A message that is due before its delivery time was rescheduled.
        long dueMs = message.dueMs();
        return dueMs <= 0 || dueMs > clock.time() ? 0 : arrivalAt(dueMs);
    }

    private long arrivalAt(long dueMs) {
        // Later messages must count as newer even if the clock is set back.
        return numbers.advanceTo(dueMs);
    }
}
