package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.annotation;
import static io.epona.amqp.message.AmqpBytes.deliver;
import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.store;
import static io.epona.amqp.message.AmqpBytes.tail;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Decimal64;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;

/** Random messages, intact and damaged. {@code -Depona.seed} repeats a trial, and {@code -Depona.rounds} extends it. */
class MessageFuzzTest {
    private static final int ROUNDS = Integer.getInteger("epona.rounds", 1000);
    private static final int DAMAGES = 10;

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    @Test
    void shouldRestoreIntactMessagesAndSurviveDamagedOnes() {
        assertDoesNotThrow(this::fuzz, "seed=" + seed);
    }

    private void fuzz() throws Exception {
        int accepted = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bare = encode(bareMessage().toArray());
            byte[] head =
                    encode(new Header().setDurable(true), annotation("x-opt-jms-msg-type", (byte) random.nextInt(8)));
            byte[] payload = ByteBuffer.allocate(head.length + bare.length)
                    .put(head)
                    .put(bare)
                    .array();

            byte[] stored = store(payload);

            assertArrayEquals(bare, tail(deliver(stored), bare.length));
            for (int i = 0; i < DAMAGES; i++) {
                accepted += sendDamaged(damage(payload)) ? 1 : 0;
                deliverDamaged(damage(stored));
            }
        }
        assertTrue(accepted > 0 && accepted < ROUNDS * DAMAGES, "accepted=" + accepted);
    }

    /** What is accepted must be deliverable, with either protocol. */
    private static boolean sendDamaged(byte[] payload) throws Exception {
        byte[] stored;
        try {
            stored = store(payload);
        } catch (InvalidMessageException _) {
            return false;
        }
        assertNotNull(
                new JmsMessageDecoder().decode(stored, 0, stored.length, 1).getPropertyNames());
        assertNotNull(new MessageSections(ByteBuffer.wrap(deliver(stored))));
        assertNotNull(new MessageSections(ByteBuffer.wrap(
                deliver(GatewayMessage.decode(stored).envelope(null).encode()))));
        return true;
    }

    private static void deliverDamaged(byte[] stored) {
        try {
            deliver(stored);
        } catch (InvalidMessageException e) {
            assertTrue(e.getMessage().contains("="), e.getMessage());
        }
    }

    private byte[] damage(byte[] intact) {
        byte[] bytes =
                Arrays.copyOf(intact, random.nextInt(8) == 0 ? 1 + random.nextInt(intact.length) : intact.length);
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(bytes.length);
            bytes[at] = (byte) (random.nextBoolean() ? random.nextInt() : bytes[at] + random.nextInt(3) - 1);
        }
        return bytes;
    }

    private List<Object> bareMessage() {
        List<Object> sections = new ArrayList<>();
        if (random.nextBoolean()) {
            sections.add(new Properties()
                    .setMessageId(pick("id", new UUID(1, 2), UnsignedLong.valueOf(3), new Binary(bytes())))
                    .setReplyTo(pick(null, "replies", "/topics/a%20b"))
                    .setContentType(pick(null, "text/plain", "text/xml;charset=utf-16", ContentTypes.SERIALIZED_OBJECT))
                    .setAbsoluteExpiryTime(random.nextInt(2))
                    .setGroupId(pick(null, "group")));
        }
        if (random.nextBoolean()) {
            sections.add(new ApplicationProperties(map(0)));
        }
        int form = random.nextInt(3);
        for (int i = random.nextInt(form == 0 ? 2 : 4); i > 0; i--) {
            sections.add(
                    form == 0
                            ? new AmqpValue<>(value(3))
                            : form == 1 ? new Data(bytes()) : new AmqpSequence<>(list(1)));
        }
        if (random.nextBoolean()) {
            sections.add(new Footer(Map.of(Symbol.valueOf("x-opt-digest"), 1)));
        }
        return sections;
    }

    private Object value(int depth) {
        return switch (random.nextInt(depth > 0 ? 10 : 6)) {
            case 0 -> pick(true, false, 'c', new Date(1), new UUID(1, 2), new Decimal64(1L));
            case 1 -> pick((byte) -1, (short) -1, -1, 1 << 20, -1L, 1L << 40, 1f, 1d);
            case 2 ->
                pick(
                        UnsignedByte.valueOf((byte) 1),
                        UnsignedShort.MAX_VALUE,
                        UnsignedInteger.ZERO,
                        new UnsignedLong(-1));
            case 3 -> "é".repeat(random.nextInt(140));
            case 4 -> Symbol.valueOf("symbol");
            case 5 -> new Binary(bytes());
            case 6 -> list(depth - 1);
            case 7 -> map(depth - 1);
            case 8 -> pick(new Integer[] {1, 2}, new String[] {"a", ""}, new Boolean[] {true, true});
            default -> new UnknownDescribedType(Symbol.valueOf("type"), value(depth - 1));
        };
    }

    private List<Object> list(int depth) {
        List<Object> list = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            list.add(value(depth));
        }
        return list;
    }

    private Map<String, Object> map(int depth) {
        Map<String, Object> map = new LinkedHashMap<>();
        list(depth).forEach(value -> map.put("k" + map.size(), value));
        return map;
    }

    private byte[] bytes() {
        byte[] bytes = new byte[pick(0, 3, 256)];
        random.nextBytes(bytes);
        return bytes;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
