package io.epona.broker.message.selector;

import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Reads one property of messages. Not thread-safe. */
public final class MessagePropertyReader {
    private final ValueReader reader = new ValueReader();
    private final SelectorValue value = new SelectorValue();
    private final byte[] name;
    /** Null for none. */
    private final byte[] fallback;

    /** @param name the property name */
    public MessagePropertyReader(String name) {
        this(name, null);
    }

    private MessagePropertyReader(String name, String fallback) {
        this.name = name.getBytes(StandardCharsets.UTF_8);
        this.fallback = fallback == null ? null : fallback.getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the duplicate id of a destination with this key. Artemis's property stands in for the default one. */
    public static MessagePropertyReader ofDuplicateId(String key) {
        return new MessagePropertyReader(
                key, key.equals(DuplicateIdProperties.ID) ? ForeignProperties.DUPLICATE_ID : null);
    }

    /** The value as text, null if there is none. */
    public String valueOf(EncodedMessage message) {
        return message.isWellFormed()
                ? valueOf(
                        message.buffer(),
                        message.offset(MessagePart.PROPERTIES),
                        message.length(MessagePart.PROPERTIES))
                : null;
    }

    /** Like {@link #valueOf(EncodedMessage)}, given the location of the message's properties. */
    public String valueOf(DirectBuffer buffer, int offset, int length) {
        try {
            reader.wrap(buffer, offset, length);
            String other = null;
            while (reader.next()) {
                if (reader.hasName(name)) {
                    String text = currentText();
                    if (text != null || fallback == null) {
                        return text;
                    }
                } else if (fallback != null && other == null && reader.hasName(fallback)) {
                    other = currentText();
                }
            }
            return other;
        } catch (IndexOutOfBoundsException _) {
            // The properties are malformed, so none can be read.
            return null;
        }
    }

    private String currentText() {
        NamedPropertyDecoder.decode(reader, value);
        return Objects.toString(value.toObject(), null);
    }
}
