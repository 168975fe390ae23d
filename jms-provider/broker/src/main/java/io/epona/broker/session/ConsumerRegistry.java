package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.recall.IsolationTurn;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.Predecessors.Absence;
import io.epona.broker.session.Predecessors.Selection;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.shaded.org.agrona.collections.Int2IntCounterMap;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The consumers of one connection, by number. A closed consumer stays until its deliveries are settled. Event loop
 * only.
 */
public final class ConsumerRegistry {

    /** A release that follows a rollback within this time belongs to it. */
    private static final long ROLLBACK_MS = 1_000;

    private final BrokerConnection connection;
    private final AllConnectionsTotals totals;
    private final ConsumedQueueRecorder consumedQueues;
    private final Int2ObjectHashMap<BrokerConsumer> consumers = new Int2ObjectHashMap<>();

    /** The number of open consumers of each durable queue. */
    private final Int2IntCounterMap consumersByQueue = new Int2IntCounterMap(0);

    private final IsolationTurn isolationTurn = new IsolationTurn(this::requestIsolation);
    /** A subscription stays here after its consumer has closed, since an XA branch may still hold its messages. */
    private final Set<MessageQueue> sharedNonDurable = new LinkedHashSet<>();

    /** The responses to the polls that wait for room in the socket. */
    private final Map<BrokerConsumer, Runnable> deferredPolls = new LinkedHashMap<>();

    /** Null unless the client has lost its socket, and has not resumed yet. */
    private Absence absence;

    private int openCount;
    private long rolledBackMs;
    private boolean hadSeveralInWork;

    ConsumerRegistry(BrokerConnection connection, AllConnectionsTotals totals, ConsumedQueueRecorder consumedQueues) {
        this.connection = connection;
        this.totals = totals;
        this.consumedQueues = consumedQueues;
    }

    int count() {
        return consumers.size();
    }

    /** Rejects a new consumer beyond the limits of its connection and its session. */
    void checkCount(BrokerSession session) throws RequestRejectedException {
        if (openCount >= CoreSettings.MAX_PER_CONNECTION) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "too many consumers on the connection, close some: limit=" + CoreSettings.MAX_PER_CONNECTION);
        }
        checkSessionCount(session);
    }

    private static void checkSessionCount(BrokerSession session) throws RequestRejectedException {
        if (session.consumers().size() >= CoreSettings.MAX_CONSUMERS_PER_SESSION) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    ReasonTexts.PERMANENT + "too many closed consumers have unacknowledged messages, commit or"
                            + " acknowledge sooner: limit=" + CoreSettings.MAX_CONSUMERS_PER_SESSION);
        }
    }

    IsolationTurn isolationTurn() {
        return isolationTurn;
    }

    private void requestIsolation(boolean hasEnded) {
        connection.write(socket -> BrokerFrameEncoder.requestIsolation(socket, hasEnded));
    }

    /** Called when the grace period begins. A branch does not know the selectors with which it has received. */
    void onLost(Predecessors predecessors, Runnable endGracePeriod) {
        Set<Selection> held = new LinkedHashSet<>();
        for (BrokerConsumer consumer : consumers.values()) {
            consumer.predecessorWait().onDisconnected();
            if (consumer.queueConsumer().holdsMessagesOrGroups()) {
                held.add(consumer.predecessorWait().selection());
            }
        }
        for (BrokerSession session : connection.sessions()) {
            session.queuesInBranches().forEach(queue -> held.add(new Selection(queue, "")));
        }
        endAbsence();
        absence = predecessors.onLost(held, endGracePeriod);
    }

    private void endAbsence() {
        if (absence != null) {
            absence.end();
            absence = null;
        }
    }

    /** Called when the connection ends, before its consumers are closed one by one. */
    void onEnding() {
        endAbsence();
        hadSeveralInWork = consumers.values().stream()
                        .map(BrokerConsumer::queueConsumer)
                        .filter(each -> each.inFlightCount() > 0 && !each.isLoading())
                        .count()
                > 1;
    }

    /** Whether a crash of the client cannot be put down to one consumer. */
    boolean hadSeveralInWork() {
        return hadSeveralInWork;
    }

    /** Notes that a gateway's client has failed a delivery, as it does in a rollback. */
    void onRolledBack(long nowMs) {
        rolledBackMs = nowMs;
    }

    boolean hasJustRolledBack(long nowMs) {
        return Math.abs(nowMs - rolledBackMs) < ROLLBACK_MS;
    }

    /** Returns the consumers in no particular order. */
    Collection<BrokerConsumer> all() {
        return consumers.values();
    }

    /** Returns null if there is no such consumer. */
    public BrokerConsumer find(int number) {
        return consumers.get(number);
    }

    /** Returns the number of a consumer's session, or 0 if there is no such consumer. */
    public int sessionOf(int number) {
        BrokerConsumer consumer = consumers.get(number);
        return consumer == null ? 0 : consumer.session().number();
    }

    /** Whether the connection has an open consumer of the given durable queue. */
    boolean isConsuming(MessageQueue queue) {
        return consumersByQueue.get(queue.number()) > 0;
    }

    /** Adds a new consumer and, for a durable queue, journals that the connection may hold its messages. */
    void add(BrokerConsumer consumer, boolean isResumed) {
        register(consumer);
        countOpen(consumer, 1);
        MessageQueue queue = consumer.queue();
        if (queue.isDurable()) {
            consumersByQueue.incrementAndGet(queue.number());
            consumedQueues.attach(queue, isResumed);
        } else if (consumer.isSharing()) {
            sharedNonDurable().add(queue);
        }
    }

    private void countOpen(BrokerConsumer consumer, int change) {
        if (!consumer.isClaimOnly()) {
            openCount += change;
            connection.quotas().add(Quota.CONSUMERS, change);
        }
    }

    /** The shared non-durable subscriptions that still exist, and of which the connection may hold messages. */
    Set<MessageQueue> sharedNonDurable() {
        sharedNonDurable.removeIf(MessageQueue::isDiscarded);
        return sharedNonDurable;
    }

    private void register(BrokerConsumer consumer) {
        consumers.put(consumer.number(), consumer);
        totals.addConsumers(1);
        consumer.session().consumers().put(consumer.number(), consumer);
    }

    /**
     * Returns the consumer that receives deliveries loaded from another consumer of this connection, creating it if
     * needed.
     *
     * @return null if the session does not exist (it may have been closed meanwhile)
     */
    BrokerConsumer findOrAddLoaded(int sessionNumber, int number, BrokerConsumer source)
            throws RequestRejectedException {
        BrokerSession session = connection.findSession(sessionNumber);
        BrokerConsumer known = consumers.get(number);
        if (known != null && (!known.isLoaded() || known.session() != session || known.queue() != source.queue())) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "consumer number in use: consumer=" + number);
        } else if (session == null || known != null) {
            return known;
        }
        checkSessionCount(session);
        // A gateway loads in order to commit, which an exhausted heap budget must not prevent in the ordinary case.
        if (consumers.size() - openCount >= CoreSettings.MAX_PER_CONNECTION) {
            connection.admit(ObjectSizeEstimates.CONSUMER);
        }
        BrokerConsumer loaded = new BrokerConsumer(session, connection, number, source);
        register(loaded);
        if (loaded.queue().isDurable()) {
            consumedQueues.addHolder(loaded.queue());
        }
        return loaded;
    }

    public void close(BrokerConsumer consumer, long deliveredTo) {
        if (!consumer.isClosed()) {
            consumer.close(deliveredTo);
            countOpen(consumer, -1);
            if (consumer.queue().isDurable()) {
                consumersByQueue.decrementAndGet(consumer.queue().number());
            }
        }
        removeIfSettled(consumer);
        consumedQueues.recordDetachments();
    }

    /**
     * Closes a consumer and requeues its unacknowledged messages, because the client is gone or has not reopened it.
     *
     * @param isLost false if the client has already reported which of them reached the application
     */
    void closeAndRequeue(BrokerConsumer consumer, boolean isLost) {
        // A closed consumer holds only messages that reached the application, unless they were loaded: 1. The client
        // requests a load. 2. Its socket is lost before the response arrives. 3. The client does not know that the
        // loaded consumer exists, so it does not reopen it, and has delivered none of its messages.
        boolean isSeen = consumer.isClosed() && !consumer.isLoaded();
        close(consumer, Long.MAX_VALUE);
        requeueAll(consumer, isLost, isSeen ? RedeliveryCause.FAILED : RedeliveryCause.UNSEEN);
        removeIfSettled(consumer);
        consumedQueues.recordDetachments();
    }

    private static void requeueAll(BrokerConsumer consumer, boolean isLost, RedeliveryCause otherwise) {
        if (isLost) {
            consumer.requeueLost(Long.MIN_VALUE, Long.MAX_VALUE);
        } else {
            consumer.requeueAll(otherwise);
        }
    }

    /**
     * Closes all consumers of the matching queues, which were deleted or are no longer permitted, and requeues their
     * unacknowledged messages.
     *
     * @return whether the client believes any of these consumers to be open
     */
    boolean dropAll(Predicate<MessageQueue> matches, boolean isLost) {
        boolean wasOpen = false;
        for (BrokerConsumer consumer : consumers.values().toArray(new BrokerConsumer[0])) {
            if (matches.test(consumer.queue())) {
                wasOpen |= !consumer.isClosed();
                close(consumer, Long.MAX_VALUE);
                requeueAll(consumer, isLost, RedeliveryCause.UNSEEN);
                removeIfSettled(consumer);
            }
        }
        consumedQueues.recordDetachments();
        return wasOpen;
    }

    /**
     * Removes a consumer if it is closed and fully settled. This may happen within a group of records, so the
     * detachment is journaled later, by {@link ConsumedQueueRecorder#recordDetachments}.
     */
    public void removeIfSettled(BrokerConsumer consumer) {
        if (consumer.isClosedAndSettled()) {
            consumer.leaveSubscription();
            consumer.session().consumers().remove(consumer.number());
            MessageQueue queue = consumer.queue();
            boolean wasThere = consumers.remove(consumer.number()) != null;
            totals.addConsumers(wasThere ? -1 : 0);
            if (wasThere && queue.isDurable()) {
                consumedQueues.removeHolder(queue);
            }
        }
    }

    /** See {@link ConsumedQueueRecorder#keepAttached}. */
    Runnable keepAttached(MessageQueue queue) {
        return consumedQueues.keepAttached(queue);
    }

    /** Requeues the messages that the closed consumers of a queue have not settled. */
    void requeueAllOf(MessageQueue queue) {
        for (BrokerConsumer consumer : consumers.values()) {
            if (consumer.queue() == queue) {
                consumer.requeueAll(RedeliveryCause.UNSEEN);
            }
        }
    }

    /**
     * Defers a poll while the socket is full, since a response would say that there is no message. Returns whether it
     * has. A gateway also polls to end credit, which must not wait.
     */
    boolean deferPoll(BrokerConsumer consumer, Runnable respond) {
        return !connection.isGateway()
                && !consumer.isClosed()
                && !consumer.isWritable()
                && deferredPolls.putIfAbsent(consumer, respond) == null;
    }

    /** A resuming client repeats its poll. */
    void dropDeferredPoll(BrokerConsumer consumer) {
        deferredPolls.remove(consumer);
    }

    /** Makes the consumers eligible for dispatch again, now that the socket is writable. */
    public void onWritable() {
        // Polls go first, or busy consumers could fill the socket each time.
        deferredPolls.forEach(BrokerConsumer::poll);
        deferredPolls.clear();
        for (BrokerConsumer consumer : consumers.values()) {
            consumer.requestDispatch();
        }
    }

    /** Closes the consumers that the client has not reopened on its new socket, and keeps the others attached. */
    void finishResume() {
        endAbsence();
        for (BrokerConsumer consumer : consumers.values().toArray(new BrokerConsumer[0])) {
            if (consumer.generation() != connection.generation()) {
                closeAndRequeue(consumer, false);
            } else {
                consumer.claims().onResumeComplete();
                consumedQueues.attachAfterResume(consumer.queue());
                if (consumer.isClaimOnly() && !consumer.isClosed()) {
                    close(consumer, Long.MAX_VALUE);
                }
            }
        }
    }
}
