package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.wire.Demand;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The receive path of a session: buffers deliveries from the broker, passes them to the application, replenishes credit
 * and acknowledges. Any thread; each method says whether it takes the session lock or expects it held.
 */
public final class SessionReceiver implements ConsumerFrameHandler {
    /** The batch size of DUPS_OK acknowledgements. */
    private static final int LAZY_BATCH_COUNT = 64;

    private final int sessionNumber;
    private final EponaUri uri;
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final ConsumerOpener opener;
    private final AcknowledgementBatcher acknowledgements;
    private final RequestsAwaitingResponse requests;
    private final RecallResponder recalls;
    private final BrokerPoller poller;
    private final ConsumerLifecycle lifecycle;
    private final ConsumerRollbackHandler rollbackHandler;
    private final PrefetchReturner returner;
    private final AckTimeoutEnforcer ackTimeouts;
    private int lazyCount;

    public SessionReceiver(
            int sessionNumber,
            EponaUri uri,
            FrameWriter writer,
            SessionLink link,
            SessionTransport transport,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            ConsumerOpener opener,
            AcknowledgementBatcher acknowledgements,
            RequestsAwaitingResponse requests) {
        this.sessionNumber = sessionNumber;
        this.uri = uri;
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.transport = transport;
        this.consumers = consumers;
        this.flow = flow;
        this.opener = opener;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.returner = new PrefetchReturner(writer, lock, transport, consumers, flow, requests, acknowledgements);
        this.recalls = new RecallResponder(writer, lock, transport, returner, flow, requests, acknowledgements);
        this.poller = new BrokerPoller(link, transport, flow, requests, returner, recalls);
        this.lifecycle = new ConsumerLifecycle(
                uri, link, transport, this, consumers, opener, returner, acknowledgements, requests);
        this.rollbackHandler = new ConsumerRollbackHandler(
                sessionNumber, lock, consumers, flow, returner, acknowledgements, lifecycle);
        this.ackTimeouts = new AckTimeoutEnforcer(writer, link, transport, consumers, flow, requests, returner);
        opener.beforeReopen(ackTimeouts::beforeReopen);
    }

    public ConsumerLifecycle lifecycle() {
        return lifecycle;
    }

    public BrokerPoller poller() {
        return poller;
    }

    /** Whether a rollback has yet to be answered. Lock held. */
    public boolean isRecovering() {
        return flow.isRecovering();
    }

    public ConsumerRollbackHandler rollbackHandler() {
        return rollbackHandler;
    }

    @Override
    public int session() {
        return sessionNumber;
    }

    /** Starts or stops delivery to the application. Takes the lock. */
    public void setStarted(boolean isStarted) {
        lock.lock();
        try {
            flow.setStarted(isStarted);
            if (isStarted) {
                consumers.all().forEach(flow::grant);
                wakeConsumers();
            }
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }

    /** Wakes listeners and receivers, since messages that were withheld may be deliverable now. Lock held. */
    public void wakeConsumers() {
        assert lock.isHeld();
        consumers.all().forEach(ClientConsumer::arrived);
        lock.signalArrival();
    }

    /** Whether delivery to the application is started. Lock held. */
    public boolean isStarted() {
        assert lock.isHeld();
        return flow.isStarted();
    }

    /**
     * Takes the next delivery for the application; null if there is none now. Lock held.
     *
     * @param mayFetch false if the caller will not wait for a message that is fetched on demand
     * @throws JMSException if the connection or this consumer has failed permanently
     */
    public InboundDelivery next(ClientConsumer consumer, boolean mayFetch) throws JMSException {
        assert lock.isHeld();
        link.checkAlive();
        if (consumer.failure() != null) {
            throw consumer.failure().toException();
        }
        onDemand(consumer);
        returner.returnIfGuarded(consumer);
        if (flow.mayDeliver(consumer)) {
            if (consumer.deliveries().hasPrefetched()) {
                onReceiving(consumer);
                InboundDelivery delivery = take(consumer);
                flow.replenish(consumer);
                return delivery;
            }
            consumer.prefetch().onEmpty();
            consumer.reach(ClientConsumer.Search.BEGUN);
            if (mayFetch) {
                flow.request(consumer);
            }
            flow.reportStarved(consumer);
            recalls.report(consumer, Demand.EMPTY);
        }
        endBatch();
        return null;
    }

    /** Notes that the application is ready for a message. Lock held. */
    public void onDemand(ClientConsumer consumer) {
        flow.onDemand(consumer);
    }

    /** Notes that the application has found no message, and has nothing else to do. Lock held. */
    public void onWaiting(ClientConsumer consumer) {
        recalls.report(consumer, Demand.WAITING);
    }

    /**
     * Takes back a reported demand, because the application has got a redelivery from another shard. If that crashes
     * it, this shard would otherwise count the suspect that it has sent meanwhile. Lock held.
     */
    public void withdrawDemand(ClientConsumer consumer) {
        recalls.withdrawDemand(consumer);
    }

    /**
     * Defers recalls while the application prepares to take the next delivery. Two consumers that are slow at that
     * would otherwise take it from each other for ever. Takes the lock.
     */
    public void setClaimed(ClientConsumer consumer, boolean isClaimed) {
        lock.lock();
        try {
            recalls.setClaimed(consumer, isClaimed);
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private void onReceiving(ClientConsumer consumer) {
        lock.onReceiving();
        if (!consumer.hasUnacknowledged()) {
            lock.onNewWork();
        }
    }

    /**
     * Returns a run of the deliveries behind the one that {@link #next} has just returned. It stops short of the next
     * grant of credit, which it would delay. Lock held.
     */
    public DeliveryRun beginRun(ClientConsumer consumer, int maxCount) {
        assert lock.isHeld();
        PrefetchCredit credit = consumer.prefetch();
        return consumer.deliveries()
                .beginRun(Math.min(maxCount, credit.messagesBeforeGrant()), credit.bytesBeforeGrant());
    }

    /** Takes the first prefetched delivery, which must exist, such as one that a run has claimed. Lock held. */
    public InboundDelivery take(ClientConsumer consumer) {
        assert lock.isHeld();
        InboundDelivery delivery = consumers.deliverNext(consumer);
        consumer.prefetch().onTaken(delivery);
        consumer.endSearch();
        return delivery;
    }

    /** Removes deliveries that have moved to another session. Lock held. */
    void moveAway(ClientConsumer source, List<InboundDelivery> moved) {
        assert lock.isHeld();
        source.deliveries().moveAway(moved);
        moved.forEach(source.prefetch()::use);
        source.endSearch();
        flow.replenish(source);
    }

    /** Adopts deliveries from another session; does nothing if this one was closed meanwhile. Takes the lock. */
    void adoptLoad(ServerSessionTransferRequest serverSessionTransferRequest, Consumer<ClientConsumer> onLoaded) {
        lock.lock();
        try {
            if (!transport.isOpen(session())) {
                return;
            }
            ClientConsumer loaded = ClientConsumer.loaded(
                    serverSessionTransferRequest.consumer(),
                    this,
                    serverSessionTransferRequest.source().spec(),
                    new PrefetchCredit(uri),
                    consumers.waiting(),
                    serverSessionTransferRequest.chosen());
            consumers.add(loaded);
            transport.add(loaded);
            onLoaded.accept(loaded);
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }

    /** Whether any loaded message has yet to be delivered to the application. Lock held. */
    public boolean hasLoaded() {
        assert lock.isHeld();
        return consumers.all().stream().anyMatch(each -> each.isLoaded() && hasLoaded(each));
    }

    /** Whether this load has messages yet to be delivered to the application. Lock held. */
    public boolean hasLoaded(ClientConsumer loaded) {
        assert lock.isHeld();
        return loaded.deliveries().hasPrefetched();
    }

    /**
     * Takes the next loaded delivery; null if it cannot be delivered yet. Lock held.
     *
     * @throws JMSException if the connection has failed permanently
     */
    public InboundDelivery nextLoaded(ClientConsumer loaded) throws JMSException {
        assert lock.isHeld();
        link.checkAlive();
        onReceiving(loaded);
        return flow.mayDeliverLoaded(loaded) ? consumers.deliverNext(loaded) : null;
    }

    /** Flushes the batched DUPS_OK acknowledgements, since no more may follow for a while. Lock held. */
    public void endBatch() {
        assert lock.isHeld();
        if (lazyCount > 0) {
            schedule();
        }
    }

    /** Whether the consumer or its session has failed permanently. Lock held. */
    public boolean hasFailed(ClientConsumer consumer) {
        assert lock.isHeld();
        return consumer.failure() != null || link.hasFailed();
    }

    /**
     * Reports to the broker that the delivery just taken has expired and is withheld from the application. The broker
     * treats it like any expired message. Lock held.
     */
    public void expire(ClientConsumer consumer, InboundDelivery delivery) {
        assert lock.isHeld();
        consumer.deliveries().expire(delivery);
        writer.expired(consumer.number(), delivery.id());
    }

    /** Acknowledges a delivery without waiting; does nothing if it was requeued. Lock held. */
    public void acknowledge(ClientConsumer consumer, InboundDelivery delivery) {
        assert lock.isHeld();
        consumers.acknowledge(consumer, delivery.id());
        schedule();
    }

    /**
     * Makes the broker keep a message group with this consumer, although its messages are acknowledged. It replaces the
     * former one, and reaches the broker before any acknowledgement that is marked from now on. Lock held.
     *
     * @param groupHash the {@link io.epona.protocol.GroupHash}; 0 for no group
     */
    public void keepGroup(ClientConsumer consumer, long groupHash) {
        assert lock.isHeld();
        if (groupHash != 0 || consumer.keptGroup() != 0) {
            acknowledgements.keepGroup(consumer, groupHash);
            schedule();
        }
    }

    /** Like {@link #acknowledge}, but in batches. Lock held. */
    public void acknowledgeLazily(ClientConsumer consumer, InboundDelivery delivery) {
        assert lock.isHeld();
        consumers.acknowledge(consumer, delivery.id());
        if (++lazyCount >= LAZY_BATCH_COUNT) {
            schedule();
        }
    }

    /**
     * How many acknowledgements can wait for the next holder of the lock without reaching the broker later. A pending
     * flush is such a holder. Lock held.
     *
     * @param isLazy whether they are for {@link #acknowledgeLazily}
     */
    public int deferrableAcknowledgements(boolean isLazy) {
        assert lock.isHeld();
        if (acknowledgements.isScheduled()) {
            return Integer.MAX_VALUE;
        }
        return isLazy ? LAZY_BATCH_COUNT - 1 - lazyCount : 0;
    }

    private void schedule() {
        lazyCount = 0;
        acknowledgements.schedule();
    }

    /** Acknowledges everything that the application has received, without waiting. Lock held. */
    public void acknowledgeDelivered() {
        assert lock.isHeld();
        consumers.acknowledgeDelivered();
        // Written at once: the next call could extend an unsent range over prefetched messages of a lower priority.
        acknowledgements.write();
    }

    /** Acknowledges only this delivery, without waiting; does nothing if it was requeued. Lock held. */
    public void acknowledgeOnly(ClientConsumer consumer, InboundDelivery delivery) {
        assert lock.isHeld();
        if (consumer.deliveries().acknowledgeAlone(delivery.id())) {
            acknowledgements.writeOnly(consumer, delivery.id());
        }
    }

    // Called by the event loop; these methods take the lock

    @Override
    public void onDeliveries(DeliveryCollector collector, int from, int to) {
        lock.lock();
        try {
            for (int i = from; i < to; i++) {
                ClientConsumer consumer = collector.consumer(i);
                DeliveryBatch batch = consumer.deliveries().withoutVoided(collector.batch(i));
                if (batch != null) {
                    onBatch(consumer, batch);
                }
            }
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public byte[] takeCached(ClientConsumer consumer, long messageNumber) {
        lock.lock();
        try {
            return consumer.deliveries().cache().take(messageNumber);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isReceiving(ClientConsumer consumer) {
        lock.lock();
        try {
            return consumer.isOpenOnLink() && !consumer.isClosing() && !requests.isSealed();
        } finally {
            lock.unlock();
        }
    }

    private void onBatch(ClientConsumer consumer, DeliveryBatch batch) {
        if (flow.isRecovering() || consumer.isClosing() || !consumer.isOpenOnLink()) {
            consumer.deliveries().skip(batch);
            flow.cache(consumer, batch.remaining());
            return;
        }
        consumer.deliveries().add(batch);
        consumer.on(FetchEvent.DELIVERY);
        if (batch.hasGroups()) {
            consumer.prefetch().expectGroups();
        }
        consumer.arrived();
    }

    @Override
    public void onOpened(
            int request, ClientConsumer consumer, Set<Long> refused, boolean hasHoldEnded, boolean mayCloseEarly) {
        lock.lock();
        try {
            opener.onRefused(consumer, refused);
            if (hasHoldEnded) {
                returner.returnAll(consumer, ReturnCause.HOLD_ENDED);
                opener.onHoldEnded(consumer);
            }
            returner.onReopened(consumer);
            consumer.setMayCloseEarly(mayCloseEarly);
            requests.complete(request, null);
            // A transaction may have thousands of closed consumers, so only the end of a resume visits them all.
            if (consumer.isReopened() && opener.hasAllResponses()) {
                lifecycle.forgetSettled();
            } else {
                lifecycle.forgetIfSettled(consumer);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onHeldRefused(ClientConsumer consumer, Set<Long> refused) {
        lock.lock();
        try {
            opener.onRefused(consumer, refused);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onPrefetchLimit(ClientConsumer consumer, long messages) {
        lock.lock();
        try {
            consumer.prefetch().limit(messages);
            flow.replenish(consumer);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onCheckAckTimeout(ClientConsumer consumer, long timeoutMs, boolean hasBranchTimedOut) {
        lock.lock();
        try {
            if (ackTimeouts.mayCheck(consumer)) {
                // Batched DUPS_OK acknowledgements would keep their messages, and their groups, with a hung listener.
                acknowledgements.write();
                ackTimeouts.check(consumer, timeoutMs, hasBranchTimedOut);
                lifecycle.forgetIfSettled(consumer);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onRecall(ClientConsumer consumer, long deliveryId) {
        lock.lock();
        try {
            recalls.onRecall(consumer, deliveryId);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void onRecallBatch(ClientConsumer consumer, long starvedMs) {
        lock.lock();
        try {
            if (ackTimeouts.mayCheck(consumer)) {
                acknowledgements.write();
                ackTimeouts.recallBatch(consumer, starvedMs);
                lifecycle.forgetIfSettled(consumer);
            }
        } finally {
            lock.unlock();
        }
    }

    public void onAcknowledgeConfirmed(long sequence) {
        lock.lock();
        try {
            acknowledgements.confirmTo(sequence, this::onConfirmed);
            lock.signalResponse();
        } finally {
            lock.unlock();
        }
    }

    private void onConfirmed(ClientConsumer consumer) {
        flow.replenish(consumer);
        lifecycle.forgetIfSettled(consumer);
    }
}
