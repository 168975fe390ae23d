package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.LongRowHashTable;
import io.epona.protocol.WrappingCounter;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.Long2LongCounterMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Assigns the message groups of one queue to consumers. A group belongs to one consumer while that consumer has
 * messages of it in flight or {@link PendingGroupReleases} of them, or {@linkplain #keep keeps} it. It is blocked while
 * one of its messages awaits redelivery, or the completion of the XA branch that consumed it. Messages that cannot be
 * delivered for these reasons are skipped, and revisited when the group is free or its owner can accept more.
 *
 * <p>The table has a row for each group with in-flight or blocking messages. Rows of other groups are kept while there
 * is room, so that a group usually returns to its previous consumer.
 *
 * <p>With sticky groups, a group is also <i>pinned</i> to its consumer between messages, until the group or the
 * consumer is closed, the consumer is suspended, or the {@link GroupPinBudget} has no room for the row.
 */
final class MessageGroupAssignments implements MessageGroupEntryListener {
    private static final int WIDTH = 3;
    private static final int KEY = 0;
    /** Column: the owner's number in the high half, {@link #assignedGeneration} in the low half. */
    private static final int OWNER = 1;
    /** Column: the count of in-flight messages in the high half, of blocking messages in the low half. */
    private static final int COUNTS = 2;

    private static final long ONE_IN_FLIGHT = 1L << Integer.SIZE;
    private static final long ONE_WAITING = 1;

    /** The table keeps this capacity even if no group is active. */
    private static final int SPARE_CAPACITY = 4096;

    private static final int STICKY_DELIVERIES_PER_GENERATION = 256;

    private static final int NOBODY = 0;
    /** The next message starts the group again, whichever consumer receives it. */
    private static final int CLOSED = 0;

    private final QueuePriorityLane[] lanes;
    private final ConsumerDispatcher dispatcher;
    private final DeliveryBudget budget;
    private final GroupPinBudget.Share pins;
    private final OwnedGroupOffers offers;
    private final Runnable onWork;
    private final LongRowHashTable table = new LongRowHashTable(WIDTH);
    /** By key, how many of a row's in-flight count are {@linkplain #retain retained}; may be null. */
    private Long2LongCounterMap retained;
    /** Open consumers that have received grouped messages, by their owner numbers. */
    private final Int2ObjectHashMap<QueueConsumer> owners = new Int2ObjectHashMap<>();
    /** Closed consumers whose sessions still have to settle their messages. */
    private final List<QueueConsumer> closedOwners = new ArrayList<>(0);

    private final WrappingCounter ownerNumbers = new WrappingCounter();
    /**
     * Advances whenever a consumer attaches. Groups assigned in an earlier generation are rebalanced, unless they are
     * sticky. In that case it also advances with deliveries, and a group has the generation of its last delivery.
     */
    private int generation = 1;

    private int stickyDeliveryCount;
    private int activeCount;
    private boolean hasNewWork;

    private MessageGroupAssignments(
            QueuePriorityLane[] lanes, ConsumerDispatcher dispatcher, QueueMemory memory, Runnable onWork) {
        this.lanes = lanes;
        this.dispatcher = dispatcher;
        this.budget = memory.deliveryBudget();
        this.pins = memory.pinBudget().newShare();
        this.offers = new OwnedGroupOffers(lanes);
        this.onWork = onWork;
    }

    /** Enables message groups for these lanes. */
    static MessageGroupAssignments enable(
            QueuePriorityLane[] lanes, ConsumerDispatcher dispatcher, QueueMemory memory, Runnable onWork) {
        MessageGroupAssignments groups = new MessageGroupAssignments(lanes, dispatcher, memory, onWork);
        dispatcher.setGroups(groups);
        for (QueuePriorityLane lane : lanes) {
            if (lane != null) {
                lane.setGroups(groups);
            }
        }
        return groups;
    }

    /** Called when the queue drops these assignments. */
    void discard() {
        pins.resize(0);
    }

    /** Whether a group stays with its consumer even if its messages are requeued. */
    boolean isSticky() {
        return dispatcher.hasStickyGroups();
    }

    void onStickinessChanged() {
        offerAll(_ -> true);
        rebuild();
    }

    /** Heap size of the rows that are kept even if no group is active. */
    long spareBytes() {
        int capacity = isSticky() ? table.capacity() : Math.min(table.capacity(), 2 * SPARE_CAPACITY);
        return (long) capacity * WIDTH * Long.BYTES;
    }

    /** Estimated heap size of the rows of active groups. */
    long activeBytes() {
        return (long) activeCount * DeliveryBudget.GROUP_BYTES;
    }

    private void countActive(int change) {
        activeCount += change;
        budget.addGroupBytes((long) change * DeliveryBudget.GROUP_BYTES);
    }

    private int owner(int row) {
        return (int) (table.get(row, OWNER) >>> Integer.SIZE);
    }

    /** The generation in which the group was assigned, negated if messages were requeued since; or {@link #CLOSED}. */
    private int assignedGeneration(int row) {
        return (int) table.get(row, OWNER);
    }

    private void setOwner(int row, int owner, int since) {
        table.set(row, OWNER, (long) owner << Integer.SIZE | since & 0xFFFFFFFFL);
    }

    private int findOrAdd(long key) {
        int row = table.find(key);
        if (row != LongRowHashTable.NOT_FOUND) {
            return row;
        }
        if (table.isFull()) {
            rebuild();
        }
        return table.add(key);
    }

    /** Makes room for more rows. A table that has reached its spare capacity keeps only active and pinned groups. */
    private void rebuild() {
        if (table.capacity() < SPARE_CAPACITY) {
            table.rebuild(0, _ -> true);
        } else {
            limitPins();
            table.rebuild(SPARE_CAPACITY, row -> table.get(row, COUNTS) != 0 || pinnedOwner(row) != null);
        }
    }

    /** Unpins the least recently used of the inactive groups, as far as the budget requires. */
    private void limitPins() {
        LongArrayList agesAndRows = new LongArrayList();
        table.forEachRow(row -> {
            if (pinnedOwner(row) != null && table.get(row, COUNTS) == 0) {
                long age = (generation - Math.abs(assignedGeneration(row))) & Integer.MAX_VALUE;
                agesAndRows.addLong(age << Integer.SIZE | row);
            }
        });
        int keptCount = pins.resize(agesAndRows.size());
        if (keptCount < agesAndRows.size()) {
            long[] newestFirst = agesAndRows.toLongArray();
            Arrays.sort(newestFirst);
            pins.warnOnce(pinnedOwner((int) newestFirst[0]).queue().name());
            for (int i = keptCount; i < newestFirst.length; i++) {
                unpin((int) newestFirst[i]);
            }
        }
    }

    /** The only consumer that may receive the group once it is inactive, or null if any may. */
    private QueueConsumer pinnedOwner(int row) {
        boolean isPinned = isSticky() && row != LongRowHashTable.NOT_FOUND && assignedGeneration(row) != CLOSED;
        return isPinned ? owners.get(owner(row)) : null;
    }

    /** Counts a consumer's kept group like one more message in flight. Returns false if another consumer owns it. */
    boolean keep(QueueConsumer consumer, long key) {
        int row = findOrAdd(key);
        long counts = table.get(row, COUNTS);
        boolean isOwn = owner(row) == numberOf(consumer);
        if (!isOwn && counts == 0 && pinnedOwner(row) == null) {
            setOwner(row, consumer.groupOwner(), -generation);
        } else if (!isOwn && owner(row) != NOBODY) {
            return false;
        }
        countActive(counts == 0 ? 1 : 0);
        table.set(row, COUNTS, counts + ONE_IN_FLIGHT);
        if (!isOwn) {
            offerAndWake(key);
        }
        return true;
    }

    private void unpin(int row) {
        setOwner(row, owner(row), CLOSED);
        offerAndWake(table.get(row, KEY));
    }

    /** Passes on the sticky groups of a suspended consumer, each as soon as it has no message in flight. */
    void unpinAll(QueueConsumer consumer) {
        table.forEachRow(row -> {
            if (pinnedOwner(row) == consumer) {
                unpin(row);
            }
        });
    }

    /** Undoes the closing of a sticky group, because its last message was not consumed. */
    private void reopen(int row) {
        QueueConsumer owner = owners.get(owner(row));
        if (assignedGeneration(row) == CLOSED && owner != null && !owner.isSuspended()) {
            setOwner(row, owner(row), -generation);
        }
    }

    private void advanceGeneration() {
        generation = generation % Integer.MAX_VALUE + 1;
    }

    private int numberOf(QueueConsumer consumer) {
        if (consumer.groupOwner() == NOBODY) {
            consumer.setGroupOwner(ownerNumbers.nextUnlisted(inUse -> {
                owners.keySet().forEach(inUse::accept);
                closedOwners.forEach(former -> inUse.accept(former.groupOwner()));
                // A row keeps the number of a consumer that is gone, whose group must not pass for a new one's.
                table.forEachRow(row -> inUse.accept(owner(row)));
            }));
            owners.put(consumer.groupOwner(), consumer);
        }
        return consumer.groupOwner();
    }

    /**
     * Picks the consumer for a message that no cursor has skipped, or null if it cannot be delivered now.
     *
     * @param next the consumer whose turn it is
     */
    QueueConsumer pickConsumer(QueueEntryChunk chunk, int index, QueueConsumer next) {
        long key = MessageGroupKey.key(chunk.group(index));
        if (key == MessageGroupKey.NONE) {
            return next;
        }
        long first = chunk.lane().firstSkipped(key);
        int row = table.find(key);
        if (first != 0 && first < chunk.number(index)) {
            return null;
        } else if (row == LongRowHashTable.NOT_FOUND) {
            return next;
        }
        QueueConsumer owner = owners.get(owner(row));
        boolean isReady = owner == next
                || owner != null && !owner.isSelective() && owner.canAccept() && !dispatcher.isStandby(owner);
        if (table.get(row, COUNTS) == 0 && pinnedOwner(row) != null) {
            return isReady ? owner : null;
        } else if (table.get(row, COUNTS) == 0) {
            boolean isStill =
                    isReady && Math.abs(assignedGeneration(row)) == generation && owner.priority() >= next.priority();
            return isStill ? owner : next;
        }
        return isReady && mayContinue(row, owner) ? owner : null;
    }

    /** Whether a selective consumer may receive a message of this group. */
    boolean admits(QueueConsumer consumer, long key) {
        int row = table.find(key);
        if (row != LongRowHashTable.NOT_FOUND && table.get(row, COUNTS) != 0) {
            return mayContinue(row, consumer);
        }
        QueueConsumer pinned = pinnedOwner(row);
        return pinned == null || pinned == consumer;
    }

    /**
     * Whether a consumer may receive more of an active group. If a competing consumer has attached since the group was
     * assigned, the owner must first settle its messages so that the group can move, unless its transaction needs more
     * messages before it can commit.
     */
    private boolean mayContinue(int row, QueueConsumer consumer) {
        boolean isIts = (int) table.get(row, COUNTS) == 0
                && owner(row) == consumer.groupOwner()
                && owner(row) != NOBODY
                && !consumer.isLoading();
        boolean isCurrent =
                isSticky() || assignedGeneration(row) == CLOSED || Math.abs(assignedGeneration(row)) == generation;
        return isIts && (isCurrent || !consumer.maySettleFirst() || !dispatcher.hasCompetingConsumers());
    }

    /** Assigns a message's group to the consumer that is about to receive it. The message is locked next. */
    void assign(QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        long group = chunk.group(index);
        if (group == MessageGroupKey.NONE) {
            return;
        }
        long key = MessageGroupKey.key(group);
        int row = findOrAdd(key);
        int number = numberOf(consumer);
        boolean isFree = table.get(row, COUNTS) == 0 || assignedGeneration(row) == CLOSED;
        boolean isFirst = owner(row) != number || assignedGeneration(row) <= 0;
        if (isSticky() && ++stickyDeliveryCount % STICKY_DELIVERIES_PER_GENERATION == 0) {
            advanceGeneration();
        }
        int since = isFree || isSticky() ? generation : Math.abs(assignedGeneration(row));
        setOwner(row, number, MessageGroupKey.isClosing(group) ? CLOSED : since);
        chunk.setGroup(index, MessageGroupKey.withFirst(group, isFirst));
        chunk.lane().removeSkipped(key, chunk.number(index));
    }

    /** Whether the message's group is active and not owned by this consumer. */
    boolean isElsewhere(QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        int row = table.find(MessageGroupKey.key(chunk.group(index)));
        return row != LongRowHashTable.NOT_FOUND
                && table.get(row, COUNTS) != 0
                && (owner(row) == NOBODY || owner(row) != consumer.groupOwner());
    }

    /** Called when a message has just been locked for a resuming client that holds it. */
    void onHeld(QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        long key = MessageGroupKey.key(chunk.group(index));
        if (key != MessageGroupKey.NONE) {
            int row = findOrAdd(key);
            boolean isAlone = presentCounts(row) / ONE_IN_FLIGHT == 1;
            // Two consumers may claim a group: one has acknowledged its messages, and the other has the next ones.
            // Neither receives more until that is resolved.
            int number = numberOf(consumer);
            setOwner(row, isAlone || owner(row) == number ? number : NOBODY, generation);
        }
    }

    private static long load(QueueEntryChunk chunk, int index) {
        return switch (chunk.state(index)) {
            case LOCKED -> MessageGroupKey.isHeld(chunk.group(index)) ? ONE_WAITING : ONE_IN_FLIGHT;
            case DELAYED -> QueueEntryDeadlines.isAwaitingRedelivery(chunk, index) ? ONE_WAITING : 0;
            case READY, GONE -> 0;
        };
    }

    @Override
    public void leave(QueueEntryChunk chunk, int index) {
        long group = chunk.group(index);
        long load = group == MessageGroupKey.NONE ? 0 : load(chunk, index);
        if (load != 0) {
            subtract(MessageGroupKey.key(group), load);
            chunk.setGroup(index, MessageGroupKey.withHeld(group, false));
        }
    }

    private void subtract(long key, long load) {
        int row = table.find(key);
        long counts = table.get(row, COUNTS) - load;
        table.set(row, COUNTS, counts);
        countActive(counts == 0 ? -1 : 0);
    }

    /**
     * Counts one more message of an active group as in flight, until {@link #release}.
     *
     * @return false if it does not, because the queue has no other consumer that the group could move to
     */
    boolean retain(long key) {
        int row = table.find(key);
        if (dispatcher.attached().size() <= (owners.containsKey(owner(row)) ? 1 : 0)) {
            return false;
        }
        table.set(row, COUNTS, table.get(row, COUNTS) + ONE_IN_FLIGHT);
        retained = retained == null ? new Long2LongCounterMap(0) : retained;
        retained.incrementAndGet(key);
        return true;
    }

    boolean hasRetained() {
        return retained != null && !retained.isEmpty();
    }

    /** A row's counts of the messages that are still in the queue. */
    private long presentCounts(int row) {
        return table.get(row, COUNTS) - (retained == null ? 0 : retained.get(table.get(row, KEY)) * ONE_IN_FLIGHT);
    }

    void release(long key) {
        retained.decrementAndGet(key);
        retained = retained.isEmpty() && retained.capacity() > table.capacity() ? null : retained;
        endHold(key);
        dispatcher.chooseExclusiveConsumer();
    }

    /** Undoes one {@link #keep} or {@link #retain}. */
    void endHold(long key) {
        subtract(key, ONE_IN_FLIGHT);
        if (dispatcher.groups() == this) {
            onChanged(key, true);
        }
    }

    @Override
    public void enter(QueueEntryChunk chunk, int index) {
        long key = MessageGroupKey.key(chunk.group(index));
        if (key == MessageGroupKey.NONE) {
            return;
        }
        long load = load(chunk, index);
        int row = load == 0 ? table.find(key) : findOrAdd(key);
        long counts = row == LongRowHashTable.NOT_FOUND ? 0 : table.get(row, COUNTS);
        boolean isRequeued = row != LongRowHashTable.NOT_FOUND && chunk.state(index) == QueueEntryState.READY;
        if (load != 0) {
            countActive(counts == 0 ? 1 : 0);
            table.set(row, COUNTS, counts + load);
        } else if (isRequeued && (presentCounts(row) == 0 || MessageGroupKey.isFirst(chunk.group(index)))) {
            setOwner(row, owner(row), -Math.abs(assignedGeneration(row)));
        }
        if (isRequeued && isSticky() && MessageGroupKey.isClosing(chunk.group(index))) {
            reopen(row);
        }
        onChanged(key, chunk.state(index) != QueueEntryState.LOCKED);
    }

    private void onChanged(long key, boolean mayEnableDelivery) {
        if (hasSkipped() && offer(key) && mayEnableDelivery) {
            hasNewWork = true;
            onWork.run();
        }
        if (activeCount == 0) {
            closedOwners.clear();
        }
        if (table.capacity() > 2 * SPARE_CAPACITY && activeCount + pins.count() < table.capacity() / 8) {
            rebuild();
        }
    }

    /** Blocks the group until the XA branch completes. */
    @Override
    public void hold(QueueEntryChunk chunk, int index) {
        if (chunk.group(index) != MessageGroupKey.NONE) {
            leave(chunk, index);
            chunk.setGroup(index, MessageGroupKey.withHeld(chunk.group(index), true));
            enter(chunk, index);
            QueueConsumer owner = ownerOfLocked(chunk, index);
            if (owner != null) {
                owner.setInResumedBranch(false);
            }
        }
    }

    /** The open consumer that owns the group of a locked message, or null. */
    private QueueConsumer ownerOfLocked(QueueEntryChunk chunk, int index) {
        return owners.get(owner(table.find(MessageGroupKey.key(chunk.group(index)))));
    }

    /** The same branch may continue with the group even if another consumer waits: it cannot complete otherwise. */
    @Override
    public void resume(QueueEntryChunk chunk, int index, Object session) {
        QueueConsumer owner = chunk.group(index) == MessageGroupKey.NONE ? null : ownerOfLocked(chunk, index);
        if (owner != null && owner.session() == session) {
            owner.setInResumedBranch(true);
            leave(chunk, index);
            enter(chunk, index);
            onWork.run();
        }
    }

    /** Counts a recovered entry. */
    void restore(QueueEntryChunk chunk, int index) {
        if (chunk.group(index) != MessageGroupKey.NONE && load(chunk, index) != 0) {
            enter(chunk, index);
        }
    }

    /** Offers a group's skipped messages to the consumers that may now receive them. Returns whether there are any. */
    private boolean offer(long key) {
        int row = table.find(key);
        long counts = row == LongRowHashTable.NOT_FOUND ? 0 : table.get(row, COUNTS);
        boolean isOffered = false;
        if (counts == 0 && pinnedOwner(row) == null) {
            for (QueuePriorityLane lane : lanes) {
                isOffered |= lane != null && lane.offerSkipped(key);
            }
            return dispatcher.offerSkipped(key) || isOffered;
        }
        QueueConsumer owner = (int) counts == 0 ? owners.get(owner(row)) : null;
        if (owner == null) {
            return false;
        } else if (owner.isSelective()) {
            return owner.cursor().offerSkipped(key);
        }
        return offers.offer(owner.offers(), key);
    }

    /** Skips a message that cannot be delivered now, and moves its lane's cursor past it. */
    void skip(QueueEntryChunk chunk, int index) {
        chunk.lane().skip(chunk, index);
        offer(MessageGroupKey.key(chunk.group(index)));
    }

    /** Finds an offered message that the consumer may receive now; {@link #offers} then identifies it. */
    boolean findOwn(QueueDispatchTurn turn, QueueConsumer consumer) {
        while (offers.find(turn, consumer.offers())) {
            if (admits(consumer, offers.foundKey())) {
                return true;
            }
            offers.dropFirst(consumer.offers());
        }
        return false;
    }

    OwnedGroupOffers offers() {
        return offers;
    }

    void beginTurn() {
        hasNewWork = false;
    }

    /** Whether a message has become deliverable since the turn began, so that the turn may have missed it. */
    boolean hasNewWork() {
        return hasNewWork;
    }

    /** A new consumer inherits the groups of closed consumers of its session, because they share one transaction. */
    void attach(QueueConsumer consumer) {
        advanceGeneration();
        closedOwners.removeIf(former -> former.inFlightCount() == 0);
        for (QueueConsumer former : closedOwners) {
            if (former.session() == consumer.session()) {
                former.forEachInFlight((chunk, index) -> inherit(consumer, chunk.group(index)));
            }
        }
    }

    /** The group's last owner may be another heir, which was closed before it received a message. */
    private void inherit(QueueConsumer heir, long group) {
        long key = MessageGroupKey.key(group);
        int row = key == MessageGroupKey.NONE ? LongRowHashTable.NOT_FOUND : table.find(key);
        if (row != LongRowHashTable.NOT_FOUND && owner(row) != NOBODY && !owners.containsKey(owner(row))) {
            // The sign says whether the next message starts the group again.
            setOwner(row, numberOf(heir), Integer.signum(assignedGeneration(row)) * generation);
            offer(key);
        }
    }

    void detach(QueueConsumer consumer) {
        offers.dropAll(consumer.offers());
        boolean wasOwner = owners.remove(consumer.groupOwner()) != null;
        if (wasOwner && consumer.inFlightCount() > 0) {
            closedOwners.add(consumer);
        }
        if (wasOwner && isSticky() && hasSkipped()) {
            offerAll(row -> owner(row) == consumer.groupOwner());
        }
        if (owners.isEmpty() && pins.count() > 0) {
            rebuild();
        }
    }

    /** Whether a ready message may have been skipped. If not, there is nothing to offer. */
    private boolean hasSkipped() {
        for (QueuePriorityLane lane : lanes) {
            if (lane != null && lane.hasSkipped()) {
                return true;
            }
        }
        return dispatcher.hasSelective();
    }

    /** Called when a consumer may continue with its groups without settling its messages first. */
    void offerOwnGroups(QueueConsumer consumer) {
        // The consumer may have millions in flight, most of them paged out, and report starvation every time it waits.
        if (!hasSkipped()) {
            return;
        } else if (consumer.inFlightCount() < table.capacity()) {
            consumer.forEachInFlight((chunk, index) -> offerAndWake(MessageGroupKey.key(chunk.group(index))));
        } else {
            offerAll(row -> table.get(row, COUNTS) != 0 && owner(row) == consumer.groupOwner());
        }
    }

    private void offerAll(IntPredicate isSelected) {
        table.forEachRow(row -> {
            if (isSelected.test(row)) {
                offerAndWake(table.get(row, KEY));
            }
        });
    }

    private void offerAndWake(long key) {
        if (key != MessageGroupKey.NONE && offer(key)) {
            hasNewWork = true;
            onWork.run();
        }
    }
}
