package io.epona.system.sender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.BrokerBuilder;
import io.epona.demo.StompClient;
import io.epona.protocol.message.SenderProperties;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.net.InetAddress;
import java.net.Socket;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** By default, a broker with logins adds no sender to a message, but passes on no false one. */
@Extended
class ClaimedSenderTest extends VerifyingBrokerTest {
    @Override
    BrokerBuilder builder(String data) {
        return super.builder(data).verifySender(false).amqpPort(0).stompPort(0);
    }

    @Test
    void shouldNameNoSenderOfAMessageThatClaimsNone() throws Exception {
        connect("alice")
                .createProducer()
                .send(ORDERS, "plain")
                .setProperty(SenderProperties.STAMP, "root")
                .send(BILLS, "stamped");

        assertFalse(receive("orders").propertyExists(USER_ID));
        Message stamped = receive("bills");
        assertFalse(stamped.propertyExists(USER_ID) || stamped.propertyExists(SenderProperties.STAMP));
    }

    @ParameterizedTest
    @CsvSource({"alice, alice, alice", "alice, root, alice", ", root,", "relay, root, root"})
    void shouldReplaceAFalseName(String user, String claimed, String expected) throws Exception {
        connect(user)
                .createProducer()
                .setProperty(USER_ID, claimed)
                .send(ORDERS, "text")
                .send(ORDERS, new byte[MESSAGE_LIMIT - 1024])
                .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                .send(ORDERS, "text");

        JMSContext bob = connect("bob");
        var consumer = bob.createConsumer(ORDERS);
        for (int i = 0; i < 3; i++) {
            assertEquals(expected, consumer.receive(TIMEOUT_MS).getStringProperty(USER_ID));
        }
    }

    @Test
    void shouldNameAForwarder() throws Exception {
        connect("alice").createProducer().setProperty(USER_ID, "alice").send(BILLS, "text");

        connect("bob").createProducer().send(ORDERS, receive("bills"));

        assertEquals("bob", receiveSender("orders"));
    }

    @Test
    void shouldReplaceAFalseNameOfAStompClient() throws Exception {
        closedLater(new StompClient(
                        new Socket(InetAddress.getLoopbackAddress(), broker.stompPort()),
                        "login:alice",
                        "passcode:" + Login.PASSWORD))
                .call("SEND", "destination:/queue/orders", "JMSXUserID:root");

        assertEquals("alice", receiveSender("orders"));
    }

    @Test
    void shouldShowAnAmqpReceiverNoFalseUserId() throws Exception {
        JmsConnectionFactory amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.amqpPort());
        for (String user : new String[] {"alice", null}) {
            JMSContext sender = closedLater(amqp.createContext(user, passwordOf(user)));
            JmsMessage message = (JmsMessage) sender.createMessage();
            message.getFacade().setProperty(USER_ID, "root");
            sender.createProducer().send(sender.createQueue("orders"), message);
        }

        JMSContext bob = closedLater(amqp.createContext("bob", Login.PASSWORD));
        var consumer = bob.createConsumer(bob.createQueue("orders"));
        assertEquals("alice", consumer.receive(TIMEOUT_MS).getStringProperty(USER_ID));
        JmsMessage anonymous = (JmsMessage) consumer.receive(TIMEOUT_MS);
        assertNull(anonymous.getStringProperty(USER_ID));
        assertNull(anonymous.getFacade().getProperty(USER_ID));
    }
}
