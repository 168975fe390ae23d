package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.Durability;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One broker for a test class, under {@link ProductionConditions}. Each test gets its own destination name, and its
 * clients are closed.
 */
final class TestBroker implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
    /** The headers with which a client logs in as an application. */
    static final String LOGIN = "login:" + Login.APPLICATION.user() + "\npasscode:" + Login.PASSWORD;

    private final UnaryOperator<BrokerBuilder> settings;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private Path directory;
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
        directory = Files.createTempDirectory("stomp");
        broker = settings.apply(EponaBroker.builder()
                        .dataDirectory(directory)
                        .durability(Durability.OS)
                        .journal(journal -> journal.segmentLength(1024 * 1024))
                        .port(0)
                        .stompPort(0)
                        .users(ProductionConditions.usersFile())
                        .rights(ProductionConditions.permissionsFile())
                        .budgets(Budgets.ofProcess().withHeap(ProductionConditions.HEAP_BUDGET)))
                .start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        name = "d" + UUID.randomUUID();
        jms = new EponaConnectionFactory(broker.uri(), Login.APPLICATION.user(), Login.PASSWORD).createContext();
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
    public void afterAll(ExtensionContext context) throws IOException {
        broker.close();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    String uri() {
        return broker.uri();
    }

    int port() {
        return broker.stompPort();
    }

    JMSContext jms() {
        return jms;
    }

    /** A new connection of an operator. */
    EponaAdmin admin() throws JMSException {
        EponaAdmin admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD);
        clients.add(admin);
        return admin;
    }

    void awaitDeletionOf(String queue) throws JMSException {
        EponaAdmin admin = admin();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RawClient.WAIT_MS);
        while (admin.queue(queue) != null) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "queue is not deleted: name=" + queue);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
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
        return socket().connect(
                        Stream.concat(Stream.of(headers), Stream.of(LOGIN)).toArray(String[]::new));
    }

    /** Sends text messages to the test's queue, through JMS. */
    void fill(String... bodies) {
        for (String body : bodies) {
            jms.createProducer().send(jms.createQueue(name), body);
        }
    }

    /** Waits until the test's queue has this many messages, of which no consumer has any. */
    void awaitBacklog(long count) throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RawClient.WAIT_MS);
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            List<DestinationInfo> found = List.of();
            while (found.stream()
                    .noneMatch(queue -> queue.messages() == count && queue.consumers() + queue.inFlight() == 0)) {
                assertTrue(System.nanoTime() < deadlineNs, "expected=" + count + " found=" + found);
                found = admin.destinations(name);
            }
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
