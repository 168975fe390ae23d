package io.epona.jms.listener;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.session.CloseLimit;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FreshQueue;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;

/**
 * Tells completion listeners how the sends of a session went: one after the other, in the order of sending, whatever a
 * message listener of the session does meanwhile, for it may wait for that. Guarded by the session's monitor.
 */
public final class Completions {
    private final SessionMonitor monitor;
    private final Caller caller;
    private final FreshQueue<Completion> untold = new FreshQueue<>();
    private long addedCount;
    /** So many of all are told at once, be their outcome known or not. */
    private long givenUpCount;
    /** Of the listener that runs now, if one does; used by its thread only. */
    private MessageProducer currentProducer;

    public Completions(SessionMonitor monitor, ListenerThreads threads) {
        this.monitor = monitor;
        caller = new Caller(monitor, threads, this::next);
    }

    public void add(Completion completion) {
        monitor.lock();
        try {
            untold.add(completion);
            addedCount++;
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /** Has a thread come if a listener can be told. Lock held. */
    public void callThread() {
        assert monitor.isHeld();
        Completion first = untold.peek();
        if (first != null && (first.isReady() || isGivenUp())) {
            caller.call();
        }
    }

    private boolean isGivenUp() {
        return monitor.hasFailed() || addedCount - untold.size() < givenUpCount;
    }

    private SessionWork next() {
        Completion first = untold.peek();
        currentProducer = first == null ? null : first.producer();
        if (first == null) {
            return null;
        } else if (first.isReady()) {
            return untold.poll().work();
        }
        return isGivenUp() ? untold.poll().outcome(unknown()) : null;
    }

    private JMSException unknown() {
        String text = "outcome of the send is not known: ";
        try {
            monitor.checkAlive();
            return JmsErrors.of(ErrorCode.OUTCOME_UNKNOWN, text + "closed before it was confirmed");
        } catch (JMSException e) {
            return JmsErrors.of(ErrorCode.OUTCOME_UNKNOWN, text + e.getMessage(), e);
        }
    }

    /** That of the listener that runs now; null if there is none. Takes the lock. */
    public Thread thread() {
        monitor.lock();
        try {
            return caller.thread();
        } finally {
            monitor.unlock();
        }
    }

    /** Whether a completion listener calls this. */
    public boolean isOwn() {
        return caller.isOwn();
    }

    /** Whether the completion listener of one of this producer's sends calls this. */
    public boolean isListenerOf(MessageProducer producer) {
        return isOwn() && currentProducer == producer;
    }

    /** @throws jakarta.jms.IllegalStateException if a completion listener calls, which would wait for itself */
    public void refuseInListener(String method) throws JMSException {
        if (isOwn()) {
            throw JmsErrors.of(ErrorCode.ILLEGAL_STATE, "not allowed in a completion listener: method=" + method);
        }
    }

    private long toldCount() {
        return addedCount - untold.size() - (caller.current() == null ? 0 : 1);
    }

    /** Blocks until the listeners of all sends so far have returned. */
    public void await() throws JMSException {
        monitor.lock();
        try {
            long count = addedCount;
            while (toldCount() < count) {
                monitor.awaitArrival();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.of(ErrorCode.INTERRUPTED, "interrupted while waiting for completion listeners", e);
        } finally {
            monitor.unlock();
        }
    }

    /** As {@link #await}, for a close: who has not heard an outcome in time hears that it is not known. */
    public void end(CloseLimit limit) {
        monitor.lock();
        try {
            long count = addedCount;
            if (!monitor.awaitArrival(() -> toldCount() >= count, limit, "sendCompletions")) {
                giveUp(count);
                monitor.awaitArrival(() -> toldCount() >= count);
            }
        } finally {
            monitor.unlock();
        }
    }

    private void giveUp(long count) {
        givenUpCount = Math.max(givenUpCount, count);
        monitor.signalArrival();
    }

    /** Blocks until all listeners have returned, including those of sends that listeners make. A timeout is logged. */
    public void awaitAll(CloseLimit limit) {
        monitor.lock();
        try {
            monitor.awaitArrival(() -> toldCount() == addedCount, limit, "sendCompletions");
        } finally {
            monitor.unlock();
        }
    }

    /** As {@link #awaitAll}, for a caller that retries. Returns whether all listeners have returned. */
    public boolean pollAll(long timeoutMs) {
        monitor.lock();
        try {
            return monitor.pollArrival(() -> toldCount() == addedCount, timeoutMs);
        } finally {
            monitor.unlock();
        }
    }

    /** Nobody waits for an outcome any more, of sends to come neither. */
    public void giveUpAll() {
        monitor.lock();
        try {
            giveUp(Long.MAX_VALUE);
        } finally {
            monitor.unlock();
        }
    }
}
