package io.epona.perf.provider;

import io.epona.perf.driver.MeasurementContext;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The destinations that measurements use on a broker that outlives the harness, and the connections that use them.
 * Thread-safe.
 */
final class BorrowedDestinations {
    private static final long EMPTY_AFTER_MS = 200;

    private final String prefix;
    private final Set<String> queues = ConcurrentHashMap.newKeySet();
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    /** Weak, because an idiom opens a connection for each send. */
    private final Set<Connection> connections = Collections.newSetFromMap(new WeakHashMap<>());

    private boolean isEnded;

    BorrowedDestinations(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the name with the chosen prefix, and remembers it. */
    String name(String defaultName, boolean isTopic) {
        String name = prefix + defaultName.substring(MeasurementContext.PREFIX.length());
        (isTopic ? topics : queues).add(name);
        return name;
    }

    /** Returns a source of connections that {@link #remove} closes. */
    ConnectionSupplier track(ConnectionSupplier source) {
        return () -> {
            Connection connection = source.connect();
            if (!add(connection)) {
                connection.close();
                throw new JMSException("the measurement was interrupted");
            }
            return connection;
        };
    }

    private synchronized boolean add(Connection connection) {
        connections.add(connection);
        return !isEnded;
    }

    private synchronized List<Connection> end() {
        isEnded = true;
        return List.copyOf(connections);
    }

    /**
     * Deletes the destinations on Epona. Where that is not possible, as with JMS alone, it empties the queues.
     *
     * @param mayHaveMessages whether a measurement was interrupted; one that ends has consumed its messages
     * @param warnings is told what is left on the broker
     */
    void remove(ConnectionFactorySpec factory, boolean mayHaveMessages, Consumer<String> warnings) {
        try {
            // A producer that is still sending would create its queue again.
            for (Connection connection : end()) {
                connection.close();
            }
            if (factory.isEpona() && !(queues.isEmpty() && topics.isEmpty())) {
                delete(factory, warnings);
            }
            if (mayHaveMessages && !queues.isEmpty()) {
                empty(factory.connections());
            }
        } catch (JMSException | ProviderException e) {
            warnings.accept("destinations and messages may be left on the broker: prefix=" + prefix + " problem="
                    + e.getMessage());
        }
    }

    private void delete(ConnectionFactorySpec factory, Consumer<String> warnings) {
        try (ReflectiveEponaAdmin admin = ReflectiveEponaAdmin.connect(factory)) {
            for (String queue : queues) {
                admin.delete(queue, false);
                queues.remove(queue);
            }
            for (String topic : topics) {
                admin.delete(topic, true);
                topics.remove(topic);
            }
        } catch (ProviderException e) {
            warnings.accept("cannot delete the destinations: prefix=" + prefix + " count="
                    + (queues.size() + topics.size()) + " problem=" + e.getMessage());
        }
    }

    private void empty(ConnectionSupplier source) throws JMSException {
        try (Connection connection = source.connect()) {
            Session session = connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
            connection.start();
            for (String queue : queues) {
                try (MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
                    Message message;
                    do {
                        message = consumer.receive(EMPTY_AFTER_MS);
                    } while (message != null);
                }
            }
        }
    }
}
