package io.epona.broker.delivery;

import io.epona.broker.agent.StageTimes;
import io.epona.broker.destination.Policies;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.queue.DispatchResult;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryFilter;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.ObservedQueue;
import io.epona.broker.queue.Prefetch;
import io.epona.broker.queue.QueueConsumer;
import io.epona.broker.queue.Turn;
import io.epona.broker.selector.Selector;
import io.epona.broker.settings.Tracking;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import io.epona.journal.Journal;
import io.epona.protocol.transport.FreshQueue;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * Schedules and dispatches the queues that have work, and reads their messages for delivery and browsing. Event loop
 * only.
 */
public final class Deliveries {
    /** How many messages a queue delivers before the next queue's turn. */
    private static final int TURN_LIMIT = 256;

    /** The lower limit for a queue that delivers history, so that it does not delay live traffic. */
    private static final int PATIENT_TURN_LIMIT = 32;

    /** With this many scheduled queues, a dispatch takes noticeably long. */
    private static final int LONG_COUNT = 16;

    private final IndexedLog log;
    private final Journal journal;
    private final EpochClock clock;
    private final Policies policies;
    private final Removal removal;
    private final Expiry expiry;
    private final Returns returns;
    private final Traffic traffic;
    private final StageTimes stages;
    private final FreshQueue<MessageQueue> scheduled = new FreshQueue<>();
    private final ArrayDeque<MessageQueue> waitingForDisk = new ArrayDeque<>();
    /** Queues whose only new work is a message that is not durable yet, and the positions of those messages. */
    private final FreshQueue<MessageQueue> expectant = new FreshQueue<>();

    private final LongArrayQueue expected = new LongArrayQueue();
    private final MessageReader message;
    private final MessageRewriter rewriter = new MessageRewriter();
    private final Turn turn;
    private final Prefetch prefetch = new Prefetch();
    /** Tasks to run when a queue has delivered all that it currently can. */
    private final Map<MessageQueue, List<Runnable>> lookers = new HashMap<>();

    /** Queues that deliver history. */
    private final Set<MessageQueue> patient = Collections.newSetFromMap(new IdentityHashMap<>());

    private long handedOutCount;
    /** The time of the current {@link #dispatch}. */
    private long dispatchMs;

    public Deliveries(IndexedLog log, EpochClock clock, Policies policies, Ends ends, MessageReader message) {
        this.policies = policies;
        this.log = log;
        this.journal = log.journal();
        this.clock = clock;
        this.removal = ends.removal();
        this.expiry = ends.expiry();
        this.returns = ends.returns();
        this.traffic = ends.traffic();
        this.message = message;
        this.turn = new Turn(message::read);
        this.stages = new StageTimes(journal);
    }

    /** The collaborators that remove, expire, requeue and count messages. */
    public record Ends(Removal removal, Expiry expiry, Returns returns, Traffic traffic) {}

    public Removal removal() {
        return removal;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** The latencies between the stages of a message. */
    public StageTimes stages() {
        return stages;
    }

    public Returns returns() {
        return returns;
    }

    /** Whether so many queues are scheduled that other work should not wait for all their turns. */
    public boolean isLong() {
        return scheduled.size() >= LONG_COUNT;
    }

    /** Schedules a queue for this duty cycle or, if its only work is a new message, for when that is durable. */
    public void schedule(MessageQueue queue) {
        if (!queue.isScheduled()) {
            queue.setScheduled(true);
            long news = queue.newsPosition();
            if (news < 0 || news < journal.durablePosition()) {
                scheduled.add(queue);
            } else {
                expectant.add(queue);
                expected.addLong(news);
            }
        }
    }

    /** Marks a queue as delivering history, which gives it shorter turns. */
    public void setPatient(MessageQueue queue, boolean isPatient) {
        if (isPatient) {
            patient.add(queue);
        } else {
            patient.remove(queue);
        }
    }

    /** Runs a task as soon as the queue has delivered all that it currently can. */
    public void afterTurn(MessageQueue queue, Runnable task) {
        lookers.computeIfAbsent(queue, key -> new ArrayList<>(1)).add(task);
        schedule(queue);
    }

    private void endTurn(MessageQueue queue) {
        if (!lookers.isEmpty()) {
            List<Runnable> tasks = lookers.remove(queue);
            if (tasks != null) {
                tasks.forEach(Runnable::run);
            }
        }
    }

    /** The number of deliveries so far. */
    public long handedOutCount() {
        return handedOutCount;
    }

    /** Reschedules the queues whose next message was not durable. */
    public void onDurable() {
        for (MessageQueue queue = waitingForDisk.poll(); queue != null; queue = waitingForDisk.poll()) {
            scheduled.add(queue);
        }
        long durablePosition = journal.durablePosition();
        while (!expected.isEmpty() && expected.peekLong() < durablePosition) {
            expected.removeLong();
            scheduled.add(expectant.poll());
        }
    }

    /** Gives each scheduled queue one turn, and returns whether any needs another. */
    public boolean dispatch() {
        if (!journal.mayHandOut()) {
            return false;
        }
        long durablePosition = journal.durablePosition();
        long nowMs = clock.time();
        dispatchMs = nowMs;
        int sharers = scheduled.size();
        for (int turns = sharers; turns > 0; turns--) {
            if (turns > 1 && (sharers - turns) % Prefetch.LIMIT == 0) {
                prefetch.beforeTurns(scheduled, Math.min(turns, Prefetch.LIMIT));
            }
            MessageQueue queue = scheduled.poll();
            if (policies.isWithholding(queue.fullName())) {
                queue.setScheduled(false);
                endTurn(queue);
                continue;
            } else if (ObservedQueue.isBlocked(queue)) {
                scheduled.add(queue);
                continue;
            }
            expiry.begin(nowMs);
            traffic.history().begin(queue, nowMs);
            int limit = !patient.isEmpty() && patient.contains(queue) ? PATIENT_TURN_LIMIT : TURN_LIMIT;
            DispatchResult result = queue.dispatch(turn.begin(durablePosition, nowMs, limit, sharers, expiry));
            expiry.end(queue);
            switch (result) {
                case DONE -> {
                    queue.setScheduled(false);
                    endTurn(queue);
                }
                case NOT_DURABLE -> waitingForDisk.add(queue);
                case LIMIT -> scheduled.add(queue);
                default -> throw new IllegalStateException("result=" + result);
            }
        }
        stages.endHandedOut();
        return !scheduled.isEmpty();
    }

    /** Settles an in-flight message that expired before the client delivered it to the application. */
    public void expire(QueueConsumer consumer, long deliveryId) {
        MessageQueue queue = consumer.queue();
        expiry.begin(clock.time());
        consumer.takeInFlight(deliveryId, deliveryId, (chunk, index) -> {
            if (chunk.expirationMs(index) == 0) {
                queue.putBack(chunk, index);
            } else {
                expiry.onEntry(chunk, index);
            }
        });
        expiry.end(queue);
    }

    /** Removes a message permanently, and adds its number to {@code numbers} if the removal must be journaled. */
    public void remove(MessageQueue queue, EntryChunk chunk, int index, LongArrayList numbers) {
        removal.remove(queue, chunk, index, numbers);
    }

    /** Drops all messages of a deleted queue. None may still be in flight. */
    public void discard(MessageQueue queue) {
        traffic.onDiscarded(queue);
        removal.discard(queue);
        patient.remove(queue);
    }

    /** Creates the filter for a selector; null if the selector is null. */
    public EntryFilter filter(Selector selector) {
        return selector == null ? null : new SelectorFilter(selector, log.sieve(selector), message);
    }

    /** Whether all deliveries of a queue are traced. */
    public boolean isTraced(MessageQueue queue) {
        return policies.trace(queue.fullName()) == Tracking.Trace.ON;
    }

    /** Whether a message has expired and must not be delivered. */
    public boolean isExpired(EntryChunk chunk, int index) {
        return chunk.isExpired(index, clock.time());
    }

    public MessageReader reader() {
        return message;
    }

    /** See {@link MessageReader#stored}. Valid until the next message is read. */
    public StoredMessage stored(EntryChunk chunk, int index) {
        return message.stored(chunk, index);
    }

    /** Counts a delivery and reads its message. The result is valid until the next message is read. */
    public MessageReader handOut(EntryChunk chunk, int index) {
        handedOutCount++;
        if (chunk.deliveryCount(index) > 0) {
            traffic.onRedelivered(MessageQueue.of(chunk));
        } else {
            stages.onHandedOut(dispatchMs, chunk.number(index));
        }
        message.readAgain(chunk, index);
        return message;
    }

    /** Like {@link #handOut}, for a message from history, which is marked as such. */
    public MessageReader handOutAgain(EntryChunk chunk, int index) {
        handedOutCount++;
        if (chunk.deliveryCount(index) > 0) {
            traffic.onRedelivered(MessageQueue.of(chunk));
        }
        message.readAgain(chunk, index);
        message.show(rewriter.thereAgain(message.current(), 0));
        return message;
    }

    /**
     * Reads a message for browsing, without delivering it. The result is valid until the next message is read.
     *
     * @return null if the message does not match, is corrupt, has expired, or its delivery time has not come. A message
     *     that awaits redelivery is returned
     */
    public MessageReader show(EntryChunk chunk, int index, Selector selector) {
        long nowMs = clock.time();
        boolean isEarly = chunk.dueMs(index) > nowMs && chunk.deliveryCount(index) == 0;
        if (isEarly || chunk.isExpired(index, nowMs)) {
            return null;
        }
        if (!message.read(chunk, index)) {
            return null;
        }
        return selector == null || selector.matches(message.buffer(), message.offset(), message.length())
                ? message
                : null;
    }
}
