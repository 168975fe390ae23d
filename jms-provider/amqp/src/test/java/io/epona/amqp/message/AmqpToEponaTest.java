package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.NOW_MS;
import static io.epona.amqp.message.AmqpBytes.annotation;
import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.hex;
import static io.epona.amqp.message.AmqpBytes.store;
import static io.epona.amqp.message.AmqpBytes.stored;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.gateway.message.Address;
import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.gateway.message.Values;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal32;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What selectors and JMS consumers see of an AMQP message. */
class AmqpToEponaTest {
    private static String text(GatewayMessage message) {
        assertEquals(BodyKind.TEXT, message.bodyKind());
        return StandardCharsets.UTF_8.decode(message.body()).toString();
    }

    @Test
    void shouldNotMakeAMessageWithoutAHeaderDurable() throws Exception {
        GatewayMessage message = stored(new AmqpValue<>("hello"));

        assertFalse(message.isPersistent());
        assertEquals(4, message.priority());
        assertEquals(0, message.expirationMs());
        assertEquals("hello", text(message));
    }

    @Test
    void shouldProjectTheHeaderAndTheProperties() throws Exception {
        GatewayMessage message = stored(
                new Header().setDurable(true).setPriority((byte) 200).setTimeToLive(0xFFFF_FFFFL),
                annotation("x-opt-jms-reply-to", (byte) 3),
                new Properties()
                        .setMessageId("7")
                        .setUserId(new byte[] {'u'})
                        .setTo("ignored")
                        .setSubject("order")
                        .setReplyTo("$temp.1")
                        .setCorrelationId("request")
                        .setCreationTime(5)
                        .setGroupId("g")
                        .setGroupSequence(0xFFFF_FFFFL)
                        .setReplyToGroupId("r"));

        assertTrue(message.isPersistent());
        assertEquals(9, message.priority());
        assertEquals(NOW_MS + 0xFFFF_FFFFL, message.expirationMs());
        assertEquals(List.of(5L, 5L), List.of(message.timestampMs(), message.deliveryTimeMs()));
        assertEquals(AmqpBytes.ORDERS, message.destination());
        assertEquals(new Address(DestinationKind.TOPIC, "$temp.1"), message.replyTo());
        assertEquals(
                List.of("ID:AMQP_NO_PREFIX:7", "request", "order"),
                List.of(message.messageId(), message.correlationId(), message.type()));
        assertEquals(
                Map.of("JMSXUserID", "u", "JMSXGroupID", "g", "JMSXGroupSeq", -1, "JMS_AMQP_REPLY_TO_GROUP_ID", "r"),
                message.properties());
    }

    @Test
    void shouldPreferTheAbsoluteExpiryTime() throws Exception {
        assertEquals(
                77,
                stored(new Header().setTimeToLive(5), new Properties().setAbsoluteExpiryTime(77))
                        .expirationMs());
    }

    @Test
    void shouldDelayDelivery() throws Exception {
        GatewayMessage atTime = stored(annotation("x-opt-delivery-time", new Date(NOW_MS + 1)));
        GatewayMessage afterDelay = stored(annotation("x-opt-delivery-delay", Long.MAX_VALUE));

        assertEquals(List.of(true, NOW_MS + 1), List.of(atTime.isDelayed(), atTime.deliveryTimeMs()));
        assertEquals(List.of(true, Long.MAX_VALUE), List.of(afterDelay.isDelayed(), afterDelay.deliveryTimeMs()));
        assertFalse(stored(annotation("x-opt-delivery-time", NOW_MS)).isDelayed());
        assertThrows(InvalidMessageException.class, () -> stored(annotation("x-opt-delivery-delay", "5s")));
    }

    @Test
    void shouldKeepTheLastValueOfARepeatedNameAndRepairMalformedText() throws Exception {
        ByteBuffer body = GatewayMessage.decode(
                        AmqpBytes.store(AmqpBytes.hex("005377 c1 11 06 a10161 41 a101ff a10278c3 a30161 5409")))
                .body();

        assertArrayEquals(
                TypedValue.encodeAll(List.of(TypedValue.of("a", 9), TypedValue.of("\uFFFD", "x\uFFFD"))),
                Arrays.copyOfRange(body.array(), body.arrayOffset(), body.arrayOffset() + body.limit()));
    }

    @Test
    void shouldReadNothingBeyondThePayloadInAReusedArray() {
        byte[] array = encode(new AmqpValue<>("text of an earlier message"));

        for (int length = 1; length < array.length; length++) {
            ByteBuffer payload = ByteBuffer.wrap(array, 0, length);
            assertThrows(
                    InvalidMessageException.class,
                    () -> new AmqpToEpona(false).convert(payload, AmqpBytes.ORDERS, NOW_MS));
        }
    }

    @Test
    void shouldRouteByTheAddressOnTheAnonymousRelay() throws Exception {
        AmqpToEpona converter = new AmqpToEpona(false);
        Properties to = new Properties().setTo("prices");

        byte[] typed =
                converter.convert(ByteBuffer.wrap(encode(annotation("x-opt-jms-dest", (byte) 1), to)), null, NOW_MS);
        byte[] untyped = converter.convert(ByteBuffer.wrap(encode(to)), null, NOW_MS);

        assertEquals(
                new Address(DestinationKind.TOPIC, "prices"),
                GatewayMessage.decode(typed).destination());
        assertEquals(
                new Address(DestinationKind.NONE, "prices"),
                GatewayMessage.decode(untyped).destination());
        assertThrows(
                InvalidMessageException.class,
                () -> converter.convert(ByteBuffer.wrap(encode(new Properties())), null, NOW_MS));
    }

    @Test
    void shouldProjectPropertiesThatJmsLacks() throws Exception {
        UUID id = new UUID(1, 2);
        Map<String, Object> sent = new LinkedHashMap<>();
        Map<String, Object> seen = new LinkedHashMap<>();
        Object[][] pairs = {
            {UnsignedByte.valueOf((byte) -1), (short) 255},
            {UnsignedShort.valueOf((short) -1), 65_535},
            {UnsignedInteger.MAX_VALUE, 0xFFFF_FFFFL},
            {UnsignedLong.valueOf(5), 5L},
            {new UnsignedLong(-1), "18446744073709551615"},
            {new Date(9), 9L},
            {id, id.toString()},
            {Symbol.valueOf("s"), "s"},
            {'c', "c"},
            {new Binary(hex("0aff")), "0AFF"},
            {-1, -1},
            {null, null},
        };
        for (int i = 0; i < pairs.length; i++) {
            sent.put("a-" + i, pairs[i][0]);
            seen.put("a-" + i, pairs[i][1]);
        }
        sent.putAll(Map.of("", 1, "list", List.of(1), "decimal", new Decimal32(1), "long", new Binary(new byte[1025])));
        sent.putAll(Map.of("JMS_Epona_Replayed", true, "JMS_Epona_RoutedFrom", "queue://forged"));

        assertEquals(seen, stored(new ApplicationProperties(sent)).properties());
    }

    @Test
    void shouldIgnoreAReplyAddressThatIsNoName() throws Exception {
        assertNull(stored(new Properties().setReplyTo("")).replyTo());
    }

    @ParameterizedTest
    @CsvSource({
        "application/json, c3a9, é",
        "'Text/Plain; charset=\"ISO-8859-1\"', e9, é",
        "application/atom+xml;charset=utf-16be, 00e9, é",
    })
    void shouldSeeTextualDataAsText(String contentType, String data, String expected) throws Exception {
        assertEquals(expected, text(stored(new Properties().setContentType(contentType), new Data(hex(data)))));
    }

    @ParameterizedTest
    @CsvSource({
        ", BYTES",
        "image/png, BYTES",
        "text/plain;charset=unknown, BYTES",
        "application/x-java-serialized-object, OBJECT",
    })
    void shouldJoinDataSections(String contentType, BodyKind kind) throws Exception {
        GatewayMessage message =
                stored(new Properties().setContentType(contentType), new Data(hex("01")), new Data(hex("0203")));

        assertEquals(kind, message.bodyKind());
        assertEquals(ByteBuffer.wrap(hex("010203")), message.body());
    }

    @Test
    void shouldTranslateSimpleMapsAndLists() throws Exception {
        GatewayMessage map = stored(new AmqpValue<>(Map.of(Symbol.valueOf("k"), 'c')));
        GatewayMessage stream = stored(new AmqpSequence<>(List.of(1, "a")), new AmqpSequence<>(List.of(2.5)));

        assertEquals(List.of(BodyKind.MAP, BodyKind.STREAM), List.of(map.bodyKind(), stream.bodyKind()));
        assertEquals(Map.of("k", 'c'), Values.decodeMap(map.body()));
        assertEquals(List.of(1, "a", 2.5), Values.decodeList(stream.body()));
    }

    @Test
    void shouldSeeAnyOtherBodyAsItsEncodedSections() throws Exception {
        Map<String, Object> tooLong = Map.of("k", new Binary(new byte[AmqpBody.MAX_TRANSLATED_LENGTH]));
        for (Object value : List.of(42, Map.of(1, 2), List.of(List.of()), Collections.nCopies(65_535, true), tooLong)) {
            GatewayMessage message = stored(new AmqpValue<>(value));

            assertEquals(BodyKind.BYTES, message.bodyKind());
            assertEquals(ByteBuffer.wrap(encode(new AmqpValue<>(value))), message.body());
        }
    }

    @Test
    void shouldStoreTheContentOnce() throws Exception {
        assertTrue(store(encode(new Data(new byte[10_000]), new Data(new byte[10_000]))).length < 20_200);
    }

    @ParameterizedTest
    @CsvSource({
        "a1 00, unknown AMQP section",
        "005379 40, unknown AMQP section",
        "005375 a1 00, AMQP section has the wrong type",
        "005377 40 005377 40, AMQP sections are out of order",
        "005375 a0 00 005376 45, AMQP sections are out of order",
        "005373 45 005370 45, AMQP sections are out of order",
        "005378 c1 01 00 005377 40, AMQP sections are out of order",
        "005370 c0 03 01 a1 00, AMQP field has the wrong type",
        "005377 a1 05 00, AMQP value is truncated",
    })
    void shouldRejectMalformedMessages(String payload, String expected) {
        assertEquals(
                expected,
                assertThrows(InvalidMessageException.class, () -> store(hex(payload)))
                        .getMessage()
                        .split(":")[0]);
    }
}
