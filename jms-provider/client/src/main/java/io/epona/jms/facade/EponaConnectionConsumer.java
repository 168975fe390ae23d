package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.ServerSessionLoader;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.SessionLock;
import io.epona.jms.shard.ShardConsumer;
import io.epona.jms.shard.ShardedConsumer;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.ErrorCode;
import jakarta.jms.ConnectionConsumer;
import jakarta.jms.JMSException;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Receives messages in a dedicated session and loads them into an application server's sessions, on a dedicated thread.
 * A message belongs to this consumer until the broker has moved it to a server session, which settles it according to
 * its mode.
 *
 * <p>If the server's pool fails or returns a session of another connection, the connection reports a warning, the
 * messages stay here, and the pool is retried with backoff.
 */
final class EponaConnectionConsumer implements ConnectionConsumer {
    private static final long MIN_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 10_000;

    private final ConnectionConsumerSet owner;
    private final ServerSessionPool pool;
    private final int maxMessages;
    private final ShardedSession protocolSession;
    private final SessionLock lock;

    private final ShardedConsumer consumer;
    /** Held during a close. */
    private final ReentrantLock closing = new ReentrantLock();

    private volatile boolean isClosing;
    private long pauseMs = MIN_PAUSE_MS;
    /** The shard from which the next load comes. */
    private ShardConsumer due;

    /**
     * Whether the messages were recalled while the last load waited for the pool, which therefore has an idle session
     * now.
     */
    private boolean wasRecalled;

    /** Blocks until the broker has accepted the consumer. */
    EponaConnectionConsumer(
            ConnectionConsumerSet owner,
            ShardedSession protocolSession,
            ConsumerDestinationSpec spec,
            ServerSessionPool pool,
            int maxMessages)
            throws JMSException {
        this.owner = owner;
        this.pool = pool;
        this.maxMessages = maxMessages;
        this.protocolSession = protocolSession;
        this.lock = protocolSession.lock();
        this.consumer = protocolSession
                .consumers()
                .open(spec.loading(), owner.connection().clientId());
    }

    /** Starts the thread, which loads messages while the connection is started. */
    void start() {
        String name = "epona-connection-consumer-" + Long.toHexString(protocolSession.producerId());
        Thread thread = owner.connection().platform().newSharedThread(this::run, name);
        // The pool is the application's code, and a server may run the session on this thread.
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        thread.start();
    }

    ShardedSession protocolSession() {
        return protocolSession;
    }

    @Override
    public ServerSessionPool getServerSessionPool() throws JMSException {
        if (isClosing) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "connection consumer is closed");
        }
        return pool;
    }

    private void run() {
        try {
            while (awaitMessages()) {
                if (dispatch()) {
                    pauseMs = MIN_PAUSE_MS;
                } else {
                    pause();
                }
            }
        } catch (Throwable e) {
            lock.scope().fail(e);
        }
    }

    /** Returns false once the consumer is closed or has failed. */
    private boolean awaitMessages() {
        lock.lock();
        try {
            lock.awaitArrival(() -> isOver() || findDue());
            return !isOver();
        } finally {
            lock.unlock();
        }
    }

    /** Finds a shard that has messages to load, starting after the last one. Lock held. */
    private boolean findDue() {
        List<ShardConsumer> attached = consumer.attached();
        int last = due == null ? 0 : attached.indexOf(due);
        for (int i = 1; i <= attached.size(); i++) {
            ShardConsumer next = attached.get((last + i) % attached.size());
            if (next.session().loader().isDue(next.consumer())) {
                due = next;
                return true;
            }
        }
        return false;
    }

    /** Whether the consumer is closed or has failed permanently; a failure was already reported. Lock held. */
    private boolean isOver() {
        assert lock.isHeld();
        return isClosing || protocolSession.link().hasFailed() || consumer.hasFailed();
    }

    /** Returns whether a server session was started successfully. */
    private boolean dispatch() {
        JmsSessionState target = null;
        boolean isLoaded = false;
        due.setClaimed(wasRecalled);
        try {
            ServerSession server = pool.getServerSession();
            if (server == null) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE, "pool has no server session: pool=" + pool.getClass());
            }
            target = state(server.getSession());
            isLoaded = load(target, server);
            wasRecalled = !isLoaded;
            // A server may run the session on this thread.
            due.setClaimed(false);
            server.start();
            return true;
        } catch (JMSException e) {
            failed(e, isLoaded ? target : null);
        } catch (Throwable e) {
            // A server that is out of threads throws an Error, but may recover.
            JMSException failure = JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "server session failed: cause=" + e);
            failure.initCause(e);
            if (e instanceof Exception cause) {
                failure.setLinkedException(cause);
            }
            failed(failure, isLoaded ? target : null);
        }
        return false;
    }

    /**
     * Returns whether there were messages. The server session must be started even without messages, and is started
     * here if loading fails, because that is the only way to return it to the pool.
     */
    private boolean load(JmsSessionState target, ServerSession server) throws JMSException {
        try {
            ServerSessionLoader loader = due.session().loader();
            ClientSession into =
                    target.protocolSession().awaitPartOn(due.session().shard());
            return into != null
                    && loader.isDueNow(due.consumer())
                    && loader.load(
                            due.consumer(),
                            into.receiving(),
                            maxMessages,
                            load -> target.loaded().add(new ShardConsumer(into, load)));
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            returnToPool(server, e);
            throw e;
        }
    }

    private static void returnToPool(ServerSession server, Throwable failure) {
        try {
            server.start();
        } catch (Throwable e) {
            failure.addSuppressed(e);
        }
    }

    private JmsSessionState state(Session session) throws JMSException {
        if (session instanceof EponaSession own && own.state().isOf(owner.connection())) {
            own.state().checkOpen();
            return own.state();
        }
        throw JmsExceptionFactory.of(
                ErrorCode.ILLEGAL_STATE,
                "server session does not belong to this connection: class="
                        + (session == null ? null : session.getClass().getName()));
    }

    /** @param loaded the session whose loaded messages will not be run, null for none */
    private void failed(JMSException failure, JmsSessionState loaded) {
        // Only the pool's code, which runs on this thread, can have interrupted it.
        Thread.interrupted();
        due.setClaimed(false);
        if (loaded != null && loaded.isOpen()) {
            try {
                loaded.returnDeliveries();
                due.session().transactions().returnPrefetched();
            } catch (JMSException e) {
                // The messages stay in the session and are delivered when it next runs.
                failure.addSuppressed(e);
            }
        }
        if (!isClosing) {
            owner.report(failure);
        }
    }

    private void pause() {
        lock.lock();
        try {
            lock.pollArrival(this::isOver, pauseMs);
            pauseMs = Math.min(MAX_PAUSE_MS, pauseMs * 2);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops consuming; messages already loaded stay with their server sessions. Blocks until the broker has requeued
     * the rest, but does not wait for the pool.
     */
    @Override
    public void close() throws JMSException {
        close(protocolSession.closeDeadline(), false);
        owner.remove(this);
    }

    /** @param isConnectionClosing whether the connection is closed next */
    void close(CloseDeadline deadline, boolean isConnectionClosing) throws JMSException {
        closing.lock();
        try {
            if (!isClosing) {
                isClosing = true;
                if (!isConnectionClosing) {
                    protocolSession.consumers().close(consumer);
                }
                protocolSession.close(deadline, isConnectionClosing);
            }
        } finally {
            closing.unlock();
        }
    }
}
