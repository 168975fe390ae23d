package io.epona.broker.destination.backlog;

import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.settings.DestinationLimits;

/**
 * The messages of one destination in one queue: all of a JMS queue or plain subscription, or one topic's share of a
 * wildcard subscription. Limits and last values are applied to a backlog, so they never touch another destination's
 * messages. Event loop only.
 */
public final class DestinationBacklog {
    /** The heap size of one without messages. */
    static final int EMPTY_BYTES = ObjectSizeEstimates.DESTINATION / 2;

    /** This many stale heap entries are always tolerated. */
    private static final int SPARE_ENTRIES = 64;

    private static final long NOT_DEFERRED = Long.MIN_VALUE;

    private final BacklogIndex owner;
    private final QueueName destination;
    private final BacklogEvictionRules rules;
    /** Null without a last-value key. */
    private final LastValueTable lastValues;
    /**
     * Contains each {@linkplain #isCandidate candidate} for the oldest message at least once. Stale entries are dropped
     * lazily. Null unless the limits need it.
     */
    private OldestMessageHeap candidates;

    private long messageCount;
    private long byteCount;
    private long readyCount;
    private long readyBytes;
    private boolean isAwaitingTrim;
    private boolean isStalled;
    private long deferredSinceMs = NOT_DEFERRED;

    DestinationBacklog(BacklogIndex owner, QueueName destination, BacklogEvictionRules rules) {
        this.owner = owner;
        this.destination = destination;
        this.rules = rules;
        this.lastValues = rules.isKeyed() ? new LastValueTable(rules.lastValueKey()) : null;
        this.candidates = rules.isOrdered() ? new OldestMessageHeap() : null;
    }

    public BacklogIndex owner() {
        return owner;
    }

    /** The queue or topic that its messages were sent to. */
    public QueueName destination() {
        return destination;
    }

    public DestinationLimits limits() {
        return rules.limits();
    }

    BacklogEvictionRules rules() {
        return rules;
    }

    LastValueTable lastValues() {
        return lastValues;
    }

    boolean hasKey(String key) {
        return lastValues != null && lastValues.hasKey(key);
    }

    long messageCount() {
        return messageCount;
    }

    long byteCount() {
        return byteCount;
    }

    public long readyCount() {
        return readyCount;
    }

    /** Adds an entry in its current state to the counters or, with a sign of -1, subtracts it. */
    void count(QueueEntryChunk chunk, int index, int sign) {
        messageCount += sign;
        byteCount += (long) sign * chunk.length(index);
        if (!chunk.isInFlight(index) && chunk.dueMs(index) == 0) {
            readyCount += sign;
            readyBytes += (long) sign * chunk.length(index);
        }
    }

    /** Whether an entry can be the oldest. Evicting limits consider ready messages; others also those in flight. */
    boolean isCandidate(QueueEntryChunk chunk, int index) {
        return candidates != null
                && !chunk.isGone(index)
                && chunk.dueMs(index) == 0
                && !(chunk.isInFlight(index) && limits().isForOldest());
    }

    /** Called when an entry may have become a candidate, or its arrival time has changed. */
    void offer(QueueEntryChunk chunk, int index) {
        if (isCandidate(chunk, index)) {
            candidates.add(owner.arrival(chunk.number(index)), chunk.number(index));
        }
    }

    /** Finds the oldest message, if any; the owner's {@link BacklogIndex#view} then identify it. */
    public boolean findOldest() {
        while (candidates != null && candidates.size() > 0) {
            if (findFirst(candidates)) {
                return true;
            }
            candidates.removeFirst();
        }
        return false;
    }

    private boolean findFirst(OldestMessageHeap heap) {
        QueueObserverView view = owner.view();
        return heap.firstArrival() == owner.arrival(heap.firstNumber())
                && view.find(heap.firstNumber())
                && isCandidate(view.chunk(), view.index());
    }

    /** Whether the message that {@link #findOldest} has just found has reached the age limit. */
    public boolean isOldestTooOld(long nowMs) {
        long maxAgeMs = limits().maxAgeMs();
        return maxAgeMs > 0 && owner.ages().hasArrivedBy(candidates.firstArrival(), nowMs - maxAgeMs);
    }

    /** Whether the ready messages exceed an evicting limit. The last ready message is never evicted. */
    public boolean isOverfull() {
        DestinationLimits limits = limits();
        return limits.isForOldest()
                && (limits.maxMessages() > 0 && readyCount > limits.maxMessages()
                        || limits.maxBytes() > 0 && readyBytes > limits.maxBytes() && readyCount > 1);
    }

    /** Drops stale and duplicate heap entries if they are the majority. They pile up behind a long-lived message. */
    public void compact() {
        if (candidates.size() <= 2 * messageCount + SPARE_ENTRIES) {
            return;
        }
        OldestMessageHeap former = candidates;
        candidates = new OldestMessageHeap();
        for (long lastNumber = 0; former.size() > 0; former.removeFirst()) {
            if (former.firstNumber() != lastNumber && findFirst(former)) {
                lastNumber = former.firstNumber();
                candidates.add(former.firstArrival(), lastNumber);
            }
        }
    }

    /** Marks the backlog as listed for a limit check. Returns false if it already is, or needs no checks. */
    boolean awaitTrim() {
        if (isAwaitingTrim || candidates == null) {
            return false;
        }
        isAwaitingTrim = true;
        return true;
    }

    /** Called after the limit check. The next change lists the backlog again. */
    public void endTrim() {
        isAwaitingTrim = false;
    }

    /** Records that an eviction is deferred, and returns for how many milliseconds it has been. */
    public long defer(long nowMs) {
        if (deferredSinceMs == NOT_DEFERRED || nowMs < deferredSinceMs) {
            deferredSinceMs = nowMs;
        }
        return nowMs - deferredSinceMs;
    }

    public void endDeferral() {
        deferredSinceMs = NOT_DEFERRED;
    }

    /** Records whether the backlog exceeds its limits and cannot evict. Returns true if it has just stalled. */
    public boolean setStalled(boolean isNowStalled) {
        boolean isNew = isNowStalled && !isStalled;
        isStalled = isNowStalled;
        return isNew;
    }

    /** The backlog's charge against the heap budget, excluding its messages. */
    long heapBytes() {
        return EMPTY_BYTES
                + (lastValues == null ? 0 : (long) ObjectSizeEstimates.LAST_VALUE_KEY * lastValues.keyCount());
    }
}
