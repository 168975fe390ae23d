package io.epona.jms.listener;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FreshQueue;
import jakarta.jms.JMSException;
import java.util.HashSet;
import java.util.Set;

/**
 * Dispatches messages to the listeners of a session, round robin and one at a time: on a pool thread or, for the
 * session's own listener, on an application server's thread. Guarded by the session's monitor.
 */
public final class SessionThread {
    private final SessionMonitor monitor;
    private final Caller caller;
    /** The consumers with a listener. */
    private final Set<ListenerSource> listening = new HashSet<>();
    /** The consumers that may have a message, in turn order; usually few even among thousands. */
    private final FreshQueue<ListenerSource> line = new FreshQueue<>();

    /** The application server's thread that is running the session's listener; usually null. */
    private Thread guest;
    /** Whether the connection is being stopped. */
    private boolean isPaused;
    /** Whether the session is being closed. */
    private boolean isEnding;

    public SessionThread(SessionMonitor monitor, ListenerThreads threads) {
        this.monitor = monitor;
        caller = new Caller(monitor, threads, this::next);
    }

    /** Registers a consumer that now has a listener. Lock held. */
    public void add(ListenerSource consumer) {
        assert monitor.isHeld();
        if (!isEnding) {
            listening.add(consumer);
            consumer.setListening(true);
            lineUp(consumer);
            monitor.signalArrival();
        }
    }

    /** Queues a consumer that may have a message; the caller signals afterwards. Lock held. */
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

    /** Requests a thread if a listener may have a message. Lock held. */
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

    /** Whether dispatch is paused until the connection is started again. Lock held. */
    public boolean isPaused() {
        assert monitor.isHeld();
        return isPaused;
    }

    /** Whether dispatch has stopped because the session is closing. Lock held. */
    public boolean isEnding() {
        assert monitor.isHeld();
        return isEnding;
    }

    /** Blocks until no listener is running, then reserves dispatch for the calling thread. Lock held. */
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

    /** Whether the caller is a message listener of this session, on a pool thread or an application server's. */
    public boolean isCurrent() {
        return caller.isOwn() || Thread.currentThread() == guest;
    }

    /** The thread of the running listener; null if there is none. Lock held. */
    private Thread current() {
        assert monitor.isHeld();
        return guest == null ? caller.thread() : guest;
    }

    /** The thread of this consumer's running listener, or of any if the consumer is null; else null. Takes the lock. */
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

    /** @throws jakarta.jms.IllegalStateException if called from a message listener, which would wait for itself */
    public void refuseInListener(String method) throws JMSException {
        if (isCurrent()) {
            throw JmsErrors.of(ErrorCode.ILLEGAL_STATE, "not allowed in a message listener: method=" + method);
        }
    }

    /** Blocks until no message listener is running or the connection is started again. Throws if interrupted. */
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
     * Waits, up to the timeout, for a running listener to return, unless it is the caller.
     *
     * @param consumer whose listener to wait for, null for any
     * @return false on a timeout
     */
    public boolean poll(ListenerSource consumer, long timeoutMs) {
        monitor.lock();
        try {
            return monitor.pollArrival(() -> isCurrent() || current(consumer) == null, timeoutMs);
        } finally {
            monitor.unlock();
        }
    }

    /** Pauses or resumes dispatch. Takes the lock. */
    public void setPaused(boolean paused) {
        monitor.lock();
        try {
            isPaused = paused;
            monitor.signalArrival();
        } finally {
            monitor.unlock();
        }
    }

    /** Stops dispatch permanently; a running listener finishes. */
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
