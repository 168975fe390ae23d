package io.epona.system.sender;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.message.EponaMessage;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationRuntimeException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker stamps the messages of JMS clients with their user, and rejects a forged sender. */
@Extended
class VerifiedSenderTest extends VerifyingBrokerTest {
    private static void assertForged(Executable send) {
        assertEquals(
                FORGED, assertThrows(JMSSecurityRuntimeException.class, send).getErrorCode());
    }

    private static List<String> names(Enumeration<?> names) {
        return Collections.list(names).stream().map(String.class::cast).toList();
    }

    /** A session for bob, whose client does not learn that the broker verifies senders. */
    private Session unawareSession() throws Exception {
        FrameProxy proxy = closedLater(new FrameProxy(broker.port()));
        proxy.rule((_, template, frame) -> {
            if (template == WelcomeDecoder.TEMPLATE_ID) {
                int body = Protocol.LENGTH_PREFIX + Protocol.HEADER_LENGTH;
                frame.put(body + WelcomeDecoder.verifiesSenderEncodingOffset(), (byte) 0);
            }
            return frame.limit();
        });
        Connection connection =
                closedLater(new EponaConnectionFactory(proxy.uri()).createConnection("bob", Login.PASSWORD));
        connection.start();
        return connection.createSession();
    }

    /** The oldest client cannot set the property, but it forwards one that has no stamp. */
    private void storeClaimOfRoot() throws Exception {
        restart(builder("data").verifySender(false));
        connect("root").createProducer().setProperty(USER_ID, "root").send(BILLS, "text");
        restart(builder("data"));
    }

    @Test
    void shouldSelectByTheAuthenticatedUser() {
        JMSContext bob = connect("bob");
        JMSConsumer subscriber = bob.createConsumer(bob.createTopic("news"), "JMSXUserID = 'alice'");
        for (String user : new String[] {"bob", null, "alice"}) {
            connect(user).createProducer().send(ORDERS, "of " + user).send(bob.createTopic("news"), "of " + user);
        }

        assertEquals("of alice", subscriber.receiveBody(String.class, TIMEOUT_MS));
        assertEquals(
                "of alice", bob.createConsumer(ORDERS, "JMSXUserID = 'alice'").receiveBody(String.class, TIMEOUT_MS));
        assertEquals("of null", bob.createConsumer(ORDERS, "JMSXUserID IS NULL").receiveBody(String.class, TIMEOUT_MS));
    }

    @ParameterizedTest
    @ValueSource(ints = {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT})
    void shouldRejectEveryForgeryAndAcceptTheOwnName(int mode) throws Exception {
        JMSProducer producer = connect("alice").createProducer().setDeliveryMode(mode);
        producer.setProperty(USER_ID, "alice").send(ORDERS, "own");

        for (Object claim : List.of("root", "Alice", "", 7, true, LONG_NAME + "u")) {
            assertForged(() -> producer.setProperty(USER_ID, claim).send(ORDERS, "forged"));
        }

        assertEquals("alice", receiveSender("orders"));
        assertEmpty(ORDERS);
    }

    @Test
    void shouldNameUserClaimAndDestinationInTheError() {
        JMSProducer producer = connect(null).createProducer().setProperty(USER_ID, "root");

        String error = assertThrows(JMSSecurityRuntimeException.class, () -> producer.send(ORDERS, "forged"))
                .getMessage();

        assertTrue(error.endsWith("impersonate: user=nobody claimed=root destination=queue://orders"), error);
    }

    @Test
    void shouldRejectANameThatAStompClientWouldTrimToJmsxUserId() throws Exception {
        JMSContext alice = connect("alice");
        EponaMessage message = (EponaMessage) alice.createMessage();
        message.setPropertyOfAnyName(" JMSXUserID:", "root");

        assertForged(() -> alice.createProducer().send(ORDERS, message));
    }

    @Test
    void shouldRollBackATransactionWithAForgery() {
        JMSContext alice = connect("alice", "", JMSContext.SESSION_TRANSACTED);
        alice.createProducer().send(ORDERS, "own").setProperty(USER_ID, "root").send(ORDERS, "forged");

        String error = assertThrows(TransactionRolledBackRuntimeException.class, alice::commit)
                .getMessage();

        assertTrue(error.contains("claimed=root"), error);
        assertEmpty(ORDERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bob", "relay", "root"})
    void shouldNameTheForwarderOfAMessageOrOfAllItsProperties(String user) throws Exception {
        connect("alice").createProducer().send(BILLS, "text");
        Message received = receive("bills");
        JMSContext forwarder = connect(user);
        Message copy = forwarder.createMessage();
        for (String name : names(received.getPropertyNames())) {
            copy.setObjectProperty(name, received.getObjectProperty(name));
        }

        forwarder.createProducer().send(ORDERS, received).send(ORDERS, copy);

        assertEquals(List.of(user, user), List.of(receiveSender("orders"), receiveSender("orders")));
        assertEquals("alice", received.getStringProperty(USER_ID));
    }

    @Test
    void shouldGiveNoSenderToWhatAnAnonymousClientForwards() throws Exception {
        connect("alice").createProducer().send(BILLS, "text");

        connect(null).createProducer().send(ORDERS, receive("bills"));

        assertEquals(List.of("JMSXDeliveryCount"), names(receive("orders").getPropertyNames()));
    }

    @Test
    void shouldKeepAnotherNameOnlyWhereTheUserMayImpersonate() throws Exception {
        JMSContext relay = connect("relay");
        JMSProducer producer = relay.createProducer().setProperty(USER_ID, "alice");

        producer.send(ORDERS, "text");

        assertEquals("alice", receiveSender("orders"));
        assertForged(() -> producer.send(BILLS, "text"));
        assertForged(() -> producer.send(relay.createTemporaryQueue(), "text"));
    }

    @Test
    void shouldLetOnlyAnAdminImpersonateWithoutAPermissionsFile() throws Exception {
        restart(builder("data").rights(null));

        connect("root").createProducer().setProperty(USER_ID, "alice").send(ORDERS, "text");

        assertEquals("alice", receiveSender("orders"));
        assertForged(() ->
                connect("relay").createProducer().setProperty(USER_ID, "alice").send(ORDERS, "text"));
    }

    /** The stamps are several times as long as the messages, and these together longer than the producer's window. */
    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void shouldStampEveryMessageOfABatchAndKeepTheCreditFlowing(int mode) throws Exception {
        int count = 20_000;
        JMSContext sender = connect(LONG_NAME, "", mode);
        JMSProducer producer = sender.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (int i = 0; i < count; i++) {
            producer.send(ORDERS, Integer.toString(i));
        }
        if (sender.getTransacted()) {
            sender.commit();
        }

        JMSConsumer consumer = connect("bob").createConsumer(ORDERS);
        for (int i = 0; i < count; i++) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertEquals(Integer.toString(i), message.getBody(String.class));
            assertEquals(LONG_NAME, message.getStringProperty(USER_ID));
        }
    }

    /** The consumer verifies the checksums that the broker has stored. */
    @Test
    void shouldStampCompressedAndLargeMessages() throws Exception {
        byte[] large = new byte[MESSAGE_LIMIT - 1024];
        new Random(1).nextBytes(large);
        byte[] compressible = new byte[100_000];
        JMSProducer producer = connect("alice", "?compression=lz4", JMSContext.AUTO_ACKNOWLEDGE)
                .createProducer();
        producer.send(ORDERS, compressible).send(ORDERS, large);
        assertForged(() -> producer.setProperty(USER_ID, "root").send(ORDERS, large));

        restart(builder("data"));

        JMSConsumer consumer = connect("bob").createConsumer(ORDERS);
        for (byte[] body : List.of(compressible, large)) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertEquals("alice", message.getStringProperty(USER_ID));
            assertArrayEquals(body, message.getBody(byte[].class));
        }
        assertNull(consumer.receiveNoWait());
    }

    @Test
    void shouldNotCountTheStampTowardsTheMessageLimit() throws Exception {
        int limit = 64 * 1024;
        restart(builder("data").limits(Limits.defaults().withMessageSize(limit)));
        JMSProducer producer = connect(LONG_NAME).createProducer();
        List<String> errors = new ArrayList<>();

        for (int length = limit; ; length--) {
            try {
                producer.send(ORDERS, new byte[length]);
                break;
            } catch (ResourceAllocationRuntimeException e) {
                errors.add(e.getMessage());
            }
        }

        assertTrue(errors.size() < LONG_NAME.length(), errors::toString);
        connect(LONG_NAME).createProducer().send(BILLS, receive("orders"));
        assertEquals(LONG_NAME, receiveSender("bills"));
    }

    /**
     * The stamp takes the message beyond the longest that a client sends in one record, and the dead letter adds to
     * that.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "?compression=lz4"})
    void shouldStoreAndDeadLetterAMessageAtTheDefaultLimit(String options) throws Exception {
        restart(builder("data").limits(Limits.defaults()));
        admin("root").setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
        byte[] body = new byte[Protocol.MAX_MESSAGE_LENGTH - LONG_NAME.length()];
        JMSContext sender = connect(LONG_NAME, options, JMSContext.SESSION_TRANSACTED);
        sender.createProducer().send(ORDERS, body);
        sender.commit();
        assertEquals(
                LONG_NAME, sender.createConsumer(ORDERS).receive(TIMEOUT_MS).getStringProperty(USER_ID));
        sender.rollback();

        restart(builder("data").limits(Limits.defaults()));

        Message dead = receive("DLQ.orders");
        assertEquals(LONG_NAME, dead.getStringProperty(USER_ID));
        assertArrayEquals(body, dead.getBody(byte[].class));
    }

    @Test
    void shouldStampForwardAndRejectForAClientThatCopiesAllProperties() throws Exception {
        storeClaimOfRoot();
        connect("alice").createProducer().send(BILLS, "text");
        Session session = unawareSession();
        MessageProducer producer = session.createProducer(session.createQueue("orders"));
        MessageConsumer consumer = session.createConsumer(session.createQueue("bills"));
        Message forged = consumer.receive(TIMEOUT_MS);
        Message received = consumer.receive(TIMEOUT_MS);

        producer.send(session.createMessage());
        producer.send(received);
        JMSException error = assertThrows(JMSException.class, () -> producer.send(forged));

        assertTrue(error.getMessage().contains("claimed=root"), error::toString);
        assertEquals("alice", received.getStringProperty(USER_ID));
        assertEquals(List.of("bob", "bob"), List.of(receiveSender("orders"), receiveSender("orders")));
        assertEmpty(ORDERS);
    }

    @Test
    void shouldCorrectAForgeryWhoseSenderAwaitsNoOutcome() throws Exception {
        storeClaimOfRoot();
        Session session = unawareSession();
        Message forged = session.createConsumer(session.createQueue("bills")).receive(TIMEOUT_MS);
        MessageProducer producer = session.createProducer(session.createQueue("orders"));
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);

        producer.send(session.createMessage());
        producer.send(forged);

        assertEquals(List.of("bob", "bob"), List.of(receiveSender("orders"), receiveSender("orders")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldListJmsxUserIdOnlyIfTheBrokerSetsIt(boolean isVerified) throws Exception {
        restart(builder("data").verifySender(isVerified));
        Connection connection =
                closedLater(new EponaConnectionFactory(broker.uri()).createConnection("alice", Login.PASSWORD));

        assertFalse(names(connection.getMetaData().getJMSXPropertyNames()).contains(USER_ID));
        connection.setClientID("still-unused");
        assertEquals(
                isVerified,
                names(connection.getMetaData().getJMSXPropertyNames()).contains(USER_ID));
    }

    @Test
    void shouldRequireUsers() {
        Exception error = assertThrows(
                Exception.class,
                () -> EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .verifySender(true)
                        .start());

        assertTrue(error.getMessage().contains("verifySender=true and no users file"), error::toString);
    }
}
