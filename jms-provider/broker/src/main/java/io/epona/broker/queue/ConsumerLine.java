package io.epona.broker.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The consumers of a queue that can take a message, in the order of their turns, and how they get them. */
final class ConsumerLine {
    /** How long a damaged message waits; the quarantine takes it long before, unless the disk is full. */
    private static final long DAMAGED_DELAY_MS = 1_000;

    private final Lane[] lanes;
    private final Runnable onWork;
    /** Who stands in line; null if nobody does, or there is {@link #line}. */
    private QueueConsumer only;
    /** Null until there are two: there may be very many queues, and most of them have one consumer. */
    private ArrayDeque<QueueConsumer> line;

    private final List<QueueConsumer> selectiveConsumers = new ArrayList<>(0);

    /** Who was the first of this turn to look at nothing, since others had used up the budget: the next turn begins with it. */
    private QueueConsumer firstSkipped;
    /** Null if no message of the queue has ever had a group. */
    private Groups groups;
    /** Whether consumers have had priorities other than 0. */
    private boolean hasPriorities;

    private final List<QueueConsumer> attached = new ArrayList<>(0);
    private boolean isExclusive;
    /** Who alone gets messages if that is exclusive; null while nobody does. */
    private QueueConsumer chosen;

    private int lockedCount;

    /**
     * An empty line.
     *
     * @param lanes those of the queue, which adds to them
     * @param onWork runs when somebody may have lined up by itself
     */
    ConsumerLine(Lane[] lanes, Runnable onWork) {
        this.lanes = lanes;
        this.onWork = onWork;
    }

    /** From now on messages may belong to groups. */
    void setGroups(Groups newGroups) {
        groups = newGroups;
    }

    Groups groups() {
        return groups;
    }

    /** From now on consumers have priorities. */
    void beginPriorities() {
        hasPriorities = true;
    }

    boolean isEmpty() {
        return first() == null;
    }

    /** Whether several stand in line. */
    private boolean isLong() {
        return line != null && line.size() > 1;
    }

    private void addLast(QueueConsumer consumer) {
        if (line == null && only == null) {
            only = consumer;
            return;
        } else if (line == null) {
            line = new ArrayDeque<>();
            line.add(only);
            only = null;
        }
        line.addLast(consumer);
    }

    private QueueConsumer pollFirst() {
        if (line != null) {
            return line.pollFirst();
        }
        QueueConsumer polled = only;
        only = null;
        return polled;
    }

    void attach(QueueConsumer consumer) {
        consumer.setAttached(true);
        attached.add(consumer);
        if (consumer.isSelective()) {
            selectiveConsumers.add(consumer);
        }
        if (groups != null) {
            groups.attach(consumer);
        }
        choose();
    }

    /** It must not linger in the line until the next turn: a queue that falls idle would keep all that it refers to. */
    void detach(QueueConsumer consumer) {
        consumer.setAttached(false);
        attached.remove(consumer);
        chosen = chosen == consumer ? null : chosen;
        selectiveConsumers.remove(consumer);
        if (consumer.isInLine()) {
            consumer.setInLine(false);
            if (line == null) {
                only = null;
            } else {
                line.remove(consumer);
            }
        }
        if (groups != null) {
            groups.detach(consumer);
        }
        choose();
    }

    /** Lines a consumer up if it can take a message; false if not, or if it is in line already. */
    boolean add(QueueConsumer consumer) {
        if (consumer.isInLine() || !mayTake(consumer)) {
            return false;
        }
        consumer.setInLine(true);
        enqueue(consumer);
        return true;
    }

    private boolean mayTake(QueueConsumer consumer) {
        return consumer.canTake() && !isStandby(consumer);
    }

    boolean isStandby(QueueConsumer consumer) {
        return isExclusive && consumer != chosen;
    }

    /** Says whether one consumer alone gets messages. */
    void setExclusive(boolean isNowExclusive) {
        if (isNowExclusive != isExclusive) {
            isExclusive = isNowExclusive;
            chosen = null;
            choose();
            attached.forEach(this::add);
            onWork.run();
        }
    }

    /** The one with the highest priority follows the one who has left, of several the one that came first. */
    private void choose() {
        if (!isExclusive || chosen != null || lockedCount > 0) {
            return;
        }
        for (QueueConsumer each : attached) {
            chosen = chosen == null || each.priority() > chosen.priority() ? each : chosen;
        }
        if (chosen != null && add(chosen)) {
            onWork.run();
        }
    }

    /** Whose turn is next; null if nobody stands in line. */
    QueueConsumer first() {
        return line == null ? only : line.peekFirst();
    }

    int lockedCount() {
        return lockedCount;
    }

    /** A message is in flight. */
    void onLocked() {
        lockedCount++;
    }

    /** A consumer that comes back has a message. */
    void onHeld(QueueConsumer consumer, EntryChunk chunk, int index) {
        // Whoever had the queue before a restart has it again, though others may have come back earlier.
        chosen = isExclusive ? consumer : null;
        if (groups != null) {
            groups.onHeld(consumer, chunk, index);
        }
    }

    /** A message is in flight no more. */
    void onReleased() {
        lockedCount--;
        if (isExclusive) {
            choose();
        }
    }

    /** Puts a consumer behind all others, or behind those whose priority is not lower. */
    private void enqueue(QueueConsumer consumer) {
        ArrayDeque<QueueConsumer> lower = null;
        while (hasPriorities && !isEmpty() && last().priority() < consumer.priority()) {
            lower = lower == null ? new ArrayDeque<>() : lower;
            lower.addFirst(line == null ? pollFirst() : line.pollLast());
        }
        addLast(consumer);
        if (lower != null) {
            lower.forEach(this::addLast);
        }
    }

    private QueueConsumer last() {
        return line == null ? only : line.peekLast();
    }

    /** A message is ready again. */
    void onReturned(EntryChunk chunk, int index) {
        for (QueueConsumer consumer : selectiveConsumers) {
            consumer.cursor().onReturned(chunk, index);
        }
    }

    boolean hasSelective() {
        return !selectiveConsumers.isEmpty();
    }

    /** A group is free: consumers that want some messages only look again at what they passed over; whether there is any. */
    boolean offerPassed(long key) {
        boolean isOffered = false;
        for (QueueConsumer consumer : selectiveConsumers) {
            isOffered |= consumer.cursor().offerPassed(key);
        }
        return isOffered;
    }

    /** Hands out messages until nobody may have more or the turn is over; why it ended. */
    DispatchResult handOut(Turn turn) {
        firstSkipped = null;
        if (groups != null) {
            groups.beginTurn();
        }
        DispatchResult result = handOutAll(turn);
        if (firstSkipped != null && firstSkipped.isInLine()) {
            while (first() != firstSkipped) {
                stepBack();
            }
        }
        firstSkipped = null;
        sortByPriority();
        return groups != null && groups.hasNews() ? DispatchResult.LIMIT : result;
    }

    /** Consumers that found nothing that they want have let others pass. */
    private void sortByPriority() {
        if (hasPriorities) {
            List<QueueConsumer> inOrder = new ArrayList<>();
            while (!isEmpty()) {
                inOrder.add(pollFirst());
            }
            inOrder.sort(Comparator.comparingInt(QueueConsumer::priority).reversed());
            inOrder.forEach(this::addLast);
        }
    }

    private DispatchResult handOutAll(Turn turn) {
        int fruitlessCount = 0;
        while (!turn.isOver()) {
            QueueConsumer consumer = nextInLine();
            if (consumer == null) {
                return DispatchResult.DONE;
            } else if (fruitlessCount >= (isLong() ? line.size() : 1)) {
                return turn.result();
            } else if (handOut(turn, consumer)) {
                if (fruitlessCount > 0) {
                    sortByPriority();
                }
                fruitlessCount = 0;
            } else if (selectiveConsumers.isEmpty() && (groups == null || !groups.hasOffers())) {
                return turn.isOver() ? DispatchResult.LIMIT : turn.result();
            } else {
                fruitlessCount++;
                stepBack();
            }
        }
        return DispatchResult.LIMIT;
    }

    /** The first in line goes behind the others. */
    private void stepBack() {
        if (isLong()) {
            addLast(pollFirst());
        }
    }

    /** Gives a consumer the next message that it may have; whether there was one. */
    private boolean handOut(Turn turn, QueueConsumer consumer) {
        if (consumer.isSelective() && turn.budget().isSpent()) {
            turn.noteUnfinished();
            firstSkipped = firstSkipped == null ? consumer : firstSkipped;
            return false;
        } else if (consumer.isSelective()) {
            SelectiveCursor cursor = consumer.cursor();
            return cursor.find(turn) && handOut(turn, consumer, cursor.foundChunk(), cursor.foundIndex());
        } else if (groups != null) {
            return handOutInGroups(turn, consumer);
        }
        while (!turn.isOver() && !turn.isExhausted()) {
            Lane lane = laneWithReady(turn);
            if (lane == null) {
                turn.noteExhausted();
            } else if (!turn.dropIfExpired(lane.foundChunk(), lane.foundIndex())) {
                return handOut(turn, consumer, lane.foundChunk(), lane.foundIndex());
            }
        }
        return false;
    }

    /** As above, where it may depend on the message who gets it: somebody else, or nobody now. */
    private boolean handOutInGroups(Turn turn, QueueConsumer consumer) {
        while (!turn.isOver()) {
            boolean hasOwn = groups.findOwn(turn, consumer);
            Lane lane = turn.isExhausted() ? null : laneWithReady(turn);
            if (lane == null) {
                turn.noteExhausted();
            }
            EntryChunk chunk = lane == null ? null : lane.foundChunk();
            int index = lane == null ? 0 : lane.foundIndex();
            boolean isOwn = hasOwn && groups.isOwnNext(lane, chunk, index);
            if (isOwn) {
                chunk = groups.ownChunk();
                index = groups.ownIndex();
            } else if (lane == null) {
                return false;
            }
            if (turn.dropIfExpired(chunk, index)) {
                continue;
            }
            QueueConsumer taker = isOwn ? consumer : groups.taker(chunk, index, consumer);
            if (taker != null) {
                return handOut(turn, taker, chunk, index);
            } else if (turn.budget().isSpent()) {
                turn.noteUnfinished();
                return false;
            }
            turn.budget().chargeEntry();
            groups.passOver(chunk, index);
        }
        return false;
    }

    private boolean handOut(Turn turn, QueueConsumer consumer, EntryChunk chunk, int index) {
        turn.use();
        if (turn.isDamaged(chunk, index)) {
            MessageQueue.of(chunk).delay(chunk, index, turn.nowMs() + DAMAGED_DELAY_MS);
            return true;
        }
        if (groups != null) {
            groups.give(consumer, chunk, index);
        }
        consumer.queue().lock(chunk, index);
        if (isLong() && (groups == null || consumer == first())) {
            enqueue(pollFirst());
        }
        consumer.deliver(chunk, index, turn.nowMs());
        return true;
    }

    /** The first in line who can take a message; those who cannot leave the line. */
    private QueueConsumer nextInLine() {
        while (!isEmpty()) {
            QueueConsumer consumer = first();
            if (mayTake(consumer)) {
                return consumer;
            }
            pollFirst();
            consumer.setInLine(false);
        }
        return null;
    }

    private Lane laneWithReady(Turn turn) {
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            Lane lane = lanes[priority];
            if (lane != null && lane.findReady(turn.visibility())) {
                return lane;
            } else if (lane != null && lane.isHidden()) {
                turn.noteHidden();
            }
        }
        return null;
    }
}
