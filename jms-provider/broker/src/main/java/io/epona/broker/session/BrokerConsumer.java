package io.epona.broker.session;

import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.ConsumerProgress;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.message.queue.ConsumerDeliverySender;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PrefetchRecall;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.recall.IsolationTurn;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.protocol.Protocol;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Arrays;

/** The broker's side of a JMS consumer: links a {@link QueueConsumer} to the client's connection. Event loop only. */
public final class BrokerConsumer implements ConsumerDeliverySender {
    /** A consumer that has acknowledged nothing for this long is slow, if messages are waiting. */
    private static final long SLOW_MS = 30_000;

    private final BrokerConnection connection;
    private final BrokerSession session;
    private final int number;
    private final DeliveryScheduler deliveries;
    private final MessageStageLatencies stages;
    private final DeliveryRateLimiter rates;
    private final RedeliveryHandler redelivery;
    private final ExpiredMessageHandler expiry;
    private final DeliveryWriter writer;
    private final ConsumerBackpressure backpressure;
    private final QueueConsumer consumer;
    /** The non-durable subscription that this consumer reads; null for a queue or a durable subscription. */
    private final NonDurableSubscription subscription;

    private final boolean isLoaded;
    /** A loaded consumer has that of its source. */
    private final PredecessorWait predecessorWait;

    private final long sinceMs;
    /** The size of the parsed selector, which a subscription owns if there is one. */
    private final long selectorBytes;

    /** Tracks the unacknowledged deliveries that a resuming client claims. */
    private final ResumedDeliveryClaims claims = new ResumedDeliveryClaims(this);

    private final ConsumerProgress progress;
    private final DeliveryOrder order;
    private final AcknowledgementTimes times = new AcknowledgementTimes();

    /** The latest delivery for which {@link SendDeadlockBreaker} has let a message into the full queue. */
    private long lastReplacedId;

    /** The limit of the prefetch window as of the last delivery or opening; 0 unless the queue has a delivery rate. */
    private int prefetchLimit;

    /** Null unless deliveries were loaded from this consumer into a server session. */
    private Load lastLoad;

    private int generation;
    private boolean isClosed;
    private boolean isClaimOnly;

    /** The generation of the socket that had no memory for the next message; -1 for none. */
    private int refusedGeneration = -1;

    /** The deliveries with these ids, which are sorted, have gone to the target. */
    private record Load(BrokerConsumer target, long[] ids) {}

    BrokerConsumer(
            BrokerSession session,
            BrokerConnection connection,
            int number,
            ConsumerSource source,
            PredecessorWait predecessorWait,
            long sinceMs,
            DeliveryScheduler deliveries,
            MessageStageLatencies stages,
            DeliveryRateLimiter rates,
            RedeliveryHandler redelivery,
            ExpiredMessageHandler expiry,
            DeliveryWriter writer,
            ConsumerBackpressure backpressure) {
        this.session = session;
        this.progress = new ConsumerProgress(session.settlements(), connection.isGateway());
        this.order = new DeliveryOrder(session.turns());
        this.connection = connection;
        this.number = number;
        this.deliveries = deliveries;
        this.stages = stages;
        this.rates = rates;
        this.redelivery = redelivery;
        this.expiry = expiry;
        this.writer = writer;
        this.backpressure = backpressure;
        this.subscription = source.subscription();
        this.consumer = new QueueConsumer(source.queue(), this, source.filter());
        this.isLoaded = false;
        this.predecessorWait = predecessorWait;
        this.sinceMs = sinceMs;
        this.selectorBytes = MessageSelector.heapBytesOf(source.selector());
        source.queue().attach(consumer);
        if (subscription != null) {
            subscription.join(consumer);
        }
    }

    /**
     * Creates a consumer for deliveries loaded from another consumer. It receives no messages itself, and is removed
     * once those deliveries are settled.
     */
    BrokerConsumer(BrokerSession session, BrokerConnection connection, int number, BrokerConsumer source) {
        this.session = session;
        this.progress = new ConsumerProgress(session.settlements(), connection.isGateway());
        this.order = new DeliveryOrder(session.turns());
        this.connection = connection;
        this.number = number;
        this.deliveries = source.deliveries;
        this.stages = source.stages;
        this.rates = source.rates;
        this.redelivery = source.redelivery;
        this.expiry = source.expiry;
        this.writer = source.writer.forConsumer(number);
        this.backpressure = source.backpressure;
        this.subscription = source.subscription;
        this.consumer = new QueueConsumer(source.queue(), this);
        this.isLoaded = true;
        this.predecessorWait = source.predecessorWait;
        this.sinceMs = source.sinceMs;
        this.selectorBytes = 0;
        this.isClosed = true;
        if (subscription != null) {
            subscription.join(consumer);
        }
    }

    /**
     * Updates the statistics after the client has acknowledged messages.
     *
     * @param alone how many of them were acknowledged outside a transaction
     */
    void onAcknowledged(DeliveryIdRange range, long alone) {
        if (subscription != null && !isRateLimited()) {
            backpressure.onAcknowledged(queue(), alone);
        }
        if (connection.clientSocket() != null) {
            times.onAcknowledged(range, connection.lastReadNs(), stages);
        }
    }

    /** Returns the time of the last acknowledgement; 0 if there was none. */
    long acknowledgedMs(long nowMs) {
        return times.acknowledgedMs(nowMs, connection.totals().nanoTime());
    }

    /** Whether the consumer holds others up, by not acknowledging its messages or by not accepting more. */
    boolean isSlow(long nowMs) {
        return hasStoppedAcknowledging(nowMs) && consumer.isHoldingUp(nowMs - SLOW_MS);
    }

    /** Whether the consumer has had messages in flight for a long time without acknowledging any. */
    boolean hasStoppedAcknowledging(long nowMs) {
        long longAgoMs = nowMs - SLOW_MS;
        return !isLoaded && Math.max(sinceMs, acknowledgedMs(nowMs)) < longAgoMs && consumer.isBusySince(longAgoMs);
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Returns the empty string if there is no selector. */
    String selector() {
        return predecessorWait.selection().selector();
    }

    long selectorBytes() {
        return selectorBytes;
    }

    long prefetchedCount() {
        return consumer.prefetchedCount();
    }

    long unacknowledgedCount() {
        return consumer.inFlightCount();
    }

    /** The {@linkplain DeliveryOrder turn} of the oldest unacknowledged delivery. There must be one. */
    long oldestTurn() {
        return order.turnOf(consumer.firstInFlight(Long.MIN_VALUE));
    }

    ConsumerProgress progress() {
        return progress;
    }

    @Override
    public BrokerSession session() {
        return session;
    }

    int number() {
        return number;
    }

    public QueueConsumer queueConsumer() {
        return consumer;
    }

    MessageQueue queue() {
        return consumer.queue();
    }

    int generation() {
        return generation;
    }

    boolean hasUnreplacedDelivery() {
        return consumer.hasAnyInFlight(lastReplacedId + 1, Long.MAX_VALUE);
    }

    void replaceDelivery() {
        lastReplacedId = consumer.firstInFlight(lastReplacedId + 1);
    }

    PredecessorWait predecessorWait() {
        return predecessorWait;
    }

    ResumedDeliveryClaims claims() {
        return claims;
    }

    /**
     * Resets the consumer for a new socket. Deliveries made on the previous socket stay in flight until the client has
     * listed those that it still holds.
     */
    void reopen(long nextDeliveryId) {
        consumer.clearCredit();
        consumer.deactivate();
        connection.consumers().dropDeferredPoll(this);
        consumer.resumeAt(nextDeliveryId);
        order.rewind(nextDeliveryId);
        generation = connection.generation();
        prefetchLimit = 0;
    }

    /** Sends the limit of the prefetch window, if it has changed on this socket. */
    void updatePrefetchLimit(ClientSocket socket) {
        int limit = rates.prefetchLimit(queue());
        if (limit != prefetchLimit && connection.acceptsPrefetchLimit()) {
            writer.writePrefetchLimit(socket, limit);
        }
        prefetchLimit = limit;
    }

    /** The backlog of such a consumer is intended, so it must not slow producers down. */
    private boolean isRateLimited() {
        return prefetchLimit != 0;
    }

    /**
     * Called whenever the consumer is opened on a socket. See {@link QueueConsumer#setPriority} and
     * {@link QueueConsumer#configureGroups}.
     */
    void configure(DispatchOptions options) {
        consumer.setPriority(options.priority());
        consumer.configureGroups(options.loads(), options.reportsStarvation());
        consumer.onOpened(options.isRecallable());
        new PrefetchRecall(queue()).onOpened(consumer);
        writer.onOpened(options.acceptsBatches());
    }

    /**
     * Handles {@code StartFetch}. What a non-durable subscription has not sent slows its publishers, and is lost in a
     * restart.
     */
    public void startFetch(int firstRation, long nextDeliveryId, long[] cachedNumbers) {
        new PrefetchRecall(queue()).beginSlowStart(consumer, subscription == null ? firstRation : 0);
        writer.setCached(nextDeliveryId > consumer.lastDeliveryId() ? cachedNumbers : new long[0]);
    }

    /** Notes that the application waits for more messages before it settles those that it has. */
    public void onStarved() {
        consumer.onStarved();
    }

    /** Whether requeued messages may go to consumers of other connections. */
    boolean isSharing() {
        boolean isOwn = subscription == null
                ? TemporaryDestinations.isTemporary(queue().name())
                : !subscription.definition().isShared();
        return !isOwn;
    }

    boolean hasSubscriptionEnded() {
        return subscription != null && subscription.isEnded();
    }

    /** Delivers the messages available now, then runs the task. */
    void poll(Runnable onDone) {
        int polledGeneration = generation;
        requestDispatch();
        deliveries.poll(
                consumer,
                () -> polledGeneration == connection.generation()
                        && connection.consumers().deferPoll(this, onDone),
                onDone);
    }

    void revokeCredit() {
        consumer.clearCredit();
    }

    /** Whether the consumer receives messages as soon as it has credit. */
    boolean isActive() {
        return consumer.isActive();
    }

    /** Requeues any in-flight deliveries in the inclusive range, as not yet delivered to the application. */
    public void requeueUndelivered(long from, long to) {
        if (consumer.hasAnyInFlight(from, to)) {
            requeue(from, to, RedeliveryCause.UNSEEN);
        }
    }

    /**
     * Requeues or dead-letters any in-flight deliveries in the inclusive range, which the application failed to
     * process.
     */
    public void fail(long from, long to, RedeliveryCause cause) {
        if (consumer.hasAnyInFlight(from, to)) {
            requeue(from, to, cause);
        }
    }

    void activate() {
        if (!isClosed && !isClaimOnly) {
            consumer.activate();
        }
    }

    /**
     * @param hasWaited whether the application has recently had to wait for messages
     * @param overdraft see {@link QueueConsumer#allowOverdraft}
     */
    public void addCredit(long messages, long bytes, boolean hasWaited, int overdraft) {
        backpressure.onConsumerCredit(
                queue(),
                messages,
                bytes,
                hasWaited && !isRateLimited() && !consumer.demand().isRationed());
        if (isRateLimited() && messages > 0 && connection.acceptsPrefetchLimit()) {
            consumer.shrinkWindow(prefetchLimit);
        }
        consumer.allowOverdraft(overdraft, deliveries.nowMs());
        consumer.addCredit(messages, bytes);
    }

    void requestDispatch() {
        refusedGeneration = -1;
        consumer.queue().enqueueConsumer(consumer);
    }

    /** Takes deliveries that the application has settled, or has moved to another session. */
    void takeInFlight(long from, long to, QueueEntryVisitor visitor) {
        int before = consumer.inFlightCount();
        consumer.takeInFlight(from, to, visitor);
        progress.onSettled(before, consumer.inFlightCount(), to);
    }

    /** See {@link RedeliveryHandler#requeueLost}. */
    public void requeueLost(long from, long to) {
        redelivery.requeueLost(
                consumer, from, to, progress, !connection.consumers().hadSeveralInWork());
    }

    /**
     * Requeues what a gateway's client has released. Qpid JMS releases all that it has prefetched after each rollback.
     */
    public void release(long from, long to) {
        fail(
                from,
                to,
                connection.consumers().hasJustRolledBack(deliveries.nowMs())
                        ? RedeliveryCause.UNSEEN
                        : RedeliveryCause.RELEASED);
    }

    void requeue(long from, long to, RedeliveryCause cause) {
        int before = consumer.inFlightCount();
        if (cause == RedeliveryCause.FAILED && claims.countedTo() > 0) {
            redelivery.requeue(consumer, from, Math.min(to, claims.countedTo()), RedeliveryCause.INTERRUPTED);
        }
        redelivery.requeue(consumer, from, to, cause);
        if (cause.isFlagged()) {
            if (connection.isGateway()) {
                connection.consumers().onRolledBack(deliveries.nowMs());
            }
            progress.onSettled(before, consumer.inFlightCount(), to);
        } else if (!connection.isGateway()) {
            // A gateway's client may release what its application has worked on, and must not loop above the rate.
            rates.refund(queue(), before - consumer.inFlightCount());
        }
    }

    /** Flags a message that the client has rolled back, and that is no longer in flight here. */
    void flagRolledBack(long messageNumber) {
        redelivery.flag(queue(), messageNumber);
    }

    void requeueAll(RedeliveryCause cause) {
        requeue(Long.MIN_VALUE, Long.MAX_VALUE, cause);
    }

    /** Handles the client's report that a message expired before it reached the application. */
    public void expire(long deliveryId) {
        expiry.expire(consumer, deliveryId, deliveries.nowMs());
    }

    /** Takes over deliveries from another consumer of the same queue, as far as that consumer still has them. */
    void load(BrokerConsumer from, LongArrayList ids) {
        for (int i = 0; i < ids.size(); i++) {
            long id = ids.getLong(i);
            long ownId = i + 1L;
            from.takeInFlight(id, id, (chunk, index) -> {
                consumer.hold(ownId, chunk, index);
                consumer.onLoaded(from.consumer, id, ownId);
            });
        }
        from.lastLoad = new Load(this, ids.toLongArray());
        // A client loads in the order of priority.
        Arrays.sort(from.lastLoad.ids());
    }

    /**
     * Requeues the last load if it has a delivery that the resuming client claims for this consumer. The client has
     * then missed the response, and its claim locks the message again in its former place.
     */
    void undoLoadOf(long claimedId) {
        if (lastLoad != null && Arrays.binarySearch(lastLoad.ids(), claimedId) >= 0) {
            lastLoad.target().requeueAll(RedeliveryCause.UNSEEN);
            lastLoad = null;
        }
    }

    /**
     * Whether the deliveries were loaded. If so, they may not have reached the application although the consumer is
     * closed.
     */
    boolean isLoaded() {
        return isLoaded;
    }

    /** Whether a resume has reopened it for a closed consumer's deliveries. It gets no others, and is in no quota. */
    boolean isClaimOnly() {
        return isClaimOnly;
    }

    void setClaimOnly(boolean isClaimOnly) {
        this.isClaimOnly = isClaimOnly;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether the consumer is closed and has no unacknowledged deliveries. */
    boolean isClosedAndSettled() {
        return isClosed && consumer.inFlightCount() == 0;
    }

    /**
     * Stops delivery. Messages that reached the application stay locked until the session settles them; the rest are
     * requeued.
     */
    void close(long deliveredTo) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        predecessorWait.onClosed();
        consumer.queue().detach(consumer);
        if (deliveredTo != Long.MAX_VALUE) {
            requeue(deliveredTo + 1, Long.MAX_VALUE, RedeliveryCause.UNSEEN);
        }
        if (subscription != null) {
            subscription.onClosed();
        }
    }

    /** Removes the closed, fully settled consumer from its subscription. */
    void leaveSubscription() {
        if (subscription != null) {
            subscription.leave(consumer);
        }
    }

    @Override
    public int touchForCpuCache() {
        return (int) sinceMs + writer.touchForCpuCache();
    }

    /**
     * After a resume nothing is delivered until the client has reopened the consumer, which resets the delivery ids.
     */
    @Override
    public boolean isWritable() {
        ClientSocket socket = connection.clientSocket();
        return socket != null
                && generation == connection.generation()
                && generation != refusedGeneration
                && socket.isWritable(session.number());
    }

    @Override
    public void recall(long deliveryId) {
        if (connection.clientSocket() != null && generation == connection.generation()) {
            writer.writeRecall(deliveryId);
        }
    }

    @Override
    public IsolationTurn isolationTurn() {
        return connection.consumers().isolationTurn();
    }

    @Override
    public boolean admits(QueueEntryChunk chunk, int index) {
        int length = chunk.length(index);
        if (length <= Protocol.LARGE_FRAME_LENGTH
                || connection.clientSocket().admitsLarge(chunk.number(index), length)) {
            return true;
        }
        refusedGeneration = generation;
        return false;
    }

    @Override
    public void deliver(long firstId, QueueEntryChunk chunk, int from, int count) {
        order.onDelivered(consumer, firstId);
        if (times.needsSample()) {
            times.sample(firstId, connection.totals().nanoTime());
        }
        updatePrefetchLimit(connection.clientSocket());
        writer.write(consumer, subscription, firstId, chunk, from, count);
    }

    void audit(ReferenceCountCheck check) {
        if (!isClosed) {
            check.addConsumer(queue());
        }
        consumer.forEachInFlight(check::addInFlight);
    }
}
