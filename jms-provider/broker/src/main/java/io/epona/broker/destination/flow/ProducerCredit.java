package io.epona.broker.destination.flow;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.security.quota.SessionSendRate;
import io.epona.protocol.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The credit of one session, in bytes. Event loop only.
 *
 * <p>Grants keep {@code credit + processing <= window}. A {@link Bottleneck} withholds a message's credit by shrinking
 * the window, so the credit of the session's other messages keeps circulating in what is left. A quota on the send rate
 * caps {@code credit} itself, whatever the window.
 */
public final class ProducerCredit implements ProducerThrottle.Waiter {
    /**
     * A shrunken window doubles at this interval. Restoring it at once would let in a burst that delays all consumers.
     */
    private static final long GROWTH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_GROWN_WINDOW = 64 * 1024;

    /**
     * Credit is granted once the client has at most this multiple of the grantable amount left, that is, after it has
     * used a quarter of an idle window.
     */
    private static final int LEFT_PER_GRANT = 3;

    private final BrokerEventLoop loop;
    private final ProducerThrottle throttle;
    private final long fullWindow;
    private final SessionSendRate rate;
    private final LongConsumer grants;
    private final Consumer<ProducerCredit> onRelease;

    /** Negative if the last message exceeded it. */
    private long credit;

    /** The size of the messages that are blocked, or not yet durable. */
    private long processing;

    /**
     * The current window. It is zero or negative only while a bottleneck withholds enough credit to make it positive
     * again.
     */
    private long window;

    private boolean hasShrunk;
    private long steadySinceNs;

    /**
     * Whether grants are withheld because the initial credit is still to be sent, and would overwrite them in the
     * client.
     */
    private boolean isOpening;

    ProducerCredit(
            BrokerEventLoop loop,
            ProducerThrottle throttle,
            long fullWindow,
            SessionSendRate rate,
            LongConsumer grants,
            Consumer<ProducerCredit> onRelease) {
        this.loop = loop;
        this.throttle = throttle;
        this.fullWindow = fullWindow;
        this.rate = rate;
        this.grants = grants;
        this.onRelease = onRelease;
    }

    /**
     * Resets the window when the session opens, and returns the initial credit.
     *
     * @param promised the credit that the client may have used already
     */
    public long begin(long promised) {
        release();
        // A resumed session keeps its unspent credit, so that the resend of what was lost in transit does not wait for
        // a quota.
        credit = Math.min(fullWindow, Math.max(rate.allowedCredit(), Math.min(credit, rate.maxCredit())));
        credit = Math.max(credit, promised);
        rate.onGranted(credit);
        window = fullWindow;
        processing = 0;
        // Only a session with less than the full window could be granted credit before its first send.
        isOpening = credit < fullWindow;
        return credit;
    }

    /** Called once the client has been told its initial credit. */
    public void onOpenConfirmed() {
        if (isOpening) {
            isOpening = false;
            grantUnlessSaturated();
        }
    }

    /** Whether the client may not send another message. */
    public boolean isUsedUp() {
        return credit <= 0;
    }

    /** Charges an incoming message. */
    public void use(int bytes) {
        if (isUsedUp()) {
            throw new ProtocolViolationException(ErrorCode.CREDIT_EXCEEDED, "send without credit: credit=" + credit);
        }
        rate.charge(bytes, credit);
        credit -= bytes;
        processing += bytes;
        throttle.onMessage();
    }

    /**
     * Accounts for a message whose size the broker has changed since {@link #use}. Its credit is returned by the new
     * size.
     */
    public void resize(int growth) {
        processing += growth;
    }

    /** Returns the credit of processed messages. */
    public void replenish(long bytes) {
        // A message may become durable after the session was reopened with a new window.
        processing = Math.max(0, processing - bytes);
        if (grantable() > 0 && grantable() * LEFT_PER_GRANT >= credit && !throttle.mustWait(this)) {
            growIfSteady();
            grantCredit();
        }
    }

    private long grantable() {
        return Math.min(window - processing, rate.maxCredit()) - credit;
    }

    private void growIfSteady() {
        if (hasShrunk) {
            markSteady();
        } else if (window < fullWindow && loop.nanoTime() - steadySinceNs >= GROWTH_INTERVAL_NS) {
            window = Math.min(fullWindow, Math.max(2 * window, MIN_GROWN_WINDOW));
            markSteady();
        }
    }

    /** Starts the interval after which the window grows, unless it shrinks again. */
    void markSteady() {
        hasShrunk = false;
        steadySinceNs = loop.nanoTime();
    }

    long window() {
        return window;
    }

    long fullWindow() {
        return fullWindow;
    }

    void shrink(long bytes) {
        window -= bytes;
        hasShrunk = true;
    }

    /** Widens the window and grants the difference at once, however small: the client may be waiting for it. */
    void widen(long bytes) {
        window += bytes;
        assert window <= fullWindow;
        grantUnlessSaturated();
    }

    /** Grants what the window and the send rate allow, unless the broker is saturated. */
    public void grantUnlessSaturated() {
        if (grantable() > 0 && !throttle.mustWait(this)) {
            grantCredit();
        }
    }

    @Override
    public void grantCredit() {
        if (isOpening || grantable() <= 0) {
            return;
        }
        long allowed = rate.allowedCredit();
        if (allowed == 0) {
            rate.await(this::grantUnlessSaturated);
        } else if (allowed > credit) {
            long bytes = Math.min(window - processing, allowed) - credit;
            credit += bytes;
            rate.onGranted(Math.min(bytes, credit));
            grants.accept(bytes);
        }
    }

    /** Stops waiting for credit. */
    public void release() {
        throttle.forget(this);
        rate.release();
        onRelease.accept(this);
    }
}
