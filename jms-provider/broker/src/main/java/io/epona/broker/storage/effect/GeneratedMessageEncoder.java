package io.epona.broker.storage.effect;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Encodes messages that the broker itself produces. Holds one at a time. Not thread-safe. */
public final class GeneratedMessageEncoder {
    private static final short PRIORITY = 4;
    private static final byte[] NOTHING = {};

    private final NioBuffer message = NioBuffer.growable(4096);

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
        byte[] destination = bytes(fields.destination());
        byte[] id = bytes(fields.id());

        List<TypedValue> values = new ArrayList<>();
        fields.properties().forEach((name, value) -> values.add(TypedValue.of(name, value)));
        byte[] properties = TypedValue.encodeAll(values);
        message.checkLimit(256 + destination.length + id.length + properties.length + body.length);
        // The flags and headers that are not set below are 0.
        message.setMemory(MessageHeaderEncoder.ENCODED_LENGTH, MessageEncoder.BLOCK_LENGTH, (byte) 0);
        MessageEncoder encoder = new MessageEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
        encoder.flags()
                .persistent(true)
                .hasMessageId(true)
                .hasTimestamp(true)
                .hasBody(true)
                .grouped(fields.properties().containsKey("JMSXGroupID"));
        encoder.priority(PRIORITY)
                .bodyKind(kind)
                .destinationKind(fields.isForQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC)
                .replyToKind(DestinationKind.NONE)
                .timestampMs(nowMs)
                .deliveryTimeMs(nowMs)
                .putDestination(destination, 0, destination.length)
                .putMessageId(id, 0, id.length)
                .putCorrelationId(NOTHING, 0, 0)
                .putJmsType(NOTHING, 0, 0)
                .putReplyTo(NOTHING, 0, 0)
                .putProperties(properties, 0, properties.length)
                .putBody(body, 0, body.length);
        return new StoredMessage(message, 0, encoder.limit());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
