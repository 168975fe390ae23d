package io.epona.broker.selector;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.queue.EntryGroup;
import java.util.List;

/** Reads a message's group from its JMSXGroupID and JMSXGroupSeq properties. Not thread-safe. */
public final class GroupReader {
    /** The sequence number of a group's last message. */
    private static final long LAST = -1;

    private static final long FIRST_FACTOR = 0x100000001B3L;
    private static final long LAST_FACTOR = 0x9E3779B97F4A7C15L;

    private final NamedValues properties = new NamedValues(List.of("JMSXGroupID", "JMSXGroupSeq"));

    /** The message's group, or {@link EntryGroup#NONE} if it has none or its properties are malformed. */
    public long groupOf(EncodedMessage message) {
        if (!message.mayHaveGroup()) {
            return EntryGroup.NONE;
        }
        try {
            properties.read(message.buffer(), message.offset(Part.PROPERTIES), message.length(Part.PROPERTIES));
        } catch (IndexOutOfBoundsException e) {
            // The properties are malformed. The message is delivered as if it had no group.
            return EntryGroup.NONE;
        }
        Value id = properties.value(0);
        Value sequence = properties.value(1);
        if (id.type() != ValueType.TEXT || id.textLength() == 0) {
            return EntryGroup.NONE;
        }
        return EntryGroup.of(hash(id), sequence.type() == ValueType.INT && sequence.integer() == LAST);
    }

    /** Checkpoints store this hash, so the function must never change. */
    private static long hash(Value text) {
        long hash = text.textLength();
        for (int i = 0; i < text.textLength(); i++) {
            hash = (hash ^ text.text().getByte(text.textOffset() + i)) * FIRST_FACTOR;
        }
        hash = (hash ^ hash >>> Integer.SIZE) * LAST_FACTOR;
        return hash ^ hash >>> Integer.SIZE;
    }
}
