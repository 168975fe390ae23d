package io.epona.broker.destination;

import io.epona.broker.agent.HeapSizes;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.ObservedQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.settings.DestinationLimits;
import java.util.concurrent.TimeUnit;

/**
 * The messages of one destination in one queue: all of a JMS queue or plain subscription, or one topic's share of a wildcard
 * subscription. Limits and last values are applied to a backlog, so they never touch another destination's messages. Event loop
 * only.
 */
public final class Backlog {
    /** So many stale heap entries are tolerated in any case. */
    private static final int SPARE_ENTRIES = 64;

    private static final long NOT_DEFERRED = Long.MIN_VALUE;

    private final BacklogIndex owner;
    private final QueueName destination;
    private final BacklogRules rules;
    /** Null without a last-value key. */
    private final LastValueTable lastValues;
    /**
     * Each {@linkplain #isCandidate candidate} for the oldest message, at least once. Entries of messages that are no candidates
     * any more are dropped lazily. Null unless the limits need it.
     */
    private ArrivalHeap candidates;

    private long messageCount;
    private long byteCount;
    private long readyCount;
    private long readyBytes;
    private boolean isAwaitingTrim;
    private boolean isStalled;
    private long deferredSinceMs = NOT_DEFERRED;

    Backlog(BacklogIndex owner, QueueName destination, BacklogRules rules) {
        this.owner = owner;
        this.destination = destination;
        this.rules = rules;
        this.lastValues = rules.isKeyed() ? new LastValueTable(rules.lastValueKey()) : null;
        this.candidates = rules.isOrdered() ? new ArrivalHeap() : null;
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

    BacklogRules rules() {
        return rules;
    }

    LastValueTable lastValues() {
        return lastValues;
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

    /** Adds an entry in its present state to the counters or, with a sign of -1, subtracts it. */
    void count(EntryChunk chunk, int index, int sign) {
        messageCount += sign;
        byteCount += (long) sign * chunk.length(index);
        if (!chunk.isInFlight(index) && chunk.dueMs(index) == 0) {
            readyCount += sign;
            readyBytes += (long) sign * chunk.length(index);
        }
    }

    /** Whether an entry can be the oldest: limits that evict consider ready messages, the others also those in flight. */
    boolean isCandidate(EntryChunk chunk, int index) {
        return candidates != null
                && !chunk.isGone(index)
                && chunk.dueMs(index) == 0
                && !(chunk.isInFlight(index) && limits().isForOldest());
    }

    /** An entry may have become a candidate, or got another arrival time. */
    void offer(EntryChunk chunk, int index) {
        if (isCandidate(chunk, index)) {
            candidates.add(owner.arrivalUs(chunk.number(index)), chunk.number(index));
        }
    }

    /** Whether there is an oldest message; the owner's {@link BacklogIndex#entries} then name it. */
    public boolean findOldest() {
        while (candidates != null && candidates.size() > 0) {
            if (findFirst(candidates)) {
                return true;
            }
            candidates.removeFirst();
        }
        return false;
    }

    private boolean findFirst(ArrivalHeap heap) {
        ObservedQueue entries = owner.entries();
        return heap.firstArrivalUs() == owner.arrivalUs(heap.firstNumber())
                && entries.find(heap.firstNumber())
                && isCandidate(entries.chunk(), entries.index());
    }

    /** Whether the message that {@link #findOldest} has just found has reached the age limit. */
    public boolean isOldestTooOld(long nowMs) {
        long maxAgeMs = limits().maxAgeMs();
        return maxAgeMs > 0 && nowMs - TimeUnit.MICROSECONDS.toMillis(candidates.firstArrivalUs()) >= maxAgeMs;
    }

    /** Whether more is ready than limits that evict allow. The last ready message is never too much. */
    public boolean isOverfull() {
        DestinationLimits limits = limits();
        return limits.isForOldest()
                && (limits.maxMessages() > 0 && readyCount > limits.maxMessages()
                        || limits.maxBytes() > 0 && readyBytes > limits.maxBytes() && readyCount > 1);
    }

    /** Drops stale and duplicate heap entries, which pile up behind a message that stays, if they are the majority. */
    public void compact() {
        if (candidates.size() <= 2 * messageCount + SPARE_ENTRIES) {
            return;
        }
        ArrivalHeap former = candidates;
        candidates = new ArrivalHeap();
        for (long lastNumber = 0; former.size() > 0; former.removeFirst()) {
            if (former.firstNumber() != lastNumber && findFirst(former)) {
                lastNumber = former.firstNumber();
                candidates.add(former.firstArrivalUs(), lastNumber);
            }
        }
    }

    /** Marks it as listed for a check of its limits; false if it is listed already, or needs no checks. */
    boolean awaitTrim() {
        if (isAwaitingTrim || candidates == null) {
            return false;
        }
        isAwaitingTrim = true;
        return true;
    }

    /** Its limits were checked; the next change lists it again. */
    public void endTrim() {
        isAwaitingTrim = false;
    }

    /** Notes that an eviction is put off; for how long it has been by now. */
    public long defer(long nowMs) {
        if (deferredSinceMs == NOT_DEFERRED || nowMs < deferredSinceMs) {
            deferredSinceMs = nowMs;
        }
        return nowMs - deferredSinceMs;
    }

    /** No eviction is being put off. */
    public void endDeferral() {
        deferredSinceMs = NOT_DEFERRED;
    }

    /** Notes whether it is over its limits with nowhere to move messages; true if it has just become so. */
    public boolean setStalled(boolean isNowStalled) {
        boolean isNew = isNowStalled && !isStalled;
        isStalled = isNowStalled;
        return isNew;
    }

    /** What it counts against the heap budget, without its messages. */
    long heapBytes() {
        return HeapSizes.DESTINATION / 2
                + (lastValues == null ? 0 : (long) HeapSizes.LAST_VALUE_KEY * lastValues.keyCount());
    }
}
