package io.epona.broker.message.selector;

import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.List;
import org.agrona.DirectBuffer;

/** Reads one property of messages. Not thread-safe. */
public final class MessagePropertyReader {
    private final NamedPropertyDecoder properties;

    /** @param name the property name */
    public MessagePropertyReader(String name) {
        properties = new NamedPropertyDecoder(List.of(name));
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
            properties.read(buffer, offset, length);
        } catch (IndexOutOfBoundsException e) {
            // The properties are malformed, so none can be read.
            return null;
        }
        Object value = properties.value(0).toObject();
        return value == null ? null : value.toString();
    }
}
