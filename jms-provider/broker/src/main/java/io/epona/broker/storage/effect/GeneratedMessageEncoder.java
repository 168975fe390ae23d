package io.epona.broker.storage.effect;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Encodes messages that the broker itself produces. Holds one at a time. Not thread-safe. */
public final class GeneratedMessageEncoder {
    private static final short PRIORITY = 4;

    private final NioBuffer message = NioBuffer.growable(4096);
    private final MessageWriter writer = new MessageWriter();

    /**
     * The content of a message.
     *
     * @param properties strings and longs
     */
    public record MessageContent(
            boolean isForQueue, String destination, String id, Map<String, Object> properties, String body) {}

    /** Encodes a persistent text message, valid until the next call. */
    public StoredMessage encode(MessageContent fields, long nowMs) {
        return encode(fields, BodyKind.TEXT, bytes(fields.body()), nowMs);
    }

    /** Like {@link #encode(MessageContent, long)}, with the given body instead of the fields' text. */
    public StoredMessage encode(MessageContent fields, BodyKind kind, byte[] body, long nowMs) {
        writer.begin(message, 0, MessageWriter.NO_LIMIT)
                .persistent(true)
                .grouped(fields.properties().containsKey("JMSXGroupID"))
                .priority(PRIORITY)
                .bodyKind(kind.value())
                .destinationKind(fields.isForQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC)
                .timestampMs(true, nowMs)
                .deliveryTimeMs(nowMs)
                .put(MessagePart.DESTINATION, bytes(fields.destination()))
                .put(MessagePart.MESSAGE_ID, bytes(fields.id()))
                .beginValues(MessagePart.PROPERTIES, fields.properties().size());
        fields.properties().forEach((name, value) -> writer.putValue(TypedValue.of(name, value)));
        int length = writer.endValues().put(MessagePart.BODY, body).finish();
        return new StoredMessage(message, 0, length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
