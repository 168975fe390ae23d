package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One broker in memory for a test class. Each test gets its own destination name, and its clients are closed. */
final class TestBroker implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
    private final UnaryOperator<BrokerBuilder> settings;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private EponaBroker broker;
    private JMSContext jms;
    private String name;

    TestBroker() {
        this(UnaryOperator.identity());
    }

    TestBroker(UnaryOperator<BrokerBuilder> settings) {
        this.settings = settings;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        broker = settings.apply(EponaBroker.builder().inMemory().port(0).stompPort(0))
                .start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        name = "d" + UUID.randomUUID();
        jms = new EponaConnectionFactory(broker.uri()).createContext();
        clients.add(jms);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        broker.close();
    }

    int port() {
        return broker.stompPort();
    }

    JMSContext jms() {
        return jms;
    }

    String name() {
        return name;
    }

    String queue() {
        return "/queue/" + name;
    }

    String topic() {
        return "/topic/" + name;
    }

    RawClient socket() throws IOException {
        RawClient client = new RawClient(port());
        clients.add(client);
        return client;
    }

    RawClient connect(String... headers) throws IOException {
        return socket().connect(headers);
    }

    /** Sends text messages to the test's queue, through JMS. */
    void fill(String... bodies) {
        for (String body : bodies) {
            jms.createProducer().send(jms.createQueue(name), body);
        }
    }

    /** Waits for a message, through JMS. */
    Message receive(String queue) {
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(queue))) {
            Message message = consumer.receive(RawClient.WAIT_MS);
            assertNotNull(message, queue);
            return message;
        }
    }

    /** Consumes the messages that are ready in the test's queue, through JMS. */
    List<String> drain() throws JMSException {
        List<String> bodies = new ArrayList<>();
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(name))) {
            for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                bodies.add(message.getBody(String.class));
            }
        }
        return bodies;
    }
}
