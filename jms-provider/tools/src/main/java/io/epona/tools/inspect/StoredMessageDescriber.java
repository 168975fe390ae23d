package io.epona.tools.inspect;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.MessagePart;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes a stored message: its headers, and the kind and size of its body. */
final class StoredMessageDescriber {
    private final boolean withBodies;

    StoredMessageDescriber(boolean withBodies) {
        this.withBodies = withBodies;
    }

    Map<String, Object> describe(StoredMessage stored) {
        EncodedMessage message = stored.decode();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "destinationKind",
                DestinationKind.get((short) message.destinationKind()).name());
        fields.put("persistent", message.isPersistent());
        fields.put("priority", (long) message.priority());
        NumericHeader.putAll(message, NumericHeader::dumpName, fields);
        fields.put("destination", message.text(MessagePart.DESTINATION));
        putIf(message.has(MessagePart.MESSAGE_ID), fields, "messageId", message.text(MessagePart.MESSAGE_ID));
        String correlationId = text(message.bytes(MessagePart.CORRELATION_ID), !message.isCorrelationIdBytes());
        putIf(message.has(MessagePart.CORRELATION_ID), fields, "correlationId", correlationId);
        putIf(message.has(MessagePart.TYPE), fields, "type", message.text(MessagePart.TYPE));
        putIf(message.has(MessagePart.REPLY_TO), fields, "replyTo", message.text(MessagePart.REPLY_TO));
        fields.put("propertiesLength", (long) message.length(MessagePart.PROPERTIES));
        fields.put("bodyKind", BodyKind.get((short) message.bodyKind()).name());
        ExternalBody external = stored.externalBody();
        int storedLength = external == null ? message.length(MessagePart.BODY) : external.length();
        int plainLength = message.isCompressed()
                ? CompressedBody.declaredLength(message.buffer(), message.offset(MessagePart.BODY), storedLength)
                : storedLength;
        fields.put("bodyLength", (long) plainLength);
        putIf(message.isCompressed(), fields, "compressedLength", (long) storedLength);
        fields.put("length", (long) stored.size());
        if (external != null) {
            fields.put("externalBody", external.id());
        } else if (withBodies && message.has(MessagePart.BODY)) {
            byte[] body = message.plainBody();
            if (body == null) {
                fields.put("malformedBody", text(message.bytes(MessagePart.BODY), false));
            } else {
                fields.put("body", text(body, message.bodyKind() == BodyKind.TEXT.value()));
            }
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
