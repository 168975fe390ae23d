package io.epona.broker.inspect;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Describes a stored message: its headers, and the kind and size of its body. */
final class StoredMessageReader {
    private final boolean withBodies;

    StoredMessageReader(boolean withBodies) {
        this.withBodies = withBodies;
    }

    Map<String, Object> describe(DirectBuffer buffer, int offset, int length) {
        EncodedMessage message = EncodedMessage.of(buffer, offset, length);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "destinationKind",
                DestinationKind.get((short) message.destinationKind()).name());
        fields.put("persistent", message.isPersistent());
        fields.put("priority", (long) message.priority());
        putIf(message.hasTimestamp(), fields, "timestampMs", message.timestampMs());
        putIf(message.expirationMs() != 0, fields, "expirationMs", message.expirationMs());
        putIf(message.deliveryTimeMs() != 0, fields, "deliveryTimeMs", message.deliveryTimeMs());
        fields.put("destination", message.text(Part.DESTINATION));
        putIf(message.has(Part.MESSAGE_ID), fields, "messageId", message.text(Part.MESSAGE_ID));
        String correlationId = text(message.bytes(Part.CORRELATION_ID), !message.isCorrelationIdBytes());
        putIf(message.has(Part.CORRELATION_ID), fields, "correlationId", correlationId);
        putIf(message.has(Part.TYPE), fields, "type", message.text(Part.TYPE));
        putIf(message.has(Part.REPLY_TO), fields, "replyTo", message.text(Part.REPLY_TO));
        fields.put("propertiesLength", (long) message.length(Part.PROPERTIES));
        fields.put("bodyKind", BodyKind.get((short) message.bodyKind()).name());
        fields.put("bodyLength", (long) message.length(Part.BODY));
        fields.put("length", (long) length);
        if (withBodies && message.has(Part.BODY)) {
            fields.put("body", text(message.bytes(Part.BODY), message.bodyKind() == BodyKind.TEXT.value()));
        }
        return fields;
    }

    private static void putIf(boolean isPresent, Map<String, Object> fields, String name, Object value) {
        if (isPresent) {
            fields.put(name, value);
        }
    }

    private static String text(byte[] bytes, boolean isText) {
        return isText ? Utf8.decode(bytes) : Base64.getEncoder().encodeToString(bytes);
    }
}
