package io.epona.gateway.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.message.EponaMapMessage;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.message.JmsMessageEncoder;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JMS client's encoder and decoder are the reference. */
class GatewayMessageTest {
    private static final Address ORDERS = new Address(DestinationKind.QUEUE, "orders");
    private static final byte[] ENVELOPE = {1, 2, 3};

    private static GatewayMessage message() {
        return new GatewayMessage().destination(ORDERS);
    }

    private static GatewayMessage withProperty(String name, Object value) {
        GatewayMessage message = message();
        message.properties().put(name, value);
        return message;
    }

    private static byte[] encodeAsJmsClient(EponaMessage message) throws JMSException {
        NioBuffer buffer = NioBuffer.growable(1024);
        byte[] bytes = new byte[new JmsMessageEncoder().encode(message, buffer, 0)];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    private static EponaMapMessage fullJmsMessage() throws JMSException {
        EponaMapMessage jms = new EponaMapMessage();
        jms.setJMSDestination(new EponaQueue("orders"));
        jms.setJMSReplyTo(new EponaTopic("replies"));
        jms.setJMSDeliveryMode(DeliveryMode.PERSISTENT);
        jms.setJMSPriority(7);
        jms.setJMSTimestamp(1);
        jms.setJMSExpiration(2);
        jms.setJMSDeliveryTime(3);
        jms.setJMSMessageID("ID:1");
        jms.setJMSCorrelationIDAsBytes(new byte[] {-1});
        jms.setJMSType("");
        jms.setStringProperty("JMSXGroupID", "g");
        jms.setStringProperty("JMS_Epona_Durability", "os");
        List<Object> values =
                Arrays.asList(null, true, (byte) -1, (short) -2, 'c', -3, -4L, -5f, -6d, "\uD800é", ENVELOPE);
        for (int i = 0; i < values.size(); i++) {
            jms.setObject("v" + i, values.get(i));
        }
        return jms;
    }

    private static String problem(GatewayMessage message) {
        return assertThrows(InvalidMessageException.class, message::encode).getMessage();
    }

    @Test
    void shouldEncodeTheSameBytesAsTheJmsClient() throws Exception {
        byte[] expected = encodeAsJmsClient(fullJmsMessage());

        GatewayMessage decoded = GatewayMessage.decode(expected);
        Map<String, Object> body = Values.decodeMap(decoded.body());

        assertEquals(new Address(DestinationKind.TOPIC, "replies"), decoded.replyTo());
        assertEquals(
                List.of(1L, 2L, 3L), List.of(decoded.timestampMs(), decoded.expirationMs(), decoded.deliveryTimeMs()));
        assertEquals(-5f, body.get("v7"));
        assertArrayEquals(
                expected, decoded.body(BodyKind.MAP, encodeValues(body)).encode());
    }

    @Test
    void shouldDecodeACompressedBody() throws Exception {
        ByteBuffer body = ByteBuffer.allocate(10_000);
        byte[] plain = message().body(BodyKind.BYTES, body).encode();

        assertEquals(
                body,
                GatewayMessage.decode(MessageCompression.compress(plain, 0, plain.length))
                        .body());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHideTheEnvelopeFromAJmsClientThatForwardsTheMessage(boolean hasProperty) throws Exception {
        GatewayMessage sent = hasProperty ? withProperty("color", "red") : message();
        byte[] encoded = sent.envelope(ByteBuffer.wrap(ENVELOPE)).encode();

        EponaMessage received = new JmsMessageDecoder().decode(encoded, 0, encoded.length, 1);
        GatewayMessage forwarded = GatewayMessage.decode(encodeAsJmsClient(received));

        assertEquals(ByteBuffer.wrap(ENVELOPE), GatewayMessage.decode(encoded).envelope());
        assertEquals(sent.properties(), forwarded.properties());
        assertNull(forwarded.envelope());
    }

    @Test
    void shouldLeaveOutThePropertiesOfADelivery() throws Exception {
        GatewayMessage message = withProperty("JMSXDeliveryCount", 5);
        List.of("JMS_Epona_FirstInGroup", "JMS_Epona_Replayed", "JMS_Epona_RoutedFrom")
                .forEach(name -> message.properties().put(name, true));

        assertEquals(Map.of(), GatewayMessage.decode(message.encode()).properties());
    }

    @Test
    void shouldGiveGroupPropertiesTheirJmsTypes() throws Exception {
        GatewayMessage message = withProperty("JMSXGroupID", 7);
        message.properties().put("JMSXGroupSeq", "-1");

        assertEquals(
                Map.of("JMSXGroupID", "7", "JMSXGroupSeq", -1),
                GatewayMessage.decode(message.encode()).properties());
    }

    @Test
    void shouldRefuseWhatTheCoreOrAConsumerWould() {
        assertEquals("destination is missing: name=null", problem(new GatewayMessage()));
        assertEquals(
                "reply-to address has a control character: index=0",
                problem(message().replyTo(new Address(DestinationKind.QUEUE, "\n"))));
        assertEquals(
                "priority is out of range: priority=10 minimum=0 maximum=9",
                problem(message().priority(10)));
        assertEquals("property has no name: name=", problem(withProperty("", 1)));
        assertEquals("class of the property is not supported: name=c class=Character", problem(withProperty("c", 'c')));
        assertEquals(
                "class of a value is not supported: class=java.lang.Object", problem(withProperty("o", new Object())));
        assertEquals("property is not an int: name=JMSXGroupSeq value=x", problem(withProperty("JMSXGroupSeq", "x")));
        assertEquals(
                "unknown durability: property=JMS_Epona_Durability value=x allowed=memory, os, fsync",
                problem(withProperty("JMS_Epona_Durability", "x")));
        assertEquals(
                "message field is longer than the message: length=8 remaining=3",
                problem(message().body(BodyKind.MAP, ByteBuffer.wrap(ENVELOPE))));
    }

    @Test
    void shouldEnforceTheFieldLimitsExactly() throws Exception {
        assertEquals(
                65_534,
                GatewayMessage.decode(message().type("t".repeat(65_534)).encode())
                        .type()
                        .length());
        assertEquals(
                "field is too long: field=type length=65535 limit=65534",
                problem(message().type("t".repeat(65_535))));
        assertEquals(
                65_534,
                Values.decodeList(ByteBuffer.wrap(
                                TypedValue.encodeAll(Collections.nCopies(65_534, TypedValue.of("", 1)))))
                        .size());
    }

    private static ByteBuffer encodeValues(Map<String, Object> values) {
        return ByteBuffer.wrap(TypedValue.encodeAll(values.entrySet().stream()
                .map(entry -> TypedValue.of(entry.getKey(), entry.getValue()))
                .toList()));
    }

    @Test
    void shouldCountTheEnvelopeTowardsTheHeadersOfALargeMessage() {
        GatewayMessage message = message()
                .envelope(ByteBuffer.allocate(Protocol.MAX_HEADERS_LENGTH))
                .body(BodyKind.BYTES, ByteBuffer.allocate(Protocol.MAX_MESSAGE_LENGTH - Protocol.MAX_HEADERS_LENGTH));

        assertTrue(problem(message).startsWith("headers and properties are too long for a message above 16 MiB"));
    }

    @Test
    void shouldDecodeOrRejectAnyDamagedMessage() throws Exception {
        byte[] intact = encodeAsJmsClient(fullJmsMessage());
        int rejected = 0;

        for (int at = 0; at < intact.length; at++) {
            byte[] truncated = Arrays.copyOf(intact, at);
            assertThrows(InvalidMessageException.class, () -> GatewayMessage.decode(truncated));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = intact.clone();
                damaged[at] ^= (byte) (1 << bit);
                try {
                    GatewayMessage.decode(damaged).encode();
                } catch (InvalidMessageException _) {
                    rejected++;
                }
            }
        }

        assertTrue(rejected > 0 && rejected < intact.length * Byte.SIZE, "rejected=" + rejected);
    }
}
