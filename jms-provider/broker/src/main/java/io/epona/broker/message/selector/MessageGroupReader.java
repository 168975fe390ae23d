package io.epona.broker.message.selector;

import io.epona.broker.message.MessageGroupKey;
import io.epona.protocol.GroupHash;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;

/** Reads a message's group from its JMSXGroupID and JMSXGroupSeq properties. Not thread-safe. */
public final class MessageGroupReader {
    /** The sequence number of a group's last message. */
    private static final long LAST = -1;

    private static final byte[] ID = Utf8.encode("JMSXGroupID");
    private static final byte[] SEQUENCE = Utf8.encode("JMSXGroupSeq");

    private final ValueReader reader = new ValueReader();

    /** The message's group, or {@link MessageGroupKey#NONE} if it has none or its properties are malformed. */
    public long groupOf(EncodedMessage message) {
        if (!message.mayHaveGroup()) {
            return MessageGroupKey.NONE;
        }
        try {
            return read(message.properties(reader));
        } catch (IndexOutOfBoundsException _) {
            // The properties are malformed. The message is delivered as if it had no group.
            return MessageGroupKey.NONE;
        }
    }

    /** As in a selector, the first property of a name counts. */
    private static long read(ValueReader values) {
        boolean hasId = false;
        boolean hasSequence = false;
        boolean isLast = false;
        long hash = 0;
        while (!(hasId && hasSequence) && values.next()) {
            if (!hasId && values.hasName(ID)) {
                if (values.kind() != ValueKind.TEXT || values.contentLength() == 0) {
                    return MessageGroupKey.NONE;
                }
                hasId = true;
                hash = GroupHash.of(values.buffer(), values.contentOffset(), values.contentLength());
            } else if (!hasSequence && values.hasName(SEQUENCE)) {
                hasSequence = true;
                isLast = isInt(values.kind()) && (int) values.bits() == LAST;
            }
        }
        return hasId ? MessageGroupKey.of(hash, isLast) : MessageGroupKey.NONE;
    }

    private static boolean isInt(ValueKind kind) {
        return kind == ValueKind.INT || kind == ValueKind.SHORT || kind == ValueKind.BYTE;
    }
}
