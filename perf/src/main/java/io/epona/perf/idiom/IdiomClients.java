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
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Owns the connections and queues of one idiom on one provider. Not thread-safe. */
final class IdiomClients implements AutoCloseable {
    static final long TIMEOUT_MS = 30_000;
    static final String SEQUENCE = "sequence";

    private static final String BODY = "x".repeat(1024);

    private final BenchmarkTarget target;
    private final String options;
    private final IdiomSizes sizes;
    private final ConnectionSupplier connections;
    private final Deque<Connection> open = new ArrayDeque<>();
    private final List<CountedQueue> queues = new ArrayList<>();
    private final List<IdiomLoad.Operation> lastSteps = new ArrayList<>();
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

    static Message message(Session session, long sequence) throws JMSException {
        Message message = message(session);
        message.setLongProperty(SEQUENCE, sequence);
        return message;
    }

    static void requireSequence(Message message, long expected) throws JMSException {
        long sequence = message.getLongProperty(SEQUENCE);
        if (sequence != expected) {
            throw new JMSException(
                    "a message was lost, duplicated or reordered: expected=" + expected + " received=" + sequence);
        }
    }

    /** Fails the idiom unless the condition holds. The value is appended to the problem only then. */
    static void require(boolean holds, String problem, Object value) throws JMSException {
        if (!holds) {
            throw new JMSException(problem + value);
        }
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

    /** As {@link #session(int)}, for durable subscriptions. */
    Session sessionWithClientId(int mode) throws JMSException {
        Connection connection = connection();
        connection.setClientID("perf-" + UUID.randomUUID());
        connection.start();
        return session(connection, mode);
    }

    /** Returns a session whose asynchronous sends complete only when the broker has confirmed them. */
    Session asyncSession() throws JMSException, ProviderException {
        String all = Stream.concat(Stream.of(options), target.asyncSendOption().stream())
                .filter(option -> !option.isEmpty())
                .collect(Collectors.joining("&"));
        open.add(target.connector(false, all).connect());
        return session(open.getLast(), Session.AUTO_ACKNOWLEDGE);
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
                onListenerFailure(e);
            }
        });
    }

    /** May be called on any thread. */
    void onListenerFailure(Exception failure) {
        listenerFailure.compareAndSet(null, failure);
    }

    void checkListeners() throws JMSException {
        if (listenerFailure.get() != null) {
            throw new JMSException("a listener failed: problem=" + listenerFailure.get());
        }
    }

    /** Adds a check or a clean-up for {@link #finish}, which runs while the connections are open. */
    void atFinish(IdiomLoad.Operation step) {
        lastSteps.add(step);
    }

    /** Closes the connections, and checks what is left in the queues. */
    void finish() throws JMSException, InterruptedException {
        for (IdiomLoad.Operation step : lastSteps) {
            step.perform();
        }
        close();
        checkListeners();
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
