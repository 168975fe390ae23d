package io.epona.broker.message.queue;

import io.epona.broker.message.recall.PrefetchedDeliveries;
import io.epona.protocol.Protocol;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One search of a consumer's stale deliveries for a message that other consumers could take. */
final class RecallScan implements InFlightDeliveries.Visitor {
    private final QueueConsumer holder;
    private final List<QueueConsumer> takers;
    private final boolean isStalled;
    private final QueueScanBudget budget;
    private final Set<Long> visitedGroups = new HashSet<>();
    private final long oldestId;
    private long scannedTo;
    private long wantedId;
    private boolean isComplete = true;

    RecallScan(QueueConsumer holder, List<QueueConsumer> takers, boolean isStalled, QueueScanBudget budget) {
        this.holder = holder;
        this.takers = takers;
        this.isStalled = isStalled;
        this.budget = budget;
        this.oldestId = holder.firstInFlight(Long.MIN_VALUE);
    }

    /** Returns the id of the last such delivery that it finds within the budget; 0 for none. */
    long run() {
        PrefetchedDeliveries prefetched = holder.prefetched();
        boolean hasGroups = holder.queue().dispatcher().groups() != null;
        long fingerprint = isStalled ? 1 : 0;
        int takerCount = 0;
        for (QueueConsumer taker : takers) {
            budget.chargeEntry();
            if (mayTakeFromHolder(taker)) {
                if (taker.filter() == null && !hasGroups) {
                    return prefetched.staleTo();
                }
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
     * A consumer of a lower priority receives only what those above it have no room for. One of the same session shares the holder's
     * thread, and gains nothing while that still serves the holder.
     */
    private boolean mayTakeFromHolder(QueueConsumer taker) {
        return taker != holder
                && taker.priority() >= holder.priority()
                && (isStalled || taker.session() != holder.session());
    }

    @Override
    public boolean onDelivery(long deliveryId, QueueEntryChunk chunk, int index) {
        if (isMovable(deliveryId, MessageGroupKey.key(chunk.group(index))) && deliveryId > scannedTo) {
            wantedId = isWanted(chunk, index) ? deliveryId : wantedId;
            scannedTo = deliveryId;
            isComplete = !budget.isSpent();
        }
        return isComplete;
    }

    /**
     * A group that is not sticky can move with its first delivery. The group of the oldest delivery is the consumer's present work, and moving that
     * would only change which of the two consumers waits.
     */
    private boolean isMovable(long deliveryId, long group) {
        return group == MessageGroupKey.NONE
                || !holder.queue().dispatcher().hasStickyGroups()
                        && visitedGroups.add(group)
                        && (isStalled || deliveryId != oldestId);
    }

    private boolean isWanted(QueueEntryChunk chunk, int index) {
        for (QueueConsumer taker : takers) {
            if (mayTakeFromHolder(taker) && matches(taker.filter(), chunk, index)) {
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
        return filter.matches(chunk, index);
    }
}
