package io.epona.broker.message.selector;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.MessagePart;
import io.epona.broker.message.queue.MessageGroupKey;
import java.util.List;

/** Reads a message's group from its JMSXGroupID and JMSXGroupSeq properties. Not thread-safe. */
public final class MessageGroupReader {
    /** The sequence number of a group's last message. */
    private static final long LAST = -1;

    private static final long FIRST_FACTOR = 0x100000001B3L;
    private static final long LAST_FACTOR = 0x9E3779B97F4A7C15L;

    private final NamedPropertyDecoder properties = new NamedPropertyDecoder(List.of("JMSXGroupID", "JMSXGroupSeq"));

    /** The message's group, or {@link MessageGroupKey#NONE} if it has none or its properties are malformed. */
    public long groupOf(EncodedMessage message) {
        if (!message.mayHaveGroup()) {
            return MessageGroupKey.NONE;
        }
        try {
            properties.read(
                    message.buffer(), message.offset(MessagePart.PROPERTIES), message.length(MessagePart.PROPERTIES));
        } catch (IndexOutOfBoundsException e) {
            // The properties are malformed. The message is delivered as if it had no group.
            return MessageGroupKey.NONE;
        }
        SelectorValue id = properties.value(0);
        SelectorValue sequence = properties.value(1);
        if (id.type() != SelectorValueType.TEXT || id.textLength() == 0) {
            return MessageGroupKey.NONE;
        }
        return MessageGroupKey.of(hash(id), sequence.type() == SelectorValueType.INT && sequence.integer() == LAST);
    }

    /** Checkpoints store this hash, so the function must never change. */
    private static long hash(SelectorValue text) {
        long hash = text.textLength();
        for (int i = 0; i < text.textLength(); i++) {
            hash = (hash ^ text.text().getByte(text.textOffset() + i)) * FIRST_FACTOR;
        }
        hash = (hash ^ hash >>> Integer.SIZE) * LAST_FACTOR;
        return hash ^ hash >>> Integer.SIZE;
    }
}
