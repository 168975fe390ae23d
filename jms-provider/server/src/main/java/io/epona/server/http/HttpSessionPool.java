package io.epona.server.http;

import io.epona.jms.facade.EponaConnection;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JMS sessions of one HTTP login, each with its own connection. A session serves one request at a time, and only
 * for a second after it was opened. Thread-safe.
 */
public final class HttpSessionPool {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpSessionPool.class);
    private static final long LIFETIME_MS = 1_000;

    private final Connector connector;
    private final ScheduledExecutorService timer;

    /** The most recently used first. */
    private final ArrayDeque<Lease> idle = new ArrayDeque<>();

    interface Connector {
        Connection connect() throws JMSException;
    }

    /** One request's use of a session. The request closes the producers and browsers that it creates. */
    public final class Lease implements AutoCloseable {
        private final EponaConnection connection;
        private Session session;
        private boolean isReusable;

        /** Guarded by the pool. */
        private boolean isExpired;

        private Lease(EponaConnection connection) {
            this.connection = connection;
        }

        /** Not transacted. */
        public Session session() throws JMSException {
            if (session == null) {
                session = connection.createSession();
            }
            return session;
        }

        /** Call after the last use. Without this call, the request has failed, and no other inherits what it left. */
        public void onSucceeded() {
            isReusable = true;
        }

        @Override
        public void close() throws JMSException {
            if (!tryKeep(this)) {
                connection.close();
            }
        }
    }

    /** @param timer null to close each session after its request */
    HttpSessionPool(Connector connector, ScheduledExecutorService timer) {
        this.connector = connector;
        this.timer = timer;
    }

    /** Blocks to connect if no session is idle. The caller closes the lease. */
    public Lease acquire() throws JMSException {
        for (Lease known = poll(); known != null; known = poll()) {
            if (known.connection.isConnected()) {
                return known;
            }
            discard(known);
        }
        Lease lease = new Lease((EponaConnection) connector.connect());
        if (timer == null) {
            expire(lease);
            return lease;
        }
        try {
            timer.schedule(() -> expire(lease), LIFETIME_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The port is being closed.
            expire(lease);
        }
        return lease;
    }

    private synchronized Lease poll() {
        return idle.poll();
    }

    private synchronized boolean tryKeep(Lease lease) {
        boolean isKept = lease.isReusable && !lease.isExpired;
        if (isKept) {
            lease.isReusable = false;
            idle.push(lease);
        }
        return isKept;
    }

    private void expire(Lease lease) {
        boolean wasIdle;
        synchronized (this) {
            lease.isExpired = true;
            wasIdle = idle.remove(lease);
        }
        if (wasIdle) {
            discard(lease);
        }
    }

    /** Closes the idle sessions. */
    void clear() {
        for (Lease known = poll(); known != null; known = poll()) {
            discard(known);
        }
    }

    private static void discard(Lease lease) {
        try {
            lease.connection.close();
        } catch (JMSException e) {
            LOGGER.debug("closing an idle session failed: cause={}", e.toString());
        }
    }
}
