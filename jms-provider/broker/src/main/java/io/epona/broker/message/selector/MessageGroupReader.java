package io.epona.broker.message.selector;

import io.epona.broker.message.queue.MessageGroupKey;
import io.epona.protocol.GroupHash;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.List;

/** Reads a message's group from its JMSXGroupID and JMSXGroupSeq properties. Not thread-safe. */
public final class MessageGroupReader {
    /** The sequence number of a group's last message. */
    private static final long LAST = -1;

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
        return MessageGroupKey.of(
                GroupHash.of(id.text(), id.textOffset(), id.textLength()),
                sequence.type() == SelectorValueType.INT && sequence.integer() == LAST);
    }
}
