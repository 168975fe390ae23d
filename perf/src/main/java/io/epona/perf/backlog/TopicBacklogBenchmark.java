package io.epona.perf.backlog;

import io.epona.perf.provider.BrokerProcess;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Publishes to durable subscriptions that are offline, and measures the broker's CPU time and its starts. */
public final class TopicBacklogBenchmark {
    private static final long RECEIVE_MS = 60_000;

    /** Messages per transaction. */
    private static final int BATCH = 100;

    /** A prime, so that successive messages go to topics that are far apart in memory. */
    private static final long STRIDE = 7_919;

    private static final int QUARTERS = 4;

    private final BrokerProcess broker;
    private final ConnectionSupplier connector;
    private final Map<String, Object> figures = new LinkedHashMap<>();

    /** @param broker a single broker without data */
    public TopicBacklogBenchmark(BrokerProcess broker, ConnectionSupplier connector) {
        this.broker = broker;
        this.connector = connector;
    }

    /**
     * Half of the subscriptions share one wildcard and have a selector each, and the others have a wildcard each. Every
     * message goes to one subscription. The first half of the messages creates the topics, and is not measured.
     *
     * @param messageCount at least twice the topics
     */
    public Map<String, Object> runWildcards(int topicCount, int subscriptionCount, int messageCount)
            throws JMSException, ProviderException, IOException, InterruptedException, WrongDeliveryException {
        String name = topicCount + " topics, " + subscriptionCount + " wildcard subscriptions: ";
        int deskCount = subscriptionCount / 2;
        try (Connection connection = connector.connect()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            for (int i = 0; i < deskCount; i++) {
                openDesk(session, i).close();
                session.createSharedDurableConsumer(session.createTopic("perf.*.region" + i), "region" + i)
                        .close();
            }
            MessageProducer producer = session.createProducer(null);
            long startUs = 0;
            for (int id = 0; id < messageCount; id++) {
                startUs = id == messageCount / 2 ? cpuUs() : startUs;
                Message message = message(session, id);
                message.setIntProperty("desk", id % deskCount);
                producer.send(session.createTopic("perf." + id * STRIDE % topicCount + ".price"), message);
                if (id % BATCH == BATCH - 1 || id == messageCount - 1) {
                    session.commit();
                }
            }
            figures.put(name + "CPU per publish, us", (cpuUs() - startUs) / (messageCount / 2.0));
        }
        restart(name);
        verify(session -> openDesk(session, 0), messageCount, deskCount);
        return figures;
    }

    private static MessageConsumer openDesk(Session session, int desk) throws JMSException {
        return session.createSharedDurableConsumer(session.createTopic("perf.#"), "desk" + desk, "desk = " + desk);
    }

    /** Every message goes to all subscriptions of one topic. */
    public Map<String, Object> runFanOut(int subscriptionCount, int messageCount)
            throws JMSException, ProviderException, IOException, InterruptedException, WrongDeliveryException {
        String name = subscriptionCount + " subscriptions of one topic: ";
        try (Connection connection = connector.connect()) {
            Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            for (int i = 0; i < subscriptionCount; i++) {
                openStore(session, i).close();
            }
            MessageProducer producer = session.createProducer(session.createTopic("perf"));
            int id = 0;
            for (int quarter = 1; quarter <= QUARTERS; quarter++) {
                long startUs = cpuUs();
                int first = id;
                for (; id < (long) messageCount * quarter / QUARTERS; id++) {
                    producer.send(message(session, id));
                }
                figures.put(
                        name + "CPU per publish in quarter " + quarter + ", us",
                        (double) (cpuUs() - startUs) / (id - first));
            }
        }
        restart(name);
        verify(session -> openStore(session, subscriptionCount - 1), messageCount, 1);
        return figures;
    }

    private static MessageConsumer openStore(Session session, int store) throws JMSException {
        return session.createSharedDurableConsumer(session.createTopic("perf"), "store" + store);
    }

    private static Message message(Session session, int id) throws JMSException {
        Message message = session.createMessage();
        message.setIntProperty("id", id);
        return message;
    }

    private long cpuUs() {
        return TimeUnit.NANOSECONDS.toMicros(broker.processes()
                .getFirst()
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toNanos());
    }

    private void restart(String name) throws ProviderException, IOException, InterruptedException {
        figures.put(name + "start after a kill, ms", broker.restart(true));
        figures.put(name + "start after a shutdown, ms", broker.restart(false));
    }

    @FunctionalInterface
    private interface Subscription {
        MessageConsumer open(Session session) throws JMSException;
    }

    /** Fails unless a subscription has exactly the messages whose ids are multiples of a step. */
    private void verify(Subscription subscription, int messageCount, int step)
            throws JMSException, WrongDeliveryException {
        try (Connection connection = connector.connect()) {
            connection.start();
            MessageConsumer consumer = subscription.open(connection.createSession(Session.DUPS_OK_ACKNOWLEDGE));
            for (int id = 0; id < messageCount; id += step) {
                Message message = consumer.receive(RECEIVE_MS);
                if (message == null || message.getIntProperty("id") != id) {
                    throw new WrongDeliveryException("message is missing: id=" + id);
                }
            }
            if (consumer.receiveNoWait() != null) {
                throw new WrongDeliveryException("more messages arrived than were sent");
            }
        }
    }
}
