package io.epona.perf.idiom;

import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** Owns the connections and queues of one idiom on one provider. Not thread-safe. */
final class IdiomClients implements AutoCloseable {
    static final long TIMEOUT_MS = 30_000;

    private static final String BODY = "x".repeat(1024);

    private final BenchmarkTarget target;
    private final String options;
    private final IdiomSizes sizes;
    private final ConnectionSupplier connections;
    private final Deque<Connection> open = new ArrayDeque<>();
    private final List<CountedQueue> queues = new ArrayList<>();
    private final AtomicReference<Exception> listenerFailure = new AtomicReference<>();
    private ConnectionSupplier xaConnections;

    /** A message listener that may throw. */
    interface CheckedListener {
        void onMessage(Message message) throws JMSException;
    }

    IdiomClients(BenchmarkTarget target, String options, IdiomSizes sizes) throws ProviderException {
        this.target = target;
        this.options = options;
        this.sizes = sizes;
        connections = target.connector(false, options);
    }

    String newDestinationName(boolean isTopic) {
        return target.destinationName(
                MeasurementContext.PREFIX
                        + Long.toHexString(ThreadLocalRandom.current().nextLong()),
                isTopic);
    }

    static Message message(Session session) throws JMSException {
        return session.createTextMessage(BODY);
    }

    static Message receive(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(TIMEOUT_MS);
        if (message == null) {
            throw new JMSException("no message arrived: waitedMs=" + TIMEOUT_MS);
        }
        return message;
    }

    static Session session(Connection connection, int mode) throws JMSException {
        return connection.createSession(mode == Session.SESSION_TRANSACTED, mode);
    }

    /** Returns a session on a new, started connection. */
    Session session(int mode) throws JMSException {
        Connection connection = connection();
        connection.start();
        return session(connection, mode);
    }

    /** @throws ProviderException if the provider has no XA */
    Session xaSession() throws JMSException, ProviderException {
        if (xaConnections == null) {
            xaConnections = target.connector(true, options);
        }
        XAConnection connection = (XAConnection) xaConnections.connect();
        open.add(connection);
        connection.start();
        return connection.createXASession();
    }

    /** Returns a new connection, which is not started, and stays open until the idiom ends. */
    Connection connection() throws JMSException {
        open.add(connections.connect());
        return open.getLast();
    }

    /** The source of connections that the idiom closes itself. */
    ConnectionSupplier connections() {
        return connections;
    }

    /** See {@link BenchmarkTarget#networkBytes}. */
    long networkBytes() {
        return target.networkBytes();
    }

    IdiomSizes sizes() {
        return sizes;
    }

    CountedQueue newQueue(int backlog) throws JMSException {
        CountedQueue queue = new CountedQueue(connections, newDestinationName(false));
        queues.add(queue);
        queue.fillTo(backlog);
        return queue;
    }

    /** Sets a listener whose first exception fails the idiom. */
    void listen(MessageConsumer consumer, CheckedListener listener) throws JMSException {
        consumer.setMessageListener(message -> {
            try {
                listener.onMessage(message);
            } catch (JMSException | RuntimeException e) {
                listenerFailure.compareAndSet(null, e);
            }
        });
    }

    void checkListeners() throws JMSException {
        if (listenerFailure.get() != null) {
            throw new JMSException("a listener failed: problem=" + listenerFailure.get());
        }
    }

    /** Closes the connections, and checks what is left in the queues. */
    void finish() throws JMSException {
        close();
        for (CountedQueue queue : queues) {
            queue.drainAndVerify(TIMEOUT_MS);
        }
    }

    @Override
    public void close() throws JMSException {
        while (!open.isEmpty()) {
            open.remove().close();
        }
    }
}
