package io.epona.broker.message.selector;

import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Reads one property of messages. Not thread-safe. */
public final class MessagePropertyReader {
    private final ValueReader reader = new ValueReader();
    private final SelectorValue value = new SelectorValue();
    private final byte[] name;

    /** @param name the property name */
    public MessagePropertyReader(String name) {
        this.name = name.getBytes(StandardCharsets.UTF_8);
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
            while (reader.next()) {
                if (reader.hasName(name)) {
                    NamedPropertyDecoder.decode(reader, value);
                    return Objects.toString(value.toObject(), null);
                }
            }
            return null;
        } catch (IndexOutOfBoundsException e) {
            // The properties are malformed, so none can be read.
            return null;
        }
    }
}
