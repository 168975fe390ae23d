package io.epona.protocol.compression;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageCompressionTest {
    private static final int BODY_AT = message(new byte[0]).length;
    private static final int SEED = 44;

    private static byte[] message(byte[] body) {
        NioBuffer buffer = NioBuffer.growable(body.length + 256);
        MessageEncoder message = new MessageEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        message.bodyKind(BodyKind.BYTES).flags().clear().hasBody(true).persistent(true);
        message.destination("orders")
                .messageId("ID:1")
                .correlationId("")
                .jmsType("order")
                .replyTo("")
                .putProperties(body, 0, 0)
                .putBody(body, 0, body.length);
        byte[] bytes = new byte[message.limit()];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    private static NioBuffer wrap(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return buffer;
    }

    private static byte[] compress(byte[] message) {
        return MessageCompression.compress(message, 0, message.length);
    }

    private static byte[] decompress(byte[] message) {
        return MessageCompression.decompress(wrap(message), 0, message.length);
    }

    private static boolean hasValidLength(byte[] message) {
        return MessageCompression.hasValidLength(wrap(message), 0, message.length);
    }

    @Test
    void shouldRestoreTheSameBytesIncludingFieldsAfterTheBody() {
        byte[] plain = Arrays.copyOf(message(new byte[1_000]), BODY_AT + 1_003);
        plain[plain.length - 1] = 7;

        byte[] compressed = compress(plain);

        assertTrue(MessageCompression.isCompressed(wrap(compressed), 0, compressed.length));
        assertTrue(compressed.length < BODY_AT + 100);
        assertArrayEquals(plain, decompress(compressed));
    }

    @Test
    void shouldReadABodyThatAnEarlierReleaseStored() {
        // The length, and the block that lz4-java 1.14.1 wrote.
        byte[] stored = HexFormat.of()
                .parseHex("82030000ff13303132333435363738396162636465666768696a736164646c652c627269646c653b"
                        + "0e00ffff111f780100ff19f003616e642061206c69746572616c207461696c");

        byte[] body = CompressedBody.decompress(stored, 0, stored.length);

        assertEquals(
                "0123456789abcdefghij" + "saddle,bridle;".repeat(40) + "x".repeat(300) + "and a literal tail",
                new String(body, StandardCharsets.US_ASCII));
    }

    @Test
    void shouldLeaveShortAndIncompressibleBodiesAlone() {
        byte[] noise = new byte[10_000];
        new Random(SEED).nextBytes(noise);

        assertNull(compress(message(noise)));
        assertNull(compress(message(new byte[MessageCompression.MIN_BODY_LENGTH - 1])));
        assertNotNull(compress(message(new byte[MessageCompression.MIN_BODY_LENGTH])));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldLimitTheDecompressedMessage(int excess) {
        byte[] compressed = compress(message(new byte[Protocol.MAX_MESSAGE_LENGTH - BODY_AT + excess]));

        assertEquals(excess <= 0, hasValidLength(compressed));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 100_000, Integer.MAX_VALUE})
    void shouldRejectALengthThatTheBlockCannotYield(int declared) {
        byte[] compressed = compress(message(new byte[1_000]));
        wrap(compressed).putInt(BODY_AT, declared);

        assertFalse(hasValidLength(compressed));
        assertNull(CompressedBody.decompress(compressed, BODY_AT, compressed.length - BODY_AT));
    }

    @ParameterizedTest
    @ValueSource(ints = {999, 1_001})
    void shouldInvalidateAMessageWhoseBlockHasAnotherLength(int declared) {
        byte[] compressed = compress(message(new byte[1_000]));
        wrap(compressed).putInt(BODY_AT, declared);

        MessageDecoder result =
                new MessageDecoder().wrapAndApplyHeader(wrap(decompress(compressed)), 0, new MessageHeaderDecoder());

        assertEquals(BodyKind.NULL_VAL, result.bodyKind());
    }

    @Test
    void shouldSurviveEveryTruncationAndRandomDamage() {
        byte[] plain = "some words, and more words; ".repeat(40).getBytes(StandardCharsets.UTF_8);
        byte[] compressed = compress(message(plain));
        for (int length = BODY_AT; length < compressed.length; length++) {
            assertFalse(hasValidLength(Arrays.copyOf(compressed, length)));
            assertNull(CompressedBody.decompress(compressed, BODY_AT, length - BODY_AT));
        }
        Random random = new Random(SEED);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = Arrays.copyOfRange(compressed, BODY_AT, compressed.length);
            damaged[random.nextInt(Integer.BYTES, damaged.length)] = (byte) random.nextInt();
            byte[] body = CompressedBody.decompress(damaged, 0, damaged.length);
            assertTrue(body == null || body.length == plain.length, "seed=" + SEED + " round=" + i);
        }
    }
}
