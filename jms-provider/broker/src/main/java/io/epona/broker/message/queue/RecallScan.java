package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.recall.PrefetchedDeliveries;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One search of a consumer's stale deliveries for a message that other consumers could take. */
final class RecallScan implements InFlightDeliveries.Visitor {
    private final QueueConsumer holder;
    private final Takers takers;
    private final boolean isStalled;
    private final QueueScanBudget budget;
    private final Set<Long> visitedGroups = new HashSet<>();
    private final long oldestId;
    private long scannedTo;
    private long wantedId;
    private boolean isComplete = true;

    /**
     * The consumers that a sweep recalls for. A scan visits the indexed ones only for the messages that they may match.
     */
    static final class Takers {
        private final List<QueueConsumer> unindexed = new ArrayList<>();
        private final Map<SelectorQueueCursor, QueueConsumer> indexed = new HashMap<>();
        private long indexedFingerprint;

        void add(QueueConsumer taker) {
            if (taker.isSelective() && taker.cursor().isIndexed()) {
                indexed.put(taker.cursor(), taker);
                indexedFingerprint = 31 * indexedFingerprint + 2 * taker.ordinal();
            } else {
                unindexed.add(taker);
            }
        }

        /** Whether a recall from this consumer needs no search, because one of them could take any of its messages. */
        boolean takeAnyMessageOf(QueueConsumer holder, boolean isStalled) {
            return holder.queue().dispatcher().groups() == null
                    && unindexed.stream()
                            .anyMatch(taker -> taker.filter() == null && mayTake(taker, holder, isStalled));
        }

        boolean isEmpty() {
            return unindexed.isEmpty() && indexed.isEmpty();
        }
    }

    RecallScan(QueueConsumer holder, Takers takers, boolean isStalled, QueueScanBudget budget) {
        this.holder = holder;
        this.takers = takers;
        this.isStalled = isStalled;
        this.budget = budget;
        this.oldestId = holder.firstInFlight(Long.MIN_VALUE);
    }

    /** Returns the id of the last such delivery that it finds within the budget; 0 for none. */
    long run() {
        PrefetchedDeliveries prefetched = holder.prefetched();
        if (takers.takeAnyMessageOf(holder, isStalled)) {
            return prefetched.staleTo();
        }
        boolean hasGroups = holder.queue().dispatcher().groups() != null;
        long fingerprint = takers.indexedFingerprint + (isStalled ? 1 : 0);
        int takerCount = takers.indexed.size();
        for (QueueConsumer taker : takers.unindexed) {
            budget.chargeEntry();
            if (mayTake(taker, holder, isStalled)) {
                fingerprint = 31 * fingerprint + 2 * taker.ordinal();
                takerCount++;
            }
        }
        scannedTo = prefetched.beginScan(fingerprint);
        // A search for groups begins at the oldest delivery, which is too far in a very large transaction.
        if (takerCount == 0
                || scannedTo >= prefetched.staleTo()
                || hasGroups && holder.inFlightCount() > Protocol.MAX_GROUP_COUNT) {
            return 0;
        }
        holder.scanInFlight(hasGroups ? oldestId : scannedTo + 1, prefetched.staleTo(), this);
        prefetched.endScan(isComplete ? prefetched.staleTo() : scannedTo, isComplete);
        return wantedId;
    }

    /**
     * A consumer of a lower priority receives only what those above it have no room for. One of the same session shares
     * the holder's thread, and gains nothing while that still serves the holder.
     */
    private static boolean mayTake(QueueConsumer taker, QueueConsumer holder, boolean isStalled) {
        return taker != holder
                && taker.priority() >= holder.priority()
                && (isStalled || taker.session() != holder.session());
    }

    @Override
    public boolean onDelivery(long deliveryId, QueueEntryChunk chunk, int index) {
        if (isMovable(deliveryId, MessageGroupKey.key(chunk.group(index))) && deliveryId > scannedTo) {
            wantedId = isWanted(chunk, index) ? deliveryId : wantedId;
            scannedTo = budget.isAwaitingRead() ? scannedTo : deliveryId;
            isComplete = !budget.isSpent();
        }
        return isComplete;
    }

    /**
     * A group that is not sticky can move with its first delivery. The group of the oldest delivery is the consumer's
     * present work, and moving that would only change which of the two consumers waits.
     */
    private boolean isMovable(long deliveryId, long group) {
        return group == MessageGroupKey.NONE
                || !holder.queue().dispatcher().hasStickyGroups()
                        && visitedGroups.add(group)
                        && (isStalled || deliveryId != oldestId);
    }

    private boolean isWanted(QueueEntryChunk chunk, int index) {
        for (QueueConsumer taker : takers.unindexed) {
            if (mayTake(taker, holder, isStalled) && matches(taker.filter(), chunk, index)) {
                return true;
            }
        }
        if (takers.indexed.isEmpty()
                || !fetch(takers.indexed.keySet().iterator().next().filter(), chunk, index)) {
            return false;
        }
        budget.chargeMessage(chunk.length(index), 0);
        for (SelectorQueueCursor cursor : holder.queue().dispatcher().cursors().candidates(chunk, index)) {
            QueueConsumer taker = takers.indexed.get(cursor);
            budget.chargeEntry();
            if (taker != null && mayTake(taker, holder, isStalled) && matches(taker.filter(), chunk, index)) {
                return true;
            }
        }
        return false;
    }

    private boolean matches(QueueEntryFilter filter, QueueEntryChunk chunk, int index) {
        if (filter == null) {
            return true;
        }
        budget.chargeMessage(chunk.length(index), filter.cost());
        return fetch(filter, chunk, index) && filter.matches(chunk, index);
    }

    private boolean fetch(QueueEntryFilter filter, QueueEntryChunk chunk, int index) {
        if (!filter.fetch(chunk, index, holder.inFlightCount())) {
            budget.awaitRead();
        }
        return !budget.isAwaitingRead();
    }
}
