package io.epona.broker.destination.backlog;

import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryObserver;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayQueue;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sorts the messages of one queue into {@link DestinationBacklog}s, and finds those that newer last values replace. The
 * index observes the queue itself, so it does not matter how a message was added or removed. It is not persisted, but
 * rebuilt from the queue after a restart or a change of settings.
 *
 * <p>Queue callbacks only update counters and record pending work. Messages are read in {@link #catchUp}, which runs at
 * the end of the duty cycle, when nothing else uses the journal. Event loop only.
 */
public final class BacklogIndex implements QueueEntryObserver {
    /** This many empty backlogs of a wildcard subscription are always tolerated. */
    private static final int SPARE_BACKLOGS = 2;

    /** Estimated size of one message's entry in a heap or table. */
    static final int ROW_BYTES = 32;

    /** The index of so few messages takes no more than the destination itself. */
    private static final int NEGLIGIBLE_COUNT = ObjectSizeEstimates.DESTINATION / ROW_BYTES;

    /** A pass ends once it has met this many new topics, so that the heap budget can stop it. */
    private static final int NEW_BACKLOGS_PER_PASS = 32;

    private static final long NONE = 0;

    private final BacklogIndexRegistry registry;
    private final MessageQueue queue;
    private final QueueObserverView view;
    private final boolean isKeyed;
    /** The only backlog; null in a wildcard subscription. */
    private final DestinationBacklog whole;
    /** A wildcard subscription's backlogs, for the topics with rules of which it has messages. */
    private Map<String, DestinationBacklog> byTopic = new HashMap<>();
    /** A wildcard subscription's backlogs by message number, for topics with rules. */
    private final Long2ObjectHashMap<DestinationBacklog> byNumber = new Long2ObjectHashMap<>();

    private final Set<DestinationBacklog> withStaleKeys = new LinkedHashSet<>();
    /**
     * Arrival times of delayed messages. They are on the scale of message numbers, and any other message arrived at
     * its number.
     */
    private final Long2LongHashMap arrivals;
    /** Messages that were replaced while in flight. */
    private final LongHashSet superseded;
    /** Messages that were replaced, and have yet to be removed. */
    private final LongArrayQueue replaced;
    /** Delayed messages that have become ready. */
    private final LongArrayQueue due;

    private final QueueEntryVisitor scanner = this::scan;
    private final QueueObserverView.Fetcher fetcher = this::fetch;
    /** Null once it has been reached. Until then, nothing is scanned. */
    private SortThreshold threshold;

    /** How many backlogs the last pass has created. */
    private int newBacklogCount;

    /** Upper bounds of what has not been scanned. */
    private long unscannedCount;

    private long unscannedBytes;
    private long addedCount;
    private boolean isPending;
    private boolean isRebuilding;
    private boolean isAwaitingHeap;
    private boolean isAwaitingRead;
    /** Whether entries may have been in the queue for longer than a duty cycle without being scanned. */
    private boolean isBehind;
    /** Messages up to this number were not read, and may have become due unobserved. */
    private long lastUnreadNumber;

    private boolean wasCandidate;
    private long formerDueMs;

    /** The index's access to the messages that it sorts. */
    public interface BacklogMessageSource {
        /** Whether {@link #read} would not wait for the disk. If not, starts to load the message. */
        boolean fetch(QueueEntryChunk chunk, int index);

        /** Runs a task once the read has ended for which a fetch has just failed. */
        void park(Runnable resume);

        /** Reads a queued message. The result is valid until the journal is used again. */
        EncodedMessage read(QueueEntryChunk chunk, int index);

        /** The arrival time of a message that has just become ready after being delayed until this time. */
        long arrivalOnRelease(long dueMs);

        /** The arrival time of a due message according to its headers; 0 if it follows from the message number. */
        long arrivalByHeaders(EncodedMessage message);
    }

    /**
     * Creates an index and makes it the queue's observer.
     *
     * @param rules null for a wildcard subscription, whose topics have their own
     * @param isKeyed whether any message may be replaced by a newer last value
     * @param threshold the size of the queue from which its messages are scanned
     */
    BacklogIndex(
            BacklogIndexRegistry registry,
            MessageQueue queue,
            BacklogEvictionRules rules,
            boolean isKeyed,
            SortThreshold threshold) {
        // Carry over the state that cannot be rebuilt from the queue.
        BacklogIndex former = of(queue);
        this.arrivals = former == null ? new Long2LongHashMap(NONE) : former.arrivals;
        this.superseded = former == null ? new LongHashSet() : former.superseded;
        this.replaced = former == null ? new LongArrayQueue() : former.replaced;
        this.due = former == null ? new LongArrayQueue() : former.due;
        this.registry = registry;
        this.queue = queue;
        this.isKeyed = isKeyed;
        this.threshold = hasReplaced() || threshold.isReachedBy(queue) ? null : threshold;
        QueueName name = queue.fullName();
        this.whole = rules == null
                ? null
                : new DestinationBacklog(this, new QueueName(name.destination(), name.isTopic(), "", ""), rules);
        this.view = new QueueObserverView(queue, this);
        unscannedCount = queue.messageCount();
        unscannedBytes = queue.byteCount();
        if (unscannedCount > 0 && this.threshold == null) {
            isRebuilding = true;
            isBehind = true;
            markPending();
            isAwaitingHeap = !blocksDispatch() && uncoveredBytes(queue) > 0;
        }
    }

    /** The index of a queue, null if it has none. */
    public static BacklogIndex of(MessageQueue queue) {
        return (BacklogIndex) QueueObserverView.observerOf(queue);
    }

    /**
     * Whether a queue's index has fallen behind, so that it does not know yet which last values are replaced. Until it
     * does, a reader could see an old value, and the removal of a new value would let the old one survive.
     */
    public static boolean isReplacementOverdue(MessageQueue queue) {
        return QueueObserverView.isBlocked(queue) && of(queue).isBehind;
    }

    /** The size of a queue's index, unless the heap budget has covered it with the backlog, or it is negligible. */
    public static long uncoveredBytes(MessageQueue queue) {
        return queue.isPaged() && queue.messageCount() > NEGLIGIBLE_COUNT ? ROW_BYTES * queue.messageCount() : 0;
    }

    /** Whether the rebuild must not begin until its {@link #uncoveredBytes} have been charged. */
    public boolean isAwaitingHeap() {
        return isAwaitingHeap;
    }

    /** The most heap that the next pass may take for new topics. A pass that dispatch waits for is never held back. */
    public long maxGrowthBytes() {
        boolean mayWait = whole == null && threshold == null && !blocksDispatch();
        return mayWait ? Math.min(NEW_BACKLOGS_PER_PASS, unscannedCount) * DestinationBacklog.EMPTY_BYTES : 0;
    }

    /** The heap that the last pass has taken for new topics. */
    public long grownBytes() {
        return (long) newBacklogCount * DestinationBacklog.EMPTY_BYTES;
    }

    /** Lets the rebuild begin. */
    public void onHeapCharged() {
        isAwaitingHeap = false;
    }

    /** Counts the index against the heap budget, including the keys and topics that new messages may add. */
    public void count(HeapBudget.Tally tally) {
        long rowCount =
                (isAwaitingHeap || threshold != null ? 0 : queue.messageCount()) + byNumber.size() + arrivals.size();
        tally.add(ObjectSizeEstimates.DESTINATION
                + ROW_BYTES * rowCount
                + (isKeyed ? ObjectSizeEstimates.LAST_VALUE_KEY * unscannedCount + newTopicBytes() : 0));
        (whole == null ? byTopic.values() : List.of(whole)).forEach(backlog -> tally.add(backlog.heapBytes()));
    }

    /** Only a topic that has rules gets a backlog, and only one. */
    private long newTopicBytes() {
        if (whole != null || addedCount == 0) {
            return 0;
        }
        long topicCount = registry.publishedTopics().stream()
                .filter(topic -> !byTopic.containsKey(topic))
                .limit(addedCount)
                .count();
        return DestinationBacklog.EMPTY_BYTES * topicCount;
    }

    public MessageQueue queue() {
        return queue;
    }

    public QueueObserverView view() {
        return view;
    }

    /** False once the queue is deleted, or has another index. */
    public boolean isCurrent() {
        return of(queue) == this && !queue.isDiscarded();
    }

    /** Whether there is work for {@link #catchUp}, or a replaced message to remove. */
    public boolean isPending() {
        return isPending;
    }

    /** Whether any message may be replaced by a newer last value. Such an index cannot wait for heap. */
    boolean isKeyed() {
        return isKeyed;
    }

    /** Whether messages that predate this index have yet to be scanned. */
    public boolean isRebuilding() {
        return isRebuilding;
    }

    /** Whether {@link #messageCount} and {@link #byteCount} are exact, and not just upper bounds. */
    public boolean isExact() {
        return !isRebuilding && !(isPending && (isKeyed || whole == null));
    }

    /** Whether replaced messages are known to be still in the queue. */
    boolean hasReplaced() {
        return !superseded.isEmpty() || !replaced.isEmpty();
    }

    @Override
    public boolean blocksDispatch() {
        return isPending && (isKeyed || hasReplaced());
    }

    @Override
    public boolean isAwaitingRead() {
        return isAwaitingRead;
    }

    /** The backlog of a destination; null if a wildcard subscription has none for it. */
    public DestinationBacklog backlog(String destination) {
        return whole == null ? byTopic.get(destination) : whole;
    }

    /** An upper bound of the number of a destination's messages in the queue. */
    public long messageCount(String destination) {
        DestinationBacklog backlog = backlog(destination);
        return whole != null ? queue.messageCount() : unscannedCount + (backlog == null ? 0 : backlog.messageCount());
    }

    /** An upper bound of their total size. */
    public long byteCount(String destination) {
        DestinationBacklog backlog = backlog(destination);
        return whole != null ? queue.byteCount() : unscannedBytes + (backlog == null ? 0 : backlog.byteCount());
    }

    /**
     * Whether the queue has a last value that this message would replace. Requires that the index is not
     * {@linkplain #isPending pending}.
     */
    public boolean hasValueFor(EncodedMessage message) {
        DestinationBacklog backlog = backlog(message.text(MessagePart.DESTINATION));
        long number = backlog == null || backlog.lastValues() == null
                ? LastValueTable.NONE
                : backlog.lastValues().newestOf(message);
        return number != LastValueTable.NONE && view.find(number);
    }

    long arrival(long number) {
        return Math.max(number, arrivals.get(number));
    }

    MessageAges ages() {
        return registry.ages();
    }

    private DestinationBacklog backlogOf(long number) {
        return whole == null ? byNumber.get(number) : whole;
    }

    private void markPending() {
        if (!isPending) {
            isPending = true;
            registry.awaitCatchUp(this);
        }
    }

    @Override
    public void onAdded(int length) {
        unscannedCount++;
        unscannedBytes += length;
        addedCount++;
        markPending();
    }

    @Override
    public void onInserted(QueueEntryChunk chunk, int index) {
        scan(chunk, index);
    }

    @Override
    public void beforeChange(QueueEntryChunk chunk, int index) {
        formerDueMs = isNotYetDue(chunk, index) ? chunk.dueMs(index) : 0;
        DestinationBacklog backlog = backlogOf(chunk.number(index));
        if (backlog != null) {
            wasCandidate = backlog.isCandidate(chunk, index);
            backlog.count(chunk, index, -1);
        }
    }

    @Override
    public void afterChange(QueueEntryChunk chunk, int index) {
        long number = chunk.number(index);
        DestinationBacklog backlog = backlogOf(number);
        if (chunk.isGone(index)) {
            byNumber.remove(number);
            arrivals.remove(number);
            superseded.remove(number);
        } else {
            noteIfReturned(chunk, index);
        }
        if (backlog == null) {
            return;
        }
        registry.awaitTrim(backlog);
        if (chunk.isGone(index)) {
            awaitShrink(backlog);
            return;
        }
        backlog.count(chunk, index, 1);
        if (formerDueMs != 0) {
            // The arrival is taken now, since newer values may be sent while this one is read. A rescheduled message is
            // released and delayed again, so it cannot have arrived before that.
            arrivals.put(number, Math.max(arrival(number), registry.source().arrivalOnRelease(formerDueMs)));
            due.addLong(number);
            markPending();
        } else if (!wasCandidate) {
            backlog.offer(chunk, index);
        }
    }

    /**
     * Removals must free what their messages left behind: with the heap budget exhausted, no send would come to do so.
     */
    private void awaitShrink(DestinationBacklog backlog) {
        boolean hasStaleKeys =
                backlog.lastValues() != null && backlog.lastValues().isStale(backlog.messageCount());
        if (hasStaleKeys) {
            withStaleKeys.add(backlog);
        }
        if (hasStaleKeys || hasStaleBacklogs()) {
            markPending();
        }
    }

    private boolean hasStaleBacklogs() {
        return byTopic.size() > 2 * byNumber.size() + SPARE_BACKLOGS;
    }

    /** Frees what removed messages have left behind. Each pass does so too. */
    public void shrink() {
        if (!withStaleKeys.isEmpty()) {
            withStaleKeys.forEach(backlog -> backlog.lastValues().shrink(view, backlog.messageCount()));
            withStaleKeys.clear();
        }
        if (hasStaleBacklogs()) {
            byTopic.values().removeIf(each -> each.messageCount() == 0);
            // A map never shrinks its table.
            byTopic = new HashMap<>(byTopic);
        }
    }

    /** Whether a message waits for its first delivery, as opposed to a redelivery. */
    private boolean isNotYetDue(QueueEntryChunk chunk, int index) {
        return (chunk.dueMs(index) != 0 || queue.isLockedEarly(chunk.number(index))) && chunk.deliveryCount(index) == 0;
    }

    private void noteIfReturned(QueueEntryChunk chunk, int index) {
        if (!chunk.isInFlight(index) && superseded.contains(chunk.number(index))) {
            replaced.addLong(chunk.number(index));
            markPending();
        }
    }

    /** How many messages were added since the last call. */
    public long takeAddedCount() {
        long count = addedCount;
        addedCount = 0;
        return count;
    }

    /**
     * Indexes new and newly due messages, and has the replaced ones removed.
     *
     * @param limit how many entries to scan
     * @param onReplaced must remove the message unless it is in flight; it is then called again if the message is
     *     requeued
     * @return how many entries were scanned
     */
    public int catchUp(int limit, QueueEntryVisitor onReplaced) {
        newBacklogCount = 0;
        if (threshold != null) {
            checkThreshold();
            return 0;
        }
        isAwaitingRead = !releaseDue();
        int count = isAwaitingRead ? 0 : view.scan(limit, fetcher, scanner);
        boolean isCutShort = count == limit || hasGrownEnough();
        isAwaitingRead |= view.isAwaitingRead() && !hasGrownEnough();
        if (isAwaitingRead) {
            registry.source().park(() -> registry.awaitCatchUp(this));
        }
        while (!replaced.isEmpty()) {
            long number = replaced.removeLong();
            if (view.find(number)) {
                if (view.chunk().isInFlight(view.index())) {
                    superseded.add(number);
                }
                onReplaced.onEntry(view.chunk(), view.index());
            }
        }
        shrink();
        isBehind = isCutShort || isAwaitingRead;
        if (isCutShort) {
            registry.awaitCatchUp(this);
        } else if (!isAwaitingRead) {
            unscannedCount = 0;
            unscannedBytes = 0;
            isPending = false;
            isRebuilding = false;
        }
        return count;
    }

    private void checkThreshold() {
        unscannedCount = queue.messageCount();
        unscannedBytes = queue.byteCount();
        isPending = false;
        if (threshold.isReachedBy(queue)) {
            threshold = null;
            isRebuilding = true;
            isBehind = true;
            isAwaitingHeap = uncoveredBytes(queue) > 0;
            markPending();
        }
    }

    private boolean hasGrownEnough() {
        return !isKeyed && newBacklogCount >= NEW_BACKLOGS_PER_PASS;
    }

    private boolean fetch(QueueEntryChunk chunk, int index) {
        return !isKeyed && whole != null
                || !hasGrownEnough() && registry.source().fetch(chunk, index);
    }

    /** Returns false if a fetch has failed. */
    private boolean releaseDue() {
        for (; !due.isEmpty(); due.removeLong()) {
            if (view.find(due.peekLong()) && !release(view.chunk(), view.index())) {
                return false;
            }
        }
        return true;
    }

    private boolean release(QueueEntryChunk chunk, int index) {
        DestinationBacklog backlog = backlogOf(chunk.number(index));
        if (backlog != null && !isNotYetDue(chunk, index)) {
            if (isKeyed && !fetch(chunk, index)) {
                return false;
            }
            admit(backlog, chunk, index, isKeyed ? registry.source().read(chunk, index) : null);
        }
        return true;
    }

    private void scan(QueueEntryChunk chunk, int index) {
        noteIfReturned(chunk, index);
        EncodedMessage message = isKeyed || whole == null ? registry.source().read(chunk, index) : null;
        DestinationBacklog backlog = whole == null ? backlogOfTopic(message.text(MessagePart.DESTINATION)) : whole;
        if (backlog == null) {
            return;
        } else if (whole == null) {
            byNumber.put(chunk.number(index), backlog);
        }
        backlog.count(chunk, index, 1);
        if (!isNotYetDue(chunk, index)) {
            if (message != null) {
                learnArrival(chunk.number(index), message);
            } else if (isBehind) {
                lastUnreadNumber = Math.max(lastUnreadNumber, chunk.number(index));
            }
            admit(backlog, chunk, index, message);
        }
    }

    /** Null for a topic without rules. */
    private DestinationBacklog backlogOfTopic(String topic) {
        DestinationBacklog backlog = byTopic.get(topic);
        BacklogEvictionRules rules = backlog == null ? registry.rules(topic, true) : BacklogEvictionRules.NONE;
        if (rules.isAny()) {
            backlog = new DestinationBacklog(this, QueueName.ofTopic(topic), rules);
            byTopic.put(topic, backlog);
            newBacklogCount++;
        }
        return backlog;
    }

    /** Adds a due message to its backlog's arrival order and last-value table. */
    private void admit(DestinationBacklog backlog, QueueEntryChunk chunk, int index, EncodedMessage message) {
        long number = chunk.number(index);
        backlog.offer(chunk, index);
        registry.awaitTrim(backlog);
        if (backlog.lastValues() != null) {
            long loser = backlog.lastValues().offer(message, arrival(number), number);
            if (loser != LastValueTable.NONE) {
                replaced.addLong(loser);
            }
            backlog.lastValues().shrink(view, backlog.messageCount());
        }
    }

    /**
     * Corrects the arrival time of a message that became due before the index was created, and returns whether it
     * changed. A scan that needs no keys or topics defers this until the message is the oldest, so that a restart does
     * not read all of a deep queue.
     */
    public boolean correctArrival(QueueEntryChunk chunk, int index) {
        long number = chunk.number(index);
        boolean isCorrected = number <= lastUnreadNumber
                && learnArrival(number, registry.source().read(chunk, index));
        if (isCorrected) {
            backlogOf(number).offer(chunk, index);
        }
        return isCorrected;
    }

    /** Whether {@link #correctArrival} would not wait for the disk. If not, a duty cycle follows the read. */
    public boolean fetchArrival(QueueEntryChunk chunk, int index) {
        return chunk.number(index) > lastUnreadNumber || registry.source().fetch(chunk, index);
    }

    private boolean learnArrival(long number, EncodedMessage message) {
        long arrival = arrivals.containsKey(number) ? 0 : registry.source().arrivalByHeaders(message);
        if (arrival > number) {
            arrivals.put(number, arrival);
        }
        return arrival > number;
    }
}
