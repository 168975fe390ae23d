package io.epona.protocol.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.wire.MessageFlagsDecoder;
import org.agrona.DirectBuffer;

/**
 * The placeholder that a client resends instead of a message that exceeds the limit of its new link. The broker rejects
 * it like that message, so that sequences and transactions stay intact, whereas the frame of the message would end the
 * connection.
 */
public final class OmittedMessage {
    private static final int MAX_LENGTH = 128;

    private OmittedMessage() {}

    /** An empty message without a destination, which a broker rejects even if it does not know the flag. */
    public static byte[] encode() {
        return new MessageWriter()
                .begin(NioBuffer.allocate(MAX_LENGTH), 0, MAX_LENGTH)
                .omitted()
                .finishInArray(null);
    }

    /** Whether an encoded message is such a placeholder. */
    public static boolean isOne(DirectBuffer buffer, int offset, int length) {
        return MessageFlagsDecoder.omitted(FixedFields.flags(buffer, offset, length));
    }
}
