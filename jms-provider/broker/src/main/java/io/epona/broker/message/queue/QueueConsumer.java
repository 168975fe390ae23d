package io.epona.broker.message.queue;

import io.epona.broker.message.collections.LongHeap;
import io.epona.broker.message.collections.RoundRobinLine;
import io.epona.broker.message.recall.ConsumerDemand;
import io.epona.broker.message.recall.CrashSuspects;
import io.epona.broker.message.recall.IsolationTurn;
import io.epona.broker.message.recall.KeptGroup;
import io.epona.broker.message.recall.PrefetchedDeliveries;
import io.epona.broker.message.recall.TrackedConsumer;
import io.epona.protocol.Protocol;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A consumer attached to a queue: its flow-control credit and its in-flight messages. */
public final class QueueConsumer extends RoundRobinLine.Member implements TrackedConsumer {
    /**
     * A consumer that has granted no credit for this long is no longer fast, and may be slow with the next messages.
     */
    private static final long OVERDRAFT_MS = 100;

    private final MessageQueue queue;
    private final ConsumerDeliverySender sender;
    /** Null unless the consumer has a selector. */
    private final QueueEntryFilter filter;
    /** Null unless the consumer or its queue has a filter. */
    private SelectorQueueCursor cursor;

    private final InFlightDeliveries inFlight = new InFlightDeliveries();

    private final ConsumerDemand demand;
    private final PrefetchedDeliveries prefetched;
    private final KeptGroup keptGroup = new KeptGroup(this::onKeptGroupReleased);
    private final long ordinal;
    private int inFlightLimit = Protocol.MAX_IN_FLIGHT;
    /** Negative while it is overdrawn. */
    private long creditMessages;

    private long creditBytes;
    private int overdraft;
    private long overdraftSinceMs;
    /** The highest message credit so far. */
    private long windowMessages;
    /** Since when the consumer has continuously had messages in flight. */
    private long busySinceMs;

    private long nextDeliveryId = 1;
    private int priority;
    private boolean isActive;
    /** Whether the consumer receives from its queue, and not only from other consumers. */
    private boolean isAttached;
    /** Whether its application has stalled. It has no credit then, and cannot own an exclusive queue. */
    private boolean isSuspended;

    /** The consumer's number in the group table; 0 until it owns a group. */
    private int groupOwner;
    /** Null until it is needed, which is only in a queue with message groups. */
    private LongHeap offers;

    private boolean isLoading;
    private boolean reportsStarvation;
    private boolean isStarved;
    /** Whether its session has resumed an XA branch that consumed messages of its groups. */
    private boolean isInResumedBranch;

    /** Whether the isolation of {@link CrashSuspects} holds it up. */
    private boolean isDeferred;

    private long lastWatchedId;

    /** Creates a consumer without a selector. */
    public QueueConsumer(MessageQueue queue, ConsumerDeliverySender sender) {
        this(queue, sender, null);
    }

    /**
     * Creates a consumer, which receives nothing until it is activated.
     *
     * @param filter selects its messages; null for all
     */
    public QueueConsumer(MessageQueue queue, ConsumerDeliverySender sender, QueueEntryFilter filter) {
        this.queue = queue;
        this.sender = sender;
        this.filter = filter;
        this.demand = new ConsumerDemand(this);
        this.prefetched = new PrefetchedDeliveries(this);
        this.ordinal = queue.attachedCount() + 1;
        restrict(null);
    }

    /**
     * Gives the consumer a new cursor, for the messages that both its own filter and this one accept. Either may be
     * null.
     */
    void restrict(QueueEntryFilter restriction) {
        QueueEntryFilter both =
                QueueEntryFilter.both(restriction == null ? null : restriction.forConsumer(this), filter);
        cursor = both == null ? null : queue.dispatcher().newCursor(both, this);
    }

    public MessageQueue queue() {
        return queue;
    }

    @Override
    public ConsumerDemand demand() {
        return demand;
    }

    public PrefetchedDeliveries prefetched() {
        return prefetched;
    }

    /** Tells the consumers of one queue apart. */
    long ordinal() {
        return ordinal;
    }

    /** Null if the consumer accepts all messages. */
    public QueueEntryFilter filter() {
        return filter;
    }

    /** Called whenever the consumer is opened on a socket. See {@link ConsumerDemand#isRecallable}. */
    public void onOpened(boolean isRecallable) {
        demand.onOpened(isRecallable);
        prefetched.onOpened();
    }

    /** Consumers with a higher priority receive messages first, as long as they can accept any. */
    public void setPriority(int newPriority) {
        priority = newPriority;
        if (newPriority != 0) {
            queue.dispatcher().enablePriorities();
        }
    }

    int priority() {
        return priority;
    }

    /** Limits the number of in-flight messages. */
    public void limitInFlight(int limit) {
        inFlightLimit = limit;
    }

    /** Grants flow-control credit. */
    public void addCredit(long messages, long bytes) {
        keptGroup.onCredit();
        creditMessages = Math.min(inFlightLimit, creditMessages + messages);
        windowMessages = Math.max(windowMessages, creditMessages);
        creditBytes = Math.min(Integer.MAX_VALUE, creditBytes + bytes);
        if (isSuspended) {
            isSuspended = false;
            queue.dispatcher().chooseExclusiveConsumer();
        }
        queue.enqueueConsumer(this);
    }

    /** Notes that the client keeps at most this many messages prefetched or granted. Call before {@link #addCredit}. */
    public void shrinkWindow(int messages) {
        windowMessages = Math.min(windowMessages, messages);
    }

    /**
     * Lets the consumer receive this many messages beyond its credit for a moment, but only while it has no competitor.
     * Later grants repay them. Call before {@link #addCredit}, which enqueues the consumer.
     */
    public void allowOverdraft(int messages, long nowMs) {
        overdraft = messages;
        overdraftSinceMs = nowMs;
    }

    void expireOverdraft(long nowMs) {
        // The clock may step back.
        if (overdraft > 0 && Math.abs(nowMs - overdraftSinceMs) >= OVERDRAFT_MS) {
            overdraft = 0;
        }
    }

    private long usableCredit() {
        return overdraft == 0 || queue.hasCompetingConsumers() ? creditMessages : creditMessages + overdraft;
    }

    /** Whether both its credit and its {@linkplain ConsumerDemand#allowance ration} allow another delivery. */
    public boolean hasCreditAndRation() {
        return usableCredit() > 0 && creditBytes > 0 && demand.allowance() > 0;
    }

    /** Revokes all credit, for example when the client starts over. */
    public void clearCredit() {
        creditMessages = 0;
        creditBytes = 0;
        overdraft = 0;
    }

    /**
     * Revokes all credit and the ownership of an exclusive queue, until the next grant. Its kept and sticky groups
     * are passed on.
     *
     * @param deliveryId the lowest id for later deliveries
     */
    public void suspend(long deliveryId) {
        clearCredit();
        nextDeliveryId = Math.max(nextDeliveryId, deliveryId);
        isSuspended = true;
        keptGroup.replace(0);
        queue.dispatcher().dropExclusive(this);
        if (queue.dispatcher().groups() != null) {
            queue.dispatcher().groups().unpinAll(this);
        }
    }

    /** Like {@link #suspend}, for a consumer that answers a recall. It keeps what it owns. */
    void onRecalled(long deliveryId) {
        prefetched.onReturned();
        clearCredit();
        nextDeliveryId = Math.max(nextDeliveryId, deliveryId);
    }

    private void onKeptGroupReleased(long key) {
        if (queue.dispatcher().groups() != null) {
            queue.dispatcher().groups().endHold(key);
        }
    }

    /** Whether it keeps messages from other consumers: in flight, through their groups, or in an exclusive queue. */
    public boolean holdsMessagesOrGroups() {
        boolean mayHaveStickyGroups = groupOwner != 0 && queue.dispatcher().hasStickyGroups();
        return inFlightCount() > 0 || keptGroup.key() != 0 || mayHaveStickyGroups || queue.isExclusive();
    }

    public KeptGroup keptGroup() {
        return keptGroup;
    }

    @Override
    public long readyShare() {
        int sharers = queue.hasCompetingConsumers() ? queue.consumerCount() : 1;
        return (queue.readyCount() + sharers - 1) / sharers;
    }

    @Override
    public void enqueue() {
        queue.enqueueConsumer(this);
    }

    @Override
    public void sendRecall(long deliveryId) {
        sender.recall(deliveryId);
    }

    @Override
    public long lastDeliveryId() {
        return nextDeliveryId - 1;
    }

    @Override
    public void watchBatchUpTo(long deliveryId) {
        lastWatchedId = deliveryId;
    }

    @Override
    public boolean isBatchWatched() {
        return inFlight.hasAny(0, lastWatchedId);
    }

    /** Notes that a delivery has moved here from a consumer that {@linkplain #isLoading loads} sessions. */
    public void onLoaded(QueueConsumer from, long id, long ownId) {
        demand.onOpened(from.demand.isRecallable());
        if (id <= from.lastWatchedId) {
            lastWatchedId = ownId;
            isolationTurn().onMoved(from, id, this, ownId);
        }
    }

    @Override
    public IsolationTurn isolationTurn() {
        return sender.isolationTurn();
    }

    @Override
    public void setDeferred(boolean isNowDeferred) {
        isDeferred = isNowDeferred;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** Sets the next delivery id of a resuming consumer. */
    public void resumeAt(long deliveryId) {
        nextDeliveryId = deliveryId;
    }

    /** Starts delivery. */
    public void activate() {
        isActive = true;
        queue.enqueueConsumer(this);
    }

    @Override
    public boolean isActive() {
        return isActive;
    }

    /** Stops delivery. In-flight messages stay with the consumer. */
    public void deactivate() {
        isActive = false;
    }

    @Override
    public int inFlightCount() {
        return inFlight.count();
    }

    /** How many deliveries the client has prefetched and not yet passed to the application, judging by its credit. */
    public long prefetchedCount() {
        return Math.min(inFlight.count(), windowMessages - creditMessages);
    }

    /** Whether the consumer has continuously had messages in flight since this time, while others are ready. */
    public boolean isHoldingUp(long sinceMs) {
        return isBusySince(sinceMs) && queue.readyCount() > 0;
    }

    /** Whether the consumer has continuously had messages in flight since this time. */
    public boolean isBusySince(long sinceMs) {
        return inFlight.count() > 0 && busySinceMs <= sinceMs;
    }

    /** Whether this message is in flight under this delivery id. */
    public boolean hasInFlight(long deliveryId, long messageNumber) {
        return inFlight.has(deliveryId, messageNumber);
    }

    @Override
    public boolean hasAnyInFlight(long from, long to) {
        return inFlight.hasAny(from, to);
    }

    @Override
    public long firstInFlight(long from) {
        return inFlight.first(from);
    }

    @Override
    public long oldestMessageNumber() {
        return inFlight.firstNumber();
    }

    /** Takes and visits the deliveries in this inclusive range of ids. The caller removes or requeues the messages. */
    public void takeInFlight(long from, long to, QueueEntryVisitor visitor) {
        int before = inFlight.count();
        isStarved = false;
        // The queue drops its suspects with its last message, but the connection's turn must still end.
        CrashSuspects suspects = queue.knownSuspects() != null && isBatchWatched() ? queue.knownSuspects() : null;
        inFlight.take(from, to, visitor);
        if (inFlight.count() == 0 && isActive && !demand.isRecallable() && queue.needsSweep()) {
            demand.assumeDemand();
            queue.wake();
        } else if (demand.isRationed() && isActive && queue.hasCompetingConsumers()) {
            demand.onSettled(before - inFlight.count());
        }
        if (suspects != null) {
            suspects.onSettled(this);
        }
        if (before >= inFlightLimit) {
            // The consumer was dequeued with credit left, so its client has no reason to grant more.
            queue.enqueueConsumer(this);
        }
    }

    /** See {@link CpuCacheWarmer}. */
    int touchForCpuCache() {
        return inFlight.touchForCpuCache() + sender.touchForCpuCache();
    }

    boolean isSelective() {
        return cursor != null;
    }

    SelectorQueueCursor cursor() {
        return cursor;
    }

    boolean canAccept() {
        return isActive
                && hasCreditAndRation()
                && !prefetched.isSilent()
                && !isDeferred
                && inFlight.count() < inFlightLimit
                && sender.isWritable()
                && queue.memory.deliveryBudget().admitsDelivery(inFlight.count(), queue);
    }

    /** How many messages in a row the consumer {@linkplain #canAccept can accept}, if they are short enough. */
    int room() {
        long room = Math.min(usableCredit(), Math.min(demand.allowance(), inFlightLimit - inFlight.count()));
        return (int) Math.min(room, queue.memory.deliveryBudget().deliveryRoom(inFlight.count()));
    }

    /** The last message that the consumer accepts may overdraw this. */
    long creditBytes() {
        return creditBytes;
    }

    /** Whether a message that was found for this consumer may be sent now. If not, it will be found again. */
    boolean admits(QueueEntryChunk chunk, int index, long nowMs) {
        CrashSuspects.Admission admission = queue.knownSuspects() == null
                ? CrashSuspects.Admission.DELIVER
                : queue.knownSuspects().admit(this, chunk.number(index), !queue.isExclusive(), nowMs);
        if (admission == CrashSuspects.Admission.SET_ASIDE) {
            queue.delay(chunk, index, queue.knownSuspects().asideUntilMs());
            return false;
        }
        boolean isAdmitted = admission == CrashSuspects.Admission.DELIVER && sender.admits(chunk, index);
        if (!isAdmitted) {
            putBack(chunk, index);
        }
        return isAdmitted;
    }

    /**
     * The dispatcher calls this for a message that it has selected but not delivered, so that the consumer's cursor
     * returns it again.
     */
    void putBack(QueueEntryChunk chunk, int index) {
        if (isSelective()) {
            cursor.onReturned(chunk, index);
        }
    }

    void setAttached(boolean isNowAttached) {
        isAttached = isNowAttached;
    }

    /** Delivers a run of locked entries: see {@link ConsumerDeliverySender#deliver}. */
    void deliver(QueueEntryChunk chunk, int from, int count, long nowMs) {
        if (inFlight.count() == 0) {
            busySinceMs = nowMs;
        }
        long firstId = nextDeliveryId;
        nextDeliveryId += count;
        creditMessages -= count;
        for (int i = 0; i < count; i++) {
            creditBytes -= chunk.length(from + i);
            inFlight.add(firstId + i, chunk, from + i);
        }
        if (queue.horizon() != null) {
            queue.horizon().onDelivered(chunk, from, count);
        }
        sender.deliver(firstId, chunk, from, count);
        prefetched.onDelivered(chunk.number(from), nowMs);
        demand.onDelivered(count);
    }

    /**
     * Adopts a delivery that is already in flight: one taken from another consumer, or held by a resuming client. Its
     * id must be higher than all ids in flight.
     */
    public void hold(long deliveryId, QueueEntryChunk chunk, int index) {
        inFlight.add(deliveryId, chunk, index);
        if (isAttached) {
            queue.dispatcher().onHeld(this, chunk, index);
        }
    }

    /**
     * Configures the handling of message groups.
     *
     * @param singly whether the consumer may hold only one message per group, because it feeds several sessions
     * @param canReportStarvation whether its client reports starvation through {@link #onStarved}
     */
    public void configureGroups(boolean singly, boolean canReportStarvation) {
        isLoading = singly;
        reportsStarvation = canReportStarvation;
    }

    /** Called when the application waits for another message before settling the ones that it holds. */
    public void onStarved() {
        isStarved = true;
        if (queue.dispatcher().groups() != null) {
            queue.dispatcher().groups().offerOwnGroups(this);
        }
    }

    /** Whether it feeds several sessions. The application receives its deliveries only after they have moved there. */
    public boolean isLoading() {
        return isLoading;
    }

    /** Whether the consumer will settle its messages of a group without receiving more of them. */
    boolean maySettleFirst() {
        return reportsStarvation && !isStarved && !isInResumedBranch;
    }

    void setInResumedBranch(boolean isResumed) {
        isInResumedBranch = isResumed;
    }

    int groupOwner() {
        return groupOwner;
    }

    void setGroupOwner(int number) {
        groupOwner = number;
    }

    /** The next skipped messages of the groups that the consumer owns. Only {@link OwnedGroupOffers} changes them. */
    LongHeap offers() {
        if (offers == null) {
            offers = new LongHeap();
        }
        return offers;
    }

    public ConsumerDeliverySender sender() {
        return sender;
    }

    Object session() {
        return sender.session();
    }

    /** Whether the queue is exclusive and another consumer owns it or still has to settle messages. */
    public boolean isStandby() {
        return queue.dispatcher().isStandby(this);
    }

    /** Visits the in-flight entries. */
    public void forEachInFlight(QueueEntryVisitor visitor) {
        inFlight.forEach(visitor);
    }

    /** The message numbers of at most so many deliveries, by their ids and from this id on. */
    public NavigableMap<Long, Long> numbersInFlight(long from, int limit) {
        NavigableMap<Long, Long> numbers = new TreeMap<>();
        inFlight.scan(from, Long.MAX_VALUE, (deliveryId, chunk, index) -> {
            numbers.put(deliveryId, chunk.number(index));
            return numbers.size() < limit;
        });
        return numbers;
    }

    void scanInFlight(long from, long to, InFlightDeliveries.Visitor visitor) {
        inFlight.scan(from, to, visitor);
    }

    /** The id under which this message is in flight; 0 if it is not. */
    public long deliveryIdOf(long messageNumber) {
        long[] found = {0};
        inFlight.scan(0, Long.MAX_VALUE, (deliveryId, chunk, index) -> {
            found[0] = chunk.number(index) == messageNumber ? deliveryId : 0;
            return found[0] == 0;
        });
        return found[0];
    }
}
