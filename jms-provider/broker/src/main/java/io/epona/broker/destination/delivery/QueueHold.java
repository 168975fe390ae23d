package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.storage.handover.IncomingHandover;
import java.util.Set;

/**
 * The hold of one queue on a move's target, and the <em>lag</em> that it has caused: the time that its consumers have lost. Event loop only.
 */
final class QueueHold {
    /** A consumer that is busy for nine tenths of its time makes up for a lag in ten times as long. */
    private static final int CATCH_UP_FACTOR = 10;

    /** Covers the sends that have waited at the fence, and are still in transit at the release. */
    static final long MIN_CATCH_UP_MS = 1_000;

    static final long MAX_CATCH_UP_MS = 60_000;

    private Set<Long> keys = RemainingKeys.ALL;

    /** Null until it is needed for the current keys. */
    private QueueEntryFilter filter;

    private long waitingSinceMs;
    private long lagMs;
    private long caughtUpMs;

    QueueHold(long sinceMs) {
        waitingSinceMs = sinceMs;
    }

    void update(RemainingKeys remaining, long nowMs) {
        if (remaining.isBusy() || keys.isEmpty()) {
            waitingSinceMs = nowMs;
        }
        waitingSinceMs = Math.min(waitingSinceMs, nowMs - remaining.lagMs());
        if (!remaining.keys().equals(RemainingKeys.ALL) && !remaining.keys().containsAll(keys)) {
            lagMs = Math.max(lagMs(nowMs), Math.max(1, nowMs - waitingSinceMs));
            caughtUpMs = nowMs + Math.min(MAX_CATCH_UP_MS, MIN_CATCH_UP_MS + CATCH_UP_FACTOR * lagMs);
        }
        if (!remaining.keys().equals(keys)) {
            keys = remaining.keys();
            filter = null;
        }
    }

    boolean holdsAllKeys() {
        return keys.equals(RemainingKeys.ALL);
    }

    /** Messages that have expired by this time would also have expired without the move. */
    long waitingSinceMs() {
        return waitingSinceMs;
    }

    /** The lag at the last release; 0 once the consumers have had the time to catch up. */
    long lagMs(long nowMs) {
        return nowMs < caughtUpMs ? lagMs : 0;
    }

    /** A new filter makes the consumers start again at the head, where they find a batch that was inserted behind them. */
    void onInserted() {
        filter = holdsAllKeys() ? filter : null;
    }

    /** Accepts what the queue may deliver now. It is the same object while the keys are. */
    QueueEntryFilter filter(MovingKeys moving, IncomingHandover incoming) {
        if (filter == null) {
            filter = new OtherKeys(moving, keys, holdsAllKeys(), incoming.after(), incoming.last());
        }
        return filter;
    }

    /** Accepts the messages from before the reserved numbers {@code (after, last]}, and those whose keys are released or were here before. */
    private record OtherKeys(MovingKeys moving, Set<Long> held, boolean holdsAll, long after, long last)
            implements QueueEntryFilter {
        @Override
        public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
            return !holdsAll || chunk.number(index) <= after || chunk.number(index) > last;
        }

        @Override
        public boolean matches(QueueEntryChunk chunk, int index) {
            return held.isEmpty()
                    || chunk.number(index) <= after
                    || !holdsAll && isReleased(moving.keyOf(chunk, index))
                    || chunk.number(index) > last && !moving.mayBeArriving(chunk, index);
        }

        private boolean isReleased(long key) {
            return key != MovingKeys.ANY_KEY && !held.contains(key);
        }
    }
}
