package io.epona.broker.session;

import io.epona.broker.agent.Peer;
import io.epona.broker.agent.Throttle;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.destination.Intake;
import io.epona.broker.destination.Target;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/** How much the client of a session may send: it gets credit back for what the broker has dealt with. Event loop only. */
final class ProducerCredit implements Throttle.Waiter, Pace.Producer {
    private final OutgoingFrames frames;
    private final Throttle throttle;
    private final Pace pace;
    private final int session;
    private final Consumer<Consumer<Peer>> client;
    private final long fullWindow;
    private long credit;
    private long toReturn;
    /** How much the client may have now: less than the broker has room for while it is too quick for others. */
    private long window;

    private long limitedNs;
    /** Credit for messages that went to a destination beyond its limits: it comes back when there is room. */
    private long heldBack;

    /** @param client writes to its socket, if there is one */
    ProducerCredit(Service service, int session, Consumer<Consumer<Peer>> client) {
        this.frames = service.frames();
        this.throttle = service.throttle();
        this.pace = service.pace();
        this.session = session;
        this.client = client;
        this.fullWindow = service.settings().limits().producerWindow();
    }

    /** The client begins anew; returns its credit. */
    long begin() {
        release();
        credit = fullWindow;
        window = fullWindow;
        toReturn = 0;
        heldBack = 0;
        return credit;
    }

    /** A message has come. */
    void use(int bytes) {
        if (credit <= 0) {
            throw new ViolationException(ErrorCode.CREDIT_EXCEEDED, "send without credit: session=" + session);
        }
        credit -= bytes;
    }

    /** A message is dealt with. */
    void giveBack(long bytes) {
        toReturn += bytes;
        if (isDue() && !throttle.mustWait(this)) {
            grantCredit();
        }
    }

    /**
     * A message is dealt with whose sender goes on without waiting.
     *
     * @param target null if it went nowhere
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

    /** Whether the subscribers of the topic that it has sent to do not keep up. */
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

    /** Lets the client send as much more as the broker has dealt with, as far as its window allows. */
    @Override
    public void grantCredit() {
        long bytes = toReturn - fullWindow + window;
        if (bytes > 0) {
            toReturn -= bytes;
            credit += bytes;
            client.accept(peer -> frames.producerCredit(peer, session, bytes));
        }
    }

    /** Nobody waits for more. */
    void release() {
        throttle.forget(this);
        pace.forget(this);
    }
}
