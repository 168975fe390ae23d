package io.epona.broker.queue;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The messages of a JMS queue, or of one subscription to a topic, by priority and arrival, and the consumers to which
 * they are handed out in turn. It refers to messages; it holds none.
 */
public final class MessageQueue {
    /** Priorities go from 0 to one less. */
    public static final int PRIORITIES = 10;

    private final int number;
    private final QueueName name;
    private final boolean isDurable;
    private final Consumer<MessageQueue> onWork;
    final Deadlines deadlines;
    final Lane[] lanes = new Lane[PRIORITIES];
    private final ConsumerLine line = new ConsumerLine(lanes, this::wake);
    private final AwaitedHolders awaitedHolders = new AwaitedHolders(this::wake);
    private final QueueRecovery recovery = new QueueRecovery(this);

    private Withheld withheld;

    private boolean isScheduled;
    private long newsPosition = -1;
    private boolean isDiscarded;
    long messageCount;
    long byteCount;
    private int consumerCount;
    long delayedCount;
    long addedCount;
    EntryObserver observer;

    /** An empty JMS queue, whose messages become due only if its owner looks. */
    public MessageQueue(int number, String name, boolean isDurable, Consumer<MessageQueue> onWork) {
        this(number, QueueName.ofQueue(name), isDurable, onWork, new Deadlines());
    }

    /**
     * An empty queue.
     *
     * @param number of it in the journal
     * @param isDurable whether its persistent messages survive a restart
     * @param onWork called when there may be something to dispatch
     * @param deadlines where its runs of messages wait for their times, until {@link Rescheduling#onDeadline}
     */
    public MessageQueue(
            int number, QueueName name, boolean isDurable, Consumer<MessageQueue> onWork, Deadlines deadlines) {
        this.number = number;
        this.name = name;
        this.isDurable = isDurable;
        this.onWork = onWork;
        this.deadlines = deadlines;
    }

    /** The queue that a run of messages belongs to. */
    public static MessageQueue of(EntryChunk chunk) {
        return (MessageQueue) chunk.lane().owner();
    }

    /** The number that journal records name it by. */
    public int number() {
        return number;
    }

    /** The name for logs and errors. */
    public String name() {
        return name.text();
    }

    /** The name with its parts. */
    public QueueName fullName() {
        return name;
    }

    /** Whether its persistent messages survive a restart. */
    public boolean isDurable() {
        return isDurable;
    }

    /** How many messages it refers to, those in flight included. */
    public long messageCount() {
        return messageCount;
    }

    /** How many bytes these messages have, encoded. */
    public long byteCount() {
        return byteCount;
    }

    /** Rebuilds this queue from the journal. */
    public QueueRecovery recovery() {
        return recovery;
    }

    /** Empties a deleted queue for good: a stale reference finds no entry in it, and cannot add one. */
    public void retire() {
        isDiscarded = true;
        forEachChunk(chunk -> {
            deadlines.remove(chunk);
            chunk.retire();
        });
        Arrays.fill(lanes, null);
        messageCount = 0;
        byteCount = 0;
        delayedCount = 0;
        awaitedHolders.clear();
        line.setGroups(null);
    }

    void wake() {
        onWork.accept(this);
    }

    /** Former consumers that may have messages of it: it hands out nothing as long as there are any. */
    public AwaitedHolders awaitedHolders() {
        return awaitedHolders;
    }

    /** How many of these wait for their time. */
    public long delayedCount() {
        return delayedCount;
    }

    /** How many of these are in flight. */
    public int lockedCount() {
        return line.lockedCount();
    }

    /** How many consumers are attached. */
    public int consumerCount() {
        return consumerCount;
    }

    /** Whether it is due to be dispatched; kept for the dispatcher, so that it is listed once. */
    public boolean isScheduled() {
        return isScheduled;
    }

    /** Notes whether it is due to be dispatched. */
    public void setScheduled(boolean isScheduled) {
        this.isScheduled = isScheduled;
    }

    /** Where the message is for whose sake it asks to be dispatched; negative if there may be something else, too. */
    public long newsPosition() {
        return newsPosition;
    }

    /**
     * Adds a message; numbers must grow.
     *
     * @param expirationMs from when on it is not handed out any more, 0 for never
     * @param dueMs until when it is not handed out yet, 0 for at once
     * @param traits see {@link EntryTraits}
     */
    public void add(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        if (isDiscarded) {
            throw new IllegalStateException("stale reference to a deleted queue: name=" + name());
        }
        Lane lane = lane(priority);
        EntryChunk chunk = lane.append(messageNumber, position, length, expirationMs, dueMs, traits);
        addedCount++;
        messageCount++;
        byteCount += length;
        if ((expirationMs | dueMs) != 0) {
            delayedCount += dueMs == 0 ? 0 : 1;
            lane.requireDeadline(chunk, chunk.size() - 1);
        }
        if (observer != null) {
            observer.onAdded(length);
        }
        if (!line.isEmpty()) {
            newsPosition = position;
            onWork.accept(this);
            newsPosition = -1;
        }
    }

    Lane lane(int priority) {
        Lane lane = lanes[priority];
        if (lane == null) {
            lane = new Lane(this, deadlines);
            lane.setGroups(line.groups());
            lanes[priority] = lane;
        }
        return lane;
    }

    /** The message that was added last, with this priority, belongs to a group: see {@link EntryGroup}. */
    public void setLastGroup(int priority, long group) {
        requireGroups();
        lanes[priority].setLastGroup(group);
    }

    void requireGroups() {
        if (line.groups() == null) {
            Groups.begin(lanes, line, this::wake);
        }
    }

    /** Shows the message with this number and priority, if it is there. */
    public void show(long messageNumber, int priority, EntryVisitor visitor) {
        Lane lane = lanes[priority];
        if (lane != null && lane.find(messageNumber)) {
            visitor.onEntry(lane.foundChunk(), lane.foundIndex());
        }
    }

    /** The first run of messages of a priority that begins behind a number, null if there is none. */
    public EntryChunk chunkAfter(int priority, long messageNumber) {
        return lanes[priority] == null ? null : lanes[priority].chunkAfter(messageNumber);
    }

    /** The run of messages of a priority in which a number is or belongs, null if there is none. */
    EntryChunk chunkAt(int priority, long messageNumber) {
        return lanes[priority] == null ? null : lanes[priority].chunkAt(messageNumber);
    }

    /** Counts a consumer in. It is lined up when it is active and has credit. */
    public void attach(QueueConsumer consumer) {
        assert consumer.queue() == this;
        consumerCount++;
        line.attach(consumer);
    }

    /** Counts a consumer out. */
    public void detach(QueueConsumer consumer) {
        consumer.deactivate();
        consumerCount--;
        line.detach(consumer);
        shrinkIfIdle();
    }

    /** A queue without messages and consumers keeps nothing that the next message could not have made anew. */
    void shrinkIfIdle() {
        if (messageCount == 0 && consumerCount == 0) {
            Arrays.fill(lanes, null);
            line.setGroups(null);
        }
    }

    /** Whether one consumer alone gets messages, until it leaves and has settled what it has. */
    public void setExclusive(boolean isExclusive) {
        line.setExclusive(isExclusive);
    }

    /** Lets a consumer take its turn if it can take a message. */
    public void lineUp(QueueConsumer consumer) {
        if (line.add(consumer)) {
            onWork.accept(this);
        }
    }

    /** A place to stand for a consumer that wants some messages only. */
    SelectiveCursor cursor(EntryFilter filter, QueueConsumer consumer) {
        return new SelectiveCursor(lanes, filter, key -> line.groups().admits(consumer, key));
    }

    /** Its consumers that can take a message. */
    ConsumerLine line() {
        return line;
    }

    /**
     * Hands out messages to the consumers in line. Those who want some messages only look at a limited number in one turn;
     * one who has not come to the end steps back behind the others and goes on in the next turn.
     *
     * @param turn has just begun
     * @return why it ended
     */
    public DispatchResult dispatch(Turn turn) {
        if (!awaitedHolders.isEmpty()) {
            return DispatchResult.DONE;
        }
        turn.withhold(withheld == null ? Withheld.NONE : withheld.firstNumber(turn.durablePosition()));
        return line.handOut(turn);
    }

    /**
     * Hands out no messages from a number on, 0 for all, before the record at a position is durable, although they are
     * themselves. The position is not lower than in former calls.
     */
    public void withhold(long firstNumber, long position) {
        withheld = Withheld.plus(withheld, firstNumber, position);
    }

    void lock(EntryChunk chunk, int index) {
        chunk.lane().lock(chunk, index);
        line.onLocked();
    }

    /** Whether nobody consumes from it or has messages of it in flight. */
    public boolean isIdle() {
        return consumerCount == 0 && lockedCount() == 0;
    }

    /** Puts a message that was taken out of flight back to its place. */
    public void putBack(EntryChunk chunk, int index) {
        assert chunk.isInFlight(index);
        line.onReleased();
        makeReady(chunk, index);
    }

    void makeReady(EntryChunk chunk, int index) {
        chunk.lane().putBack(chunk, index);
        line.onReturned(chunk, index);
        onWork.accept(this);
    }

    /** Lets a message wait that is ready or was taken out of flight; others are handed out in the meantime. */
    public void delay(EntryChunk chunk, int index, long dueMs) {
        if (chunk.state(index) == EntryState.LOCKED) {
            line.onReleased();
        }
        delayedCount++;
        chunk.lane().delay(chunk, index, dueMs);
    }

    /** Removes a message, be it ready, delayed or taken out of flight. */
    public void remove(EntryChunk chunk, int index) {
        takeOut(chunk, index);
        shrinkIfIdle();
    }

    void takeOut(EntryChunk chunk, int index) {
        if (chunk.state(index) == EntryState.LOCKED) {
            line.onReleased();
        } else if (chunk.state(index) == EntryState.DELAYED) {
            delayedCount--;
        }
        byteCount -= chunk.length(index);
        chunk.lane().remove(chunk, index);
        messageCount--;
    }

    /** Whether it and its messages are gone. */
    public boolean isDiscarded() {
        return isDiscarded;
    }

    Lane laneOf(long messageNumber) {
        for (Lane lane : lanes) {
            if (lane != null && lane.find(messageNumber)) {
                return lane;
            }
        }
        return null;
    }

    /** Shows all runs of messages; the visitor must not change the queue. */
    public void forEachChunk(Consumer<EntryChunk> visitor) {
        Arrays.stream(lanes).filter(Objects::nonNull).forEach(lane -> lane.forEachChunk(visitor));
    }

    /** Shows all messages, those in flight included; the visitor must not change the queue. */
    public void forEach(EntryVisitor visitor) {
        forEachChunk(chunk -> chunk.forEachLive(visitor));
    }
}
