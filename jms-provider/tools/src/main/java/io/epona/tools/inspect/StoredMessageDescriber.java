package io.epona.tools.inspect;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.util.Base64;

/** Describes a stored message: its headers, and the kind and size of its body. */
final class StoredMessageDescriber {
    private final boolean withBodies;

    StoredMessageDescriber(boolean withBodies) {
        this.withBodies = withBodies;
    }

    StoredMessageRow describe(StoredMessage stored) {
        EncodedMessage message = stored.decode();
        StoredMessageRow.Times times = new StoredMessageRow.Times(
                message.hasTimestamp() || message.timestampMs() != 0 ? message.timestampMs() : null,
                message.expirationMs(),
                message.deliveryTimeMs());
        String correlationId = text(message.bytes(MessagePart.CORRELATION_ID), !message.isCorrelationIdBytes());
        return new StoredMessageRow(
                DestinationKind.get((short) message.destinationKind()).name(),
                message.isPersistent(),
                message.priority(),
                times,
                message.text(MessagePart.DESTINATION),
                header(message, MessagePart.MESSAGE_ID),
                message.has(MessagePart.CORRELATION_ID) ? correlationId : null,
                header(message, MessagePart.TYPE),
                header(message, MessagePart.REPLY_TO),
                message.length(MessagePart.PROPERTIES),
                body(stored, message));
    }

    private StoredMessageRow.Body body(StoredMessage stored, EncodedMessage message) {
        ExternalBody external = stored.externalBody();
        int storedLength = external == null ? message.length(MessagePart.BODY) : external.length();
        int plainLength = message.isCompressed()
                ? CompressedBody.declaredLength(message.buffer(), message.offset(MessagePart.BODY), storedLength)
                : storedLength;
        boolean isShown = withBodies && external == null && message.has(MessagePart.BODY);
        byte[] plain = isShown ? MessageCompression.plainBody(message) : null;
        return new StoredMessageRow.Body(
                BodyKind.get((short) message.bodyKind()).name(),
                plainLength,
                message.isCompressed() ? storedLength : null,
                stored.size(),
                external == null ? null : external.id(),
                isShown && plain == null ? text(message.bytes(MessagePart.BODY), false) : null,
                plain == null ? null : text(plain, message.bodyKind() == BodyKind.TEXT.value()));
    }

    private static String header(EncodedMessage message, MessagePart part) {
        String text = message.text(part);
        return message.has(part) ? text : null;
    }

    private static String text(byte[] bytes, boolean isText) {
        return isText ? Utf8.decode(bytes) : Base64.getEncoder().encodeToString(bytes);
    }
}
