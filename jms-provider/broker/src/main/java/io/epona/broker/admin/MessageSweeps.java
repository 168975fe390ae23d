package io.epona.broker.admin;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.Expiry;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Selectors;
import io.epona.broker.destination.Target;
import io.epona.broker.history.History;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryFilter;
import io.epona.broker.queue.EntryTraits;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueWalk;
import io.epona.broker.queue.Rescheduling;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.selector.Selector;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import io.epona.broker.store.ReturnWriter;
import io.epona.broker.store.ReturnedMessages;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Purges, moves or reschedules the messages of a queue. Event loop only.
 *
 * <p>Each request processes a bounded number of messages in its own event loop task and returns a cursor, from which
 * the client continues. A long queue therefore blocks no other client, and no state is kept between requests.
 *
 * <p>In-flight messages, including those locked by XA branches, are skipped and counted. Expired messages are left to
 * {@link Expiry}, which may have to dead-letter them.
 */
final class MessageSweeps {
    /** The maximum number of pending requests, across all clients. */
    private static final int PENDING_LIMIT = 1_000;

    /** The maximum number of messages processed, and of bytes moved, by one request. */
    private static final int MAX_MESSAGES = 1_000;

    private static final long MAX_MOVED_BYTES = 1024 * 1024;

    /** The polling interval while a queue awaits its consumers from before a restart. */
    private static final long HOLDER_CHECK_MS = 20;

    private final BrokerState state;
    private final Deliveries deliveries;
    private final Throttle throttle;
    private final BrokerLoop loop;
    private final Answers answers;
    private final AdministrationFrames frames;
    private final MessageRewriter rewriter = new MessageRewriter();
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();
    private final ScanBudget budget = new ScanBudget();
    private final List<EntryChunk> foundChunks = new ArrayList<>();
    private final IntArrayList foundIndexes = new IntArrayList();
    private final LongArrayList removed = new LongArrayList();
    private final ReturnedMessages returned = new ReturnedMessages();
    private int waitingCount;
    private long passedOverCount;
    private boolean isScheduled;

    MessageSweeps(
            BrokerState state,
            Deliveries deliveries,
            Throttle throttle,
            BrokerLoop loop,
            Answers answers,
            AdministrationFrames frames) {
        this.state = state;
        this.deliveries = deliveries;
        this.throttle = throttle;
        this.loop = loop;
        this.answers = answers;
        this.frames = frames;
    }

    /** A cursor, see {@link QueueWalk}. A last message of 0 stands for all messages now in the queue. */
    record Place(long lastMessage, int priority, long afterMessage) {}

    /**
     * A request to purge, move or reschedule.
     *
     * @param target the queue to move to; null if the messages are not moved
     * @param isForced whether to proceed before the consumers from before a restart have resumed
     * @param dueMs the new delivery time of delayed messages; 0 for now, negative to remove them
     */
    record Sweep(
            long request,
            int limit,
            Place place,
            String queue,
            String selector,
            String target,
            boolean isForced,
            long dueMs) {
        /** Marks a request that is not about delayed messages. */
        static final long NO_TIME = Long.MAX_VALUE;

        boolean isOfDelayed() {
            return dueMs != NO_TIME;
        }
    }

    /** @param passedOver the number of matching messages skipped because they are in flight */
    record Outcome(long handled, long passedOver) {}

    MessageQueue requireQueue(String name) throws RefusedException {
        MessageQueue queue = state.destinations().findQueue(name);
        if (queue == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + name);
        }
        return queue;
    }

    /** Processes one batch once all messages now in the queue are durable, because a move has to read them. */
    void sweep(Connection connection, Sweep sweep) throws RefusedException {
        Selector selector = answers.containment().get(connection, () -> Selectors.parse(sweep.selector()));
        MessageQueue queue = requireQueue(sweep.queue());
        if (sweep.target() != null && requireQueue(sweep.target()) == queue) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION, "source and target are the same queue: queue=" + sweep.queue());
        }
        if (pending.size() + waitingCount >= PENDING_LIMIT) {
            throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, "too many pending requests: limit=" + PENDING_LIMIT);
        }
        long last = sweep.place().lastMessage() == 0
                ? state.publisher().lastNumber()
                : sweep.place().lastMessage();
        QueueWalk walk = new QueueWalk(
                queue, last, sweep.place().priority(), sweep.place().afterMessage());
        int generation = connection.generation();
        answers.whenDurable(() -> {
            enqueue(queue, sweep.isForced(), () -> {
                // A client that has resumed meanwhile has resent the request.
                if (connection.generation() == generation && connection.peer() != null) {
                    step(connection, sweep, queue, walk, selector, last);
                }
            });
        });
    }

    /** After a restart, a client that has not resumed yet may hold a message, and moving it would duplicate it. */
    private void enqueue(MessageQueue queue, boolean isForced, Runnable work) {
        if (!isForced && !queue.awaitedHolders().isEmpty() && !queue.isDiscarded()) {
            waitingCount++;
            loop.schedule(HOLDER_CHECK_MS, () -> {
                waitingCount--;
                enqueue(queue, false, work);
            });
        } else {
            pending.add(work);
            schedule();
        }
    }

    private void schedule() {
        if (!isScheduled && !pending.isEmpty()) {
            isScheduled = true;
            loop.schedule(0, this::next);
        }
    }

    private void next() {
        isScheduled = false;
        pending.remove().run();
        schedule();
    }

    private void step(
            Connection connection, Sweep sweep, MessageQueue queue, QueueWalk walk, Selector selector, long last) {
        try {
            requireStillThere(queue);
            int limit = Math.min(MAX_MESSAGES, sweep.limit());
            answers.containment()
                    .check(connection, () -> find(walk, selector, limit, sweep.target() != null, sweep.isOfDelayed()));
            if (sweep.isOfDelayed()) {
                amendHistory(queue, sweep.dueMs() < 0 ? History.CANCELLED : sweep.dueMs());
            }
            if (sweep.isOfDelayed() && sweep.dueMs() >= 0) {
                reschedule(queue, sweep.dueMs());
            } else if (sweep.target() == null) {
                remove(queue);
            } else {
                move(queue, sweep.target());
            }
            if (!sweep.isOfDelayed() || sweep.dueMs() < 0) {
                deliveries.traffic().onTaken(queue, foundChunks.size());
            }
        } catch (RefusedException e) {
            answers.refuse(connection, sweep.request(), e);
            return;
        }
        Outcome outcome = new Outcome(foundChunks.size(), passedOverCount);
        if (outcome.handled() > 0) {
            note(connection, sweep, outcome.handled());
        }
        Place place = new Place(last, Math.max(0, walk.priority()), walk.number());
        boolean isComplete = walk.isAtEnd();
        answers.whenDurable(connection, peer -> frames.handled(peer, sweep.request(), outcome, place, isComplete));
    }

    private static void note(Connection connection, Sweep sweep, long count) {
        Scope queue = Scope.queue(sweep.queue());
        if (sweep.isOfDelayed()) {
            String verb = sweep.dueMs() < 0 ? "cancelled" : "rescheduled";
            connection.permissions().note(verb, "destination", queue, "messages", count);
            return;
        }
        if (sweep.target() == null) {
            connection.permissions().note("purged", "destination", queue, "messages", count);
        } else {
            connection
                    .permissions()
                    .note("moved", "destination", queue, "target", Scope.queue(sweep.target()), "messages", count);
        }
    }

    /** The queue may have been deleted while the request waited. */
    private static void requireStillThere(MessageQueue queue) throws RefusedException {
        if (queue.isDiscarded()) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "queue was deleted: name=" + queue.name());
        }
    }

    /** Collects the messages first, because the queue must not change during iteration. */
    private void find(QueueWalk walk, Selector selector, int limit, boolean isMove, boolean isOfDelayed) {
        foundChunks.clear();
        foundIndexes.clear();
        passedOverCount = 0;
        long bytes = 0;
        EntryFilter filter = deliveries.filter(selector);
        budget.refill(1);
        while (foundChunks.size() < limit && bytes < MAX_MOVED_BYTES && walk.next(budget)) {
            EntryChunk chunk = walk.chunk();
            int index = walk.index();
            if (filter != null) {
                if (!filter.mayMatch(chunk, index, budget)) {
                    continue;
                }
                budget.chargeMessage(chunk.length(index), filter.cost());
            }
            if (isMeant(chunk, index, filter)
                    && (!isOfDelayed || chunk.dueMs(index) != 0)
                    && (!isMove || deliveries.reader().intact(chunk, index) != null)) {
                foundChunks.add(chunk);
                foundIndexes.addInt(index);
                bytes += isMove ? chunk.length(index) : 0;
            }
        }
    }

    private boolean isMeant(EntryChunk chunk, int index, EntryFilter filter) {
        boolean isInFlight = chunk.isInFlight(index);
        if (!isInFlight && deliveries.isExpired(chunk, index) || filter != null && !filter.matches(chunk, index)) {
            return false;
        }
        passedOverCount += isInFlight ? 1 : 0;
        return !isInFlight;
    }

    /** Writes to the same group of records as the reschedule or removal. */
    private void amendHistory(MessageQueue queue, long dueMs) {
        LongArrayList numbers = new LongArrayList();
        for (int i = 0; i < foundChunks.size(); i++) {
            if (isPersistent(queue, foundChunks.get(i), foundIndexes.getInt(i))) {
                numbers.addLong(foundChunks.get(i).number(foundIndexes.getInt(i)));
            }
        }
        state.history().onRescheduled(numbers, dueMs);
    }

    private static boolean isPersistent(MessageQueue queue, EntryChunk chunk, int index) {
        return queue.isDurable() && chunk.position(index) >= 0 && !EntryTraits.isSpilled(chunk.traits(index));
    }

    /** The journal records this like requeued messages that await redelivery. */
    private void reschedule(MessageQueue queue, long dueMs) {
        returned.clear();
        for (int i = 0; i < foundChunks.size(); i++) {
            EntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            if (isPersistent(queue, chunk, index)) {
                returned.add(chunk.number(index), chunk.deliveryCount(index), dueMs);
            }
            Rescheduling.moveTo(queue, chunk, index, dueMs);
        }
        new ReturnWriter(state.effects()).messagesRescheduled(queue.number(), returned);
        deliveries.schedule(queue);
    }

    private void remove(MessageQueue queue) {
        removed.clear();
        for (int i = 0; i < foundChunks.size(); i++) {
            EntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            deliveries.traffic().history().onLeft(queue, chunk.number(index), "removed");
            deliveries.remove(queue, chunk, index, removed);
        }
        if (!removed.isEmpty()) {
            state.effects().messagesRemoved(queue.number(), removed, true);
        }
    }

    /**
     * The add and the removal form one group of records, so after a crash each message is in exactly one of the queues.
     */
    private void move(MessageQueue queue, String targetName) throws RefusedException {
        long length = 0;
        for (int i = 0; i < foundChunks.size(); i++) {
            length += foundChunks.get(i).length(foundIndexes.getInt(i));
        }
        if (throttle.isDiskFull() || !throttle.hasRoomFor(length)) {
            throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
        }
        requireQueue(targetName);
        Target target = state.destinations().target(targetName, true, Requester.BROKER);
        for (int i = 0; i < foundChunks.size(); i++) {
            EntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            boolean wasInJournal = chunk.position(index) >= 0;
            StoredMessage original = deliveries.reader().intact(chunk, index);
            if (original == null) {
                // The message was damaged after it was collected, and is left to the quarantine.
                continue;
            }
            StoredMessage moved = rewriter.toQueue(original, targetName, chunk.dueMs(index));
            state.publisher().publish(target, moved, null, null, !wasInJournal);
            removed.clear();
            deliveries.traffic().history().onLeft(queue, chunk.number(index), "moved");
            deliveries.remove(queue, chunk, index, removed);
            if (!removed.isEmpty()) {
                state.effects().messagesRemoved(queue.number(), removed, true);
            }
        }
    }
}
