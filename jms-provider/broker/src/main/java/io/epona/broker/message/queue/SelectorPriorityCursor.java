package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.MessageNumberRanges;
import java.util.function.LongPredicate;

/**
 * A selective consumer's position in one lane. The cursor has examined every message up to a number, and none of those
 * that are ready matches, except for messages requeued since. Their numbers are noted, and they are examined
 * again.
 */
final class SelectorPriorityCursor {
    private final QueuePriorityLane lane;
    private final QueueEntryFilter filter;
    private final LongPredicate isFree;
    private final MessageNumberRanges requeued = new MessageNumberRanges();
    private final CandidateFetcher fetcher = new CandidateFetcher();
    /** Matching messages that were skipped because their groups were busy; null until the first one. */
    private BusyGroupSkippedMessages skipped;

    /** The next entry to examine. The chunk is null if it has to be looked up. */
    private QueueEntryChunk chunk;

    private int index;
    private long lastScannedNumber;
    private long rejectedCount;
    private QueueEntryChunk foundChunk;
    private int foundIndex;
    /** Whether the last search stopped for a read, or at a busy group whose message there was no room to skip. */
    private boolean isBlocked;
    /** Whether the last search has reached the end of the lane, or of its index. */
    private boolean isAtEnd;

    /** Null unless the consumer is indexed. */
    private LaneIndexer indexer;

    private int[] keys;

    /** @param isFree tests by group key whether the consumer may receive more of a group */
    SelectorPriorityCursor(QueuePriorityLane lane, QueueEntryFilter filter, LongPredicate isFree) {
        this.lane = lane;
        this.filter = filter;
        this.isFree = isFree;
    }

    /** From now on, examines only the messages that may have one of these keys. */
    void useIndex(int[] newKeys, LaneIndexer newIndexer) {
        keys = newKeys;
        indexer = newIndexer;
    }

    void continueFrom(SelectorProgress progress) {
        lastScannedNumber = progress.lastScannedNumber(lane.priority());
        requeued.addAll(progress.requeued(lane.priority()));
    }

    /** Also notes the messages that the cursor would have got from its index, or from the release of their groups. */
    void saveTo(SelectorProgress progress) {
        MessageNumberRanges pending = new MessageNumberRanges();
        pending.addAll(requeued);
        if (skipped != null) {
            skipped.forEach(pending::add);
        }
        long last = indexer == null
                ? lastScannedNumber
                : Math.min(lastScannedNumber, indexer.keys().to());
        if (indexer != null) {
            pending.addAll(indexer.returned());
        }
        pending.removeAfter(last);
        progress.set(lane.priority(), last, pending);
    }

    /** How many ready messages it has examined that do not match. */
    long rejectedCount() {
        return rejectedCount;
    }

    /** Passes the messages that were indexed while the cursor was idle, since none of them was offered to it. */
    void skipIndexed() {
        skipThrough(indexer.keys().to());
    }

    private void skipThrough(long number) {
        if (number > lastScannedNumber) {
            fetcher.onJump();
            lastScannedNumber = number;
            chunk = null;
        }
    }

    /** Whether the cursor has nothing to examine until a message is offered to it. */
    boolean isDrained() {
        return isAtEnd && requeued.isEmpty();
    }

    boolean isIndexBehind() {
        return indexer != null && indexer.isBehind();
    }

    private boolean awaitsIndex(long number) {
        return indexer != null && !indexer.hasOfferedThrough(number);
    }

    QueuePriorityLane lane() {
        return lane;
    }

    /** Called when a message becomes ready again. The cursor reaches messages ahead of it anyway. */
    void onReturned(long number) {
        if (number <= lastScannedNumber) {
            requeued.add(number);
        }
    }

    /**
     * Finds the next message that matches and may be delivered; {@link #foundChunk()} and {@link #foundIndex()} then
     * identify it, and the caller must deliver it. If there is none, the turn records why.
     */
    boolean find(QueueDispatchTurn turn) {
        isBlocked = false;
        isAtEnd = false;
        while (lane.findReadyIn(requeued)) {
            if (isStopped(turn)
                    || awaitsIndex(requeued.first())
                    || isHidden(turn, lane.foundChunk(), lane.foundIndex())) {
                return false;
            }
            requeued.removeThrough(requeued.first());
            turn.budget().chargeEntry();
            if (isWanted(turn, lane.foundChunk(), lane.foundIndex()) && isGroupAvailable()) {
                return true;
            } else if (isBlocked) {
                return false;
            }
        }
        if (lane.isAwaitingPage()) {
            awaitPage(turn.budget());
            return false;
        }
        while (hasNext(turn.budget())) {
            if (isStopped(turn)) {
                return false;
            } else if (awaitsIndex(chunk.number(index))) {
                isAtEnd = chunk.number(index) > indexer.keys().to();
                return false;
            } else if (isHidden(turn, chunk, index)) {
                return false;
            }
            lastScannedNumber = chunk.number(index);
            turn.budget().chargeEntry();
            if (isWanted(turn, chunk, index++) && isGroupAvailable()) {
                return true;
            } else if (isBlocked) {
                return false;
            } else if (indexer != null) {
                indexer.onMiss(lastScannedNumber);
            }
        }
        isAtEnd = !isBlocked;
        return false;
    }

    private void awaitPage(QueueScanBudget budget) {
        isBlocked = true;
        budget.awaitRead();
    }

    /** Whether the found message's group is available. If not, the message is revisited once it is. */
    private boolean isGroupAvailable() {
        long key = MessageGroupKey.key(foundChunk.group(foundIndex));
        if (key == MessageGroupKey.NONE) {
            return true;
        }
        long number = foundChunk.number(foundIndex);
        long first = skipped == null ? 0 : skipped.first(key);
        if ((first == 0 || number <= first) && isFree.test(key)) {
            if (first == number) {
                skipped.remove(key, number);
            }
            return true;
        }
        if (skipped == null) {
            skipped = new BusyGroupSkippedMessages(lane.deliveryBudget(), lane.owner(), lane::isReady);
        }
        isBlocked = first != number && !skipped.mayGrow();
        if (isBlocked) {
            requeued.add(number);
        } else {
            skipped.add(key, number);
        }
        return false;
    }

    boolean isBlocked() {
        return isBlocked;
    }

    boolean hasSkipped() {
        return skipped != null && !skipped.isEmpty();
    }

    long skippedBytes() {
        return skipped == null ? 0 : skipped.heapBytes();
    }

    /** As {@link QueuePriorityLane#offerSkipped}. */
    boolean offerSkipped(long key) {
        long number = skipped == null ? 0 : skipped.first(key);
        if (number != 0) {
            requeued.add(number);
        }
        return number != 0;
    }

    private static boolean isStopped(QueueDispatchTurn turn) {
        if (turn.isOver() || turn.budget().isSpent()) {
            turn.noteUnfinished();
            return true;
        }
        return false;
    }

    /** Whether a message is ready but not durable yet. */
    private static boolean isHidden(QueueDispatchTurn turn, QueueEntryChunk candidate, int at) {
        boolean isHidden = isReady(candidate, at) && turn.hides(candidate, at);
        if (isHidden) {
            turn.noteHidden();
        }
        return isHidden;
    }

    private static boolean isReady(QueueEntryChunk chunk, int index) {
        return chunk.state(index) == QueueEntryState.READY;
    }

    private boolean hasNext(QueueScanBudget budget) {
        if (indexer != null && indexer.keys().coversNext(lastScannedNumber)) {
            budget.chargeLookup(keys.length);
            skipThrough(indexer.keys().skip(lastScannedNumber, keys));
        }
        // Since the last call, the chunk may have grown, or may have been compacted, dropped or reused.
        if (chunk == null
                || chunk.isPagedOut()
                || index == 0
                || index >= chunk.size()
                || chunk.number(index - 1) != lastScannedNumber) {
            chunk = lane.chunks().chunkBeyond(lastScannedNumber);
            if (chunk != null && !chunk.fetch()) {
                chunk = null;
                awaitPage(budget);
            }
            index = chunk == null ? 0 : chunk.indexAfter(lastScannedNumber);
        }
        return chunk != null;
    }

    private boolean isWanted(QueueDispatchTurn turn, QueueEntryChunk candidate, int at) {
        if (!isReady(candidate, at) || turn.dropIfExpired(candidate, at)) {
            return false;
        } else if (!fetcher.fetch(filter, candidate, at, turn.budget())) {
            if (turn.budget().isAwaitingRead()) {
                requeued.add(candidate.number(at));
                isBlocked = true;
            } else {
                rejectedCount++;
            }
            return false;
        }
        turn.budget().chargeMessage(candidate.length(at), filter.cost());
        foundChunk = candidate;
        foundIndex = at;
        boolean isMatch = filter.matches(candidate, at);
        rejectedCount += isMatch ? 0 : 1;
        return isMatch;
    }

    QueueEntryChunk foundChunk() {
        return foundChunk;
    }

    int foundIndex() {
        return foundIndex;
    }
}
