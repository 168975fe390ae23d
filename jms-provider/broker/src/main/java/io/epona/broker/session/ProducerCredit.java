package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.flow.CreditedProducer;
import io.epona.broker.flow.DeliveryPriority;
import io.epona.broker.flow.IngestRateLimit;
import io.epona.broker.flow.TopicBackpressure;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.runtime.ProducerThrottle;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Credit-based flow control for the sends of one session, in bytes. Credit is returned as the broker processes
 * messages. Event loop only.
 */
final class ProducerCredit implements ProducerThrottle.Waiter, CreditedProducer {
    /** A limited window doubles at this interval. Restoring it at once would let in a burst that delays all consumers. */
    private static final long GROWTH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_GROWN_WINDOW = 64 * 1024;

    /** The window for unconfirmed sends while consumers are starved. Nothing else limits them, so it is all queueing delay. */
    private static final long OVERLOAD_WINDOW = 256 * 1024;

    private final BrokerEventLoop loop;
    private final BrokerFrameEncoder frames;
    private final ProducerThrottle throttle;
    private final TopicBackpressure topicBackpressure;
    private final DeliveryPriority deliveryPriority;
    private final IngestRateLimit ingestRate;
    private final int session;
    private final Consumer<Consumer<ClientSocket>> client;
    private final long fullWindow;
    private long credit;
    private long toReturn;
    /** The current window. It is below the full window while backpressure limits the producer. */
    private long window;

    private long limitedNs;
    /** Credit for messages sent to a destination that is over its limits; returned when the destination has room. */
    private long heldBack;

    /** The destination of the last send, null if there was none, and the size of the last message. */
    private SendDestination lastTarget;

    private int lastLength;

    /** @param client writes to the client's socket, if there is one */
    ProducerCredit(BrokerSessionDependencies service, int session, Consumer<Consumer<ClientSocket>> client) {
        this.loop = service.loop();
        this.frames = service.frames();
        this.throttle = service.throttle();
        this.topicBackpressure = service.topicBackpressure();
        this.deliveryPriority = service.deliveryPriority();
        this.ingestRate = service.ingestRate();
        this.session = session;
        this.client = client;
        this.fullWindow = service.settings().limits().producerWindow();
    }

    /** Resets the window when the session opens, and returns the initial credit. */
    long begin() {
        release();
        credit = fullWindow;
        window = fullWindow;
        toReturn = 0;
        heldBack = 0;
        return credit;
    }

    /** Whether the client may send a message after this many more bytes. */
    boolean covers(int bytes) {
        return credit > bytes;
    }

    /** Charges an incoming message. */
    void use(int bytes) {
        if (credit <= 0) {
            throw new ProtocolViolationException(ErrorCode.CREDIT_EXCEEDED, "send without credit: session=" + session);
        }
        credit -= bytes;
        lastLength = bytes;
        ingestRate.onMessage();
    }

    /** Notes the destination that the session now sends to. */
    void setTarget(SendDestination target) {
        lastTarget = target;
    }

    /** Returns the credit of a processed message. */
    void replenish(long bytes) {
        toReturn += bytes;
        if (isDue() && !mustWait()) {
            grantCredit();
        }
    }

    /**
     * Returns the credit of a processed message whose sender does not wait for a confirmation.
     *
     * @param target null if the message has no destination
     */
    void replenish(int bytes, SendDestination target) {
        DestinationSendGate intake = target == null ? null : target.sendGate();
        if (intake != null && !intake.isOpen()) {
            if (heldBack == 0) {
                intake.await(this::replenishWithheld);
            }
            heldBack += bytes;
            return;
        }
        toReturn += bytes;
        if (!isDue() || mustWaitForSubscribers(target, bytes)) {
            return;
        } else if (!mustWait()) {
            grantCredit();
        } else if (deliveryPriority.isHolding(this)) {
            limit(Math.min(window, OVERLOAD_WINDOW), loop.nanoTime());
        }
    }

    private void replenishWithheld() {
        long bytes = heldBack;
        heldBack = 0;
        replenish(bytes);
    }

    private boolean isDue() {
        return toReturn - fullWindow + window >= window / 4;
    }

    private boolean mustWait() {
        return throttle.mustWait(this)
                || ingestRate.mustWait(this)
                || lastTarget != null && deliveryPriority.mustWait(this, lastTarget, window / 4 / lastLength + 1);
    }

    /** Whether the subscribers of the target topic are lagging. */
    private boolean mustWaitForSubscribers(SendDestination target, int length) {
        return target != null && !target.isQueue() && topicBackpressure.mustWait(this, target, length);
    }

    @Override
    public void limit(long bytes, long nowNs) {
        window = Math.min(fullWindow, bytes);
        limitedNs = nowNs;
    }

    /** Grants the client the returned credit, as far as the window allows. */
    @Override
    public void grantCredit() {
        if (window < fullWindow && loop.nanoTime() - limitedNs >= GROWTH_INTERVAL_NS) {
            limit(Math.max(2 * window, MIN_GROWN_WINDOW), loop.nanoTime());
        }
        grant(toReturn - fullWindow + window);
    }

    @Override
    public void grantIncrement() {
        if (!throttle.mustWait(this)) {
            grant(Math.min(window / 4, toReturn - fullWindow + window));
            replenish(0);
        }
    }

    private void grant(long bytes) {
        if (bytes > 0) {
            toReturn -= bytes;
            credit += bytes;
            client.accept(peer -> frames.producerCredit(peer, session, bytes));
        }
    }

    /** Stops waiting for credit. */
    void release() {
        throttle.forget(this);
        topicBackpressure.forget(this);
        deliveryPriority.forget(this);
        ingestRate.forget(this);
    }
}
