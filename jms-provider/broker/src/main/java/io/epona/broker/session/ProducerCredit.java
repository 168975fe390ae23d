package io.epona.broker.session;

import io.epona.broker.agent.Peer;
import io.epona.broker.agent.Throttle;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.destination.Intake;
import io.epona.broker.destination.Target;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/**
 * Credit-based flow control for the sends of one session, in bytes. Credit is returned as the broker processes
 * messages. Event loop only.
 */
final class ProducerCredit implements Throttle.Waiter, Pace.Producer {
    private final OutgoingFrames frames;
    private final Throttle throttle;
    private final Pace pace;
    private final int session;
    private final Consumer<Consumer<Peer>> client;
    private final long fullWindow;
    private long credit;
    private long toReturn;
    /** The current window. It is below the full window while topic backpressure limits the producer. */
    private long window;

    private long limitedNs;
    /** Credit for messages sent to a destination that is over its limits; returned when the destination has room. */
    private long heldBack;

    /** @param client writes to the client's socket, if there is one */
    ProducerCredit(Service service, int session, Consumer<Consumer<Peer>> client) {
        this.frames = service.frames();
        this.throttle = service.throttle();
        this.pace = service.pace();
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
            throw new ViolationException(ErrorCode.CREDIT_EXCEEDED, "send without credit: session=" + session);
        }
        credit -= bytes;
    }

    /** Returns the credit of a processed message. */
    void giveBack(long bytes) {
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
    void giveBack(int bytes, Target target) {
        Intake intake = target == null ? null : target.intake();
        if (intake != null && !intake.isOpen()) {
            if (heldBack == 0) {
                intake.await(this::giveBackHeld);
            }
            heldBack += bytes;
            return;
        }
        toReturn += bytes;
        if (isDue() && !throttle.mustWait(this) && !mustFollow(target, bytes)) {
            grantCredit();
        }
    }

    private void giveBackHeld() {
        long bytes = heldBack;
        heldBack = 0;
        giveBack(bytes);
    }

    private boolean isDue() {
        return toReturn - fullWindow + window >= window / 4;
    }

    /** Whether the subscribers of the target topic are lagging. */
    private boolean mustFollow(Target target, int length) {
        return target != null && !target.isQueue() && pace.mustWait(this, target, length);
    }

    @Override
    public void limit(long bytes, long nowNs) {
        window = Math.min(fullWindow, bytes);
        limitedNs = nowNs;
    }

    @Override
    public void endCaution(long sinceNs) {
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
        pace.forget(this);
    }
}
