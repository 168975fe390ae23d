package io.epona.system.sender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliResult;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker that verifies senders. Everybody has {@code all} permissions, and only {@code relay} may impersonate, on one
 * queue.
 */
abstract class VerifyingBrokerTest {
    static final long TIMEOUT_MS = 30_000;
    static final String USER_ID = "JMSXUserID";
    static final String FORGED = "EPONA-1026";
    static final Queue ORDERS = new EponaQueue("orders");
    static final Queue BILLS = new EponaQueue("bills");
    static final int MESSAGE_LIMIT = Protocol.MAX_MESSAGE_LENGTH + 1024 * 1024;

    /** The longest name that a user can have. */
    static final String LONG_NAME = "u".repeat(Protocol.MAX_USER_LENGTH);

    @TempDir
    Path directory;

    EponaBroker broker;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeEach
    void startBroker() throws Exception {
        Files.write(
                directory.resolve("users.txt"),
                Stream.of("alice team", "bob team", "relay relay", "root admin", LONG_NAME + " team")
                        .map(user -> user.replace(" ", " " + Login.VERIFIER + " "))
                        .toList());
        Files.writeString(directory.resolve("rights.txt"), """
                allow relay impersonate queue://orders
                allow *     all         queue://# topic://#
                """);
        broker = builder("data").start();
    }

    BrokerBuilder builder(String data) {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(data))
                .journal(journal -> journal.segmentLength(1024 * 1024))
                .limits(Limits.defaults().withMessageSize(MESSAGE_LIMIT))
                .port(0)
                .users(directory.resolve("users.txt"))
                .rights(directory.resolve("rights.txt"))
                .anonymous(true)
                .verifySender(true);
    }

    @AfterEach
    void stopBroker() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        broker.close();
        assertEquals(Optional.empty(), broker.failure());
    }

    void restart(BrokerBuilder builder) throws Exception {
        stopBroker();
        broker = builder.start();
    }

    <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    /** @param user null for an anonymous client */
    JMSContext connect(String user) {
        return connect(user, "", JMSContext.AUTO_ACKNOWLEDGE);
    }

    JMSContext connect(String user, String options, int mode) {
        return closedLater(
                new EponaConnectionFactory(broker.uri() + options).createContext(user, passwordOf(user), mode));
    }

    static String passwordOf(String user) {
        return user == null ? null : Login.PASSWORD;
    }

    EponaAdmin admin(String user) throws JMSException {
        return closedLater(EponaAdmin.connect(broker.uri(), user, Login.PASSWORD));
    }

    CliResult run(String user, String input, Object... arguments) throws IOException {
        Stream<Object> login = Stream.of(
                "--url", broker.uri(), "--user", user, "--password-file", ProductionConditions.passwordFile());
        return CliResult.run(
                input,
                Stream.concat(Stream.of(arguments), login).map(Object::toString).toArray(String[]::new));
    }

    Message receive(String queue) {
        JMSContext context = connect("bob");
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, queue);
            return message;
        }
    }

    Object receiveSender(String queue) throws JMSException {
        return receive(queue).getObjectProperty(USER_ID);
    }

    void assertEmpty(Queue queue) {
        try (JMSConsumer consumer = connect("bob").createConsumer(queue)) {
            assertNull(consumer.receiveNoWait());
        }
    }
}
