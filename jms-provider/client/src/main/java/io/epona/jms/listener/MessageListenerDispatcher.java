package io.epona.jms.listener;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.ChunkedQueue;
import jakarta.jms.JMSException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Dispatches messages to the listeners of a session, round robin and one at a time: on a pool thread or, for the
 * session's own listener, on an application server's thread. Guarded by the session's monitor.
 */
public final class MessageListenerDispatcher {
    private final SessionLink link;
    private final SessionLock lock;
    private final SerialListenerInvoker invoker;
    /** The consumers with a listener. */
    private final Set<ConsumerWithListener> listening = new HashSet<>();
    /** The consumers that may have a message, in turn order; usually few even among thousands. */
    private final ChunkedQueue<ConsumerWithListener> ready = new ChunkedQueue<>();

    private final Set<ConsumerWithListener> awaitingIdle = new LinkedHashSet<>();

    /** The application server's thread that is running the session's listener; usually null. */
    private Thread serverThread;
    /** Whether the connection is being stopped. */
    private boolean isPaused;
    /** Whether the session is being closed. */
    private boolean isEnding;

    private long invocationCount;

    public MessageListenerDispatcher(SessionLink link, ListenerThreadPool threads) {
        this.link = link;
        this.lock = link.lock();
        invoker = new SerialListenerInvoker(lock, threads, this::next);
    }

    /** Registers a consumer that now has a listener. Lock held. */
    public void add(ConsumerWithListener consumer) {
        assert lock.isHeld();
        if (!isEnding) {
            listening.add(consumer);
            consumer.setListening(true);
            enqueue(consumer);
            lock.signalArrival();
        }
    }

    /** Queues a consumer that may have a message; the caller signals afterwards. Lock held. */
    public void enqueue(ConsumerWithListener consumer) {
        assert lock.isHeld();
        if (consumer.isListening() && !consumer.isQueued()) {
            consumer.setQueued(true);
            ready.add(consumer);
        }
    }

    /** Lock held. */
    public void remove(ConsumerWithListener consumer) {
        assert lock.isHeld();
        listening.remove(consumer);
        awaitingIdle.remove(consumer);
        consumer.setListening(false);
        if (consumer.isQueued()) {
            consumer.setQueued(false);
            ready.remove(consumer);
        }
    }

    /** Requests a thread if a listener may have a message. Lock held. */
    public void scheduleIfReady() {
        assert lock.isHeld();
        if (mayCall() && !ready.isEmpty()) {
            invoker.schedule();
        }
    }

    /** A session calls one listener at a time. */
    private boolean mayCall() {
        return serverThread == null
                && !isPaused
                && !link.hasFailed()
                && !lock.scope().hasFailed();
    }

    private ListenerInvocation next() {
        while (mayCall() && !ready.isEmpty()) {
            ConsumerWithListener consumer = ready.poll();
            consumer.setQueued(false);
            ListenerInvocation work = consumer.nextForListener();
            if (work != null) {
                invocationCount++;
                enqueue(consumer);
                return work;
            }
        }
        if (!awaitingIdle.isEmpty() && mayCall()) {
            awaitingIdle.forEach(ConsumerWithListener::onSessionIdle);
            awaitingIdle.clear();
        }
        return null;
    }

    /** Notifies a consumer once, when no listener of the session has a message. Lock held. */
    public void notifyWhenIdle(ConsumerWithListener consumer) {
        awaitingIdle.add(consumer);
    }

    /** How many invocations of listeners have begun. Lock held. */
    public long invocationCount() {
        assert lock.isHeld();
        return invocationCount;
    }

    /** Whether a consumer is waiting for its turn. Lock held. */
    public boolean hasReady() {
        assert lock.isHeld();
        return !ready.isEmpty();
    }

    /** Whether a consumer has a listener. Lock held. */
    public boolean isListening() {
        assert lock.isHeld();
        return !listening.isEmpty();
    }

    /** Whether the listeners are ready for a message, and there is none. Lock held. */
    public boolean isIdle() {
        return isListening() && !isPaused && !hasReady() && current() == null;
    }

    /** Whether dispatch is paused until the connection is started again. Lock held. */
    public boolean isPaused() {
        assert lock.isHeld();
        return isPaused;
    }

    /** Whether dispatch has stopped because the session is closing. Lock held. */
    public boolean isEnding() {
        assert lock.isHeld();
        return isEnding;
    }

    /** Blocks until no listener is running, then reserves dispatch for the calling thread. Lock held. */
    public void enterServerThread() {
        assert lock.isHeld();
        lock.awaitArrival(() -> invoker.current() == null && serverThread == null);
        serverThread = Thread.currentThread();
    }

    /** Lock held. */
    public void leaveServerThread() {
        assert lock.isHeld();
        serverThread = null;
        lock.signalArrival();
    }

    /** Whether the caller is a message listener of this session, on a pool thread or an application server's. */
    public boolean isCurrent() {
        return invoker.isListenerThread() || Thread.currentThread() == serverThread;
    }

    /** The thread of the running listener; null if there is none. Lock held. */
    private Thread current() {
        assert lock.isHeld();
        return serverThread == null ? invoker.thread() : serverThread;
    }

    /** The thread of this consumer's running listener, or of any if the consumer is null; else null. Takes the lock. */
    public Thread current(ConsumerWithListener consumer) {
        lock.lock();
        try {
            boolean isMeant = consumer == null
                    || invoker.current() != null && invoker.current().isFor(consumer);
            return isMeant ? current() : null;
        } finally {
            lock.unlock();
        }
    }

    /** @throws jakarta.jms.IllegalStateException if called from a message listener, which would wait for itself */
    public void checkNotInListener(String method) throws JMSException {
        if (isCurrent()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "not allowed in a message listener: method=" + method);
        }
    }

    /**
     * Waits, up to the timeout, until no message listener is running or the connection is started again. Throws if
     * interrupted.
     *
     * @return the thread of the listener after a timeout, else null
     */
    public Thread pollPause(long timeoutNs) throws JMSException {
        lock.lock();
        try {
            long remainingNs = timeoutNs;
            while (isPaused && current() != null && remainingNs > 0) {
                remainingNs = lock.awaitArrival(remainingNs);
            }
            return isPaused ? current() : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsExceptionFactory.of(ErrorCode.INTERRUPTED, "interrupted while waiting for message listeners", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits, up to the timeout, for a running listener to return, unless it is the caller.
     *
     * @param consumer whose listener to wait for, null for any
     * @return false on a timeout
     */
    public boolean poll(ConsumerWithListener consumer, long timeoutMs) {
        lock.lock();
        try {
            return lock.pollArrival(() -> isCurrent() || current(consumer) == null, timeoutMs);
        } finally {
            lock.unlock();
        }
    }

    /** Pauses or resumes dispatch. Takes the lock. */
    public void setPaused(boolean paused) {
        lock.lock();
        try {
            isPaused = paused;
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }

    /** Stops dispatch permanently; a running listener finishes. */
    public void stopListening() {
        lock.lock();
        try {
            isEnding = true;
            listening.forEach(consumer -> consumer.setListening(false));
            listening.clear();
            awaitingIdle.clear();
            ready.forEach(consumer -> consumer.setQueued(false));
            ready.clear();
            lock.signalArrival();
        } finally {
            lock.unlock();
        }
    }
}
