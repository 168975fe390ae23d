package io.epona.jms.session;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.loop.ClientLoop;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The lock that guards a session, in both the protocol layer and the JMS API, with the session's phase on the link and
 * the conditions that its threads wait on. It is held only briefly, and never while application code runs.
 */
public final class SessionLock {
    private static final long NO_LIMIT_NS = Long.MAX_VALUE;

    private final ClientLoop loop;
    private final int sessionNumber;
    private final int requestTimeoutMs;
    private final ReentrantLock lock;
    private final Condition answered;
    private final Condition arrived;
    /** The instance whose task runs on an arrival: that of the session on shard 0. */
    private final SessionLock first;

    private Runnable onArrival = () -> {};

    /** See {@link #wakeAfterUnlock}; null for none. */
    private Runnable wakeUps;

    private ErrorCodeAndText failure;
    /** The error for calls after the session was closed, which the broker may not know yet; null while it is open. */
    private ErrorCodeAndText closure;

    private SessionPhase phase = SessionPhase.UNLINKED;
    private boolean isReachable;
    private boolean hasBeenOnLink;
    private boolean isSharded;
    private boolean isRemoved;
    /** Why the shard has been unreachable for longer than the resume timeout; usually null. */
    private String outage;

    private long reachableSinceNs;

    /** When a large frame last made progress that this session's frames may be waiting for. */
    private volatile long progressNs;

    /** @param sibling the same JMS session's instance for another shard, whose lock and conditions this one shares; null for none */
    public SessionLock(
            ClientLoop loop, ClientPlatform platform, int sessionNumber, int requestTimeoutMs, SessionLock sibling) {
        this.loop = loop;
        this.sessionNumber = sessionNumber;
        this.requestTimeoutMs = requestTimeoutMs;
        first = sibling == null ? this : sibling.first;
        lock = sibling == null ? new ReentrantLock() : sibling.lock;
        answered = sibling == null ? platform.newCondition(lock) : sibling.answered;
        arrived = sibling == null ? platform.newCondition(lock) : sibling.arrived;
        reachableSinceNs = loop.nowNs();
        progressNs = reachableSinceNs;
    }

    /** Restarts the timeouts of all waits, because a large frame is on its way. Any thread. */
    public void onTransferProgress() {
        progressNs = loop.nowNs();
    }

    /** The time of the clock that all waits use. Any thread. */
    public long nowNs() {
        return loop.nowNs();
    }

    /**
     * The timeout and error codes of a blocking call.
     *
     * @param timeoutMs 0 for no limit; time spent disconnected does not count, since the resume timeout bounds that
     * @param onTimeout the error code for a timeout; null if not even an overdue shard ends the wait
     * @param onFailure the error code for a permanent connection failure; null to use the failure's own
     * @param what describes the operation in the exception text
     */
    public record Wait(int timeoutMs, ErrorCode onTimeout, ErrorCode onFailure, Supplier<String> what) {
        /** Waits until the condition holds or the connection fails. */
        public static Wait unlimited(String what) {
            return new Wait(0, null, null, () -> what);
        }
    }

    /** A wait for the response to a repeatable request, or for a link to send it on. */
    public Wait responseWait(String what) {
        return new Wait(requestTimeoutMs, ErrorCode.OUTCOME_UNKNOWN, null, () -> what);
    }

    /** A wait for the confirmation of an operation that may have taken effect even if no confirmation arrives. */
    public Wait outcomeWait(String what) {
        return new Wait(requestTimeoutMs, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.OUTCOME_UNKNOWN, () -> what);
    }

    public void lock() {
        lock.lock();
    }

    public void unlock() {
        if (first.wakeUps == null || lock.getHoldCount() > 1) {
            lock.unlock();
        } else {
            Runnable due = takeWakeUps();
            lock.unlock();
            due.run();
        }
    }

    /**
     * Defers waking a thread that needs this lock until the caller releases it or waits. Woken at once, that thread would
     * often preempt the caller only to block on the lock, which costs two more context switches. Lock held.
     */
    public void wakeAfterUnlock(Runnable wakeUp) {
        assert isHeld();
        Runnable earlier = first.wakeUps;
        first.wakeUps = earlier == null
                ? wakeUp
                : () -> {
                    try {
                        earlier.run();
                    } finally {
                        wakeUp.run();
                    }
                };
    }

    private Runnable takeWakeUps() {
        Runnable due = first.wakeUps;
        first.wakeUps = null;
        return due;
    }

    private void wakeBeforeWait() {
        if (first.wakeUps != null) {
            takeWakeUps().run();
        }
    }

    /** Whether the calling thread holds the lock; for assertions. */
    public boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }

    /** Waits until something may have changed for a consumer: a delivery, start, stop, close, failure. */
    public void awaitArrival() throws InterruptedException {
        awaitArrival(NO_LIMIT_NS);
    }

    /** Like {@link #awaitArrival()}, with a timeout; returns the remaining time, not positive if it has passed. */
    public long awaitArrival(long timeoutNs) throws InterruptedException {
        wakeBeforeWait();
        loop.beginWait();
        try {
            return arrived.awaitNanos(timeoutNs);
        } finally {
            loop.endWait(false);
        }
    }

    /** Must be called after any change that {@link #awaitArrival} waits for. */
    public void signalArrival() {
        arrived.signalAll();
        first.onArrival.run();
    }

    /** Sets the task that runs, with the lock held, on every {@link #signalArrival}. */
    public void onArrival(Runnable task) {
        onArrival = task;
    }

    public void signalResponse() {
        answered.signalAll();
    }

    public void moveTo(SessionPhase next) {
        if (!phase.permits(next)) {
            throw new IllegalStateException(
                    "illegal session phase transition: session=" + sessionNumber + " from=" + phase + " to=" + next);
        }
        phase = next;
    }

    public SessionPhase phase() {
        return phase;
    }

    public boolean isLinked() {
        return phase == SessionPhase.LINKED;
    }

    /** Whether the session's frames can be written to a link. */
    public boolean isOnLink() {
        return phase != SessionPhase.UNLINKED;
    }

    /** Whether the broker may know the session. */
    public boolean hasBeenOnLink() {
        return hasBeenOnLink;
    }

    /** Notes that the session has other shards, with which it can continue while this one is unreachable. */
    public void setSharded() {
        isSharded = true;
    }

    /** Whether this shard is unreachable, and calls that need no response from it should go on without. */
    public boolean isBypassed() {
        return isSharded && !isOnLink();
    }

    /** Fails the waits for responses until the shard is reachable again. */
    public void setOverdue(String reason) {
        outage = reason;
        answered.signalAll();
        signalArrival();
    }

    /** Whether the shard has been unreachable for longer than the resume timeout. */
    public boolean isOverdue() {
        return outage != null;
    }

    /** The exception for a call that needs an {@linkplain #isOverdue overdue} shard. */
    public JMSException overdue(ErrorCode code, String what) {
        return JmsExceptionFactory.of(code, "shard is unreachable: " + what + " " + outage);
    }

    public void setReachable(boolean reachable) {
        hasBeenOnLink |= reachable;
        outage = reachable && !isRemoved ? null : outage;
        isReachable = reachable;
        reachableSinceNs = loop.nowNs();
        answered.signalAll();
        signalArrival();
    }

    /** Ends all waits for a shard that has left the map. It stays overdue, so that its asynchronous sends complete too. */
    public void setRemoved(int shard) {
        fail(new ErrorCodeAndText(ErrorCode.CLOSED, "shard was removed: shard=" + shard));
        isRemoved = true;
        setOverdue("shard=" + shard + " reason=shard was removed");
    }

    public void fail(ErrorCodeAndText reason) {
        failure = isRemoved ? failure : reason;
        answered.signalAll();
        signalArrival();
    }

    /** Fails all current and future waits with this reason. */
    public void close(ErrorCodeAndText reason) {
        closure = reason;
        answered.signalAll();
        signalArrival();
    }

    /** Throws if the connection has failed permanently or the session is closed. */
    public void checkAlive() throws JMSException {
        ErrorCodeAndText reason = end();
        if (reason != null) {
            throw reason.toException();
        }
    }

    /** Whether {@link #checkAlive} throws. */
    public boolean isFailedOrClosed() {
        return end() != null;
    }

    private ErrorCodeAndText end() {
        assert isHeld();
        return failure == null ? closure : failure;
    }

    /** Whether the connection has failed permanently. */
    public boolean hasFailed() {
        assert isHeld();
        return failure != null;
    }

    /** Waits until the condition holds, which the waiting thread evaluates with the lock held. */
    public void await(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, true);
    }

    /** Like {@link #await}, but ignores interrupts and restores the interrupt flag on return. */
    public void awaitUninterruptibly(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, false);
    }

    private void await(BooleanSupplier isDone, Wait wait, boolean isInterruptible) throws JMSException {
        long startNs = loop.nowNs();
        boolean wasInterrupted = false;
        try {
            while (!isDone.getAsBoolean()) {
                long remainingNs = requireTime(startNs, wait);
                try {
                    awaitAnswer(remainingNs);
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
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Whether a close with this deadline would have stopped waiting. */
    public boolean isOutOfTime(CloseDeadline deadline) {
        return deadline.extend(progressNs).remainingNs(isReachable, reachableSinceNs) <= 0;
    }

    /**
     * Waits for a response during a close. Ignores interrupts and restores the interrupt flag on return. Returns false
     * on a timeout or a permanent connection failure; the caller must report a timeout.
     */
    public boolean awaitAnswer(BooleanSupplier isDone, CloseDeadline deadline) {
        return awaitResponse(() -> isDone.getAsBoolean() || failure != null, deadline) && isDone.getAsBoolean();
    }

    /**
     * As {@link #awaitAnswer(BooleanSupplier, CloseDeadline)}, for a caller that continues either way: a timeout is logged. Also
     * returns once the session is closed, because responses are no longer routed to it.
     *
     * @param what names the awaited event in the log
     */
    public void awaitAnswer(BooleanSupplier isDone, CloseDeadline deadline, String what) {
        if (!awaitResponse(() -> isDone.getAsBoolean() || isFailedOrClosed(), deadline)) {
            WaitTimeouts.warn(what, deadline.elapsedMs());
        }
    }

    /**
     * Waits for a condition that {@link #signalArrival} announces. Neither an interrupt nor a connection failure ends the
     * wait; a timeout is logged. Lock held.
     *
     * @param what names the awaited event in the log
     * @return whether the condition holds
     */
    public boolean awaitArrival(BooleanSupplier isDone, CloseDeadline deadline, String what) {
        assert isHeld();
        boolean isInTime = awaitArrivalWithin(isDone, deadline);
        if (!isInTime) {
            WaitTimeouts.warn(what, deadline.elapsedMs());
        }
        return isInTime;
    }

    /** As {@link #awaitArrival(BooleanSupplier, CloseDeadline, String)}, without a deadline. */
    public void awaitArrival(BooleanSupplier isDone) {
        pollArrival(isDone, Long.MAX_VALUE);
    }

    /** As {@link #awaitArrival(BooleanSupplier, CloseDeadline, String)}, for a poll or backoff: expiry is not logged. */
    public boolean pollArrival(BooleanSupplier isDone, long timeoutMs) {
        assert isHeld();
        return awaitArrivalWithin(isDone, CloseDeadline.ofMs(loop, timeoutMs));
    }

    /** A single timed wait, for either a response or an arrival. */
    private interface Turn {
        public void await(long timeoutNs) throws InterruptedException;
    }

    private boolean awaitResponse(BooleanSupplier isDone, CloseDeadline deadline) {
        return await(
                isDone,
                () -> deadline.extend(progressNs).remainingForResponseNs(isReachable, reachableSinceNs),
                this::awaitAnswer);
    }

    private boolean awaitArrivalWithin(BooleanSupplier isDone, CloseDeadline deadline) {
        return await(
                isDone,
                () -> deadline.extend(progressNs).remainingNs(isReachable, reachableSinceNs),
                this::awaitArrival);
    }

    private boolean await(BooleanSupplier isDone, LongSupplier remaining, Turn turn) {
        boolean wasInterrupted = false;
        boolean isInTime = true;
        while (isInTime && !isDone.getAsBoolean()) {
            long remainingNs = remaining.getAsLong();
            isInTime = remainingNs > 0;
            try {
                if (isInTime) {
                    turn.await(remainingNs);
                }
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return isInTime;
    }

    /**
     * Waits for a response. If it can, the caller runs the event loop itself meanwhile, which saves a thread handoff.
     */
    private void awaitAnswer(long timeoutNs) throws InterruptedException {
        wakeBeforeWait();
        if (lock.getHoldCount() == 1 && loop.tryBorrow()) {
            lock.unlock();
            try {
                loop.runBorrowed(timeoutNs);
            } finally {
                lock.lock();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        } else {
            loop.beginWait();
            try {
                answered.awaitNanos(timeoutNs);
            } finally {
                loop.endWait(true);
            }
        }
    }

    /** Returns the remaining time; throws on a timeout, or if the session has failed or is closed. */
    private long requireTime(long startNs, Wait wait) throws JMSException {
        ErrorCodeAndText reason = end();
        if (reason != null) {
            throw ended(wait, reason);
        } else if (outage != null && wait.onTimeout() == ErrorCode.OUTCOME_UNKNOWN) {
            throw overdue(ErrorCode.OUTCOME_UNKNOWN, wait.what().get());
        }
        long remainingNs = remainingNs(startNs, wait);
        if (remainingNs <= 0) {
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - startNs);
            String problem = wait.onTimeout() == ErrorCode.SEND_TIMED_OUT
                    ? "send timed out under backpressure: "
                    : "no response in time: ";
            throw JmsExceptionFactory.of(wait.onTimeout(), problem + wait.what().get() + " waitedMs=" + waitedMs);
        }
        return remainingNs;
    }

    private static JMSException ended(Wait wait, ErrorCodeAndText reason) {
        if (wait.onFailure() == null) {
            return reason.toException();
        }
        String text =
                "connection ended before the response arrived: " + wait.what().get() + " reason=" + reason.text();
        return JmsExceptionFactory.of(wait.onFailure(), text, reason.toException());
    }

    private long remainingNs(long startNs, Wait wait) {
        if (wait.timeoutMs() == 0) {
            return NO_LIMIT_NS;
        }
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(wait.timeoutMs());
        long nowNs = loop.nowNs();
        long idleNs = Math.min(nowNs - reachableSinceNs, nowNs - progressNs);
        return isReachable ? timeoutNs - Math.min(nowNs - startNs, idleNs) : timeoutNs;
    }
}
