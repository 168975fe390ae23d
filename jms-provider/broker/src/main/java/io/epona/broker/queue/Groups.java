package io.epona.broker.queue;

import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.ArrayList;
import java.util.List;

/**
 * Which consumer of a queue has which group. A group is at one consumer as long as that has messages of it in flight, and
 * at nobody while one of them waits: for its next delivery, or for the end of a branch that has consumed it. What comes
 * meanwhile is passed over, and looked at again when the group is free or its consumer can take more.
 *
 * <p>In memory is a row for each group of which something is in flight or waits. Those of others stay as long as there is
 * room, so that a consumer mostly gets a group again that it had before.
 */
final class Groups implements EntryWatch {
    private static final int WIDTH = 3;
    /** The number of the consumer that has the group, in front of {@link #since}. */
    private static final int OWNER = 1;
    /** How many messages are in flight at consumers, in front of how many wait. */
    private static final int COUNTS = 2;

    private static final long ONE_IN_FLIGHT = 1L << Integer.SIZE;
    private static final long ONE_WAITING = 1;

    /** For so many groups there is room without need. */
    private static final int SPARE_CAPACITY = 4096;

    private static final int NOBODY = 0;
    /** The next message begins the group anew, whoever gets it. */
    private static final int CLOSED = 0;

    private final Lane[] lanes;
    private final ConsumerLine line;
    private final Runnable onWork;
    private final KeyTable table = new KeyTable(WIDTH);
    /** Consumers that have had messages of groups and are not closed, by the numbers that they got then. */
    private final Int2ObjectHashMap<QueueConsumer> owners = new Int2ObjectHashMap<>();
    /** Closed consumers with messages that their sessions have yet to settle. */
    private final List<QueueConsumer> leaving = new ArrayList<>(0);

    private int lastOwner = NOBODY;
    /** Goes up with each consumer that comes: groups that were given away before are to be dealt out anew. */
    private int era = 1;

    private int activeCount;
    private int offerCount;
    private boolean hasNews;

    private EntryChunk ownChunk;
    private int ownIndex;

    private Groups(Lane[] lanes, ConsumerLine line, Runnable onWork) {
        this.lanes = lanes;
        this.line = line;
        this.onWork = onWork;
    }

    /** From now on messages in these lanes may belong to groups. */
    static Groups begin(Lane[] lanes, ConsumerLine line, Runnable onWork) {
        Groups groups = new Groups(lanes, line, onWork);
        line.setGroups(groups);
        for (Lane lane : lanes) {
            if (lane != null) {
                lane.setGroups(groups);
            }
        }
        return groups;
    }

    /** Heap of the rows that it keeps even when no group is active. */
    long spareBytes() {
        return (long) Math.min(table.capacity(), 2 * SPARE_CAPACITY) * WIDTH * Long.BYTES;
    }

    private int owner(int row) {
        return (int) (table.get(row, OWNER) >>> Integer.SIZE);
    }

    /** In which era its consumer got the group; negative if messages have come back since; or {@link #CLOSED}. */
    private int since(int row) {
        return (int) table.get(row, OWNER);
    }

    private void setOwner(int row, int owner, int since) {
        table.set(row, OWNER, (long) owner << Integer.SIZE | since & 0xFFFFFFFFL);
    }

    private int findOrAdd(long key) {
        int row = table.find(key);
        if (row != KeyTable.NOT_THERE) {
            return row;
        }
        if (table.isFull()) {
            boolean hasRoom = table.capacity() < SPARE_CAPACITY;
            table.rebuild(hasRoom ? 0 : SPARE_CAPACITY, each -> hasRoom || table.get(each, COUNTS) != 0);
        }
        return table.add(key);
    }

    private int numberOf(QueueConsumer consumer) {
        if (consumer.groupOwner() == NOBODY) {
            consumer.setGroupOwner(++lastOwner);
            owners.put(lastOwner, consumer);
        }
        return consumer.groupOwner();
    }

    /** Who gets a message that no cursor has passed, null if nobody does now; {@code next} is whose turn it is. */
    QueueConsumer taker(EntryChunk chunk, int index, QueueConsumer next) {
        long key = EntryGroup.key(chunk.group(index));
        if (key == EntryGroup.NONE) {
            return next;
        }
        long first = chunk.lane().firstPassed(key);
        int row = table.find(key);
        if (first != 0 && first < chunk.number(index)) {
            return null;
        } else if (row == KeyTable.NOT_THERE) {
            return next;
        }
        QueueConsumer owner = owners.get(owner(row));
        boolean isReady = owner != null && !owner.isSelective() && owner.canTake();
        if (table.get(row, COUNTS) == 0) {
            boolean isStill = isReady && Math.abs(since(row)) == era && owner.priority() >= next.priority();
            return isStill ? owner : next;
        }
        return isReady && mayGoOn(row, owner) ? owner : null;
    }

    /** Whether a selective consumer may have a message of a group. */
    boolean admits(QueueConsumer consumer, long key) {
        int row = table.find(key);
        return row == KeyTable.NOT_THERE || table.get(row, COUNTS) == 0 || mayGoOn(row, consumer);
    }

    /**
     * Whether a consumer may have more of a group of which something is in flight or waits. If another consumer has come
     * since it got the group, it settles what it has first, so that the group can go; unless it cannot, since its
     * transaction takes more.
     */
    private boolean mayGoOn(int row, QueueConsumer consumer) {
        boolean isIts = (int) table.get(row, COUNTS) == 0
                && owner(row) == consumer.groupOwner()
                && owner(row) != NOBODY
                && !consumer.takesGroupsSingly();
        boolean isCurrent = since(row) == CLOSED || Math.abs(since(row)) == era;
        return isIts && (isCurrent || !consumer.maySettleFirst());
    }

    /** A consumer is about to get a message, which is locked next. */
    void give(QueueConsumer consumer, EntryChunk chunk, int index) {
        long group = chunk.group(index);
        if (group == EntryGroup.NONE) {
            return;
        }
        long key = EntryGroup.key(group);
        int row = findOrAdd(key);
        int number = numberOf(consumer);
        boolean isFree = table.get(row, COUNTS) == 0 || since(row) == CLOSED;
        boolean isFirst = owner(row) != number || since(row) <= 0;
        int since = isFree ? era : Math.abs(since(row));
        setOwner(row, number, EntryGroup.isClosing(group) ? CLOSED : since);
        chunk.setGroup(index, EntryGroup.withFirst(group, isFirst));
        chunk.lane().takePassed(key, chunk.number(index));
    }

    /** Whether another consumer has something of a message's group, or that waits. */
    boolean isElsewhere(QueueConsumer consumer, EntryChunk chunk, int index) {
        int row = table.find(EntryGroup.key(chunk.group(index)));
        return row != KeyTable.NOT_THERE
                && table.get(row, COUNTS) != 0
                && (owner(row) == NOBODY || owner(row) != consumer.groupOwner());
    }

    /** A client that comes back has a message, which was locked for it just now. */
    void onHeld(QueueConsumer consumer, EntryChunk chunk, int index) {
        long key = EntryGroup.key(chunk.group(index));
        if (key != EntryGroup.NONE) {
            int row = findOrAdd(key);
            boolean isAlone = table.get(row, COUNTS) / ONE_IN_FLIGHT == 1;
            // One may have acknowledged its messages, and another have the next: until that is clear nobody gets more.
            int number = numberOf(consumer);
            setOwner(row, isAlone || owner(row) == number ? number : NOBODY, era);
        }
    }

    private static long load(EntryChunk chunk, int index) {
        return switch (chunk.state(index)) {
            case LOCKED -> EntryGroup.isHeld(chunk.group(index)) ? ONE_WAITING : ONE_IN_FLIGHT;
            case DELAYED -> chunk.isRetried(index) ? ONE_WAITING : 0;
            case READY, GONE -> 0;
        };
    }

    @Override
    public void leave(EntryChunk chunk, int index) {
        long group = chunk.group(index);
        long load = group == EntryGroup.NONE ? 0 : load(chunk, index);
        if (load != 0) {
            int row = table.find(EntryGroup.key(group));
            long counts = table.get(row, COUNTS) - load;
            table.set(row, COUNTS, counts);
            activeCount -= counts == 0 ? 1 : 0;
            chunk.setGroup(index, EntryGroup.withHeld(group, false));
        }
    }

    @Override
    public void enter(EntryChunk chunk, int index) {
        long key = EntryGroup.key(chunk.group(index));
        if (key == EntryGroup.NONE) {
            return;
        }
        long load = load(chunk, index);
        int row = load == 0 ? table.find(key) : findOrAdd(key);
        long counts = row == KeyTable.NOT_THERE ? 0 : table.get(row, COUNTS);
        if (load != 0) {
            activeCount += counts == 0 ? 1 : 0;
            table.set(row, COUNTS, counts + load);
        } else if (row != KeyTable.NOT_THERE && counts == 0 && chunk.state(index) == EntryState.READY) {
            setOwner(row, owner(row), -Math.abs(since(row)));
        }
        if (offer(key) && chunk.state(index) != EntryState.LOCKED) {
            hasNews = true;
            onWork.run();
        }
        if (activeCount == 0) {
            leaving.clear();
        }
        if (table.capacity() > 2 * SPARE_CAPACITY && activeCount < table.capacity() / 8) {
            table.rebuild(SPARE_CAPACITY, each -> table.get(each, COUNTS) != 0);
        }
    }

    /** The group waits for the end of the branch. */
    @Override
    public void hold(EntryChunk chunk, int index) {
        if (chunk.group(index) != EntryGroup.NONE) {
            leave(chunk, index);
            chunk.setGroup(index, EntryGroup.withHeld(chunk.group(index), true));
            enter(chunk, index);
            QueueConsumer owner = ownerOfLocked(chunk, index);
            if (owner != null) {
                owner.setInResumedBranch(false);
            }
        }
    }

    /** The open consumer that has the group of a locked message, null if there is none. */
    private QueueConsumer ownerOfLocked(EntryChunk chunk, int index) {
        return owners.get(owner(table.find(EntryGroup.key(chunk.group(index)))));
    }

    /** The same branch may go on with the group, even if another consumer waits for it: the branch cannot end before. */
    @Override
    public void resume(EntryChunk chunk, int index, Object session) {
        QueueConsumer owner = chunk.group(index) == EntryGroup.NONE ? null : ownerOfLocked(chunk, index);
        if (owner != null && owner.session() == session) {
            owner.setInResumedBranch(true);
            leave(chunk, index);
            enter(chunk, index);
            onWork.run();
        }
    }

    /** Counts an entry that was there before. */
    void restore(EntryChunk chunk, int index) {
        if (chunk.group(index) != EntryGroup.NONE && load(chunk, index) != 0) {
            enter(chunk, index);
        }
    }

    /** Has those look at what was passed over of a group who may have it now; whether there is anything. */
    private boolean offer(long key) {
        int row = table.find(key);
        long counts = row == KeyTable.NOT_THERE ? 0 : table.get(row, COUNTS);
        boolean isOffered = false;
        if (counts == 0) {
            for (Lane lane : lanes) {
                isOffered |= lane != null && lane.offerPassed(key);
            }
            return line.offerPassed(key) || isOffered;
        }
        QueueConsumer owner = (int) counts == 0 ? owners.get(owner(row)) : null;
        if (owner == null) {
            return false;
        } else if (owner.isSelective()) {
            return owner.cursor().offerPassed(key);
        }
        for (Lane lane : lanes) {
            long number = lane == null ? 0 : lane.firstPassed(key);
            if (number != 0) {
                isOffered = true;
                offerCount += owner.offer(number) ? 1 : 0;
            }
        }
        return isOffered;
    }

    /** Nobody gets a message now, which its lane's cursor passes. */
    void passOver(EntryChunk chunk, int index) {
        chunk.lane().passOver(chunk, index);
        offer(EntryGroup.key(chunk.group(index)));
    }

    /** Whether some consumer may have more of a group that it has. */
    boolean hasOffers() {
        return offerCount > 0;
    }

    /** Looks for a message of the groups that a consumer has, which was passed over; it is the own one then. */
    boolean findOwn(Turn turn, QueueConsumer consumer) {
        while (consumer.firstOffer() != 0) {
            long number = consumer.firstOffer();
            Lane lane = laneOf(number);
            if (lane != null) {
                ownChunk = lane.foundChunk();
                ownIndex = lane.foundIndex();
                long key = EntryGroup.key(ownChunk.group(ownIndex));
                if (turn.hides(ownChunk, ownIndex)) {
                    turn.noteHidden();
                    return false;
                } else if (lane.firstPassed(key) == number && admits(consumer, key)) {
                    return true;
                }
            }
            // It is offered again when something has changed.
            consumer.dropOffer();
            offerCount--;
        }
        return false;
    }

    private Lane laneOf(long number) {
        for (Lane lane : lanes) {
            if (lane != null && lane.isReady(number) && lane.find(number)) {
                return lane;
            }
        }
        return null;
    }

    EntryChunk ownChunk() {
        return ownChunk;
    }

    int ownIndex() {
        return ownIndex;
    }

    /** Whether the own message comes before the one that a lane has found; null for none. */
    boolean isOwnNext(Lane lane, EntryChunk chunk, int index) {
        if (lane == null || lane == ownChunk.lane()) {
            return lane == null || ownChunk.number(ownIndex) <= chunk.number(index);
        }
        for (int priority = lanes.length - 1; lanes[priority] != lane; priority--) {
            if (lanes[priority] == ownChunk.lane()) {
                return true;
            }
        }
        return false;
    }

    void beginTurn() {
        hasNews = false;
    }

    /** Whether there is something to hand out since the turn began that it may have overlooked. */
    boolean hasNews() {
        return hasNews;
    }

    /** A consumer comes. What one of its session had, which is closed, it may go on with: they are one transaction. */
    void attach(QueueConsumer consumer) {
        era++;
        leaving.removeIf(former -> former.inFlightCount() == 0);
        for (QueueConsumer former : leaving) {
            if (former.session() == consumer.session()) {
                former.forEachInFlight((chunk, index) -> inherit(former, consumer, chunk.group(index)));
            }
        }
    }

    private void inherit(QueueConsumer former, QueueConsumer heir, long group) {
        long key = EntryGroup.key(group);
        int row = key == EntryGroup.NONE ? KeyTable.NOT_THERE : table.find(key);
        if (row != KeyTable.NOT_THERE && owner(row) == former.groupOwner()) {
            setOwner(row, numberOf(heir), era);
            offer(key);
        }
    }

    /** A consumer takes nothing more. */
    void detach(QueueConsumer consumer) {
        while (consumer.firstOffer() != 0) {
            consumer.dropOffer();
            offerCount--;
        }
        if (owners.remove(consumer.groupOwner()) != null && consumer.inFlightCount() > 0) {
            leaving.add(consumer);
        }
    }

    /** Whether somebody may have passed over a message that is ready; if not, nothing can be offered. */
    boolean hasPassed() {
        for (Lane lane : lanes) {
            if (lane != null && lane.hasPassed()) {
                return true;
            }
        }
        return line.hasSelective();
    }

    /** The consumer that has a message cannot settle it before it gets more. */
    void onStarved(EntryChunk chunk, int index) {
        long key = EntryGroup.key(chunk.group(index));
        if (key != EntryGroup.NONE && offer(key)) {
            onWork.run();
        }
    }
}
