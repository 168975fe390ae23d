package io.epona.amqp.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.amqp.TestBrokers;
import io.epona.broker.EponaBroker;
import io.epona.testing.production.Login;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages between Qpid JMS and Epona's JMS client, through a broker. */
class JmsInteropTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final List<Object> PROPERTY_VALUES = List.of(true, (byte) -1, (short) -2, -3, -4L, -5f, -6d, "é😀");
    private static final byte[] BYTES = {0, -1};

    private static EponaBroker broker;
    private static JMSContext epona;
    private static JMSContext qpid;

    private final String name = "interop." + UUID.randomUUID();

    enum Direction {
        QPID_TO_EPONA,
        EPONA_TO_QPID,
        QPID_TO_QPID;

        JMSContext from() {
            return this == EPONA_TO_QPID ? epona : qpid;
        }

        JMSContext to() {
            return this == QPID_TO_EPONA ? epona : qpid;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        broker = TestBrokers.builder().inMemory().start();
        epona = TestBrokers.epona(broker).createContext();
        qpid = TestBrokers.qpid(broker, "").createContext();
    }

    @AfterAll
    static void stop() {
        qpid.close();
        epona.close();
        broker.close();
    }

    private Message receive(JMSContext context, String selector) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(name), selector)) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, "nothing received: selector=" + selector);
            return message;
        }
    }

    private <T extends Message> T pass(Direction direction, Message message, Class<T> type) {
        direction.from().createProducer().send(direction.from().createQueue(name), message);
        return assertInstanceOf(type, receive(direction.to(), null));
    }

    private static List<Object> headersOf(Message message) throws JMSException {
        return Arrays.asList(
                message.getJMSMessageID(),
                message.getJMSCorrelationID(),
                message.getJMSType(),
                message.getJMSDeliveryMode(),
                message.getJMSPriority(),
                message.getJMSTimestamp(),
                message.getJMSExpiration(),
                message.getJMSDeliveryTime(),
                ((Queue) message.getJMSDestination()).getQueueName(),
                ((Topic) message.getJMSReplyTo()).getTopicName(),
                message.getObjectProperty("JMSXGroupID"),
                message.getObjectProperty("JMSXGroupSeq"),
                message.getObjectProperty("JMSXUserID"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAllHeadersAndPropertiesAndSelectByThem(Direction direction) throws Exception {
        JMSContext from = direction.from();
        Message sent = from.createMessage();
        sent.setJMSCorrelationID("request");
        sent.setJMSType("order");
        sent.setJMSReplyTo(from.createTopic("replies"));
        sent.setStringProperty("JMSXGroupID", "group");
        sent.setIntProperty("JMSXGroupSeq", 2);
        sent.setStringProperty("JMSXUserID", Login.APPLICATION.user());
        for (int i = 0; i < PROPERTY_VALUES.size(); i++) {
            sent.setObjectProperty("p" + i, PROPERTY_VALUES.get(i));
        }

        from.createProducer()
                .setPriority(7)
                .setTimeToLive(600_000)
                .setDeliveryDelay(1)
                .send(from.createQueue(name), sent);
        Message received = receive(
                direction.to(),
                "JMSMessageID = '" + sent.getJMSMessageID() + "' AND JMSCorrelationID = 'request' AND JMSType = 'order'"
                        + " AND JMSPriority = 7 AND JMSDeliveryMode = 'PERSISTENT' AND JMSXGroupID = 'group' AND p3 = -3");

        assertEquals(headersOf(sent), headersOf(received));
        assertEquals(1, received.getIntProperty("JMSXDeliveryCount"));
        for (int i = 0; i < PROPERTY_VALUES.size(); i++) {
            assertEquals(PROPERTY_VALUES.get(i), received.getObjectProperty("p" + i));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepABinaryCorrelationIdAndATemporaryReplyQueue(Direction direction) throws Exception {
        JMSContext from = direction.from();
        TemporaryQueue replies = from.createTemporaryQueue();
        Message sent = from.createMessage();
        sent.setJMSCorrelationIDAsBytes(BYTES);
        sent.setJMSReplyTo(replies);

        from.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT).send(from.createQueue(name), sent);
        Message received = receive(direction.to(), null);
        direction.to().createProducer().send(assertInstanceOf(TemporaryQueue.class, received.getJMSReplyTo()), "reply");

        assertArrayEquals(BYTES, received.getJMSCorrelationIDAsBytes());
        assertEquals(DeliveryMode.NON_PERSISTENT, received.getJMSDeliveryMode());
        try (JMSConsumer consumer = from.createConsumer(replies)) {
            assertEquals("reply", consumer.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTextBytesAndObjects(Direction direction) throws Exception {
        JMSContext from = direction.from();
        BytesMessage bytes = from.createBytesMessage();
        bytes.writeBytes(BYTES);

        assertEquals(
                "é😀",
                pass(direction, from.createTextMessage("é😀"), TextMessage.class)
                        .getText());
        assertArrayEquals(BYTES, pass(direction, bytes, BytesMessage.class).getBody(byte[].class));
        assertEquals(
                7L,
                pass(direction, from.createObjectMessage(7L), ObjectMessage.class)
                        .getObject());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepMapsAndStreams(Direction direction) throws Exception {
        List<Object> values = new ArrayList<>(PROPERTY_VALUES);
        values.addAll(Arrays.asList('c', BYTES, null));
        MapMessage map = direction.from().createMapMessage();
        StreamMessage stream = direction.from().createStreamMessage();
        for (int i = 0; i < values.size(); i++) {
            map.setObject("v" + i, values.get(i));
            stream.writeObject(values.get(i));
        }

        MapMessage receivedMap = pass(direction, map, MapMessage.class);
        StreamMessage receivedStream = pass(direction, stream, StreamMessage.class);

        for (int i = 0; i < values.size(); i++) {
            assertArrayEquals(
                    new Object[] {values.get(i), values.get(i)},
                    new Object[] {receivedMap.getObject("v" + i), receivedStream.readObject()});
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheTypeOfAMessageWithoutABody(Direction direction) throws Exception {
        JMSContext from = direction.from();

        assertNull(pass(direction, from.createTextMessage(), TextMessage.class).getText());
        assertNull(
                pass(direction, from.createObjectMessage(), ObjectMessage.class).getObject());
        assertEquals(
                0,
                pass(direction, from.createBytesMessage(), BytesMessage.class).getBodyLength());
        assertFalse(pass(direction, from.createMapMessage(), MapMessage.class)
                .getMapNames()
                .hasMoreElements());
        assertNotNull(pass(direction, from.createStreamMessage(), StreamMessage.class));
        Message plain = pass(direction, from.createMessage(), Message.class);
        assertFalse(plain instanceof TextMessage || plain instanceof BytesMessage);
    }

    @Test
    void shouldDeliverWhatAJmsClientChangedBeforeItForwarded() throws Exception {
        Message received = pass(Direction.QPID_TO_EPONA, qpid.createTextMessage("same"), TextMessage.class);
        received.setJMSType("changed");

        assertEquals(
                "changed",
                pass(Direction.EPONA_TO_QPID, received, TextMessage.class).getJMSType());
    }

    @Test
    void shouldSelectAndAnswerABinaryCorrelationIdByItsText() throws Exception {
        byte[] id = {0, -1, 1, (byte) 0xC3};
        qpid.createProducer().setJMSCorrelationIDAsBytes(id).send(qpid.createQueue(name), "request");

        Message request = receive(epona, "JMSCorrelationID = 'ID:AMQP_BINARY:00FF01C3'");
        epona.createProducer()
                .setJMSCorrelationID(request.getJMSCorrelationID())
                .send(epona.createQueue(name), "reply");

        assertArrayEquals(id, receive(qpid, null).getJMSCorrelationIDAsBytes());
    }

    @Test
    void shouldDropADuplicate() throws Exception {
        for (String text : List.of("first", "repeat")) {
            qpid.createProducer().setProperty("JMS_Epona_DuplicateId", "1").send(qpid.createQueue(name), text);
        }
        qpid.createProducer().send(qpid.createQueue(name), "last");

        assertEquals("first", receive(epona, null).getBody(String.class));
        assertEquals("last", receive(epona, null).getBody(String.class));
    }

    @Test
    void shouldRejectANameInAnotherBrokersSyntax() {
        assertThrows(JMSRuntimeException.class, () -> qpid.createConsumer(qpid.createQueue(name + "::billing")));
    }

    @Test
    void shouldHonourTheDuplicateIdAndTheDelayOfActiveMq() throws Exception {
        qpid.createProducer().setProperty("AMQ_SCHEDULED_DELAY", 3_600_000).send(qpid.createQueue(name), "delayed");
        for (String text : List.of("first", "repeat")) {
            qpid.createProducer().setProperty("_AMQ_DUPL_ID", "1").send(qpid.createQueue(name), text);
        }
        qpid.createProducer().send(qpid.createQueue(name), "last");

        assertEquals("first", receive(epona, null).getBody(String.class));
        assertEquals("last", receive(epona, null).getBody(String.class));
    }

    @Test
    void shouldKeepAReceivedMessageThatIsSentBackWithItsDuplicateId() throws Exception {
        qpid.createProducer().setProperty("JMS_Epona_DuplicateId", "1").send(qpid.createQueue(name), "retried");

        for (int attempt = 0; attempt < 2; attempt++) {
            qpid.createProducer().send(qpid.createQueue(name), receive(qpid, null));
        }

        assertEquals("retried", receive(epona, null).getBody(String.class));
    }

    @Test
    void shouldRejectAPropertyThatOnlyAnotherBrokerHonours() throws Exception {
        JMSRuntimeException e = assertThrows(
                JMSRuntimeException.class,
                () -> qpid.createProducer()
                        .setProperty("AMQ_SCHEDULED_CRON", "0 * * * *")
                        .send(qpid.createQueue(name), "hourly"));
        qpid.createProducer().setProperty("Amount", 1).send(qpid.createQueue(name), "plain");

        assertTrue(e.getMessage().contains("create a schedule"), e.getMessage());
        assertEquals("plain", receive(epona, null).getBody(String.class));
    }

    @Test
    void shouldNotPassADelayOnToAnAmqpConsumer() throws Exception {
        qpid.createProducer()
                .setProperty("AMQ_SCHEDULED_DELAY", 1)
                .setProperty("region", "eu")
                .setJMSCorrelationID("order-1")
                .send(qpid.createQueue(name), "delayed");

        Message received = receive(qpid, null);

        assertFalse(received.propertyExists("AMQ_SCHEDULED_DELAY"));
        assertEquals("eu", received.getStringProperty("region"));
        assertEquals("order-1", received.getJMSCorrelationID());
        assertEquals("delayed", received.getBody(String.class));
    }
}
