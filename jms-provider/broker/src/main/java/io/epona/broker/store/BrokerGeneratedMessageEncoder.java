package io.epona.broker.store;

import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Encodes messages that the broker itself produces. Holds one at a time. Not thread-safe. */
public final class BrokerGeneratedMessageEncoder {
    private static final short PRIORITY = 4;
    private static final byte[] NOTHING = {};

    private final NioBuffer properties = NioBuffer.growable(1024);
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

        int propertiesLength = encodeProperties(fields.properties());
        byte[] encodedProperties = new byte[propertiesLength];
        properties.getBytes(0, encodedProperties);
        message.checkLimit(256 + destination.length + id.length + propertiesLength + body.length);
        MessageEncoder encoder = new MessageEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
        encoder.flags()
                .clear()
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
                .expirationMs(0)
                .deliveryTimeMs(nowMs)
                .putDestination(destination, 0, destination.length)
                .putMessageId(id, 0, id.length)
                .putCorrelationId(NOTHING, 0, 0)
                .putJmsType(NOTHING, 0, 0)
                .putReplyTo(NOTHING, 0, 0)
                .putProperties(encodedProperties, 0, propertiesLength)
                .putBody(body, 0, body.length);
        return new StoredMessage(message, 0, encoder.limit());
    }

    private int encodeProperties(Map<String, Object> all) {
        int length = 64;
        for (Map.Entry<String, Object> each : all.entrySet()) {
            length += 32 + bytes(each.getKey()).length + bytes(each.getValue().toString()).length;
        }
        properties.checkLimit(length);
        ValuesEncoder values = new ValuesEncoder().wrapAndApplyHeader(properties, 0, new MessageHeaderEncoder());
        ValuesEncoder.EntriesEncoder entries = values.entriesCount(all.size());
        all.forEach((name, value) -> put(entries.next(), bytes(name), value));
        return values.limit();
    }

    private static void put(ValuesEncoder.EntriesEncoder entry, byte[] name, Object value) {
        boolean isNumber = value instanceof Long;
        byte[] content = isNumber ? NOTHING : bytes(value.toString());
        entry.kind(isNumber ? ValueKind.LONG : ValueKind.TEXT)
                .bits(isNumber ? (Long) value : 0)
                .putName(name, 0, name.length)
                .putContent(content, 0, content.length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
