package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.NOW_MS;
import static io.epona.amqp.message.AmqpBytes.ORDERS;
import static io.epona.amqp.message.AmqpBytes.annotation;
import static io.epona.amqp.message.AmqpBytes.deliver;
import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.hex;
import static io.epona.amqp.message.AmqpBytes.section;
import static io.epona.amqp.message.AmqpBytes.store;
import static io.epona.amqp.message.AmqpBytes.stored;
import static io.epona.amqp.message.AmqpBytes.tail;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.DeliveryAnnotations;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an AMQP receiver gets. */
class EponaToAmqpTest {
    private static GatewayMessage jmsMessage() {
        return new GatewayMessage().destination(ORDERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "005377 40",
                "005377 b1 00000002 6869",
                "005377 a1 02 ffff",
                "005377 98 00112233445566778899aabbccddeeff",
                "005377 c1 06 02 a1016b 5001",
                "005377 00 a30178 e0 04 02 50 0102",
                "005375 a0 01 01 005375 40 005375 b0 00000002 0203",
                "005376 45 005376 c0 02 01 41",
                "00 a310 616d71703a646174613a62696e617279 a0 01 01",
                "00 80 0000000000000073 c0 02 01 44 005374 40 005375 a0 01 01 005378 c1 05 02 a30178 41",
            })
    void shouldDeliverTheBareMessageAndTheFooterByteForByte(String sections) throws Exception {
        byte[] delivered = deliver(store(hex(sections)));

        int headerLength = AmqpValueCheck.checkFirst(ByteBuffer.wrap(delivered));
        assertArrayEquals(hex(sections), tail(delivered, delivered.length - headerLength));
    }

    @Test
    void shouldCarryTheContentTypeAndEncodingThroughOtherProtocols() throws Exception {
        GatewayMessage seen = AmqpBytes.stored(
                new Properties().setContentType("application/json").setContentEncoding("gzip"), new Data(hex("1f8b")));
        assertEquals(BodyKind.BYTES, seen.bodyKind());

        GatewayMessage forwarded = jmsMessage().body(seen.bodyKind(), seen.body());
        forwarded.properties().putAll(seen.properties());
        Properties delivered = AmqpBytes.section(deliver(forwarded.encode()), Properties.class);

        assertEquals("application/json", delivered.getContentType());
        assertEquals("gzip", delivered.getContentEncoding());
    }

    @ParameterizedTest
    @CsvSource({
        "encoded,005377 a1 05 68",
        "encoded,005370 45 005377 40",
        "encoded,005377 40 005378 40",
        "none,01",
        "other,01"
    })
    void shouldSendTheBytesAsDataIfTheRequestedSectionDoesNotFit(String requested, String bytes) throws Exception {
        GatewayMessage message = jmsMessage().body(BodyKind.BYTES, ByteBuffer.wrap(hex(bytes)));
        message.properties().put("JMS_AMQP_BODY_SECTION", requested);

        assertArrayEquals(
                hex(bytes), section(deliver(message.encode()), Data.class).getValue());
    }

    @Test
    void shouldRebuildTheHeaderAndKeepOnlyMessageAnnotations() throws Exception {
        byte[] stored = store(encode(
                new Header()
                        .setDurable(true)
                        .setPriority((byte) 100)
                        .setTimeToLive(500)
                        .setDeliveryCount(9),
                new DeliveryAnnotations(Map.of(Symbol.valueOf("x-opt-hop"), 1)),
                annotation("x-opt-trace", List.of(1, 2))));

        byte[] delivered = new EponaToAmqp(false, false)
                .convert(stored, 3, NOW_MS + 200)
                .join()
                .array();

        Header header = section(delivered, Header.class);
        assertEquals(
                List.of(true, (byte) 100, 300L, 2L),
                List.of(header.isDurable(), header.getPriority(), header.getTimeToLive(), header.getDeliveryCount()));
        assertEquals(annotation("x-opt-trace", List.of(1, 2)), section(delivered, MessageAnnotations.class));
        assertNull(section(delivered, DeliveryAnnotations.class));
    }

    @Test
    void shouldAnnotateWhatTheBrokerAddedButNotWhatTheSenderForged() throws Exception {
        GatewayMessage message = stored(
                annotation("x-opt-JMS_Epona_Replayed", true),
                new ApplicationProperties(Map.of("JMS_Epona_RoutedFrom", "forged", "JMS_Epona_DuplicateId", "1")));
        message.properties().put("JMS_Epona_DeadLetterCause", "expired");

        assertEquals(
                annotation("x-opt-JMS_Epona_DeadLetterCause", "expired"),
                section(deliver(message.encode()), MessageAnnotations.class));
    }

    @Test
    void shouldClearTheExpiryTimeOfAMessageThatNoLongerExpires() throws Exception {
        Properties sent =
                new Properties().setMessageId("id").setAbsoluteExpiryTime(5).setGroupId("g");
        GatewayMessage message = stored(sent, new AmqpValue<>("late"));
        assertEquals(5, section(deliver(message.encode()), Properties.class).getAbsoluteExpiryTime());

        byte[] delivered = deliver(message.expirationMs(0).encode());

        Properties properties = section(delivered, Properties.class);
        assertFalse(properties.hasAbsoluteExpiryTime());
        assertFalse(section(delivered, Header.class).hasTimeToLive());
        assertEquals(List.of("id", "g"), List.of(properties.getMessageId(), properties.getGroupId()));
        assertEquals("late", section(delivered, AmqpValue.class).getValue());
    }

    @Test
    void shouldKeepTheTypeOfAnIdThatAJmsResponderCopies() throws Exception {
        for (Object id : List.of(
                new UUID(1, 2), new UnsignedLong(-1), new Binary(hex("00ff")), "plain", "ID:1", "ID:AMQP_ULONG:1")) {
            GatewayMessage request = stored(new Properties().setMessageId(id).setCorrelationId(id));

            for (String copied : List.of(request.messageId(), request.correlationId())) {
                byte[] reply = deliver(jmsMessage().correlationId(copied).encode());

                assertEquals(id, section(reply, Properties.class).getCorrelationId());
            }
        }
    }

    @Test
    void shouldDeliverWhatOnlyJmsAllows() throws Exception {
        GatewayMessage message = jmsMessage()
                .correlationId("ID:AMQP_UUID:no")
                .expirationMs(Long.MAX_VALUE)
                .body(BodyKind.TEXT, ByteBuffer.wrap(Utf8.encode("a\uD800")));

        byte[] delivered = deliver(message.encode());

        assertEquals("ID:AMQP_UUID:no", section(delivered, Properties.class).getCorrelationId());
        assertFalse(section(delivered, Header.class).hasTimeToLive());
        assertEquals("a?", section(delivered, AmqpValue.class).getValue());
    }

    @Test
    void shouldConvertAMessageWhoseEnvelopeDoesNotFit() throws Exception {
        GatewayMessage edited =
                stored(new AmqpValue<>("old")).body(BodyKind.TEXT, ByteBuffer.wrap(Utf8.encode("edited")));

        assertEquals(
                "edited", section(deliver(edited.encode()), AmqpValue.class).getValue());
        assertEquals(
                "edited",
                section(deliver(edited.envelope(ByteBuffer.allocate(99)).encode()), AmqpValue.class)
                        .getValue());
    }

    @Test
    void shouldBeReusableAfterALongAndAMalformedMessage() throws Exception {
        EponaToAmqp converter = new EponaToAmqp(false, false);
        byte[] plain = jmsMessage().encode();
        byte[] longMap = jmsMessage()
                .body(
                        BodyKind.MAP,
                        ByteBuffer.wrap(TypedValue.encodeAll(List.of(TypedValue.of("k", new byte[100_000])))))
                .encode();

        assertTrue(converter.convert(longMap, 1, NOW_MS).length() > 100_000);
        longMap[longMap.length - 100_001] = -1;
        assertThrows(InvalidMessageException.class, () -> converter.convert(longMap, 1, NOW_MS));

        assertArrayEquals(
                deliver(plain), converter.convert(plain, 1, NOW_MS).join().array());
    }
}
