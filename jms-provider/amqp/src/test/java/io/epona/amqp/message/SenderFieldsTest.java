package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.NOW_MS;
import static io.epona.amqp.message.AmqpBytes.ORDERS;
import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.section;
import static io.epona.protocol.message.SenderProperties.STAMP;
import static io.epona.protocol.message.SenderProperties.USER_ID;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;

/** The conversions of a broker that verifies senders. */
class SenderFieldsTest {
    private static final AmqpValue<String> BODY = new AmqpValue<>("text");

    private static Properties userId(String name) {
        return new Properties()
                .setMessageId("id")
                .setUserId(name.getBytes(UTF_8))
                .setSubject("subject");
    }

    private static ApplicationProperties claim(Object value) {
        return new ApplicationProperties(Map.of(USER_ID, value, "id", 1));
    }

    private static Map<String, Object> projected(byte[] payload) throws InvalidMessageException {
        return GatewayMessage.decode(new AmqpToEpona(true).convert(ByteBuffer.wrap(payload), ORDERS, NOW_MS))
                .properties();
    }

    /** Delivers a message as the core has stamped it; null for an anonymous sender. */
    private static byte[] deliver(GatewayMessage message, String user) throws InvalidMessageException {
        message.properties().compute(USER_ID, (_, _) -> user);
        message.properties().compute(STAMP, (_, _) -> user);
        return new EponaToAmqp(true, true)
                .convert(message.encode(), 1, NOW_MS)
                .join()
                .array();
    }

    @Test
    void shouldRejectAClaimThatTheCoreWouldNotSee() {
        byte[] repeated =
                AmqpBytes.hex("005374 c1 1f 04 a10a4a4d535855736572 4944 a10172 a10a4a4d535855736572 4944 a10161");

        for (byte[] payload : List.of(
                encode(userId("alice"), claim("root"), BODY),
                encode(claim(List.of("root")), BODY),
                encode(claim(7), BODY),
                repeated)) {
            String error = assertThrows(InvalidMessageException.class, () -> projected(payload))
                    .getMessage();
            assertEquals("name=JMSXUserID", error.substring(error.indexOf("name=")));
        }
    }

    @Test
    void shouldTellTheCoreThatAReceivedMessageIsForwarded() throws Exception {
        byte[] received = deliver(AmqpBytes.stored(BODY), "alice");

        assertEquals(Map.of(USER_ID, "alice", STAMP, "alice"), projected(received));
    }

    @Test
    void shouldDeliverTheVerifiedUserInPlaceOfAllThatTheEnvelopeClaims() throws Exception {
        byte[] payload = deliver(AmqpBytes.stored(userId("root"), claim("root"), BODY), "alice");

        Properties properties = section(payload, Properties.class);
        assertEquals(
                List.of("id", "alice", "subject"),
                List.of(
                        properties.getMessageId(),
                        new String(properties.getUserId().asByteArray(), UTF_8),
                        properties.getSubject()));
        assertEquals(
                Map.of("id", 1), section(payload, ApplicationProperties.class).getValue());
        assertEquals("text", section(payload, AmqpValue.class).getValue());
    }

    @Test
    void shouldChangeAnUnstampedMessageOnlyIfItsEnvelopeNamesAnUncheckedSender() throws Exception {
        EponaToAmqp withLogins = new EponaToAmqp(true, false);
        byte[] honest = AmqpBytes.stored(userId("alice"), claim("alice"), BODY).encode();
        assertArrayEquals(
                new EponaToAmqp(false, false).convert(honest, 1, NOW_MS).join().array(),
                withLogins.convert(honest, 1, NOW_MS).join().array());

        for (GatewayMessage hiding : List.of(
                AmqpBytes.stored(userId("root"), BODY),
                AmqpBytes.stored(claim("root"), BODY),
                AmqpBytes.stored(claim(List.of("root")), BODY))) {
            hiding.properties().remove(USER_ID);
            assertFalse(new String(
                            withLogins
                                    .convert(hiding.encode(), 1, NOW_MS)
                                    .join()
                                    .array(),
                            ISO_8859_1)
                    .contains("root"));
        }
    }

    @Test
    void shouldDeliverNoUserForAnAnonymousSender() throws Exception {
        byte[] payload = deliver(AmqpBytes.stored(userId("root"), BODY), null);

        assertNull(section(payload, Properties.class).getUserId());
    }

    @Test
    void shouldIgnoreAnEnvelopeWithASecondPropertiesSection() throws Exception {
        ByteBuffer pieces = Envelope.piecesOf(ByteBuffer.wrap(encode(userId("root"), BODY)), List.of());
        Envelope crafted = new Envelope(4, 0, ByteBuffer.allocate(0), ByteBuffer.wrap(encode(userId("alice"))), pieces);

        byte[] payload = deliver(AmqpBytes.stored(BODY).envelope(crafted.encode()), "alice");

        assertFalse(new String(payload, ISO_8859_1).contains("root"));
        assertEquals("text", section(payload, AmqpValue.class).getValue());
    }
}
