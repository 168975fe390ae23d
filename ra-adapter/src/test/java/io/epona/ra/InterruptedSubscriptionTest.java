package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The adapter keeps a connection whose non-durable subscription a restart has interrupted. */
class InterruptedSubscriptionTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final int POLL_MS = 10;
    private static final int MESSAGE_COUNT = 20;
    private static final String TOPIC = "news";

    private final int port = Ports.next();
    private final String uri = "epona://127.0.0.1:" + port;
    private final FakeApplicationServer server = FakeApplicationServer.start(uri);
    private LocalBroker broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = LocalBroker.inMemory(port);
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
    }

    /** Publishes until several messages have arrived. */
    private void assertReceives(Callable<Object> poll) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            for (int count = 0; count < MESSAGE_COUNT; count += poll.call() == null ? 0 : 1) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "subscriber gets no messages");
                context.createProducer().send(context.createTopic(TOPIC), "change");
            }
        }
    }

    private List<Object> connectionsOfTheBean() throws JMSException {
        List<Object> ids = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            admin.forEachRow("connections", "", row -> {
                if ("test".equals(row.get("name"))) {
                    ids.add(row.get("connection"));
                }
            });
        }
        return ids;
    }

    @Test
    void shouldKeepTheConnectionOfABean() throws Exception {
        BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setDestination(TOPIC);
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setResourceAdapter(server.adapter());
        server.adapter().endpointActivation(new FakeEndpointFactory(server.transactions(), 1, received::add), spec);
        assertReceives(() -> received.poll(POLL_MS, TimeUnit.MILLISECONDS));
        List<Object> before = List.copyOf(connectionsOfTheBean());

        broker.close();
        startBroker();

        received.clear();
        assertReceives(() -> received.poll(POLL_MS, TimeUnit.MILLISECONDS));
        assertEquals(before, connectionsOfTheBean());
    }

    @Test
    void shouldKeepAPooledConnection() throws Exception {
        try (JMSContext context = server.pool().createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createTopic(TOPIC));

            broker.close();
            startBroker();

            assertReceives(() -> consumer.receive(POLL_MS));
        }
    }
}
