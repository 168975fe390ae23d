package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.PriorityRanges;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.recall.CrashSuspects;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The messages of a JMS queue or of one topic subscription, ordered by priority and arrival, and the consumers that
 * receive them in turn. It moves messages between their states, and keeps its two halves in step: the
 * {@link QueueEntries}, which are references to messages and not their content, and the {@link ConsumerDispatcher}.
 * Event loop only.
 */
public final class MessageQueue implements DeliveryBudget.Waiter {
    /** The number of JMS priorities, 0 to 9. */
    public static final int PRIORITIES = 10;

    private final int number;
    private final QueueName name;
    private final boolean isDurable;
    private final Consumer<MessageQueue> onWork;
    final DeadlineHeap<QueueEntryChunk> deadlines;
    final QueueMemory memory;
    private final QueueEntries entries = new QueueEntries(PRIORITIES);
    private final ConsumerDispatcher dispatcher = new ConsumerDispatcher(entries.lanes, this::wake);
    private final ConsumersAwaitingResume awaitedHolders = new ConsumersAwaitingResume(this::onHoldersResumed);
    private final QueueRecovery recovery = new QueueRecovery(this);

    private NotYetDeliverableMessages notYetDeliverable;

    private boolean isScheduled;
    private boolean isCaughtUp;
    private long triggerPosition = -1;
    private boolean isDiscarded;
    private PriorityRanges flagged = PriorityRanges.NONE;
    private DeliveryHorizon horizon;
    private int consumerCount;
    private long attachedCount;
    private QueueEntryObserver observer;

    /** Null unless a message has lost its consumer. */
    private CrashSuspects suspects;

    /** Null until the queue has had a consumer. */
    private RecallState recallState;

    private int pauseCount;
    private Set<Long> lockedEarly = Set.of();

    /** Creates a JMS queue that is not paged, and whose deadlines and compaction no duty cycle runs. */
    public MessageQueue(int number, String name, boolean isDurable, Consumer<MessageQueue> onWork) {
        this(
                number,
                QueueName.ofQueue(name),
                isDurable,
                onWork,
                new DeadlineHeap<>(),
                new QueueMemory(QueueMemorySettings.UNPAGED));
    }

    /**
     * Creates an empty queue.
     *
     * @param number identifies the queue in the journal
     * @param isDurable whether its persistent messages survive a restart
     * @param onWork called when there may be something to dispatch
     * @param deadlines where its chunks wait until {@link QueueEntryDeadlines#onDeadline} is due
     * @param memory shared by all queues of the broker
     */
    public MessageQueue(
            int number,
            QueueName name,
            boolean isDurable,
            Consumer<MessageQueue> onWork,
            DeadlineHeap<QueueEntryChunk> deadlines,
            QueueMemory memory) {
        this.number = number;
        this.name = name;
        this.isDurable = isDurable;
        this.onWork = onWork;
        this.deadlines = deadlines;
        this.memory = memory;
    }

    /** Creates a list of entries that no consumer reads, and whose deadlines no duty cycle runs. */
    public static MessageQueue unserved(int number, String name, QueueMemory memory) {
        return new MessageQueue(number, QueueName.ofQueue(name), true, _ -> {}, new DeadlineHeap<>(), memory);
    }

    /** The queue that a chunk belongs to. */
    public static MessageQueue of(QueueEntryChunk chunk) {
        return (MessageQueue) chunk.lane().owner();
    }

    /** The number that identifies this queue in journal records. */
    public int number() {
        return number;
    }

    /** The name for logs and errors. */
    @Override
    public String name() {
        return name.text();
    }

    /** The structured name. */
    public QueueName fullName() {
        return name;
    }

    /** Whether its persistent messages survive a restart. */
    public boolean isDurable() {
        return isDurable;
    }

    /** See {@link QueueMemory#isPaged}. */
    public boolean isPaged() {
        return memory.isPaged();
    }

    /** The number of messages, including those in flight. */
    public long messageCount() {
        return entries.messageCount();
    }

    /** The total encoded size of the messages. */
    public long byteCount() {
        return entries.byteCount();
    }

    /** For looking entries up, and for visiting them. */
    public QueueEntries entries() {
        return entries;
    }

    /** Rebuilds this queue from the journal. */
    public QueueRecovery recovery() {
        return recovery;
    }

    /** Permanently empties a deleted queue: a stale reference finds no entry in it and cannot add one. */
    public void retire() {
        retire(QueueEntryChunk::retire);
    }

    /** Like {@link #retire()}, but leaves it to the caller to {@linkplain QueueEntryChunk#retire retire} each chunk. */
    public void retire(Consumer<QueueEntryChunk> remains) {
        dispatcher.attached().forEach(consumer -> keepGroup(consumer, MessageGroupKey.NONE));
        // An XA branch may still hold messages, and never settles those of a deleted queue.
        memory.deliveryBudget().onReleased(isDiscarded ? 0 : lockedCount());
        isDiscarded = true;
        entries.forEachChunk(chunk -> {
            deadlines.remove(chunk);
            memory.compactor().remove(chunk);
            remains.accept(chunk);
        });
        entries.clear();
        awaitedHolders.clear();
        dispatcher.onLanesDropped();
    }

    @Override
    public void retryDispatch() {
        dispatcher.enqueueAll();
    }

    void wake() {
        onWork.accept(this);
    }

    /** Former consumers that may still hold messages. The queue delivers nothing while there are any. */
    public ConsumersAwaitingResume awaitedHolders() {
        return awaitedHolders;
    }

    /** Whether a message may have been delivered before a restart without being counted. */
    public boolean isFlagged(QueueEntryChunk chunk, int index) {
        return !flagged.isEmpty() && flagged.contains(chunk.lane().priority(), chunk.number(index));
    }

    public void flag(PriorityRanges messages) {
        flagged = flagged.union(messages);
    }

    /** Null unless the queue is durable, and has had or awaited a consumer since the broker started. */
    public DeliveryHorizon horizon() {
        return horizon;
    }

    public void openHorizon(PriorityRanges recovered, Supplier<PriorityRanges> unreported, Runnable onReviewDue) {
        horizon = new DeliveryHorizon(entries.lanes, recovered, unreported, onReviewDue);
    }

    /**
     * Names the delayed messages that are about to be locked for a handover, and so must not count as having become
     * due.
     */
    public void setLockedEarly(Set<Long> messageNumbers) {
        lockedEarly = messageNumbers;
    }

    public boolean isLockedEarly(long messageNumber) {
        return !lockedEarly.isEmpty() && lockedEarly.contains(messageNumber);
    }

    /** The number of delayed messages. */
    public long delayedCount() {
        return entries.delayedCount();
    }

    @Override
    public int lockedCount() {
        return dispatcher.lockedCount();
    }

    /** The number of messages that are neither in flight nor delayed. */
    long readyCount() {
        return entries.messageCount() - lockedCount() - entries.delayedCount();
    }

    /** Whether a limit or a last-value key may remove ready messages. */
    public boolean mayEvict() {
        return observer != null;
    }

    /** Null unless a limit or a last-value key applies. */
    QueueEntryObserver observer() {
        return observer;
    }

    void setObserver(QueueEntryObserver newObserver) {
        observer = newObserver;
    }

    public RecallState recallState() {
        recallState = recallState == null ? new RecallState() : recallState;
        return recallState;
    }

    /** Whether a sweep of {@link PrefetchRecall} could have anything to do. */
    public boolean needsSweep() {
        return recallState != null && recallState.isRationing()
                || hasCompetingConsumers() && lockedCount() > 0
                || suspects != null && suspects.hasDeferred();
    }

    /** Null unless a message has lost its consumer. */
    CrashSuspects knownSuspects() {
        return suspects;
    }

    void forgetSuspects() {
        suspects = null;
    }

    public CrashSuspects suspects() {
        suspects = suspects == null ? new CrashSuspects() : suspects;
        return suspects;
    }

    /** Stops dispatch until the returned task has run. */
    public Runnable pause() {
        pauseCount++;
        return () -> {
            pauseCount--;
            if (!isDiscarded) {
                wake();
            }
        };
    }

    /** How many consumers are attached. */
    public int consumerCount() {
        return consumerCount;
    }

    /** The attached consumers. */
    public Stream<QueueConsumer> consumers() {
        return dispatcher.attached().stream();
    }

    /** Whether several consumers share the messages. */
    public boolean hasCompetingConsumers() {
        return dispatcher.hasCompetingConsumers();
    }

    /** Whether the dispatcher has listed this queue. The flag prevents listing it twice. */
    public boolean isScheduled() {
        return isScheduled;
    }

    public void setScheduled(boolean isScheduled) {
        this.isScheduled = isScheduled;
    }

    /** The position of the new message that triggered this dispatch request; negative if there may be other work. */
    public long triggerPosition() {
        return triggerPosition;
    }

    /**
     * Appends a message. Message numbers must increase.
     *
     * @param expirationMs the expiration time, or 0 for never
     * @param dueMs the earliest delivery time, or 0 for no delay
     * @param traits see {@link QueueEntryAttributes}
     */
    public void add(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        requireLive();
        append(messageNumber, position, length, priority, expirationMs, dueMs, traits);
        onAdded(1, length, position);
    }

    /** Like {@link #add}, for the entries in {@code [from, to)}. They have consecutive numbers and share a record. */
    public void addAll(List<NewQueueEntry> added, int from, int to, long firstNumber, long position, int traits) {
        requireLive();
        long length = 0;
        for (int i = from; i < to; i++) {
            NewQueueEntry entry = added.get(i);
            long messageNumber = firstNumber + i - from;
            append(messageNumber, position, entry.length, entry.priority, entry.expirationMs, entry.dueMs, traits);
            if (entry.group != MessageGroupKey.NONE) {
                setLastGroup(entry.priority, entry.group);
            }
            length += entry.length;
        }
        onAdded(to - from, length, position);
    }

    private void requireLive() {
        if (isDiscarded) {
            throw new IllegalStateException("stale reference to a deleted queue: name=" + name());
        }
    }

    private void append(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        QueuePriorityLane lane = lane(priority);
        QueueEntryChunk chunk = lane.append(messageNumber, position, length, expirationMs, dueMs, traits);
        dispatcher.onAdded(priority, messageNumber);
        if ((expirationMs | dueMs) != 0) {
            entries.onDelayed(dueMs == 0 ? 0 : 1);
            lane.scheduleDeadline(chunk, chunk.size() - 1);
        }
        if (observer != null) {
            observer.onAdded(length);
        }
    }

    private void onAdded(int count, long length, long position) {
        entries.onAdded(count, length);
        if (entries.addedCount() % DeliveryHorizon.REVIEW_INTERVAL < count && position >= 0 && horizon != null) {
            horizon.requestReview();
        }
        if (!dispatcher.isEmpty()) {
            triggerPosition = position;
            onWork.accept(this);
            triggerPosition = -1;
        }
    }

    QueuePriorityLane lane(int priority) {
        QueuePriorityLane lane = entries.lanes[priority];
        if (lane == null) {
            lane = new QueuePriorityLane(
                    this, priority, deadlines, memory.compactor(), memory.pager(), memory.deliveryBudget());
            lane.setGroups(dispatcher.groups());
            entries.lanes[priority] = lane;
        }
        return lane;
    }

    /** Sets the group of the message that was last added with this priority: see {@link MessageGroupKey}. */
    public void setLastGroup(int priority, long group) {
        requireGroups();
        entries.lanes[priority].setLastGroup(group);
    }

    MessageGroupAssignments requireGroups() {
        if (dispatcher.groups() == null) {
            MessageGroupAssignments.enable(entries.lanes, dispatcher, memory, this::wake);
        }
        return dispatcher.groups();
    }

    /** Replaces the group that a consumer {@linkplain QueueConsumer#keptGroup keeps}, unless another one owns it. */
    public void keepGroup(QueueConsumer consumer, long key) {
        boolean isKept =
                key != MessageGroupKey.NONE && !isDiscarded && requireGroups().keep(consumer, key);
        consumer.keptGroup().replace(isKept ? key : MessageGroupKey.NONE);
    }

    /** Attaches a consumer. It takes part in dispatch once it is active and has credit. */
    public void attach(QueueConsumer consumer) {
        assert consumer.queue() == this;
        consumerCount++;
        attachedCount++;
        dispatcher.attach(consumer);
    }

    /** Deactivates and detaches a consumer. */
    public void detach(QueueConsumer consumer) {
        consumer.deactivate();
        keepGroup(consumer, MessageGroupKey.NONE);
        consumerCount--;
        dispatcher.detach(consumer);
        shrinkIfIdle();
    }

    /** Frees the lanes of a queue without messages or consumers. The next message recreates them. */
    void shrinkIfIdle() {
        if (entries.messageCount() == 0 && consumerCount == 0) {
            entries.clear();
            dispatcher.onLanesDropped();
            suspects = null;
        }
    }

    /** An exclusive queue delivers to one consumer only, until that consumer closes and has settled its messages. */
    public void setExclusive(boolean isExclusive) {
        dispatcher.setExclusive(isExclusive);
    }

    public boolean isExclusive() {
        return dispatcher.isExclusive();
    }

    /**
     * After a restart, the first consumer to resume has got an exclusive queue. If that is a spare, the queue returns
     * to the consumer that has had deliveries, which may still work on one that it has acknowledged automatically.
     */
    private void onHoldersResumed() {
        if (isExclusive() && lockedCount() == 0) {
            consumers()
                    .filter(consumer -> consumer.lastDeliveryId() > 0 && !consumer.isSuspended())
                    .min(Comparator.comparing(QueueConsumer::isStandby))
                    .ifPresent(dispatcher::setExclusiveConsumer);
        }
        wake();
    }

    /** Sets whether a message group stays with its consumer until that closes. Not for an exclusive queue. */
    public void setStickyGroups(boolean isSticky) {
        dispatcher.setStickyGroups(isSticky);
    }

    /** Restricts all consumers to the messages that a filter accepts; null for no restriction. */
    public void restrict(QueueEntryFilter filter) {
        dispatcher.restrict(filter);
    }

    /** Enqueues a consumer for dispatch if it can accept a message. */
    public void enqueueConsumer(QueueConsumer consumer) {
        if (dispatcher.add(consumer)) {
            onWork.accept(this);
        }
    }

    ConsumerDispatcher dispatcher() {
        return dispatcher;
    }

    /**
     * Delivers messages to the waiting consumers. A selective consumer scans a limited number of messages per turn; if
     * it does not finish, it moves behind the others and continues in the next turn.
     *
     * @param turn a turn that has just begun
     * @return why the turn ended
     */
    public DispatchStopReason dispatch(QueueDispatchTurn turn) {
        if (!awaitedHolders.isEmpty() || pauseCount > 0) {
            return DispatchStopReason.DONE;
        }
        turn.withhold(releaseWithheld(turn.durablePosition()));
        DispatchStopReason result = dispatcher.dispatch(turn);
        isCaughtUp = !result.isUnfinished() && !dispatcher.isEmpty();
        return result;
    }

    /** Whether messages are waiting, and the last dispatch could not deliver all that were available. */
    public boolean isBacklogged() {
        return !isCaughtUp && readyCount() > 0;
    }

    /** A counter that advances with each new message and each new consumer. */
    public long activity() {
        return entries.addedCount() + attachedCount;
    }

    /** How many consumers have attached since the broker started. */
    public long attachedCount() {
        return attachedCount;
    }

    /**
     * Withholds the messages from a number on (0 for all) until the record at a position is durable, even if the
     * messages themselves are durable. Positions must not decrease between calls.
     */
    public void withhold(long firstNumber, long position) {
        notYetDeliverable = NotYetDeliverableMessages.plus(notYetDeliverable, firstNumber, position);
    }

    /**
     * Forgets the withheld messages whose records are durable. Dispatch does so too, but a queue may have no consumer.
     *
     * @return the first number that is still withheld
     */
    public long releaseWithheld(long durablePosition) {
        return notYetDeliverable == null
                ? NotYetDeliverableMessages.NONE
                : notYetDeliverable.firstNumber(durablePosition);
    }

    void lock(QueueEntryChunk chunk, int index) {
        chunk.lane().lock(chunk, index);
        dispatcher.onLocked();
        memory.deliveryBudget().onLocked();
    }

    private void onReleased() {
        memory.deliveryBudget().onReleased(1);
        dispatcher.onReleased();
    }

    /** Whether the queue has no consumers and no messages in flight. */
    public boolean isIdle() {
        return consumerCount == 0 && lockedCount() == 0;
    }

    /** Requeues an in-flight message in its original order. The caller has taken it from its holder. */
    public void requeue(QueueEntryChunk chunk, int index) {
        assert chunk.isInFlight(index);
        onReleased();
        makeReady(chunk, index);
    }

    void makeReady(QueueEntryChunk chunk, int index) {
        chunk.lane().requeue(chunk, index);
        dispatcher.onReturned(chunk, index);
        onWork.accept(this);
    }

    /** Delays a message that is ready or was taken from its holder. Later messages are delivered meanwhile. */
    public void delay(QueueEntryChunk chunk, int index, long dueMs) {
        if (chunk.state(index) == QueueEntryState.LOCKED) {
            onReleased();
        }
        entries.onDelayed(1);
        chunk.lane().delay(chunk, index, dueMs);
    }

    /** Removes a message that is ready, delayed, or was taken from its holder. */
    public void remove(QueueEntryChunk chunk, int index) {
        removeEntry(chunk, index);
        shrinkIfIdle();
    }

    void removeEntry(QueueEntryChunk chunk, int index) {
        if (chunk.state(index) == QueueEntryState.LOCKED) {
            onReleased();
        } else if (chunk.state(index) == QueueEntryState.DELAYED) {
            entries.onDelayEnded();
        }
        if (suspects != null) {
            suspects.counts().remove(chunk.number(index));
        }
        int length = chunk.length(index);
        chunk.lane().remove(chunk, index);
        entries.onRemoved(length);
    }

    /** Whether the queue has been deleted. */
    public boolean isDiscarded() {
        return isDiscarded;
    }
}
