package io.epona.jms.session;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.SenderStamper;

/** An encoded message in a slice of an array; valid only during the call that it is passed to. */
public record EncodedMessageSlice(byte[] array, int offset, int length) {
    /** A copy with a compressed body, or this message if that would not pay or it is too long for that. */
    public EncodedMessageSlice compressed() {
        byte[] compressed =
                length > Protocol.MAX_MESSAGE_LENGTH ? null : MessageCompression.compress(array, offset, length);
        return compressed == null ? this : new EncodedMessageSlice(compressed, 0, compressed.length);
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
