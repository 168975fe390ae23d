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

/** Hands messages out, and takes them off the books when they are done with. */
public final class Deliveries {
    /** Messages that one queue hands out before the next has its turn. */
    private static final int TURN_LIMIT = 256;

    /** Likewise of one whose messages nobody waits for, so that others need not wait for them. */
    private static final int PATIENT_TURN_LIMIT = 32;

    /** With so many queues due, a dispatch takes noticeably long. */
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
    /** Queues of which all that is new is a message that is not durable, and where these messages are. */
    private final FreshQueue<MessageQueue> expectant = new FreshQueue<>();

    private final LongArrayQueue expected = new LongArrayQueue();
    private final MessageReader message;
    private final MessageRewriter rewriter = new MessageRewriter();
    private final Turn turn;
    private final Prefetch prefetch = new Prefetch();
    /** Who wants to know when a queue has handed out all that it can at this time. */
    private final Map<MessageQueue, List<Runnable>> lookers = new HashMap<>();

    /** Queues with messages of the past. */
    private final Set<MessageQueue> patient = Collections.newSetFromMap(new IdentityHashMap<>());

    private long handedOutCount;
    /** The time of the present {@link #dispatch}. */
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

    /** What can become of a message other than that it is delivered and acknowledged. */
    public record Ends(Removal removal, Expiry expiry, Returns returns, Traffic traffic) {}

    /** What takes messages off the books. */
    public Removal removal() {
        return removal;
    }

    /** How messages have left their queues. */
    public Traffic traffic() {
        return traffic;
    }

    /** How long messages take from one stage to the next. */
    public StageTimes stages() {
        return stages;
    }

    /** What becomes of messages that come back. */
    public Returns returns() {
        return returns;
    }

    /** Whether so many queues are due that others should not wait until all have had their turns. */
    public boolean isLong() {
        return scheduled.size() >= LONG_COUNT;
    }

    /** Has a queue dispatched in this duty cycle or, if there is nothing to hand out before that, once a message is durable. */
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

    /** Whether nobody waits for the messages of a queue, which are of the past. */
    public void setPatient(MessageQueue queue, boolean isPatient) {
        if (isPatient) {
            patient.add(queue);
        } else {
            patient.remove(queue);
        }
    }

    /** Has something done as soon as a queue has handed out all that it can at this time. */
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

    /** How many messages have been handed out so far. */
    public long handedOutCount() {
        return handedOutCount;
    }

    /** Looks again at the queues whose next message was not durable. */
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

    /** Gives every queue that is due one turn; whether one needs another. */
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

    /** Takes a message out of flight that had expired before its client could show it to anybody. */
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

    /** Takes a message out of a queue for good; its number is added to {@code numbers} if the journal must know. */
    public void remove(MessageQueue queue, EntryChunk chunk, int index, LongArrayList numbers) {
        removal.remove(queue, chunk, index, numbers);
    }

    /** Drops all messages of a queue that goes; nothing of it may be in flight any more. */
    public void discard(MessageQueue queue) {
        traffic.onDiscarded(queue);
        removal.discard(queue);
        patient.remove(queue);
    }

    /** The messages that a selector selects; null if there is no selector. */
    public EntryFilter filter(Selector selector) {
        return selector == null ? null : new SelectorFilter(selector, log.sieve(selector), message);
    }

    /** Whether it is remembered who got the messages of a queue. */
    public boolean isTraced(MessageQueue queue) {
        return policies.trace(queue.fullName()) == Tracking.Trace.ON;
    }

    /** Whether the time of a message has passed, so that it is not to be shown to anybody. */
    public boolean isExpired(EntryChunk chunk, int index) {
        return chunk.isExpired(index, clock.time());
    }

    /** What reads the messages of queues. */
    public MessageReader reader() {
        return message;
    }

    /** As {@link MessageReader#stored}; valid until the next one is looked at. */
    public StoredMessage stored(EntryChunk chunk, int index) {
        return message.stored(chunk, index);
    }

    /** Finds the bytes of a message that is handed out; valid until the next one is looked at. */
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

    /** As {@link #handOut}, for a message of the past, which says so. */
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
     * Finds the bytes of a message that is shown without being handed out, as {@link #handOut} does.
     *
     * @return null if it is not selected, is damaged, has expired, or its delivery time has not come; one that came back and waits for its
     *     next delivery is shown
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
