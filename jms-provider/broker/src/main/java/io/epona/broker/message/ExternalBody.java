package io.epona.broker.message;

import io.epona.protocol.MessageChecksum;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.MessageWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Refers to the body of a long message, which the journal has in records of its own.
 *
 * <p>The message is stored as its <em>head</em>: a well-formed message with the same headers and properties, a flag,
 * and this reference in place of the body. Queues, transactions and history treat a head like any message.
 *
 * @param id {@link #DISCARDED} if the body was not stored
 * @param checksum the CRC-32C of the body
 * @param isSalvaged whether the body is known to be damaged, and is delivered as it is
 */
public record ExternalBody(long id, int length, int checksum, boolean isSalvaged) {
    /** The id of a body that the broker did not accept. */
    public static final long DISCARDED = 0;

    /** The length of the reference in a head. */
    public static final int ENCODED_LENGTH = Long.BYTES + 2 * Integer.BYTES + Byte.BYTES;

    /** Whether an encoded message is a head. */
    public static boolean isIn(DirectBuffer message, int offset, int length) {
        return FixedFields.hasExternalBody(message, offset, length - ENCODED_LENGTH);
    }

    /** The reference in a head; null for any other message. */
    public static ExternalBody of(DirectBuffer message, int offset, int length) {
        if (!isIn(message, offset, length)) {
            return null;
        }
        byte[] bytes = new byte[ENCODED_LENGTH];
        message.getBytes(offset + length - ENCODED_LENGTH, bytes);
        ByteBuffer fields = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return new ExternalBody(fields.getLong(), fields.getInt(), fields.getInt(), fields.get() != 0);
    }

    /** The length of a message as clients send and receive it. */
    public static int sizeOf(DirectBuffer message, int offset, int length) {
        ExternalBody body = of(message, offset, length);
        return body == null ? length : length - ENCODED_LENGTH + body.length;
    }

    /**
     * Encodes the head of a message with this body.
     *
     * @param prefix the message up to the content of its body
     */
    public byte[] head(byte[] prefix) {
        ByteBuffer head = ByteBuffer.allocate(prefix.length + ENCODED_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        head.put(prefix).putLong(id).putInt(length).putInt(checksum).put((byte) (isSalvaged ? 1 : 0));
        MessageWriter.setBodyLength(head.array(), prefix.length, ENCODED_LENGTH);
        FixedFields.setExternalBody(head.array(), true);
        return head.array();
    }

    /** The inverse of {@link #head}. */
    public byte[] prefix(DirectBuffer head, int offset, int headLength) {
        byte[] prefix = new byte[headLength - ENCODED_LENGTH];
        head.getBytes(offset, prefix);
        FixedFields.setExternalBody(prefix, false);
        MessageWriter.setBodyLength(prefix, prefix.length, length);
        return prefix;
    }

    /** The checksum of the message that consists of a prefix and this body, without reading the body. */
    public int checksumWith(byte[] prefix) {
        return isSalvaged
                ? MessageChecksum.NONE
                : MessageChecksum.concatenate(MessageChecksum.of(prefix, 0, prefix.length), checksum, length);
    }
}
