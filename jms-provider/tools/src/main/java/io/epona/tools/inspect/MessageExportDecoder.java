package io.epona.tools.inspect;

import io.epona.broker.destination.ImportTargets;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Decodes stored messages into the fields of the export format, from which the same bytes can be encoded again.
 * Malformed parts, such as properties from a faulty client, are kept unchanged in Base64. So are properties and maps
 * with an unpaired surrogate in a name, which JSON parsers may reject.
 */
final class MessageExportDecoder {
    private MessageExportDecoder() {}

    static ExportedMessage read(EncodedMessage message) {
        String destination = destination(message.destinationKind(), message.text(MessagePart.DESTINATION));
        return new ExportedMessage(destination, null, headers(message), properties(message), body(message));
    }

    /** Without properties and body. */
    static ExportedMessage readHead(EncodedMessage message) {
        String destination = destination(message.destinationKind(), message.text(MessagePart.DESTINATION));
        return new ExportedMessage(destination, null, headers(message), null, null);
    }

    private static ExportedMessage.Headers headers(EncodedMessage message) {
        byte[] correlationId =
                message.has(MessagePart.CORRELATION_ID) ? message.bytes(MessagePart.CORRELATION_ID) : null;
        String correlationText =
                correlationId == null || message.isCorrelationIdBytes() ? null : Utf8.decodeExactly(correlationId);
        String replyTo = header(message, MessagePart.REPLY_TO);
        return new ExportedMessage.Headers(
                header(message, MessagePart.MESSAGE_ID),
                correlationText,
                correlationId == null || correlationText != null ? null : base64(correlationId),
                header(message, MessagePart.TYPE),
                replyTo == null ? null : destination(message.replyToKind(), replyTo),
                message.hasTimestamp() || message.timestampMs() != 0 ? message.timestampMs() : null,
                message.expirationMs(),
                message.deliveryTimeMs(),
                message.isDelayed(),
                message.priority(),
                message.isPersistent());
    }

    /**
     * Decodes as a consumer does. Malformed bytes grow as they are replaced, and must still fit into the field.
     *
     * @return null if the message has no such header
     */
    private static String header(EncodedMessage message, MessagePart part) {
        return message.has(part) ? Utf8.truncate(Utf8.decode(message.bytes(part)), Protocol.MAX_TEXT_LENGTH) : null;
    }

    private static String destination(int kind, String name) {
        return (kind == DestinationKind.QUEUE.value() ? "queue://" : "topic://") + name;
    }

    private static ExportedMessage.Properties properties(EncodedMessage message) {
        if (!message.has(MessagePart.PROPERTIES)) {
            return ExportedMessage.Properties.NONE;
        }
        byte[] encoded = message.bytes(MessagePart.PROPERTIES);
        byte[] values = message.propertyValues();
        Map<String, Object> properties = TypedValueExportDecoder.named(values);
        if (properties == null) {
            return new ExportedMessage.Properties(null, base64(encoded), null);
        }
        String envelope = values.length < encoded.length
                ? base64(Arrays.copyOfRange(encoded, values.length, encoded.length))
                : null;
        // The property was an instruction for one import, and is no part of the message.
        boolean wasOnlyTargets = properties.remove(ImportTargets.PROPERTY) != null && properties.isEmpty();
        if (properties.keySet().removeIf(name -> !Utf8.isWellFormed(name))) {
            // An import takes the flags for groups and durability from the readable ones.
            return new ExportedMessage.Properties(properties, base64(withoutTargets(values, encoded)), null);
        }
        return wasOnlyTargets && envelope == null
                ? ExportedMessage.Properties.NONE
                : new ExportedMessage.Properties(properties, null, envelope);
    }

    /** @param encoded the values, followed by any envelope */
    private static byte[] withoutTargets(byte[] values, byte[] encoded) {
        List<TypedValue> kept = TypedValue.decodeAll(values);
        kept.removeIf(value -> Utf8.decode(value.name()).equals(ImportTargets.PROPERTY));
        byte[] start = TypedValue.encodeAll(kept);
        int envelopeLength = encoded.length - values.length;
        return ByteBuffer.allocate(start.length + envelopeLength)
                .put(start)
                .put(encoded, values.length, envelopeLength)
                .array();
    }

    private static ExportedMessage.Body body(EncodedMessage message) {
        BodyKind known = known(message.bodyKind());
        String kind = known == BodyKind.NULL_VAL
                ? Integer.toString(message.bodyKind())
                : known.name().toLowerCase(Locale.ROOT);
        if (!message.has(MessagePart.BODY)) {
            return new ExportedMessage.Body(kind, false, null, null);
        }
        byte[] plain = MessageCompression.plainBody(message);
        Object content = plain == null ? null : decodeBody(known, plain);
        String malformed = content == null ? base64(message.bytes(MessagePart.BODY)) : null;
        return new ExportedMessage.Body(kind, message.isCompressed(), content, malformed);
    }

    /** Returns null if the body is malformed, or has a key with an unpaired surrogate. */
    private static Object decodeBody(BodyKind kind, byte[] bytes) {
        return switch (kind) {
            case TEXT -> Utf8.decodeExactly(bytes);
            case BYTES, OBJECT -> base64(bytes);
            case MAP -> {
                Map<String, Object> map = TypedValueExportDecoder.named(bytes);
                yield map != null && map.keySet().stream().allMatch(Utf8::isWellFormed) ? map : null;
            }
            case STREAM -> TypedValueExportDecoder.unnamed(bytes);
            case EMPTY, NULL_VAL -> null;
        };
    }

    private static BodyKind known(int kind) {
        for (BodyKind known : BodyKind.values()) {
            if (known.value() == kind) {
                return known;
            }
        }
        return BodyKind.NULL_VAL;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
