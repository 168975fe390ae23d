package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.stomp.RawClient.Reply;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Headers, bodies and destinations between STOMP and JMS. */
class MessageMappingTest {
    @RegisterExtension
    static final TestBroker BROKER = new TestBroker();

    @Test
    void shouldMapHeadersToJms() throws Exception {
        BROKER.connect()
                .send(
                        BROKER.queue(),
                        "grüß",
                        "persistent:true",
                        "priority:7",
                        "expires:4102444800000",
                        "correlation-id:c\\c1",
                        "type:order",
                        "reply-to:/topic/replies",
                        "JMSXGroupID:g",
                        "note:a\\nb\\\\",
                        "note:second",
                        "content-type:text/plain");

        Message message = BROKER.receive(BROKER.name());

        assertEquals("grüß", message.getBody(String.class));
        assertEquals(DeliveryMode.PERSISTENT, message.getJMSDeliveryMode());
        assertEquals(7, message.getJMSPriority());
        assertEquals(4102444800000L, message.getJMSExpiration());
        assertEquals("c:1", message.getJMSCorrelationID());
        assertEquals("order", message.getJMSType());
        assertEquals(BROKER.jms().createTopic("replies"), message.getJMSReplyTo());
        assertEquals("g", message.getStringProperty("JMSXGroupID"));
        assertEquals("a\nb\\", message.getStringProperty("note"));
        assertEquals("text/plain", message.getStringProperty("JMS_AMQP_CONTENT_TYPE"));
        assertTrue(message.getJMSMessageID().startsWith("ID:"));
        assertFalse(message.propertyExists("receipt"));
    }

    @Test
    void shouldMapHeadersFromJms() throws Exception {
        JMSContext jms = BROKER.jms();
        Message sent = jms.createTextMessage("grüß");
        jms.createProducer()
                .setPriority(8)
                .setTimeToLive(3_600_000)
                .setJMSCorrelationID("c")
                .setJMSType("t")
                .setJMSReplyTo(jms.createQueue("r"))
                .setProperty("count", 3)
                .setProperty("note", "a:\n\0")
                .setProperty("subscription", "forged")
                .send(jms.createQueue(BROKER.name()), sent);

        Reply message = BROKER.connect().subscribe(BROKER.queue()).message("grüß");

        Map<String, String> expected = new HashMap<>(Map.of(
                "subscription",
                "0",
                "destination",
                BROKER.queue(),
                "persistent",
                "true",
                "priority",
                "8",
                "redelivered",
                "false",
                "JMSXDeliveryCount",
                "1",
                "correlation-id",
                "c",
                "type",
                "t",
                "reply-to",
                "/queue/r",
                "count",
                "3"));
        expected.putAll(Map.of(
                "note",
                "a\\c\\n ",
                "message-id",
                sent.getJMSMessageID().replace(":", "\\c"),
                "timestamp",
                "" + sent.getJMSTimestamp(),
                "expires",
                "" + sent.getJMSExpiration()));
        assertEquals(expected, message.headers());
    }

    @ParameterizedTest
    @CsvSource({
        "a:b,c:d,true",
        "content-length:2,c:d,false",
        "content-length:2,content-type:application/json,true",
        "content-length:2,amq-msg-type:text,true",
        "a:b,amq-msg-type:bytes,false",
        "a:b,content-type:image/png,false",
        "a:b,content-type:text/plain;charset=UTF-16,false"
    })
    void shouldChooseBetweenTextAndBytes(String first, String second, boolean isText) throws Exception {
        BROKER.connect().send(BROKER.queue(), "{}", first, second);

        Message message = BROKER.receive(BROKER.name());

        assertTrue(isText ? message instanceof TextMessage : message instanceof BytesMessage);
        assertEquals(DeliveryMode.PERSISTENT, message.getJMSDeliveryMode());
    }

    @Test
    void shouldKeepALargeBodyThatIsNotTheTextItClaimsToBe() throws Exception {
        byte[] body = new byte[3 << 20];
        new Random(1).nextBytes(body);
        RawClient client = BROKER.connect().subscribe(BROKER.queue());

        client.write("SEND\ndestination:" + BROKER.queue() + "\ncontent-type:text/plain\ncontent-length:" + body.length
                        + "\n\n")
                .write(body)
                .write("\0");

        Reply message = client.expect("MESSAGE");
        assertArrayEquals(body, message.body());
        assertEquals("text/plain", message.header("content-type"));
    }

    @Test
    void shouldLetJmsForwardAHeaderWhoseNameIsNoIdentifier() throws Exception {
        RawClient client = BROKER.connect().subscribe(BROKER.topic()).send(BROKER.queue(), "a", "x-trace:1");

        BROKER.jms().createProducer().send(BROKER.jms().createTopic(BROKER.name()), BROKER.receive(BROKER.name()));

        assertEquals("1", client.message("a").header("x-trace"));
    }

    @Test
    void shouldDeadLetterAMapWhoseJsonWouldBeManyTimesItsSize() throws Exception {
        JMSContext jms = BROKER.jms();
        jms.createProducer().send(jms.createQueue(BROKER.name()), Map.<String, Object>of("k", "\1".repeat(1 << 20)));
        BROKER.fill("next");

        BROKER.connect().subscribe(BROKER.queue()).message("next");

        assertInstanceOf(MapMessage.class, BROKER.receive("DLQ." + BROKER.name()));
    }

    @Test
    void shouldDeliverTheOtherJmsBodies() throws Exception {
        JMSContext jms = BROKER.jms();
        StreamMessage stream = jms.createStreamMessage();
        stream.writeInt(1);
        stream.writeObject(null);
        stream.writeDouble(Double.NaN);
        stream.writeBytes(new byte[] {1, 2, 3});
        jakarta.jms.Queue queue = jms.createQueue(BROKER.name());
        jms.createProducer()
                .send(queue, Map.<String, Object>of("k", "\"\n"))
                .send(queue, stream)
                .send(queue, "a\0b")
                .send(queue, jms.createMessage())
                .send(queue, jms.createObjectMessage(1));

        RawClient client = BROKER.connect().subscribe(BROKER.queue());

        assertEquals(
                "application/json", client.message("{\"k\":\"\\\"\\u000a\"}").header("content-type"));
        client.message("[1,null,\"NaN\",\"AQID\"]");
        client.message("a\0b");
        client.message("");
        assertEquals(
                "application/x-java-serialized-object", client.expect("MESSAGE").header("content-type"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delay:3600000",
                "AMQ_SCHEDULED_DELAY:3600000",
                "x-delay:3600000",
                "AMQ_SCHEDULED_TIME:4102444800000",
                "expires:1",
                "expiration:0"
            })
    void shouldWithholdADelayedOrExpiredMessage(String header) throws Exception {
        RawClient client =
                BROKER.connect().send(BROKER.queue(), "withheld", header).send(BROKER.queue(), "due", "delay:20");

        assertNull(client.subscribe(BROKER.queue()).message("due").header("delay"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"JMS_Epona_DuplicateId:1", "_AMQ_DUPL_ID:1"})
    void shouldDropADuplicate(String header) throws Exception {
        BROKER.connect().send(BROKER.queue(), "first", header).send(BROKER.queue(), "again", header);

        assertEquals(List.of("first"), BROKER.drain());
    }

    @Test
    void shouldAddNoSecondIdThatASplitterWouldCopy() throws Exception {
        BROKER.connect().send(BROKER.queue(), "whole", "_AMQ_DUPL_ID:7");

        assertNull(BROKER.connect().subscribe(BROKER.queue()).message("whole").header("JMS_Epona_DuplicateId"));
    }

    @Test
    void shouldKeepAReceivedMessageThatIsSentBackWithItsHeaders() throws Exception {
        RawClient client = BROKER.connect().subscribe(BROKER.queue());
        BROKER.connect().send(BROKER.queue(), "first", "JMS_Epona_DuplicateId:1");
        String trail = client.message("first").header("JMS_Epona_DuplicateTrail");

        BROKER.connect().send(BROKER.queue(), "retry", "JMS_Epona_DuplicateId:1", "JMS_Epona_DuplicateTrail:" + trail);

        assertEquals("1", client.message("retry").header("JMS_Epona_DuplicateId"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/temp-queue/r", "/temp-topic/r"})
    void shouldReceiveAJmsReplyAtATemporaryDestination(String alias) throws Exception {
        RawClient client = BROKER.connect().subscribe(alias).send(BROKER.queue(), "ping", "reply-to:" + alias);
        BROKER.connect().subscribe(alias);

        BROKER.jms().createProducer().send(BROKER.receive(BROKER.name()).getJMSReplyTo(), "pong");

        assertEquals(alias, client.message("pong").header("destination"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"616263", "000120", "00ff01c3"})
    void shouldKeepABinaryCorrelationIdThatAReplyCopies(String hexadecimal) throws Exception {
        RawClient client = BROKER.connect().subscribe(BROKER.queue());
        BROKER.jms()
                .createProducer()
                .setJMSCorrelationIDAsBytes(HexFormat.of().parseHex(hexadecimal))
                .send(BROKER.jms().createQueue(BROKER.name()), "request");

        String id = client.message("request").header("correlation-id");
        client.send(BROKER.queue() + ".replies", "reply", "correlation-id:" + id.replace(":", "\\c"));

        byte[] replied = BROKER.receive(BROKER.name() + ".replies").getJMSCorrelationIDAsBytes();
        assertEquals(hexadecimal, HexFormat.of().formatHex(replied));
    }

    @Test
    void shouldReplyToTheTemporaryQueueOfAJmsClient() throws Exception {
        JMSContext jms = BROKER.jms();
        jakarta.jms.Queue replies = jms.createTemporaryQueue();
        jms.createProducer().setJMSReplyTo(replies).send(jms.createQueue(BROKER.name()), "ping");
        RawClient client = BROKER.connect().subscribe(BROKER.queue());

        client.send(client.message("ping").header("reply-to"), "pong");

        assertEquals("pong", jms.createConsumer(replies).receiveBody(String.class, RawClient.WAIT_MS));
    }

    @Test
    void shouldTakeANameWithoutAPrefixForAQueueUnlessItIsMulticast() throws Exception {
        RawClient subscriber = BROKER.connect().subscribe(BROKER.name() + ".#", "subscription-type:MULTICAST");

        BROKER.connect()
                .send(BROKER.name(), "queued")
                .send(BROKER.name() + ".a", "published", "destination-type:MULTICAST");

        assertEquals(BROKER.topic() + ".a", subscriber.message("published").header("destination"));
        assertEquals(
                BROKER.name(),
                BROKER.connect().subscribe(BROKER.name()).message("queued").header("destination"));
    }
}
