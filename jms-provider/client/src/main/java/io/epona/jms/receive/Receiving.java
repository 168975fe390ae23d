package io.epona.jms.receive;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.session.CloseLimit;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.WaitTimeouts;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** What the consumers of a session do. Any thread; methods that block say so and take the lock themselves. */
public final class Receiving implements ConsumerEvents {
    /** DUPS_OK acknowledgements gather up to this number. */
    private static final int LAZY_BATCH_COUNT = 64;
    /** With more acknowledgements unconfirmed no credit is granted: all of them must be named on a resume. */
    private static final int UNCONFIRMED_LIMIT = Protocol.MAX_IN_FLIGHT / 2;

    private final SessionContext context;
    private final SessionMonitor monitor;
    private final SessionLink link;
    private final EponaUri uri;
    private final Consumers consumers;
    private final ConsumerFlow flow;
    private final ConsumerOpening opening;
    private final Acknowledgements acknowledgements;
    private final SessionRequests requests;
    private final Refetch refetch;
    private final ConsumerLifecycle lifecycle;
    private final ConsumerRecovery recovery;
    private int lazyCount;

    public Receiving(
            SessionContext context,
            SessionLink link,
            Consumers consumers,
            ConsumerFlow flow,
            ConsumerOpening opening,
            Acknowledgements acknowledgements,
            SessionRequests requests) {
        this.context = context;
        this.monitor = context.monitor();
        this.link = link;
        this.uri = context.uri();
        this.consumers = consumers;
        this.flow = flow;
        this.opening = opening;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.refetch = new Refetch(context, consumers, flow, requests);
        this.lifecycle = new ConsumerLifecycle(context, link, this, consumers, opening, acknowledgements, requests);
        this.recovery = new ConsumerRecovery(context, consumers, flow, acknowledgements, lifecycle);
    }

    public ConsumerLifecycle lifecycle() {
        return lifecycle;
    }

    public ConsumerRecovery recovery() {
        return recovery;
    }

    @Override
    public int session() {
        return context.number();
    }

    /** Lets messages be shown to the application, or not. Takes the lock. */
    public void setStarted(boolean isStarted) {
        monitor.lock();
        try {
            flow.setStarted(isStarted);
            if (isStarted) {
                offer();
            }
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /** Has listeners and receivers look for messages: there may be some that they were not to see until now. Lock held. */
    public void offer() {
        assert monitor.isHeld();
        consumers.all().forEach(ClientConsumer::arrived);
        monitor.signalArrival();
    }

    /** Whether messages may be shown to the application. Lock held. */
    public boolean isStarted() {
        assert monitor.isHeld();
        return flow.isStarted();
    }

    /**
     * Shows the next message to the application; null if there is none now. Lock held.
     *
     * @param mayFetch false if the caller will not wait for a message that is fetched on demand
     * @throws JMSException if the connection, or this consumer, has failed for good
     */
    public Delivery next(ClientConsumer consumer, boolean mayFetch) throws JMSException {
        assert monitor.isHeld();
        monitor.checkAlive();
        if (consumer.failure() != null) {
            throw consumer.failure().toException();
        }
        refetch.beginIfFenced(consumer);
        Delivery delivery = null;
        if (flow.mayShow(consumer)) {
            delivery = consumer.deliveries().show();
            if (delivery != null) {
                consumer.prefetch().use(delivery);
                replenish(consumer);
                return delivery;
            }
            if (mayFetch) {
                consumer.prefetch().ask(consumer.number(), context.writer());
            }
            consumer.prefetch().starve(consumer, context.writer());
        }
        endBatch();
        return delivery;
    }

    /**
     * A receiver gives up: has the broker send what there is for it at this time, if that may not be here yet. To be followed
     * by {@link #next}. Blocks for a round trip, as long as there is a link and the broker is responsive. Lock held.
     *
     * @param hasNotWaited whether the receiver has left the broker no time
     */
    public void lookLast(ClientConsumer consumer, boolean hasNotWaited) throws JMSException {
        assert monitor.isHeld();
        if (refetch.await() && flow.mayShow(consumer)) {
            consumer.prefetch().ask(consumer.number(), context.writer());
        }
        if (!hasNotWaited && !consumer.prefetch().isNone()
                || !flow.mayShow(consumer)
                || !context.phase().isLinked()
                || link.protocolVersion() < Protocol.HOLD_VERSION) {
            return;
        }
        consumer.prefetch().starve(consumer, context.writer());
        boolean endsCredit = consumer.prefetch().isNone();
        SessionRequests.Request request =
                requests.begin(number -> Frames.look(number, consumer.number(), endsCredit), () -> {
                    if (endsCredit) {
                        consumer.prefetch().onEnded();
                        // If the response is late, another receive may be waiting, and needs new credit.
                        monitor.signalArrival();
                    }
                });
        CloseLimit limit = link.closeLimit();
        if (monitor.awaitAnswer(() -> request.isAnswered() || !context.phase().isLinked() || monitor.isOver(), limit)) {
            return;
        } else if (limit.hasRequestTimedOut()) {
            // Such as a deposed leader, which still sends heartbeats: null would wrongly say that the queue is empty.
            throw JmsErrors.of(
                    ErrorCode.OUTCOME_UNKNOWN, "no answer in time: look for messages waitedMs=" + limit.elapsedMs());
        }
        WaitTimeouts.warn("lookForMessages", limit.elapsedMs());
    }

    /** These deliveries are another session's from now on. Lock held. */
    void moveAway(ClientConsumer source, List<Delivery> moved) {
        assert monitor.isHeld();
        source.deliveries().moveAway(moved);
        moved.forEach(source.prefetch()::use);
        if (!source.isClosing()) {
            replenish(source);
        }
    }

    /** What was another session's is this one's from now on; nothing if this one was closed meanwhile. Takes the lock. */
    void take(Load load, Consumer<ClientConsumer> onLoaded) {
        monitor.lock();
        try {
            if (!link.isOpen(session())) {
                return;
            }
            ClientConsumer loaded = ClientConsumer.loaded(
                    load.consumer(),
                    this,
                    load.source().source(),
                    new Prefetch(uri),
                    consumers.waiting(),
                    load.chosen());
            consumers.add(loaded);
            link.add(loaded);
            onLoaded.accept(loaded);
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /** Whether the application has yet to see something that was loaded. Lock held. */
    public boolean hasLoaded() {
        assert monitor.isHeld();
        return consumers.all().stream().anyMatch(each -> each.isLoaded() && hasLoaded(each));
    }

    /** Whether the application has yet to see some of what was loaded. Lock held. */
    public boolean hasLoaded(ClientConsumer loaded) {
        assert monitor.isHeld();
        return loaded.deliveries().hasWaiting();
    }

    /**
     * Shows the next message of what was loaded; null if it has to wait. Lock held.
     *
     * @throws JMSException if the connection has failed for good
     */
    public Delivery nextLoaded(ClientConsumer loaded) throws JMSException {
        assert monitor.isHeld();
        monitor.checkAlive();
        return flow.mayShowLoaded(loaded) ? loaded.deliveries().show() : null;
    }

    /** What was acknowledged lazily is acknowledged now: nothing more may come for a while. Lock held. */
    public void endBatch() {
        assert monitor.isHeld();
        if (lazyCount > 0) {
            schedule();
        }
    }

    /** Whether the consumer was lost for good while its connection lives. Lock held. */
    public boolean hasFailed(ClientConsumer consumer) {
        assert monitor.isHeld();
        return consumer.failure() != null;
    }

    private void replenish(ClientConsumer consumer) {
        if (consumer.deliveries().unconfirmedCount() <= UNCONFIRMED_LIMIT) {
            consumer.prefetch().replenish(consumer.number(), context.writer());
        }
    }

    /**
     * The delivery that was shown last has expired, and the application is not to see it: says so to the broker, which does
     * with it what it does with any message that expires. Lock held.
     */
    public void expire(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        consumer.deliveries().expire(delivery);
        context.writer().expired(consumer.number(), delivery.id());
    }

    /** Acknowledges a delivery, without waiting; nothing if it was given back. Lock held. */
    public void acknowledge(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        consumers.acknowledge(consumer, delivery.id());
        schedule();
    }

    /** As {@link #acknowledge}, many at once. Lock held. */
    public void acknowledgeLazily(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        consumers.acknowledge(consumer, delivery.id());
        if (++lazyCount >= LAZY_BATCH_COUNT) {
            schedule();
        }
    }

    private void schedule() {
        lazyCount = 0;
        acknowledgements.schedule();
    }

    /** Acknowledges one delivery alone, without waiting; nothing if it was given back. Lock held. */
    public void acknowledgeOnly(ClientConsumer consumer, Delivery delivery) {
        assert monitor.isHeld();
        if (consumer.deliveries().acknowledgeAlone(delivery.id())) {
            acknowledgements.writeOnly(consumer, delivery.id());
        }
    }

    // Events of the event loop, which take the lock

    @Override
    public void onDeliveries(Arrivals arrivals, int from, int to) {
        monitor.lock();
        try {
            for (int i = from; i < to; i++) {
                onDelivery(arrivals.consumer(i), arrivals.delivery(i));
            }
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    private void onDelivery(ClientConsumer consumer, Delivery delivery) {
        if (flow.isRecovering() || consumer.isClosing() || !consumer.isOpenOnLink()) {
            consumer.deliveries().skip(delivery);
            return;
        }
        if (link.protocolVersion() < Protocol.HOLD_VERSION) {
            delivery.ignorePriority();
        }
        consumer.deliveries().add(delivery);
        if (delivery.isInGroup()) {
            consumer.prefetch().expectGroups();
        }
        consumer.arrived();
    }

    @Override
    public void onOpened(int request, ClientConsumer consumer, Set<Long> refused, boolean hasHoldEnded) {
        monitor.lock();
        try {
            opening.onRefused(consumer, refused);
            if (hasHoldEnded) {
                // Somebody may have seen what the application has not: it comes again, and says so.
                consumers.giveBackWaiting(consumer);
            }
            requests.answer(request, null);
            lifecycle.forgetSettled();
        } finally {
            monitor.unlock();
        }
    }

    @Override
    public void onHeldRefused(ClientConsumer consumer, Set<Long> refused) {
        monitor.lock();
        try {
            opening.onRefused(consumer, refused);
        } finally {
            monitor.unlock();
        }
    }

    public void onAcknowledgeConfirmed(long sequence) {
        monitor.lock();
        try {
            acknowledgements.confirmTo(sequence, this::onConfirmed);
            monitor.signalAnswer();
        } finally {
            monitor.unlock();
        }
    }

    private void onConfirmed(ClientConsumer consumer) {
        replenish(consumer);
        lifecycle.forgetIfSettled(consumer);
    }
}
