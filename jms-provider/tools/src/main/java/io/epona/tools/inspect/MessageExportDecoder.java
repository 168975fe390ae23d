package io.epona.tools.inspect;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.MessagePart;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decodes stored messages into the fields of the export format, from which the same bytes can be encoded again.
 * Malformed parts, such as properties from a faulty client, are kept unchanged in Base64.
 */
final class MessageExportDecoder {
    private MessageExportDecoder() {}

    /**
     * Decodes a message.
     *
     * @return the fields that it has, starting with its destination
     */
    static Map<String, Object> read(EncodedMessage message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("destination", destination(message.destinationKind(), message.text(MessagePart.DESTINATION)));
        putIf(message.has(MessagePart.MESSAGE_ID), fields, "messageId", header(message, MessagePart.MESSAGE_ID));
        putCorrelationId(fields, message);
        putIf(message.has(MessagePart.TYPE), fields, "type", header(message, MessagePart.TYPE));
        String replyTo = destination(message.replyToKind(), header(message, MessagePart.REPLY_TO));
        putIf(message.has(MessagePart.REPLY_TO), fields, "replyTo", replyTo);
        NumericHeader.putAll(message, NumericHeader::exportName, fields);
        putIf(message.isDelayed(), fields, "delayed", true);
        fields.put("priority", message.priority());
        fields.put("persistent", message.isPersistent());
        putProperties(fields, message);
        putBody(fields, message);
        return fields;
    }

    /** Decodes as a consumer does. Malformed bytes grow as they are replaced, and must still fit into the field. */
    private static String header(EncodedMessage message, MessagePart part) {
        return Utf8.truncate(Utf8.decode(message.bytes(part)), Protocol.MAX_TEXT_LENGTH);
    }

    private static String destination(int kind, String name) {
        return (kind == DestinationKind.QUEUE.value() ? "queue://" : "topic://") + name;
    }

    private static void putIf(boolean isPresent, Map<String, Object> fields, String name, Object value) {
        if (isPresent) {
            fields.put(name, value);
        }
    }

    private static void putCorrelationId(Map<String, Object> fields, EncodedMessage message) {
        if (message.has(MessagePart.CORRELATION_ID)) {
            byte[] bytes = message.bytes(MessagePart.CORRELATION_ID);
            String text = message.isCorrelationIdBytes() ? null : Utf8.decodeExactly(bytes);
            fields.put(text == null ? "correlationIdBytes" : "correlationId", text == null ? base64(bytes) : text);
        }
    }

    private static void putProperties(Map<String, Object> fields, EncodedMessage message) {
        if (!message.has(MessagePart.PROPERTIES)) {
            return;
        }
        byte[] encoded = message.bytes(MessagePart.PROPERTIES);
        byte[] values = message.propertyValues();
        Map<String, Object> properties = TypedValueExportDecoder.named(values);
        if (properties == null) {
            fields.put("propertiesBase64", base64(encoded));
            return;
        }
        fields.put("properties", properties);
        if (values.length < encoded.length) {
            fields.put("envelope", base64(Arrays.copyOfRange(encoded, values.length, encoded.length)));
        }
    }

    private static void putBody(Map<String, Object> fields, EncodedMessage message) {
        int kind = message.bodyKind();
        BodyKind known = known(kind);
        boolean isKnown = known != BodyKind.NULL_VAL;
        fields.put("bodyKind", isKnown ? known.name().toLowerCase(Locale.ROOT) : Integer.toString(kind));
        if (message.has(MessagePart.BODY)) {
            putIf(message.isCompressed(), fields, "compressed", true);
            byte[] plain = message.plainBody();
            Object body = plain == null ? null : decodeBody(known, plain);
            fields.put(
                    body == null ? "bodyBase64" : "body",
                    body == null ? base64(message.bytes(MessagePart.BODY)) : body);
        }
    }

    /** Returns null if the body is malformed. */
    private static Object decodeBody(BodyKind kind, byte[] bytes) {
        return switch (kind) {
            case TEXT -> Utf8.decodeExactly(bytes);
            case BYTES, OBJECT -> base64(bytes);
            case MAP -> TypedValueExportDecoder.named(bytes);
            case STREAM -> TypedValueExportDecoder.unnamed(bytes);
            case EMPTY, NULL_VAL -> null;
        };
    }

    private static BodyKind known(int kind) {
        return Stream.of(BodyKind.values())
                .filter(known -> known.value() == kind)
                .findFirst()
                .orElse(BodyKind.NULL_VAL);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
