package io.epona.jms.session;

import io.epona.jms.errors.Backpressure;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.FailureScope;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The lock that guards a JMS session on all its shards, with the two conditions that its threads wait on: a response
 * and an arrival. It is held only briefly, and never while application code runs. Waits that depend on a broker are in
 * {@link SessionLink}.
 */
public final class SessionLock {
    private final ClientLoop loop;
    private final FailureScope scope;
    private final ClientPlatform platform;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition response;
    private final Condition arrival;

    private Runnable onArrival = () -> {};
    private SessionDemand demand = SessionDemand.NONE;

    /** See {@link #wakeAfterUnlock}; null for none. */
    private Runnable wakeUps;

    /** See {@link #onNextAcquisition}; null for none. */
    private Runnable acquisitionTask;

    private int waitingSends;

    /** Null until the session has delivered a message. */
    private BrokerWaits receiverWaits;

    private volatile long workStamp;

    /** A single timed wait, for either a response or an arrival. */
    interface TimedWait {
        void await(long timeoutNs) throws InterruptedException;
    }

    public SessionLock(ClientLoop loop, FailureScope scope, ClientPlatform platform) {
        this.scope = scope;
        this.loop = loop;
        this.platform = platform;
        response = platform.newCondition(lock);
        arrival = platform.newCondition(lock);
    }

    /** The time of the clock that all waits use. Any thread. */
    public long nowNs() {
        return loop.nowNs();
    }

    /** See {@link ClientPlatform#unixTimeMs}. Any thread. */
    public long unixTimeMs() {
        return platform.unixTimeMs();
    }

    /**
     * Takes an exception that may have left the guarded state half changed, if possible before the lock is released.
     * Any thread.
     */
    public FailureScope scope() {
        return scope;
    }

    public void lock() {
        Locks.acquire(lock);
        onAcquired();
    }

    /**
     * Has the next thread that acquires the lock, or returns from a wait, run this task first. A thread that works on
     * guarded state without the lock can so be stopped before anyone else sees that state. Lock held.
     */
    public void onNextAcquisition(Runnable task) {
        assert isHeld() && acquisitionTask == null;
        acquisitionTask = task;
    }

    private void onAcquired() {
        Runnable task = acquisitionTask;
        if (task != null) {
            acquisitionTask = null;
            try {
                task.run();
            } catch (Throwable e) {
                // The caller has yet to enter the block that releases the lock.
                scope.fail(e);
            }
        }
    }

    public void unlock() {
        if (wakeUps == null || lock.getHoldCount() > 1) {
            lock.unlock();
        } else {
            Runnable due = takeWakeUps();
            lock.unlock();
            due.run();
        }
    }

    /**
     * Defers waking a thread that needs this lock until the caller releases it or waits. Woken at once, that thread
     * would often preempt the caller only to block on the lock, which costs two more context switches. Lock held.
     */
    public void wakeAfterUnlock(Runnable wakeUp) {
        assert isHeld();
        Runnable earlier = wakeUps;
        wakeUps = earlier == null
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
        Runnable due = wakeUps;
        wakeUps = null;
        return due;
    }

    private void wakeBeforeWait() {
        if (wakeUps != null) {
            takeWakeUps().run();
        }
    }

    /** Whether the calling thread holds the lock; for assertions. */
    public boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }

    /** Must be called after any change that {@link #awaitArrival()} waits for. */
    public void signalArrival() {
        arrival.signalAll();
        onArrival.run();
    }

    /** Sets the task that runs, with the lock held, on every {@link #signalArrival}. */
    public void onArrival(Runnable task) {
        onArrival = task;
    }

    /** Called once, before the session has a consumer. */
    public void setDemand(SessionDemand newDemand) {
        demand = newDemand;
    }

    /** That of the application on all shards. Lock held. */
    public SessionDemand demand() {
        return demand;
    }

    /** Must be called after any change that a {@link SessionLink} waits for. */
    public void signalResponse() {
        response.signalAll();
    }

    /** Waits until something may have changed for a consumer: a delivery, start, stop, close, failure. */
    public void awaitArrival() throws InterruptedException {
        awaitArrival(Long.MAX_VALUE);
    }

    /** Like {@link #awaitArrival()}, with a timeout; returns the remaining time, not positive if it has passed. */
    public long awaitArrival(long timeoutNs) throws InterruptedException {
        wakeBeforeWait();
        loop.beginWait();
        try {
            return arrival.awaitNanos(timeoutNs);
        } finally {
            loop.endWait(false);
            onAcquired();
        }
    }

    /**
     * Waits for a condition that {@link #signalArrival} announces. Ignores interrupts, and restores the flag on return.
     */
    public void awaitArrival(BooleanSupplier isDone) {
        pollArrival(isDone, Long.MAX_VALUE);
    }

    /** Like {@link #awaitArrival(BooleanSupplier)}, with a timeout; returns whether the condition holds. */
    public boolean pollArrival(BooleanSupplier isDone, long timeoutMs) {
        assert isHeld();
        long startNs = nowNs();
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return awaitUninterruptibly(isDone, () -> timeoutNs - (nowNs() - startNs), this::awaitArrival);
    }

    /** Repeats a wait until the condition holds, and returns false if no time remains first. */
    boolean awaitUninterruptibly(BooleanSupplier isDone, LongSupplier remaining, TimedWait wait) {
        boolean wasInterrupted = false;
        boolean isInTime = true;
        while (isInTime && !isDone.getAsBoolean()) {
            long remainingNs = remaining.getAsLong();
            isInTime = remainingNs > 0;
            try {
                if (isInTime) {
                    wait.await(remainingNs);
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

    /** Notes that the current thread takes a message. Lock held. */
    public void onReceiving() {
        BrokerWaits waits = BrokerWaits.ofCurrentThread(receiverWaits);
        if (waits != receiverWaits) {
            receiverWaits = waits;
        }
    }

    /** Notes that the current thread takes the first message of a transaction or batch. Lock held. */
    public void onNewWork() {
        long stamp = Backpressure.onNewWork();
        if (stamp != workStamp) {
            workStamp = stamp;
        }
    }

    /** Whether the current thread has met {@link Backpressure} since the session's present work began. Any thread. */
    public boolean isWorkBlocked() {
        return Backpressure.hasFailedSince(workStamp);
    }

    /** The waits of the thread that has taken the session's latest message; null if there is none. Lock held. */
    public BrokerWaits receiverWaits() {
        return receiverWaits;
    }

    /** Whether the application is waiting for the broker to accept or confirm a send, on any shard. Lock held. */
    public boolean isSendWaiting() {
        return waitingSends > 0;
    }

    /** Like {@link #awaitResponse(long)}, and shows the wait of a send in {@link #isSendWaiting}. */
    void awaitResponse(long timeoutNs, boolean isForSend) throws InterruptedException {
        int count = isForSend ? 1 : 0;
        waitingSends += count;
        try {
            awaitResponse(timeoutNs);
        } finally {
            waitingSends -= count;
        }
    }

    /** Waits for a response, and adds the time to the thread's {@link BrokerWaits}. */
    void awaitResponse(long timeoutNs) throws InterruptedException {
        setWaitingForBroker(true);
        try {
            borrowOrWait(timeoutNs);
        } finally {
            setWaitingForBroker(false);
        }
    }

    /** See {@link BrokerWaits#setWaiting}. Any thread. */
    void setWaitingForBroker(boolean isWaiting) {
        BrokerWaits.setWaiting(isWaiting, loop);
    }

    /** If it can, the caller runs the event loop itself meanwhile, which saves a thread handoff. */
    private void borrowOrWait(long timeoutNs) throws InterruptedException {
        wakeBeforeWait();
        if (lock.getHoldCount() == 1 && loop.tryBorrow()) {
            lock.unlock();
            try {
                loop.runBorrowed(timeoutNs);
            } finally {
                lock();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        } else {
            loop.beginWait();
            try {
                response.awaitNanos(timeoutNs);
            } finally {
                loop.endWait(true);
                onAcquired();
            }
        }
    }
}
