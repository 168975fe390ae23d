package io.epona.broker.queue;

import io.epona.protocol.Protocol;

/** A consumer at a queue: its credit, and its messages in flight. */
public final class QueueConsumer {
    private final MessageQueue queue;
    private final DeliveryTarget target;
    /** Where it stands if it wants some messages only; null if it wants all. */
    private final SelectiveCursor cursor;

    private final InFlight inFlight = new InFlight();

    private int inFlightLimit = Protocol.MAX_GROUP_COUNT;
    private long creditMessages;
    private long creditBytes;
    /** The most that it could be sent ahead so far. */
    private long windowMessages;
    /** Since when it has had something in flight all the time. */
    private long busySinceMs;

    private long nextDeliveryId = 1;
    private int priority;
    private boolean isActive;
    /** Whether it stands in the queue's line of those who can take a message. */
    private boolean isInLine;

    /** Whether it takes messages from its queue, and not only from other consumers. */
    private boolean isAttached;

    /** The number by which groups name it, 0 as long as none does. */
    private int groupOwner;
    /** The next messages of groups that it has, which were passed over; null if there were never any. */
    private LongHeap offers;

    private boolean takesGroupsSingly;
    private boolean saysWhenStarved;
    private boolean isStarved;
    /** Whether its session works again on a branch that has consumed messages of its groups. */
    private boolean isInResumedBranch;

    /** A consumer of all messages. */
    public QueueConsumer(MessageQueue queue, DeliveryTarget target) {
        this(queue, target, null);
    }

    /**
     * A consumer that gets nothing until it is activated.
     *
     * @param filter which messages it wants, null for all
     */
    public QueueConsumer(MessageQueue queue, DeliveryTarget target, EntryFilter filter) {
        this.queue = queue;
        this.target = target;
        this.cursor = filter == null ? null : queue.cursor(filter, this);
    }

    /** The queue it takes from. */
    public MessageQueue queue() {
        return queue;
    }

    /** Consumers with a higher priority get messages first, as long as they can take any. */
    public void setPriority(int newPriority) {
        priority = newPriority;
        if (newPriority != 0) {
            queue.line().beginPriorities();
        }
    }

    int priority() {
        return priority;
    }

    /** Lets it have no more messages in flight than this. */
    public void limitInFlight(int limit) {
        inFlightLimit = limit;
    }

    /** Adds to what may be sent ahead. */
    public void addCredit(long messages, long bytes) {
        creditMessages = Math.min(inFlightLimit, creditMessages + messages);
        windowMessages = Math.max(windowMessages, creditMessages);
        creditBytes = Math.min(Integer.MAX_VALUE, creditBytes + bytes);
        queue.lineUp(this);
    }

    /** Takes all credit back, as when the client starts anew. */
    public void clearCredit() {
        creditMessages = 0;
        creditBytes = 0;
    }

    /** Numbers the next delivery; used when a consumer resumes. */
    public void resumeAt(long deliveryId) {
        nextDeliveryId = deliveryId;
    }

    /** Lets it get messages. */
    public void activate() {
        isActive = true;
        queue.lineUp(this);
    }

    /** Whether it may get messages. */
    public boolean isActive() {
        return isActive;
    }

    /** Lets it get no more messages; what is in flight stays with it. */
    public void deactivate() {
        isActive = false;
    }

    /** How many deliveries are not acknowledged. */
    public int inFlightCount() {
        return inFlight.count();
    }

    /** How many of these were sent ahead and not yet taken by the application, as far as its client has said. */
    public long prefetchedCount() {
        return Math.min(inFlight.count(), windowMessages - creditMessages);
    }

    /** Whether it has had something in flight all the time since then, or longer, while messages wait. */
    public boolean isHoldingUp(long sinceMs) {
        return inFlight.count() > 0
                && busySinceMs <= sinceMs
                && queue.messageCount() > queue.lockedCount() + queue.delayedCount();
    }

    /** Whether a message is in flight as this delivery. */
    public boolean hasInFlight(long deliveryId, long messageNumber) {
        return inFlight.has(deliveryId, messageNumber);
    }

    /** Whether there is something in flight from one delivery to another, both included. */
    public boolean hasAnyInFlight(long from, long to) {
        return inFlight.hasAny(from, to);
    }

    /** Takes deliveries out of flight, both ends included, and shows each: the caller removes or returns them. */
    public void takeInFlight(long from, long to, EntryVisitor visitor) {
        boolean wasFull = inFlight.count() >= inFlightLimit;
        isStarved = false;
        inFlight.take(from, to, visitor);
        if (wasFull) {
            // It has left the line with credit, so that its client has no reason to grant more.
            queue.lineUp(this);
        }
    }

    /** See {@link Prefetch}. */
    int prefetch() {
        return inFlight.prefetch() + target.prefetch();
    }

    boolean isSelective() {
        return cursor != null;
    }

    SelectiveCursor cursor() {
        return cursor;
    }

    boolean canTake() {
        return isActive
                && creditMessages > 0
                && creditBytes > 0
                && inFlight.count() < inFlightLimit
                && target.isWritable();
    }

    void setAttached(boolean isNowAttached) {
        isAttached = isNowAttached;
    }

    boolean isInLine() {
        return isInLine;
    }

    void setInLine(boolean isInLine) {
        this.isInLine = isInLine;
    }

    void deliver(EntryChunk chunk, int index, long nowMs) {
        if (inFlight.count() == 0) {
            busySinceMs = nowMs;
        }
        long deliveryId = nextDeliveryId++;
        creditMessages--;
        creditBytes -= chunk.length(index);
        inFlight.add(deliveryId, chunk, index);
        target.deliver(deliveryId, chunk, index);
    }

    /**
     * Has a delivery that is in flight already: another consumer's that was taken from it, or a resuming client's. Its id is
     * higher than those of all in flight.
     */
    public void hold(long deliveryId, EntryChunk chunk, int index) {
        inFlight.add(deliveryId, chunk, index);
        if (isAttached) {
            queue.line().onHeld(this, chunk, index);
        }
    }

    /**
     * Says how it deals with messages of a group.
     *
     * @param singly whether it must not have two of one group, since it gives them to several sessions
     * @param canSayWhenStarved whether its client calls {@link #starve} when need be
     */
    public void treatGroups(boolean singly, boolean canSayWhenStarved) {
        takesGroupsSingly = singly;
        saysWhenStarved = canSayWhenStarved;
    }

    /** Its application waits for a message before it settles those that it has. */
    public void starve() {
        isStarved = true;
        // It may have millions in flight, and say so each time that it waits.
        if (queue.line().groups() != null && queue.line().groups().hasPassed()) {
            inFlight.forEach(queue.line().groups()::onStarved);
        }
    }

    boolean takesGroupsSingly() {
        return takesGroupsSingly;
    }

    /** Whether it will settle what it has if it gets no more of it. */
    boolean maySettleFirst() {
        return saysWhenStarved && !isStarved && !isInResumedBranch;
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

    /** A message of a group that it has was passed over; whether it was not told before. */
    boolean offer(long number) {
        if (offers == null) {
            offers = new LongHeap();
        }
        return offers.add(number);
    }

    /** The lowest number of a message that was offered, 0 if there is none. */
    long firstOffer() {
        return offers == null || offers.isEmpty() ? 0 : offers.peek();
    }

    void dropOffer() {
        offers.removeFirst();
    }

    Object session() {
        return target.session();
    }

    /** Whether the queue is exclusive, and another consumer has it or has yet to settle messages of it. */
    public boolean isStandby() {
        return queue.line().isStandby(this);
    }

    /** Shows the entries that it has in flight. */
    public void forEachInFlight(EntryVisitor visitor) {
        inFlight.forEach(visitor);
    }
}
