package io.epona.broker.message.queue;

import io.epona.broker.message.collections.IdentitySearch;
import io.epona.broker.message.collections.RoundRobinLine;
import io.epona.broker.message.recall.CrashSuspects;
import io.epona.protocol.MessageBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The consumers of one queue that can accept a message, in round-robin order, and the dispatch of messages to them.
 * Applies consumer priorities, exclusive consumers, selectors and message groups.
 *
 * <p>Messages are delivered in {@linkplain ConsumerDeliverySender#deliver runs}. The choice of the consumer, its credit
 * and the state of its socket are considered once per run.
 */
final class ConsumerDispatcher {
    /** Delay for a corrupt message. It is quarantined long before this elapses, unless the disk is full. */
    private static final long DAMAGED_DELAY_MS = 1_000;

    /** A run of several messages has at most this many bytes, so it has no large one and hardly overfills a socket. */
    private static final int MAX_RUN_BYTES = MessageBatch.MAX_LENGTH;

    /**
     * In one turn, a consumer receives at most this many messages, and this fraction of its share of the ready ones.
     */
    private static final int MAX_TURN_COUNT = 128;

    private static final int TURNS_PER_SHARE = 16;

    private final QueuePriorityLane[] lanes;
    private final Runnable onWork;
    private final RoundRobinLine<QueueConsumer> waiting = new RoundRobinLine<>();
    /**
     * How many messages the first waiting consumer has received in its turn, which takes several runs if it spans
     * records.
     */
    private int turnCount;

    /** Null until a consumer is selective. */
    private SelectorCursorSet cursors;

    /** The first consumer skipped in this turn because the scan budget was spent. The next turn starts with it. */
    private QueueConsumer firstSkipped;
    /** Null if no message of the queue has ever had a group. */
    private MessageGroupAssignments groups;
    /** Whether any consumer has had a priority other than 0. */
    private boolean hasPriorities;

    private final List<QueueConsumer> attached = new ArrayList<>(0);
    private boolean hasStickyGroups;
    private boolean isExclusive;
    /** The active consumer of an exclusive queue, or null if there is none. */
    private QueueConsumer exclusiveConsumer;

    /** Applies to all consumers, beside their own filters; usually null. */
    private QueueEntryFilter restriction;

    private int lockedCount;

    /**
     * @param lanes the queue's own array, to which the queue adds lanes
     * @param onWork runs when a consumer may have become eligible for dispatch
     */
    ConsumerDispatcher(QueuePriorityLane[] lanes, Runnable onWork) {
        this.lanes = lanes;
        this.onWork = onWork;
    }

    void setGroups(MessageGroupAssignments newGroups) {
        if (groups != null) {
            groups.discard();
        }
        groups = newGroups;
        endRations();
    }

    void endRations() {
        attached.forEach(consumer -> consumer.demand().endRation());
    }

    /** Called when the queue is deleted, or has neither messages nor consumers. */
    void onLanesDropped() {
        setGroups(null);
        if (cursors != null) {
            cursors.onLanesDropped();
            cursors = attached.isEmpty() ? null : cursors;
        }
    }

    void setStickyGroups(boolean isSticky) {
        boolean wasSticky = hasStickyGroups;
        hasStickyGroups = isSticky;
        if (groups != null && isSticky != wasSticky) {
            groups.onStickinessChanged();
        }
    }

    boolean hasStickyGroups() {
        return hasStickyGroups;
    }

    MessageGroupAssignments groups() {
        return groups;
    }

    void enablePriorities() {
        hasPriorities = true;
    }

    /** Whether the attached consumers differ in their priority. */
    boolean hasPriorities() {
        return hasPriorities
                && attached.stream()
                        .anyMatch(each -> each.priority() != attached.getFirst().priority());
    }

    List<QueueConsumer> attached() {
        return attached;
    }

    boolean isEmpty() {
        return first() == null;
    }

    private boolean hasSeveralWaiting() {
        return waiting.size() > 1;
    }

    private QueueConsumer pollFirst() {
        turnCount = 0;
        return waiting.remove(first());
    }

    SelectorCursorSet cursors() {
        return cursors;
    }

    SelectorQueueCursor newCursor(QueueEntryFilter filter, QueueConsumer taker) {
        return new SelectorQueueCursor(lanes, filter, key -> groups.admits(taker, key), () -> waiting.wake(taker));
    }

    private void addCursor(QueueConsumer consumer) {
        if (consumer.isSelective()) {
            if (cursors == null) {
                cursors = new SelectorCursorSet(lanes, consumer.queue().memory.keyIndexBudget());
            }
            cursors.add(consumer.cursor());
        }
    }

    private void removeCursor(QueueConsumer consumer) {
        if (consumer.isSelective() && cursors != null) {
            cursors.remove(consumer.cursor());
            waiting.wake(consumer);
        }
    }

    void attach(QueueConsumer consumer) {
        consumer.setAttached(true);
        attached.add(consumer);
        if (restriction != null) {
            consumer.restrict(restriction);
        }
        addCursor(consumer);
        if (groups != null) {
            groups.attach(consumer);
        }
        chooseExclusiveConsumer();
    }

    /** Every cursor starts again at the head, since it may have passed messages that are now accepted. */
    void restrict(QueueEntryFilter filter) {
        if (filter == restriction) {
            return;
        }
        restriction = filter;
        for (QueueConsumer consumer : attached) {
            removeCursor(consumer);
            consumer.restrict(filter);
            addCursor(consumer);
            if (groups != null) {
                groups.offers().dropAll(consumer.offers());
            }
        }
        for (QueuePriorityLane lane : lanes) {
            if (lane != null) {
                lane.resetCursor();
            }
        }
    }

    /** Removes the consumer at once, not in the next turn: an idle queue would otherwise keep it reachable. */
    void detach(QueueConsumer consumer) {
        consumer.setAttached(false);
        IdentitySearch.remove(attached, consumer);
        exclusiveConsumer = exclusiveConsumer == consumer ? null : exclusiveConsumer;
        removeCursor(consumer);
        if (consumer.isInLine()) {
            waiting.remove(consumer);
        }
        if (groups != null) {
            groups.detach(consumer);
            if (attached.size() == 1) {
                // The only consumer left need not settle its messages before it receives the next ones of their groups.
                groups.offerOwnGroups(attached.getFirst());
            }
        }
        chooseExclusiveConsumer();
    }

    /** Enqueues a consumer. Returns false if it cannot accept a message or is already enqueued. */
    boolean add(QueueConsumer consumer) {
        if (consumer.isInLine() || !isEligible(consumer)) {
            return false;
        }
        enqueue(consumer);
        return true;
    }

    private boolean isEligible(QueueConsumer consumer) {
        return consumer.canAccept() && !isStandby(consumer);
    }

    boolean isStandby(QueueConsumer consumer) {
        return isExclusive && consumer != exclusiveConsumer;
    }

    /** Whether several consumers share the messages, so that groups can move between them. */
    boolean hasCompetingConsumers() {
        return !isExclusive && attached.size() > 1;
    }

    boolean isExclusive() {
        return isExclusive;
    }

    void setExclusive(boolean isNowExclusive) {
        if (isNowExclusive != isExclusive) {
            isExclusive = isNowExclusive;
            // A consumer that has all messages in flight goes on, since it may need more before it settles them.
            exclusiveConsumer = attached.stream()
                    .filter(each -> isExclusive && lockedCount > 0 && each.inFlightCount() == lockedCount)
                    .findAny()
                    .orElse(null);
            chooseExclusiveConsumer();
            enqueueAll();
        }
    }

    /** Enqueues all consumers that can accept a message, and has the queue dispatched. */
    void enqueueAll() {
        attached.forEach(this::add);
        onWork.run();
    }

    void setExclusiveConsumer(QueueConsumer consumer) {
        exclusiveConsumer = consumer;
        add(consumer);
    }

    /** Passes an exclusive queue on if this consumer owns it, once its messages are settled. */
    void dropExclusive(QueueConsumer consumer) {
        exclusiveConsumer = exclusiveConsumer == consumer ? null : exclusiveConsumer;
        chooseExclusiveConsumer();
    }

    /**
     * Chooses the next exclusive consumer: the highest priority, and among equals the first attached. It waits for
     * {@link PendingGroupReleases}, or later messages would overtake those groups.
     */
    void chooseExclusiveConsumer() {
        if (!isExclusive || exclusiveConsumer != null || lockedCount > 0 || groups != null && groups.hasRetained()) {
            return;
        }
        for (QueueConsumer each : attached) {
            if (!each.isSuspended() && (exclusiveConsumer == null || each.priority() > exclusiveConsumer.priority())) {
                exclusiveConsumer = each;
            }
        }
        if (exclusiveConsumer != null && add(exclusiveConsumer)) {
            onWork.run();
        }
    }

    /** The consumer whose turn is next, or null if none is waiting. */
    QueueConsumer first() {
        return waiting.first();
    }

    int lockedCount() {
        return lockedCount;
    }

    void onLocked() {
        lockedCount++;
    }

    /** Called when a resuming consumer reclaims a message. */
    void onHeld(QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        // The exclusive consumer from before a restart regains the queue, even if others resumed earlier.
        exclusiveConsumer = isExclusive ? consumer : null;
        if (groups != null) {
            groups.onHeld(consumer, chunk, index);
        }
    }

    /** Called when a message is no longer in flight. */
    void onReleased() {
        lockedCount--;

        if (isExclusive) {
            chooseExclusiveConsumer();
        }
    }

    /** Enqueues a consumer after all consumers of equal or higher priority. */
    private void enqueue(QueueConsumer consumer) {
        ArrayDeque<QueueConsumer> lower = null;
        while (hasPriorities && !isEmpty() && waiting.last().priority() < consumer.priority()) {
            lower = lower == null ? new ArrayDeque<>() : lower;
            lower.addFirst(waiting.remove(waiting.last()));
        }
        waiting.addLast(consumer);
        if (lower != null) {
            lower.forEach(waiting::addLast);
        }
    }

    void onAdded(int priority, long messageNumber) {
        if (cursors != null) {
            cursors.onAdded(priority, messageNumber);
        }
    }

    /** Called when a message becomes ready again. */
    void onReturned(QueueEntryChunk chunk, int index) {
        if (cursors != null) {
            cursors.onReturned(chunk, index);
        }
    }

    /** The heap size of the messages that selective consumers have skipped. */
    long skippedBytes() {
        long bytes = 0;
        for (QueueConsumer consumer : attached) {
            bytes += consumer.isSelective() ? consumer.cursor().skippedBytes() : 0;
        }
        return bytes;
    }

    boolean hasSelective() {
        return cursors != null && !cursors.isEmpty();
    }

    /** Makes selective consumers revisit the messages they skipped in a group. Returns whether there are any. */
    boolean offerSkipped(long key) {
        return cursors != null && cursors.offerSkipped(key);
    }

    /** Delivers messages until no consumer can accept more or the turn's limit is reached. */
    DispatchStopReason dispatch(QueueDispatchTurn turn) {
        firstSkipped = null;
        if (groups != null) {
            groups.beginTurn();
        }
        if (cursors != null && !isEmpty()) {
            cursors.purge(
                    first().queue().messageCount(), first().queue().entries().removedCount());
            cursors.beginTurn(turn);
        }
        DispatchStopReason result = dispatchAll(turn);
        if (firstSkipped != null && firstSkipped.isInLine() && firstSkipped != first()) {
            turnCount = 0;
            waiting.rotateTo(firstSkipped);
        }
        firstSkipped = null;
        sortByPriority();
        if (turn.blockedBy() != null) {
            return turn.blockedBy();
        }
        result = cursors == null || isEmpty() ? result : cursors.resultWithIndex(result);
        return groups != null && groups.hasNewWork() ? DispatchStopReason.LIMIT : result;
    }

    /** Restores priority order after consumers that found no matching message were rotated to the back. */
    private void sortByPriority() {
        if (hasPriorities) {
            List<QueueConsumer> inOrder = new ArrayList<>();
            while (!isEmpty()) {
                inOrder.add(pollFirst());
            }
            inOrder.sort(Comparator.comparingInt(QueueConsumer::priority).reversed());
            inOrder.forEach(waiting::addLast);
        }
    }

    private DispatchStopReason dispatchAll(QueueDispatchTurn turn) {
        waiting.beginLap();
        while (!turn.isOver()) {
            QueueConsumer consumer = nextEligible(turn.nowMs());
            boolean hasPassed = waiting.hasPassed();
            if (consumer == null) {
                return DispatchStopReason.DONE;
            } else if (waiting.isLapComplete()) {
                return turn.result();
            } else if (dispatch(turn, consumer)) {
                if (hasPassed) {
                    sortByPriority();
                    waiting.beginLap();
                }
            } else if (!hasSelective() && (groups == null || groups.offers().isEmpty())) {
                return turn.isOver() ? DispatchStopReason.LIMIT : turn.result();
            } else if (!isEmpty() && turn.blockedBy() == null) {
                pass(consumer);
            }
        }
        return DispatchStopReason.LIMIT;
    }

    /** Passes the turn on from a consumer that has found no message. Sorting by priority would wake it again. */
    private void pass(QueueConsumer consumer) {
        if (consumer.isSelective() && consumer.cursor().isIdle() && !hasPriorities) {
            waiting.skipUntilWoken(consumer);
        }
        turnCount = hasSeveralWaiting() ? 0 : turnCount;
        waiting.pass();
    }

    /** Delivers a run that begins with the consumer's next eligible message, and returns whether there was one. */
    private boolean dispatch(QueueDispatchTurn turn, QueueConsumer consumer) {
        if (consumer.isSelective() && turn.budget().isSpent()) {
            turn.noteUnfinished();
            firstSkipped = firstSkipped == null ? consumer : firstSkipped;
            return false;
        } else if (consumer.isSelective()) {
            SelectorQueueCursor cursor = consumer.cursor();
            return cursors.find(cursor, turn) && dispatch(turn, consumer, cursor.foundChunk(), cursor.foundIndex());
        } else if (groups != null) {
            return dispatchGrouped(turn, consumer);
        }
        while (!turn.isOver() && !turn.isExhausted()) {
            QueuePriorityLane lane = turn.laneWithReady(lanes);
            if (lane == null) {
                turn.noteExhausted();
            } else if (!turn.dropIfExpired(lane.foundChunk(), lane.foundIndex())) {
                return dispatch(turn, consumer, lane.foundChunk(), lane.foundIndex());
            }
        }
        return false;
    }

    /** Dispatch with message groups: the next message may have to go to another consumer, or be skipped. */
    private boolean dispatchGrouped(QueueDispatchTurn turn, QueueConsumer consumer) {
        while (!turn.isOver()) {
            boolean hasOwn = groups.findOwn(turn, consumer);
            QueuePriorityLane lane = turn.isExhausted() ? null : turn.laneWithReady(lanes);
            if (lane == null) {
                turn.noteExhausted();
            }
            QueueEntryChunk chunk = lane == null ? null : lane.foundChunk();
            int index = lane == null ? 0 : lane.foundIndex();
            boolean isOwn = hasOwn && !turn.isOver() && groups.offers().isFoundNext(lane, chunk, index);
            if (isOwn) {
                chunk = groups.offers().foundChunk();
                index = groups.offers().foundIndex();
            } else if (lane == null) {
                return false;
            }
            if (turn.dropIfExpired(chunk, index)) {
                continue;
            }
            QueueConsumer taker = isOwn ? consumer : groups.pickConsumer(chunk, index, consumer);
            if (taker != null) {
                return dispatch(turn, taker, chunk, index);
            } else if (turn.budget().isSpent()) {
                turn.noteUnfinished();
                return false;
            } else if (!lane.maySkip()) {
                // The lane may skip no more messages, so it waits until this group's owner can accept one.
                return false;
            }
            turn.budget().chargeEntry();
            groups.skip(chunk, index);
        }
        return false;
    }

    private boolean dispatch(QueueDispatchTurn turn, QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        if (!turn.admitsDelivery(
                consumer.queue().horizon(), chunk, index, consumer.room(), consumer.lastDeliveryId())) {
            // The consumer keeps its place at the head of the line, so it gets the next token.
            consumer.putBack(chunk, index);
            return true;
        } else if (!consumer.admits(chunk, index, turn.nowMs())) {
            turn.use(chunk.state(index) == QueueEntryState.DELAYED ? 1 : 0);
            return true;
        } else if (!turn.verifier().verifyFirst(chunk, index)) {
            turn.use(1);
            MessageQueue.of(chunk).delay(chunk, index, turn.nowMs() + DAMAGED_DELAY_MS);
            return true;
        }
        CrashSuspects suspects = consumer.queue().knownSuspects();
        boolean isSingle = suspects != null && suspects.beforeDelivery(consumer, chunk.number(index), turn.nowMs());
        int limit = isSingle ? 1 : turn.left();
        // The owner of a group may receive its messages out of turn.
        boolean isInTurn = hasSeveralWaiting() && consumer == first();
        int share = isInTurn ? Math.max(1, turnLength(turn, consumer) - turnCount) : Integer.MAX_VALUE;
        int count = lockRun(turn, consumer, chunk, index, Math.min(share, Math.min(limit, consumer.room())));
        turn.onDelivered(count);
        if (count == share && hasPriorities) {
            enqueue(pollFirst());
        } else if (count == share) {
            turnCount = 0;
            waiting.rotate();
        } else if (isInTurn) {
            turnCount += count;
        }
        consumer.deliver(chunk, index, count, turn.nowMs());
        return true;
    }

    /**
     * Consecutive messages are cheaper to send and to acknowledge. They may all be slow jobs, so their consumer must be
     * recallable.
     */
    private int turnLength(QueueDispatchTurn turn, QueueConsumer consumer) {
        long length = consumer.queue().readyCount() / attached.size() / TURNS_PER_SHARE;
        return consumer.demand().isRecallable() && !turn.isRateLimited() ? (int) Math.min(MAX_TURN_COUNT, length) : 1;
    }

    /** Locks a verified entry, and those after it that the consumer would receive next anyway. Returns their number. */
    private int lockRun(QueueDispatchTurn turn, QueueConsumer consumer, QueueEntryChunk chunk, int from, int limit) {
        int next = from;
        long bytes = 0;
        do {
            if (groups != null) {
                groups.assign(consumer, chunk, next);
            }
            consumer.queue().lock(chunk, next);
            bytes += chunk.length(next++);
        } while (next - from < limit
                && bytes < consumer.creditBytes()
                && chunk.continuesRun(next)
                && bytes + chunk.length(next) <= MAX_RUN_BYTES
                && isNextFor(turn, consumer, chunk, next)
                && turn.verifier().verifyNext(chunk, next));
        return next - from;
    }

    /** Whether an entry is the next message of a consumer that has just received one of the same lane. */
    private boolean isNextFor(QueueDispatchTurn turn, QueueConsumer consumer, QueueEntryChunk chunk, int index) {
        CrashSuspects suspects = consumer.queue().knownSuspects();
        // A selector's cursor finds one message at a time. Once the lanes are exhausted, only skipped messages are
        // left.
        if (consumer.isSelective()
                || turn.isExhausted()
                || chunk.isExpired(index, turn.nowMs())
                || suspects != null && suspects.counts().isSuspect(chunk.number(index))
                || !chunk.lane().isNext(chunk, index, turn.visibility())) {
            return false;
        }
        // A message that was skipped, and is now offered to the consumer, comes first.
        return groups == null || consumer.offers().isEmpty() && groups.pickConsumer(chunk, index, first()) == consumer;
    }

    /** Returns the first consumer that can accept a message, and dequeues those before it that cannot. */
    private QueueConsumer nextEligible(long nowMs) {
        while (!isEmpty()) {
            QueueConsumer consumer = first();
            consumer.expireOverdraft(nowMs);
            if (isEligible(consumer)) {
                return consumer;
            }
            pollFirst();
        }
        return null;
    }
}
