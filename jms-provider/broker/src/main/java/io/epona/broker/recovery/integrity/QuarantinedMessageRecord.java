package io.epona.broker.recovery.integrity;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.BodyKind;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The quarantine queue's record of a damaged message.
 *
 * @param origin the queue that contained it, null for none
 * @param position the position of its record, negative if it was in memory
 * @param bytes the damaged bytes
 * @param externalBody null, except in a second record for a message that had one; it then replaces those bytes
 */
record QuarantinedMessageRecord(QueueName origin, long position, byte[] bytes, ExternalBody externalBody) {
    /** A longer id is more likely a result of the damage. */
    private static final int MAX_ID_LENGTH = 256;

    /** Encodes an intact bytes message with the damaged bytes as its body. */
    StoredMessage encode(long number, long nowMs) {
        Map<String, Object> properties = new LinkedHashMap<>();
        if (origin != null) {
            properties.put(
                    "JMS_Epona_OriginalDestination",
                    (origin.isTopic() ? "topic://" : "queue://") + origin.destination());
            putUnlessEmpty(properties, "JMS_Epona_OriginalClientId", origin.clientId());
            putUnlessEmpty(properties, "JMS_Epona_OriginalSubscription", origin.subscription());
        }
        putUnlessEmpty(properties, "JMS_Epona_OriginalMessageID", messageId());
        if (position >= 0) {
            properties.put("JMS_Epona_JournalPosition", position);
        }
        if (externalBody != null) {
            properties.put("JMS_Epona_BodyOnly", true);
        }
        GeneratedMessageEncoder.MessageContent fields = new GeneratedMessageEncoder.MessageContent(
                true, DestinationSettings.QUARANTINE_QUEUE, "ID:quarantine-" + number, properties, "");
        StoredMessage message = new GeneratedMessageEncoder()
                .encode(fields, BodyKind.BYTES, externalBody == null ? bytes : new byte[0], nowMs);
        return externalBody == null ? message : StoredMessage.of(externalBody.head(message.bytes()));
    }

    private static void putUnlessEmpty(Map<String, Object> properties, String name, String value) {
        if (!value.isEmpty()) {
            properties.put(name, value);
        }
    }

    /** The message id if it can still be decoded, otherwise empty. */
    String messageId() {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        EncodedMessage message = new EncodedMessage();
        boolean isReadable = bytes.length >= Protocol.HEADER_LENGTH
                && message.wrap(buffer, 0, bytes.length)
                && message.isWellFormed()
                && message.length(MessagePart.MESSAGE_ID) <= MAX_ID_LENGTH;
        return isReadable ? message.text(MessagePart.MESSAGE_ID) : "";
    }
}
