package io.epona.jms.session;

import io.epona.jms.errors.Backpressure;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A session's {@linkplain LinkState state} on the link to one broker or shard, and the waits that depend on it. Callers
 * name their {@linkplain LinkCall kind of call}, whose table decides what happens. Guarded by the session lock.
 */
public final class SessionLink {
    /** How long an operation waits for a shard that does not respond, if it can do without that shard. */
    public static final int SILENCE_MS = 1_000;

    private static final ErrorCodeAndText STOPPING =
            new ErrorCodeAndText(ErrorCode.CONNECT_FAILED, "reason=connection is being stopped");

    private final SessionLock lock;
    private final int requestTimeoutMs;
    private final SilenceClock silence;

    /** Volatile for {@link #state}. */
    private volatile LinkState state = LinkState.DOWN;
    /** Why the link is overdue, has failed or was removed; null in the other states. */
    private ErrorCodeAndText cause;
    /**
     * The error for waits after the session was closed. The link goes on, since the broker has yet to learn of the
     * close.
     */
    private ErrorCodeAndText closure;

    /** The thread whose call has waited for a reconnect, until that call returns; usually null. */
    private Thread outageWaiter;

    private boolean isSharded;
    private boolean isNeeded;
    private long socketChangedNs;

    /** When a large frame last made progress that this session's frames may be waiting for. */
    private volatile long progressNs;

    /**
     * The timeout and error codes of a blocking call.
     *
     * @param timeoutMs 0 for no limit; time spent disconnected does not count, since the resume timeout bounds that
     * @param onTimeout the error code for a timeout or an overdue link
     * @param onFailure the error code for a permanent connection failure; null to use the failure's own
     * @param what describes the operation in the exception text
     */
    public record Wait(LinkCall call, int timeoutMs, ErrorCode onTimeout, ErrorCode onFailure, Supplier<String> what) {
        /** Waits until the condition holds or the connection fails. */
        public static Wait unlimited(String what) {
            return new Wait(LinkCall.LOCAL_WAIT, 0, null, null, () -> what);
        }

        /** The wait of a send that has not been accepted yet. */
        public static Wait ofSend(LinkCall call, int timeoutMs, Supplier<String> what) {
            return new Wait(call, timeoutMs, ErrorCode.SEND_TIMED_OUT, null, what);
        }

        /** Whether it waits for a send to be accepted or for an outcome, both of which the broker may hold back. */
        boolean isSubjectToBackpressure() {
            return onTimeout == ErrorCode.SEND_TIMED_OUT || onFailure == ErrorCode.OUTCOME_UNKNOWN;
        }
    }

    public SessionLink(SessionLock lock, int requestTimeoutMs, SilenceClock silence) {
        this.silence = silence;
        this.lock = lock;
        this.requestTimeoutMs = requestTimeoutMs;
        socketChangedNs = lock.nowNs();
        progressNs = socketChangedNs;
    }

    public SessionLock lock() {
        return lock;
    }

    /** For the code that changes it; a call asks for its {@link #action} instead. Any thread. */
    public LinkState state() {
        return state;
    }

    /** Looks up what a call does now. */
    public LinkAction action(LinkCall call) {
        return (call == LinkCall.SHARD_EXCHANGE && !isSharded ? LinkCall.EXCHANGE : call).actionIn(state);
    }

    /** Whether the call's action is {@link LinkAction#GO}. */
    public boolean allows(LinkCall call) {
        return action(call) == LinkAction.GO;
    }

    /** Notes that the session has other shards, with which it can continue while this one is unreachable. */
    public void setSharded() {
        isSharded = true;
    }

    /** Notes that the session sends to this shard, has received from it, or consumes a destination with slots on it. */
    public void setNeeded() {
        isNeeded = true;
    }

    /**
     * The time until a wait for a response goes on without this shard, as if it were down; not positive once that has
     * passed.
     */
    private long untilSilentNs(LinkCall call) {
        if (!isSharded || isNeeded || !call.isOptional() || !state.hasSocket()) {
            return Long.MAX_VALUE;
        }
        // The wait must end before the request timeout fails it.
        int limitMs = requestTimeoutMs == 0 ? SILENCE_MS : Math.min(SILENCE_MS, requestTimeoutMs / 2);
        return TimeUnit.MILLISECONDS.toNanos(limitMs) - silence.unresponsiveNs();
    }

    /** Follows the link while it is lost and reopened. Does nothing once it has failed or was removed. */
    public void moveTo(LinkState next) {
        if (!state.isFinal()) {
            moveTo(next, null);
        }
    }

    /** The broker has been unreachable for longer than the resume timeout. */
    public void setOverdue(String reason) {
        if (!state.isFinal()) {
            moveTo(LinkState.OVERDUE, new ErrorCodeAndText(ErrorCode.CONNECT_FAILED, reason));
        }
    }

    /** Whether calls no longer wait for the reconnect, although the client keeps trying. */
    public boolean isOverdue() {
        return state == LinkState.OVERDUE;
    }

    /**
     * Makes the link overdue until {@link #endStop}, if a listener waits for it and the outage has outlasted the
     * deadline.
     */
    public void releaseForStop(Thread listener, CloseDeadline deadline) {
        if (state == LinkState.DOWN && outageWaiter == listener && isOutOfTime(deadline)) {
            moveTo(LinkState.OVERDUE, STOPPING);
        }
    }

    /** Lets calls wait for the reconnect again, unless the resume timeout has passed meanwhile. */
    public void endStop() {
        if (cause == STOPPING) {
            moveTo(LinkState.DOWN);
        }
    }

    /** The connection has failed permanently or is closed. */
    public void fail(ErrorCodeAndText reason) {
        if (state.permits(LinkState.FAILED)) {
            moveTo(LinkState.FAILED, reason);
        }
    }

    /** The shard has left the map. */
    public void setRemoved(int shard) {
        moveTo(LinkState.REMOVED, new ErrorCodeAndText(ErrorCode.CLOSED, "shard was removed: shard=" + shard));
    }

    private void moveTo(LinkState next, ErrorCodeAndText nextCause) {
        assert lock.isHeld();
        if (!state.permits(next)) {
            throw new IllegalStateException("illegal link state transition: from=" + state + " to=" + next);
        }
        if (next.hasSocket() != state.hasSocket()) {
            socketChangedNs = lock.nowNs();
        }
        state = next;
        cause = nextCause;
        signal();
    }

    /** Fails all current and future waits with this reason. */
    public void close(ErrorCodeAndText reason) {
        closure = reason;
        signal();
    }

    private void signal() {
        lock.signalResponse();
        lock.signalArrival();
    }

    /** Restarts the timeouts of all waits, because a large frame is on its way. Any thread. */
    public void onTransferProgress() {
        progressNs = lock.nowNs();
    }

    /** Whether the link has failed permanently or was removed. */
    public boolean hasFailed() {
        assert lock.isHeld();
        return state.isFinal();
    }

    /** Whether the link has not failed, and the session is not closed. */
    public boolean isAlive() {
        return !hasFailed() && closure == null;
    }

    /** Throws unless the link {@linkplain #isAlive is alive}. */
    public void checkAlive() throws JMSException {
        if (!isAlive()) {
            throw end().toException();
        } else if (lock.scope().hasFailed()) {
            throw ErrorCodeAndText.ofEscaped(lock.scope().cause()).toException();
        }
    }

    private ErrorCodeAndText end() {
        return hasFailed() ? cause : closure;
    }

    /** A wait for the response to a repeatable request, or for a link to send it on. */
    public Wait responseWait(String what) {
        return requestWait(LinkCall.EXCHANGE, what);
    }

    /** A wait of this kind with the request timeout. */
    public Wait requestWait(LinkCall call, String what) {
        return new Wait(call, requestTimeoutMs, ErrorCode.OUTCOME_UNKNOWN, null, () -> what);
    }

    /** A wait for the confirmation of an operation that may have taken effect even if no confirmation arrives. */
    public Wait outcomeWait(String what) {
        ErrorCode unknown = ErrorCode.OUTCOME_UNKNOWN;
        return new Wait(LinkCall.EXCHANGE, requestTimeoutMs, unknown, unknown, () -> what);
    }

    /** Blocks until the link allows an {@linkplain LinkCall#EXCHANGE exchange}. */
    public void awaitUp(String what) throws JMSException {
        await(() -> allows(LinkCall.EXCHANGE), responseWait(what));
    }

    /**
     * Blocks until the condition holds, which the waiting thread evaluates with the lock held, or the call is skipped.
     */
    public void await(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, true);
    }

    /** Like {@link #await}, but ignores interrupts and restores the interrupt flag on return. */
    public void awaitUninterruptibly(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, false);
    }

    private void await(BooleanSupplier isDone, Wait wait, boolean isInterruptible) throws JMSException {
        long startNs = lock.nowNs();
        boolean wasInterrupted = false;
        boolean isClockRunning = false;
        long probeAtNs = startNs + SilenceClock.PROBE_INTERVAL_NS;
        try {
            while (!isDone.getAsBoolean() && !isSkipped(wait.call())) {
                if (closure != null || action(wait.call()) == LinkAction.FAIL) {
                    throw failure(wait);
                }
                long untilSilentNs = untilSilentNs(wait.call());
                if (untilSilentNs <= 0) {
                    return;
                }
                isClockRunning |= untilSilentNs != Long.MAX_VALUE;
                if (state == LinkState.DOWN) {
                    outageWaiter = Thread.currentThread();
                }
                long nowNs = lock.nowNs();
                if (nowNs - probeAtNs >= 0) {
                    probeAtNs = nowNs + SilenceClock.PROBE_INTERVAL_NS;
                    silence.probe();
                }
                long remainingNs = Math.min(untilSilentNs, requireTime(startNs, nowNs, wait));
                try {
                    lock.awaitResponse(Math.min(remainingNs, probeAtNs - nowNs), wait.isSubjectToBackpressure());
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                    if (isInterruptible) {
                        throw JmsExceptionFactory.of(
                                ErrorCode.INTERRUPTED,
                                "interrupted: " + wait.what().get(),
                                e);
                    }
                }
            }
            if (isClockRunning) {
                silence.onResponse();
            }
        } finally {
            if (outageWaiter == Thread.currentThread()) {
                outageWaiter = null;
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Whether the call returns without the broker. Responses are no longer routed to a closed session, so it does not
     * poll.
     */
    public boolean isSkipped(LinkCall call) {
        return action(call) == LinkAction.SKIP || call == LinkCall.POLL && closure != null;
    }

    /** The exception for a wait whose action is {@link LinkAction#FAIL}, or whose session is closed. */
    public JMSException failure(Wait wait) {
        String what = wait.what().get();
        if (isAlive()) {
            Backpressure.onBlocked();
            String problem = isSharded ? "shard is unreachable: " : "broker is unreachable: ";
            return JmsExceptionFactory.of(wait.onTimeout(), problem + what + " " + cause.text());
        } else if (wait.onFailure() == null) {
            return end().toException();
        }
        String text = "connection ended before the response arrived: " + what + " reason=" + end().text();
        return JmsExceptionFactory.of(wait.onFailure(), text, end().toException());
    }

    /** Returns the remaining time, or throws if there is none. */
    private long requireTime(long startNs, long nowNs, Wait wait) throws JMSException {
        if (wait.timeoutMs() == 0) {
            return Long.MAX_VALUE;
        }
        long idleNs = Math.min(nowNs - startNs, Math.min(nowNs - socketChangedNs, nowNs - progressNs));
        long remainingNs = TimeUnit.MILLISECONDS.toNanos(wait.timeoutMs()) - (state.hasSocket() ? idleNs : 0);
        if (remainingNs <= 0) {
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
            String problem = wait.onTimeout() == ErrorCode.SEND_TIMED_OUT
                    ? "send timed out under backpressure: "
                    : "no response in time: ";
            throw JmsExceptionFactory.of(wait.onTimeout(), problem + wait.what().get() + " waitedMs=" + waitedMs);
        }
        return remainingNs;
    }

    /**
     * Waits for a response until a deadline, the link fails, or the table skips the call. Ignores interrupts and
     * restores the interrupt flag on return.
     *
     * @return false on a timeout, which the caller must report
     */
    public boolean awaitResponse(LinkCall call, BooleanSupplier isDone, CloseDeadline deadline) {
        if (isDone.getAsBoolean()) {
            return true;
        }
        boolean isInTime = lock.awaitUninterruptibly(
                () -> isDone.getAsBoolean() || hasFailed() || isSkipped(call) || untilSilentNs(call) <= 0,
                () -> deadline.extend(progressNs).remainingForResponseNs(state.hasSocket(), socketChangedNs),
                timeoutNs -> lock.awaitResponse(Math.min(timeoutNs, Math.max(1, untilSilentNs(call)))));
        if (isDone.getAsBoolean()) {
            silence.onResponse();
        }
        return isInTime;
    }

    /**
     * Waits for a response that {@link SessionLock#signalArrival} announces, and that the caller can do without. Gives
     * up at the given time, with the link, or once the broker has been silent for {@link #SILENCE_MS}.
     */
    public void awaitUnlessSilent(BooleanSupplier isDone, long endNs) throws InterruptedException {
        if (isDone.getAsBoolean()) {
            return;
        }
        lock.setWaitingForBroker(true);
        try {
            while (!isDone.getAsBoolean() && !isSkipped(LinkCall.POLL)) {
                long untilSilentNs = TimeUnit.MILLISECONDS.toNanos(SILENCE_MS) - silence.unresponsiveNs();
                long remainingNs = Math.min(untilSilentNs, endNs - lock.nowNs());
                if (remainingNs <= 0) {
                    return;
                }
                lock.awaitArrival(remainingNs);
            }
            silence.onResponse();
        } finally {
            lock.setWaitingForBroker(false);
        }
    }

    /**
     * Waits for the response to a close, as long as that can arrive. A timeout is logged.
     *
     * @param what names the awaited event in the log
     */
    public void awaitClosed(BooleanSupplier isDone, CloseDeadline deadline, String what) {
        if (!awaitResponse(LinkCall.CLOSE, () -> isDone.getAsBoolean() || closure != null, deadline)) {
            WaitTimeouts.warn(what, deadline.elapsedMs());
        }
    }

    /**
     * Like {@link SessionLock#awaitArrival(BooleanSupplier)}, during a close. A timeout is logged.
     *
     * @param what names the awaited event in the log
     * @return whether the condition holds
     */
    public boolean awaitArrival(BooleanSupplier isDone, CloseDeadline deadline, String what) {
        assert lock.isHeld();
        lock.setWaitingForBroker(true);
        boolean isInTime = lock.awaitUninterruptibly(isDone, () -> remainingNs(deadline), lock::awaitArrival);
        lock.setWaitingForBroker(false);
        if (!isInTime) {
            WaitTimeouts.warn(what, deadline.elapsedMs());
        }
        return isInTime;
    }

    /** Whether a close with this deadline would have stopped waiting. */
    public boolean isOutOfTime(CloseDeadline deadline) {
        return remainingNs(deadline) <= 0;
    }

    private long remainingNs(CloseDeadline deadline) {
        return deadline.extend(progressNs).remainingNs(state.hasSocket(), socketChangedNs);
    }
}
