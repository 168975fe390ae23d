package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users and permissions that change while their clients are running. */
@Extended
class ReloadTest extends JmsTest {
    private static final String EVERYTHING = "allow * all queue://#\n";

    private final BlockingQueue<JMSException> failures = new LinkedBlockingQueue<>();

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        try {
            add("alice", "secret");
            add("bob", "secret");
            UsersFile.add(users(), new User("ops", verifier("secret"), Set.of(User.ADMIN)));
            Files.writeString(rights(), EVERYTHING);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return super.store(builder).users(users()).rights(rights());
    }

    private Path users() {
        return directory.resolve("users.txt");
    }

    private Path rights() {
        return directory.resolve("rights.txt");
    }

    private static ScramVerifier verifier(String password) {
        return ScramVerifier.of(password.toCharArray(), ScramVerifier.MIN_ITERATIONS);
    }

    /** With a role of the same name. */
    private void add(String user, String password) throws IOException {
        UsersFile.add(users(), new User(user, verifier(password), Set.of(user)));
    }

    private void reload() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri(), "ops", "secret")) {
            admin.reload();
        }
    }

    private void reload(String rules) throws Exception {
        Files.writeString(rights(), rules);
        reload();
    }

    private JMSContext as(String user) {
        JMSContext context = new EponaConnectionFactory(uri() + "?reportWarnings=1").createContext(user, "secret");
        context.setExceptionListener(failures::add);
        return context;
    }

    private JMSException awaitFailure() throws InterruptedException {
        return failures.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void shouldRejectSendsAfterThePermissionIsRevoked() throws Exception {
        try (JMSContext alice = as("alice")) {
            Queue queue = alice.createQueue("q");
            alice.createProducer().send(queue, "before");
            JMSProducer quick = alice.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            quick.send(queue, "before");

            reload("deny alice send queue://q\n" + EVERYTHING);

            assertThrows(JMSSecurityRuntimeException.class, () -> quick.send(queue, "after"));
            Exception e = assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> alice.createProducer().send(queue, "after"));
            assertTrue(e.getMessage().contains("line=1"), e.getMessage());
            reload(EVERYTHING);
            alice.createProducer().send(queue, "again");
        }
    }

    /** The first send is confirmed, and the second is not. */
    private static JMSProducer sendUnconfirmed(JMSContext context, Queue queue) {
        JMSProducer quick = context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        return quick.send(queue, "confirmed").send(queue, "unconfirmed");
    }

    private void assertToldOfDroppedMessages() throws InterruptedException {
        JMSException failure = awaitFailure();
        assertEquals("EPONA-6003", failure.getErrorCode());
        assertTrue(failure.getMessage().contains("non-persistent messages in transit"), failure::toString);
    }

    @Test
    void shouldTellANonPersistentSenderThatARevocationMayHaveDroppedMessages() throws Exception {
        try (JMSContext alice = as("alice")) {
            sendUnconfirmed(alice, alice.createQueue("q"));

            reload("deny alice send queue://q\n" + EVERYTHING);

            assertToldOfDroppedMessages();
        }
    }

    @Test
    void shouldRejectNonPersistentSendsAfterARevocationThatFollowsAnotherReload() throws Exception {
        try (JMSContext alice = as("alice")) {
            Queue queue = alice.createQueue("q");
            JMSProducer quick = sendUnconfirmed(alice, queue);
            alice.createProducer().send(queue, "all have arrived");
            reload("deny bob send queue://q\n" + EVERYTHING);

            reload("deny alice send queue://q\n" + EVERYTHING);

            assertThrows(JMSSecurityRuntimeException.class, () -> quick.send(queue, "after"));
        }
    }

    /** The listener is called in order, so a report of the first revocation would precede that of the second. */
    @Test
    void shouldReportNoDroppedMessagesOnceALaterSendIsConfirmed() throws Exception {
        try (JMSContext alice = as("alice")) {
            Queue queue = alice.createQueue("q");
            sendUnconfirmed(alice, queue);
            alice.createProducer().send(queue, "all have arrived");

            reload("deny alice send queue://q\n" + EVERYTHING);

            alice.createProducer().send(alice.createQueue("other"), "resumed");
            UsersFile.remove(users(), "alice");
            reload();
            JMSException first = awaitFailure();
            assertFalse(first.getMessage().contains("in transit"), first::toString);
        }
    }

    @Test
    void shouldTellANonPersistentSenderOfADenialIfTheBrokerHasForgottenItsDestination() throws Exception {
        try (JMSContext alice = as("alice");
                JMSContext busy = alice.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = alice.createQueue("q");
            JMSProducer quick = sendUnconfirmed(alice, queue);
            // As many as the broker remembers for a connection.
            for (int i = 0; i < 1_000; i++) {
                busy.createProducer().send(busy.createQueue("other" + i), "text");
            }
            busy.commit();
            reload("deny alice send queue://q\n" + EVERYTHING);

            quick.send(queue, "dropped");

            assertToldOfDroppedMessages();
            assertThrows(JMSSecurityRuntimeException.class, () -> quick.send(queue, "after"));
        }
    }

    @Test
    void shouldRedeliverToOthersAfterTheReceivePermissionIsRevoked() throws Exception {
        try (JMSContext alice = as("alice");
                JMSContext bob = as("bob")) {
            Queue queue = alice.createQueue("q");
            JMSConsumer consumer = alice.createConsumer(queue);
            bob.createProducer().send(queue, "first");
            assertEquals("first", consumer.receiveBody(String.class, TIMEOUT_MS));
            bob.createProducer().send(queue, "second");

            reload("deny alice receive queue://q\n" + EVERYTHING);

            assertEquals("second", bob.createConsumer(queue).receiveBody(String.class, TIMEOUT_MS));
            assertInstanceOf(JMSSecurityException.class, awaitFailure());
            assertThrows(JMSSecurityRuntimeException.class, () -> consumer.receive(TIMEOUT_MS));
            // The rest of the connection keeps working.
            alice.createProducer().send(alice.createQueue("other"), "text");
        }
    }

    @Test
    void shouldRollBackATransactionWhoseSenderLosesThePermission() throws Exception {
        try (JMSContext alice = as("alice");
                JMSContext transacted = alice.createContext(JMSContext.SESSION_TRANSACTED)) {
            transacted.createProducer().send(transacted.createQueue("q"), "text");

            reload("deny alice send queue://q\n" + EVERYTHING);

            assertThrows(TransactionRolledBackRuntimeException.class, transacted::commit);
        }
    }

    @Test
    void shouldRollBackATransactionWhoseClosedConsumerLosesThePermission() throws Exception {
        try (JMSContext alice = as("alice");
                JMSContext transacted = alice.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = alice.createQueue("q");
            alice.createProducer().send(queue, "text");
            try (JMSConsumer consumer = transacted.createConsumer(queue)) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }

            reload("deny alice receive queue://q\n" + EVERYTHING);

            assertThrows(TransactionRolledBackRuntimeException.class, transacted::commit);
        }
    }

    @Test
    void shouldDisconnectADeletedUser() throws Exception {
        try (Connection connection = new EponaConnectionFactory(uri()).createConnection("alice", "secret")) {
            connection.setExceptionListener(failures::add);
            connection.start();
            UsersFile.remove(users(), "alice");

            reload();

            assertInstanceOf(JMSSecurityException.class, awaitFailure());
            assertThrows(JMSSecurityException.class, connection::createSession);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"users.txt", "rights.txt"})
    void shouldKeepWhatIsInForceIfAFileIsTruncated(String name) throws Exception {
        Files.writeString(directory.resolve(name), "\n");

        JMSException e = assertThrows(JMSException.class, this::reload);

        assertTrue(e.getMessage().contains("file has become empty"), e.getMessage());
        try (JMSContext alice = as("alice")) {
            alice.createProducer().send(alice.createQueue("q"), "text");
        }
    }

    @Test
    void shouldDisconnectTheLastUserOfAFileWithoutComments() throws Exception {
        Files.writeString(users(), "alice " + verifier("secret").text() + " -\n");
        try (Connection connection = new EponaConnectionFactory(uri()).createConnection("alice", "secret")) {
            connection.setExceptionListener(failures::add);
            connection.start();

            UsersFile.remove(users(), "alice");

            assertInstanceOf(JMSSecurityException.class, awaitFailure());
        }
    }

    @Test
    void shouldDisconnectAUserWhosePasswordChanged() throws Exception {
        try (JMSContext alice = as("alice");
                JMSContext bob = as("bob")) {
            Queue queue = bob.createQueue("q");
            alice.createProducer().send(queue, "before");
            bob.createProducer().send(queue, "before");
            add("alice", "changed");
            add("bob", "secret");

            reload();

            assertInstanceOf(JMSSecurityException.class, awaitFailure());
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> alice.createProducer().send(queue, "after"));
            bob.createProducer().send(queue, "after");
        }
    }

    @Test
    void shouldChangeNothingForAnInvalidFile() throws Exception {
        try (JMSContext alice = as("alice")) {
            Queue queue = alice.createQueue("q");
            alice.createProducer().send(queue, "before");
            UsersFile.remove(users(), "alice");

            JMSException e =
                    assertThrows(JMSException.class, () -> reload("deny alice send queue://q\nallow all queue://#\n"));

            assertTrue(e.getMessage().contains("file=" + rights() + " line=2"), e.getMessage());
            alice.createProducer().send(queue, "after");
            assertDoesNotThrow(() -> as("alice").close());
        }
    }

    @Test
    void shouldDetectAChangedFileAutomatically() throws Exception {
        try (JMSContext alice = as("alice")) {
            alice.createConsumer(alice.createQueue("q"));

            Files.writeString(rights(), "deny alice receive queue://q\n" + EVERYTHING);

            assertNotNull(awaitFailure());
        }
    }

    @Test
    void shouldLetOnlyAdministratorsReload() throws Exception {
        try (EponaAdmin alice = EponaAdmin.connect(uri(), "alice", "secret")) {
            assertThrows(JMSSecurityException.class, alice::reload);
            reload("allow alice administer broker\n");
            alice.reload();
        }
    }
}
