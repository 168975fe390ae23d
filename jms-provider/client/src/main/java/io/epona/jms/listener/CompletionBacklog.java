package io.epona.jms.listener;

import io.epona.jms.session.LinkCall;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import jakarta.jms.JMSException;
import java.util.function.Supplier;

/**
 * Bounds the memory of a session's asynchronous sends, whose messages are held until their completion listeners have
 * returned. The broker's credit does not bound it, because credit returns however slow the listeners are.
 */
final class CompletionBacklog {
    /** The objects around a message's encoded bytes. */
    private static final int SEND_OVERHEAD = 256;

    /**
     * The returned listeners of a run are counted together, but before they make up one part in this many of the limit.
     */
    private static final int UNCOUNTED_DIVISOR = 64;

    private final long limit;
    private final SessionLink link;
    private final SessionLock lock;
    private final ListenerThreadPool threads;
    private final Supplier<Thread> listenerThread;

    /** Guarded by the monitor. */
    private long addedBytes;

    /** Written without the lock by the running listener's thread, of which there is one at a time. */
    private volatile long reportedBytes;

    /** Written with the lock. Senders read it without, and so do not take the lock while there is room. */
    private volatile boolean isFull;

    /**
     * @param limit 0 for none
     * @param listenerThread supplies the thread of the running listener, with the lock held; null if there is none
     */
    CompletionBacklog(int limit, SessionLink link, ListenerThreadPool threads, Supplier<Thread> listenerThread) {
        this.limit = limit == 0 ? Long.MAX_VALUE : limit;
        this.link = link;
        this.lock = link.lock();
        this.threads = threads;
        this.listenerThread = listenerThread;
    }

    /** Lock held. */
    void add(AsyncSend send) {
        assert lock.isHeld();
        addedBytes += bytesOf(send);
        if (addedBytes - reportedBytes >= limit) {
            // Set before the second read: a listener that reports meanwhile either sees the flag or is seen here.
            isFull = true;
            update();
        }
    }

    static long bytesOf(AsyncSend send) {
        return SEND_OVERHEAD + (long) send.length();
    }

    /** Whether these bytes of returned listeners must be removed before the next listener is called. Any thread. */
    boolean isRemovalDue(long bytes) {
        return isFull || bytes >= limit / UNCOUNTED_DIVISOR;
    }

    /** Called without the lock when the listeners of sends with these bytes have returned. */
    void remove(long bytes) {
        reportedBytes += bytes;
        if (isFull) {
            lock.lock();
            try {
                update();
            } finally {
                lock.unlock();
            }
        }
    }

    private void update() {
        if (addedBytes - reportedBytes < limit) {
            isFull = false;
            lock.signalResponse();
        }
    }

    /** Wakes blocked senders, so that they check the new listener thread for a deadlock. Lock held. */
    void onListenerStarted() {
        if (isFull) {
            lock.signalResponse();
        }
    }

    /** See {@link CompletionListenerDispatcher#awaitRoom}. */
    void awaitRoom(int timeoutMs, String destination) throws JMSException {
        if (!isFull) {
            return;
        }
        lock.lock();
        try {
            link.await(
                    () -> !isFull || wouldDeadlock(),
                    SessionLink.Wait.ofSend(
                            LinkCall.LOCAL_WAIT,
                            timeoutMs,
                            () -> "earlier sends await their completion listeners: destination=" + destination
                                    + " completionBacklogBytes=" + limit));
        } finally {
            threads.endWait();
            lock.unlock();
        }
    }

    private boolean wouldDeadlock() {
        Thread listener = listenerThread.get();
        if (listener == null) {
            threads.endWait();
            return false;
        }
        return threads.wouldDeadlock(listener);
    }
}
