package io.epona.protocol.message;

import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageFlagsEncoder;
import org.agrona.DirectBuffer;

/**
 * The message flag {@code imported}: a broker has stored this message before, so it is no repeated send, whatever its
 * duplicate id. Consumers ignore the flag, and do not send it on.
 */
public final class ImportedMessageFlag {
    private ImportedMessageFlag() {}

    /** Sets the flag in an encoded message. */
    public static void set(byte[] message) {
        FixedFields.setFlags(message, MessageFlagsEncoder.imported(FixedFields.flags(message, 0), true));
    }

    /** Whether a well-formed message has the flag. */
    public static boolean isSet(DirectBuffer buffer, int offset) {
        return MessageFlagsDecoder.imported(FixedFields.flags(buffer, offset));
    }
}
