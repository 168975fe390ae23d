package io.epona.jms.session;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.SenderStamper;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * An encoded message in a slice of an array; valid only during the call that it is passed to.
 *
 * @param length that of the whole message
 * @param sharedBody null if the array has the whole message. Otherwise the array has only the head, and this heap
 *     buffer has the rest of the body. It never changes, so it may be kept instead of a copy. Only a message that is
 *     too long for a {@link MessageBatch} has one
 */
public record EncodedMessageSlice(byte[] array, int offset, int length, ByteBuffer sharedBody) {
    /** A message that is in the array in full. */
    public EncodedMessageSlice(byte[] array, int offset, int length) {
        this(array, offset, length, null);
    }

    /** How much of the message is in the array. */
    public int headLength() {
        return sharedBody == null ? length : length - sharedBody.remaining();
    }

    int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(array, offset, headLength());
        if (sharedBody != null) {
            crc.update(sharedBody.duplicate());
        }
        return (int) crc.getValue();
    }

    /** A copy with a compressed body, or this message if that would not pay or it is too long for that. */
    public EncodedMessageSlice compressed() {
        if (length > Protocol.MAX_MESSAGE_LENGTH) {
            return this;
        }
        EncodedMessageSlice whole = inOneArray();
        byte[] compressed = MessageCompression.compress(whole.array, whole.offset, length);
        return compressed == null ? this : new EncodedMessageSlice(compressed, 0, compressed.length);
    }

    private EncodedMessageSlice inOneArray() {
        if (sharedBody == null) {
            return this;
        }
        byte[] whole = new byte[length];
        ByteBuffer.wrap(whole).put(array, offset, headLength()).put(sharedBody.duplicate());
        return new EncodedMessageSlice(whole, 0, length);
    }

    public boolean isPersistent() {
        return FixedFields.isPersistent(array, offset);
    }

    /** The length that counts against the broker's limit: that before compression. */
    public int plainLength() {
        return isCompressed() ? MessageCompression.plainLength(buffer(), offset, length) : length;
    }

    boolean isCompressed() {
        return FixedFields.isCompressed(array, offset, length);
    }

    public EncodedMessageSlice decompressed() {
        byte[] plain = MessageCompression.decompress(buffer(), offset, length);
        return new EncodedMessageSlice(plain, 0, plain.length);
    }

    /** By how much a current broker lets the message exceed its limit. */
    int importAllowance() {
        return SenderStamper.importAllowance(buffer(), offset, length);
    }

    int trailLength() {
        return DuplicateIdProperties.trailLength(buffer(), offset, length);
    }

    private NioBuffer buffer() {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(array);
        return buffer;
    }
}
