package io.epona.jms.listener;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FreshQueue;
import jakarta.jms.JMSException;
import java.util.HashSet;
import java.util.Set;

/**
 * The one thread at a time that calls the message listeners of a session, round robin: one of the client's or, for the
 * session's own listener, one of a server's. State is guarded by the session's monitor.
 */
public final class SessionThread {
    private final SessionMonitor monitor;
    private final Caller caller;
    /** The consumers with a listener. */
    private final Set<ListenerSource> listening = new HashSet<>();
    /** Of these, in the order of their turns, those that may have a message: few, be there thousands of consumers. */
    private final FreshQueue<ListenerSource> line = new FreshQueue<>();

    /** The server's thread that calls the session's listener at this moment; null mostly. */
    private Thread guest;
    /** Whether the connection is being stopped. */
    private boolean isPaused;
    /** Whether the session is being closed. */
    private boolean isEnding;

    public SessionThread(SessionMonitor monitor, ListenerThreads threads) {
        this.monitor = monitor;
        caller = new Caller(monitor, threads, this::next);
    }

    /** The consumer has a listener from now on. Lock held. */
    public void add(ListenerSource consumer) {
        assert monitor.isHeld();
        if (!isEnding) {
            listening.add(consumer);
            consumer.setListening(true);
            lineUp(consumer);
            monitor.signalArrival();
        }
    }

    /** A consumer may have a message for its listener; to be followed by a signal. Lock held. */
    public void lineUp(ListenerSource consumer) {
        assert monitor.isHeld();
        if (consumer.isListening() && !consumer.isInLine()) {
            consumer.setInLine(true);
            line.add(consumer);
        }
    }

    /** Lock held. */
    public void remove(ListenerSource consumer) {
        assert monitor.isHeld();
        listening.remove(consumer);
        consumer.setListening(false);
        if (consumer.isInLine()) {
            consumer.setInLine(false);
            line.remove(consumer);
        }
    }

    /** Has a thread come if a listener may have a message. Lock held. */
    public void callThread() {
        assert monitor.isHeld();
        if (mayCall() && !line.isEmpty()) {
            caller.call();
        }
    }

    /** A session calls one listener at a time. */
    private boolean mayCall() {
        return guest == null && !isPaused && !monitor.hasFailed();
    }

    private SessionWork next() {
        while (mayCall() && !line.isEmpty()) {
            ListenerSource consumer = line.poll();
            consumer.setInLine(false);
            SessionWork work = consumer.nextForListener();
            if (work != null) {
                lineUp(consumer);
                return work;
            }
        }
        return null;
    }

    /** Whether a consumer has a listener. Lock held. */
    public boolean isListening() {
        assert monitor.isHeld();
        return !listening.isEmpty();
    }

    /** Whether no more listeners are called until the connection is started again. Lock held. */
    public boolean isPaused() {
        assert monitor.isHeld();
        return isPaused;
    }

    /** Whether no more listeners are called. Lock held. */
    public boolean isEnding() {
        assert monitor.isHeld();
        return isEnding;
    }

    /** Blocks until no listener runs; from then on the caller's thread calls one. Lock held. */
    public void enterGuest() {
        assert monitor.isHeld();
        monitor.awaitArrival(() -> caller.current() == null && guest == null);
        guest = Thread.currentThread();
    }

    /** Lock held. */
    public void leaveGuest() {
        assert monitor.isHeld();
        guest = null;
        monitor.signalArrival();
    }

    /** Whether a message listener of the session calls this, on this thread or on a server's in its place. */
    public boolean isCurrent() {
        return caller.isOwn() || Thread.currentThread() == guest;
    }

    /** The thread of the listener that runs now; null if there is none. Lock held. */
    private Thread current() {
        assert monitor.isHeld();
        return guest == null ? caller.thread() : guest;
    }

    /** As {@link #current}, if it is the listener of this consumer, or null is given. Takes the lock. */
    public Thread current(ListenerSource consumer) {
        monitor.lock();
        try {
            boolean isMeant = consumer == null
                    || caller.current() != null && caller.current().isFor(consumer);
            return isMeant ? current() : null;
        } finally {
            monitor.unlock();
        }
    }

    /** @throws jakarta.jms.IllegalStateException if a message listener calls, for whose end it would wait */
    public void refuseInListener(String method) throws JMSException {
        if (isCurrent()) {
            throw JmsErrors.of(ErrorCode.ILLEGAL_STATE, "not allowed in a message listener: method=" + method);
        }
    }

    /** Blocks until no message listener runs, or the connection is started again. Interrupted, it throws. */
    public void awaitPause() throws JMSException {
        monitor.lock();
        try {
            while (isPaused && current() != null) {
                monitor.awaitArrival();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.of(ErrorCode.INTERRUPTED, "interrupted while waiting for message listeners", e);
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Blocks until a listener has returned, unless it is the caller, or for a time.
     *
     * @param consumer whose, or null for any
     * @return whether it has
     */
    public boolean poll(ListenerSource consumer, long timeoutMs) {
        monitor.lock();
        try {
            return monitor.pollArrival(() -> isCurrent() || current(consumer) == null, timeoutMs);
        } finally {
            monitor.unlock();
        }
    }

    /** Calls no listener, or does so again. Takes the lock. */
    public void setPaused(boolean paused) {
        monitor.lock();
        try {
            isPaused = paused;
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /** No message listener is called any more, but for one that runs at this moment. */
    public void stopListening() {
        monitor.lock();
        try {
            isEnding = true;
            listening.forEach(consumer -> consumer.setListening(false));
            listening.clear();
            line.forEach(consumer -> consumer.setInLine(false));
            line.clear();
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }
}
