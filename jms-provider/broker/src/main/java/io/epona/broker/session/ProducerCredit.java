package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.runtime.ProducerThrottle;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/**
 * Credit-based flow control for the sends of one session, in bytes. Credit is returned as the broker processes
 * messages. Event loop only.
 */
final class ProducerCredit implements ProducerThrottle.Waiter, TopicBackpressure.Producer {
    private final BrokerFrameEncoder frames;
    private final ProducerThrottle throttle;
    private final TopicBackpressure topicBackpressure;
    private final int session;
    private final Consumer<Consumer<ClientSocket>> client;
    private final long fullWindow;
    private long credit;
    private long toReturn;
    /** The current window. It is below the full window while topic backpressure limits the producer. */
    private long window;

    private long limitedNs;
    /** Credit for messages sent to a destination that is over its limits; returned when the destination has room. */
    private long heldBack;

    /** @param client writes to the client's socket, if there is one */
    ProducerCredit(BrokerSessionDependencies service, int session, Consumer<Consumer<ClientSocket>> client) {
        this.frames = service.frames();
        this.throttle = service.throttle();
        this.topicBackpressure = service.topicBackpressure();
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

    /** Charges an incoming message. */
    void use(int bytes) {
        if (credit <= 0) {
            throw new ProtocolViolationException(ErrorCode.CREDIT_EXCEEDED, "send without credit: session=" + session);
        }
        credit -= bytes;
    }

    /** Returns the credit of a processed message. */
    void replenish(long bytes) {
        toReturn += bytes;
        if (isDue() && !throttle.mustWait(this)) {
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
        if (isDue() && !throttle.mustWait(this) && !mustWaitForSubscribers(target, bytes)) {
            grantCredit();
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

    /** Whether the subscribers of the target topic are lagging. */
    private boolean mustWaitForSubscribers(SendDestination target, int length) {
        return target != null && !target.isQueue() && topicBackpressure.mustWait(this, target, length);
    }

    @Override
    public void limit(long bytes, long nowNs) {
        window = Math.min(fullWindow, bytes);
        limitedNs = nowNs;
    }

    @Override
    public void restoreWindow(long sinceNs) {
        if (limitedNs - sinceNs < 0) {
            window = fullWindow;
        }
    }

    /** Grants the client the returned credit, as far as the window allows. */
    @Override
    public void grantCredit() {
        long bytes = toReturn - fullWindow + window;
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
    }
}
