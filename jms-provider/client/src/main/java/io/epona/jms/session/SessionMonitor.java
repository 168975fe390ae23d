package io.epona.jms.session;

import io.epona.jms.errors.JmsErrors;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.transport.ClientLoop;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The lock that guards a session, of the link and of the JMS API alike, and what its threads wait for. It is held for short
 * while only, never while application code runs.
 */
public final class SessionMonitor {
    private static final long NO_LIMIT_NS = Long.MAX_VALUE;

    private final ClientLoop loop;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition answered = lock.newCondition();
    private final Condition arrived = lock.newCondition();
    private Runnable onArrival = () -> {};
    private Failure failure;
    /** Why its callers wait no more, though the broker may have yet to hear of the end; null as long as it is open. */
    private Failure closure;

    private boolean isReachable;
    private long reachableSinceNs = System.nanoTime();

    public SessionMonitor(ClientLoop loop) {
        this.loop = loop;
    }

    /**
     * What a call waits for.
     *
     * @param timeoutMs 0 for no limit; the time without a connection does not count, its limit is that of the resume
     * @param onTimeout the code of the exception when the time has passed
     * @param onFailure the code of the exception when the connection fails for good; null for that of the failure
     * @param what for the exception's text
     */
    public record Wait(int timeoutMs, ErrorCode onTimeout, ErrorCode onFailure, Supplier<String> what) {
        /** Until it is there or the connection fails. */
        public static Wait unlimited(String what) {
            return new Wait(0, ErrorCode.OUTCOME_UNKNOWN, null, () -> what);
        }
    }

    public void lock() {
        lock.lock();
    }

    public void unlock() {
        lock.unlock();
    }

    /** Whether the caller's thread has the lock: for assertions. */
    public boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }

    /** Waits until something may have changed for a consumer: a delivery, start, stop, close, failure. */
    public void awaitArrival() throws InterruptedException {
        awaitArrival(NO_LIMIT_NS);
    }

    /** As {@link #awaitArrival()}, for a time at most; returns what is left of it, not positive if it has passed. */
    public long awaitArrival(long timeoutNs) throws InterruptedException {
        loop.beginWait();
        try {
            return arrived.awaitNanos(timeoutNs);
        } finally {
            loop.endWait(false);
        }
    }

    /** To be called by whoever changes what {@link #awaitArrival} waits for. */
    public void signalArrival() {
        arrived.signalAll();
        onArrival.run();
    }

    /** Has the task run, with the lock held, whenever {@link #awaitArrival} ends. */
    public void onArrival(Runnable task) {
        onArrival = task;
    }

    public void signalAnswer() {
        answered.signalAll();
    }

    public void setReachable(boolean reachable) {
        isReachable = reachable;
        reachableSinceNs = System.nanoTime();
        answered.signalAll();
        signalArrival();
    }

    public void fail(Failure reason) {
        failure = reason;
        answered.signalAll();
        signalArrival();
    }

    /** Whoever waits in a call, or comes to, gets this instead. */
    public void close(Failure reason) {
        closure = reason;
        answered.signalAll();
        signalArrival();
    }

    /** Throws if the connection has failed for good, or the session is closed. */
    public void checkAlive() throws JMSException {
        Failure reason = end();
        if (reason != null) {
            throw reason.toException();
        }
    }

    /** Whether {@link #checkAlive} throws. */
    public boolean isOver() {
        return end() != null;
    }

    private Failure end() {
        assert isHeld();
        return failure == null ? closure : failure;
    }

    /** Whether the connection has failed for good. */
    public boolean hasFailed() {
        assert isHeld();
        return failure != null;
    }

    /** Waits until the condition holds, which the waiting thread evaluates with the lock held. */
    public void await(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, true);
    }

    /** As {@link #await}, but an interrupt does not end it: the thread is interrupted again on return. */
    public void awaitUninterruptibly(BooleanSupplier isDone, Wait wait) throws JMSException {
        await(isDone, wait, false);
    }

    private void await(BooleanSupplier isDone, Wait wait, boolean isInterruptible) throws JMSException {
        long startNs = System.nanoTime();
        boolean wasInterrupted = false;
        try {
            while (!isDone.getAsBoolean()) {
                long remainingNs = requireTime(startNs, wait);
                try {
                    awaitAnswer(remainingNs);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                    if (isInterruptible) {
                        throw JmsErrors.of(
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

    /** Whether a close that goes by this limit would not wait any more. */
    public boolean isOutOfTime(CloseLimit limit) {
        return limit.remainingNs(isReachable, reachableSinceNs) <= 0;
    }

    /**
     * Waits for an answer of the broker as a close does: an interrupt does not end it, and the thread is interrupted again on
     * return. Returns whether the condition holds; false if the time has passed or the connection has failed for good.
     * The caller must report a timeout.
     */
    public boolean awaitAnswer(BooleanSupplier isDone, CloseLimit limit) {
        return awaitResponse(() -> isDone.getAsBoolean() || failure != null, limit) && isDone.getAsBoolean();
    }

    /**
     * As {@link #awaitAnswer(BooleanSupplier, CloseLimit)}, for a caller that continues either way: a timeout is logged. Also
     * returns once the session is closed, because responses are no longer routed to it.
     *
     * @param what names the awaited event in the log
     */
    public void awaitAnswer(BooleanSupplier isDone, CloseLimit limit, String what) {
        if (!awaitResponse(() -> isDone.getAsBoolean() || isOver(), limit)) {
            WaitTimeouts.warn(what, limit.elapsedMs());
        }
    }

    /**
     * Waits for a condition that {@link #signalArrival} announces. Neither an interrupt nor a connection failure ends the
     * wait; a timeout is logged. Lock held.
     *
     * @param what names the awaited event in the log
     * @return whether the condition holds
     */
    public boolean awaitArrival(BooleanSupplier isDone, CloseLimit limit, String what) {
        assert isHeld();
        boolean isInTime = awaitArrivalWithin(isDone, limit);
        if (!isInTime) {
            WaitTimeouts.warn(what, limit.elapsedMs());
        }
        return isInTime;
    }

    /** As {@link #awaitArrival(BooleanSupplier, CloseLimit, String)}, without a deadline. */
    public void awaitArrival(BooleanSupplier isDone) {
        pollArrival(isDone, Long.MAX_VALUE);
    }

    /** As {@link #awaitArrival(BooleanSupplier, CloseLimit, String)}, for a poll or backoff: expiry is not logged. */
    public boolean pollArrival(BooleanSupplier isDone, long timeoutMs) {
        assert isHeld();
        return awaitArrivalWithin(isDone, CloseLimit.ofMs(timeoutMs));
    }

    /** One of the two ways to wait. */
    private interface Turn {
        public void await(long timeoutNs) throws InterruptedException;
    }

    private boolean awaitResponse(BooleanSupplier isDone, CloseLimit limit) {
        return await(isDone, () -> limit.remainingForResponseNs(isReachable, reachableSinceNs), this::awaitAnswer);
    }

    private boolean awaitArrivalWithin(BooleanSupplier isDone, CloseLimit limit) {
        return await(isDone, () -> limit.remainingNs(isReachable, reachableSinceNs), this::awaitArrival);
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

    /** Waits until something may have changed for who has asked, or does in the meantime what that needs. */
    private void awaitAnswer(long timeoutNs) throws InterruptedException {
        if (lock.getHoldCount() == 1 && loop.tryLead()) {
            lock.unlock();
            try {
                loop.lead(timeoutNs);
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

    /** How long it may take yet; throws if it has taken too long or there is nothing to wait for. */
    private long requireTime(long startNs, Wait wait) throws JMSException {
        Failure reason = end();
        if (reason != null) {
            throw ended(wait, reason);
        }
        long remainingNs = remainingNs(startNs, wait);
        if (remainingNs <= 0) {
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            String problem =
                    wait.onTimeout() == ErrorCode.SEND_TIMED_OUT ? "broker has no room: " : "no answer in time: ";
            throw JmsErrors.of(wait.onTimeout(), problem + wait.what().get() + " waitedMs=" + waitedMs);
        }
        return remainingNs;
    }

    private static JMSException ended(Wait wait, Failure reason) {
        if (wait.onFailure() == null) {
            return reason.toException();
        }
        String text = "connection ended before the answer came: " + wait.what().get() + " reason=" + reason.text();
        return JmsErrors.of(wait.onFailure(), text, reason.toException());
    }

    private long remainingNs(long startNs, Wait wait) {
        if (wait.timeoutMs() == 0) {
            return NO_LIMIT_NS;
        }
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(wait.timeoutMs());
        long nowNs = System.nanoTime();
        return isReachable ? timeoutNs - Math.min(nowNs - startNs, nowNs - reachableSinceNs) : timeoutNs;
    }
}
