package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Every copy keeps the envelope, after the properties that it adds. */
class EncodedMessageCopierTest {
    private static final String REPLAYED = "JMS_Epona_Replayed";
    private static final byte[] ENVELOPE = ("envelope with " + REPLAYED).getBytes(StandardCharsets.UTF_8);

    private final EncodedMessageCopier copier = new EncodedMessageCopier();

    private static byte[] propertiesWithEnvelope(TypedValue... properties) {
        byte[] values = TypedValue.encodeAll(List.of(properties));
        return ByteBuffer.allocate(values.length + ENVELOPE.length)
                .put(values)
                .put(ENVELOPE)
                .array();
    }

    private static StoredMessage message(byte[] properties) {
        NioBuffer buffer = NioBuffer.growable(1024);
        MessageEncoder encoder = new MessageEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        encoder.destinationKind(DestinationKind.QUEUE)
                .destination("orders")
                .messageId("")
                .correlationId("")
                .jmsType("");
        encoder.replyTo("").putProperties(properties, 0, properties.length).putBody(new byte[] {'b'}, 0, 1);
        return new StoredMessage(buffer, 0, encoder.limit());
    }

    private static void assertProperties(byte[] expected, StoredMessage copy) {
        assertArrayEquals(expected, copy.decode().bytes(MessagePart.PROPERTIES));
        assertEquals("b", copy.decode().text(MessagePart.BODY));
    }

    @Test
    void shouldRenameASendersValueThatItCannotReplace() {
        byte[] forged = TypedValue.encodeAll(List.of(TypedValue.of("origin", "forged"), TypedValue.of("cut", "off")));
        byte[] renamed = TypedValue.encodeAll(List.of(TypedValue.of("_rigin", "forged"), TypedValue.of("cut", "off")));
        StoredMessage malformed = message(Arrays.copyOf(forged, forged.length - 1));

        StoredMessage copy = copier.toQueue(malformed, "dead", Map.of("origin", "true"), 0);

        assertProperties(Arrays.copyOf(renamed, renamed.length - 1), copy);
    }

    @Test
    void shouldAddPropertiesBeforeTheEnvelope() {
        StoredMessage source = message(propertiesWithEnvelope(TypedValue.of("own", 1)));
        byte[] expected = propertiesWithEnvelope(TypedValue.of("own", 1), TypedValue.of("added", "x"));

        assertProperties(expected, copier.toQueue(source, "dead", Map.of("added", "x"), 0));
        assertProperties(expected, copier.routed(source, "copies", false, Map.of("added", "x")));
    }

    @Test
    void shouldMarkAReplayOnceBeforeTheEnvelope() {
        byte[] expected = propertiesWithEnvelope(TypedValue.of(REPLAYED, true));

        assertProperties(expected, copier.replayToOriginal(message(propertiesWithEnvelope()), 0));
        assertProperties(expected, copier.replayToOriginal(message(expected), 0));
    }

    @Test
    void shouldKeepTruncatedPropertiesUnchanged() {
        byte[] values = TypedValue.encodeAll(List.of(TypedValue.of("own", "text")));

        for (int length = 1; length < values.length; length++) {
            byte[] truncated = Arrays.copyOf(values, length);

            assertProperties(truncated, copier.toQueue(message(truncated), "dead", Map.of("added", "x"), 0));
        }
    }
}
