package io.epona.jms.listener;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.Locks;
import io.epona.logging.AsyncLogger;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import java.util.LinkedList;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reports failures to a connection's exception listener, one at a time, on a thread that lives only while there are
 * failures to report. Any thread; never blocks.
 */
public final class ExceptionListenerDispatcher {
    private static final AsyncLogger LOG = AsyncLogger.of(ExceptionListenerDispatcher.class);
    /** The most failures queued for a listener that does not return; further ones are only logged. */
    private static final int LIMIT = 1000;

    /** The class loader of the application that created the connection. */
    private final ClassLoader contextClassLoader = Thread.currentThread().getContextClassLoader();

    private final ClientPlatform platform;
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<JMSException> pending = new LinkedList<>();
    private boolean isDispatching;
    private volatile ExceptionListener listener;

    public ExceptionListenerDispatcher(ClientPlatform platform) {
        this.platform = platform;
    }

    public ExceptionListener listener() {
        return listener;
    }

    public void setListener(ExceptionListener newListener) {
        listener = newListener;
    }

    /** @throws OutOfMemoryError if there is no heap or no thread for the report, which the caller then has to repeat */
    public void add(JMSException failure) {
        if (listener == null) {
            return;
        }
        Locks.acquire(lock);
        try {
            if (pending.size() >= LIMIT) {
                LOG.warn("exception listener backlog is full: unheard={}", pending.size(), failure);
                return;
            }
            if (!isDispatching) {
                platform.offload(this::dispatch, "epona-exception-listener");
                isDispatching = true;
            }
            pending.add(failure);
        } finally {
            lock.unlock();
        }
    }

    private void dispatch() {
        Thread.currentThread().setContextClassLoader(contextClassLoader);
        for (JMSException failure = next(); failure != null; failure = next()) {
            ExceptionListener told = listener;
            try {
                if (told != null) {
                    told.onException(failure);
                }
            } catch (Throwable e) {
                // A failing listener is still notified of the next failure.
                LOG.warn("exception listener failed: failure={}", failure.getMessage(), e);
            }
        }
    }

    private JMSException next() {
        Locks.acquire(lock);
        try {
            JMSException failure = pending.poll();
            isDispatching = failure != null;
            return failure;
        } finally {
            lock.unlock();
        }
    }
}
