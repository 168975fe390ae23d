package io.epona.protocol.compression;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.wire.BodyKind;
import org.agrona.DirectBuffer;

/**
 * Converts encoded messages between the plain form and the one with a {@link CompressedBody}. Headers and properties
 * are never compressed, so that the broker can route and select a message without decompressing it.
 */
public final class MessageCompression {
    /** A shorter body rarely shrinks enough to pay for the compressor's setup. */
    public static final int MIN_BODY_LENGTH = 512;

    /** A body stays plain unless it shrinks by at least one in this many bytes. */
    private static final int MIN_SAVING_DIVISOR = 8;

    private MessageCompression() {}

    /** Whether a message has the flag {@code compressed}. */
    public static boolean isCompressed(DirectBuffer buffer, int offset, int length) {
        return FixedFields.isCompressed(buffer, offset, length);
    }

    /** Whether a compressed message declares a possible body length, with which it fits the limit of compression. */
    public static boolean hasValidLength(DirectBuffer buffer, int offset, int length) {
        return plainLength(buffer, offset, length) <= Protocol.MAX_MESSAGE_LENGTH;
    }

    /** The length of a message once it is decompressed, if it is compressed; the highest int if that is impossible. */
    public static int plainLength(DirectBuffer buffer, int offset, int length) {
        if (!isCompressed(buffer, offset, length)) {
            return length;
        }
        EncodedMessage message = new EncodedMessage();
        if (!message.wrap(buffer, offset, length) || !message.isWellFormed()) {
            return Integer.MAX_VALUE;
        }
        int bodyLength = message.length(MessagePart.BODY);
        int declared = CompressedBody.declaredLength(buffer, message.offset(MessagePart.BODY), bodyLength);
        return declared == CompressedBody.INVALID ? Integer.MAX_VALUE : length - bodyLength + declared;
    }

    /** A copy of a well-formed message's body, decompressed if necessary; null if that fails. */
    public static byte[] plainBody(EncodedMessage message) {
        byte[] body = message.bytes(MessagePart.BODY);
        return message.isCompressed() ? CompressedBody.decompress(body, 0, body.length) : body;
    }

    /**
     * Compresses a well-formed plain message.
     *
     * @return null if the body is short, too long to be compressed, or does not shrink enough
     */
    public static byte[] compress(byte[] array, int offset, int length) {
        if (length < MIN_BODY_LENGTH) {
            return null;
        }
        EncodedMessage plain = EncodedMessage.of(wrap(array), offset, length);
        int bodyLength = plain.length(MessagePart.BODY);
        if (bodyLength < MIN_BODY_LENGTH || bodyLength > Protocol.MAX_MESSAGE_LENGTH) {
            return null;
        }
        DirectBuffer compressed = CompressedBody.compress(array, plain.offset(MessagePart.BODY), bodyLength);
        if (compressed.capacity() > bodyLength - bodyLength / MIN_SAVING_DIVISOR) {
            return null;
        }
        return replaceBody(plain, offset, length, compressed, true);
    }

    /**
     * Decompresses a well-formed compressed message for a peer that does not accept it. If the LZ4 block is
     * malformed, the result has an invalid body kind, so that the peer rejects it too instead of taking the block for
     * the body.
     */
    public static byte[] decompress(DirectBuffer buffer, int offset, int length) {
        EncodedMessage compressed = EncodedMessage.of(buffer, offset, length);
        byte[] plain = plainBody(compressed);
        byte[] body = plain == null ? compressed.bytes(MessagePart.BODY) : plain;
        byte[] message = replaceBody(compressed, offset, length, wrap(body), false);
        if (plain == null) {
            FixedFields.setBodyKind(message, BodyKind.NULL_VAL);
        }
        return message;
    }

    /** Keeps the fields that a newer client may have appended after the body. */
    private static byte[] replaceBody(
            EncodedMessage former, int offset, int length, DirectBuffer body, boolean isCompressed) {
        int bodyAt = former.offset(MessagePart.BODY) - offset;
        int restAt = former.end(MessagePart.BODY);
        byte[] message = new byte[length - former.length(MessagePart.BODY) + body.capacity()];
        former.buffer().getBytes(offset, message, 0, bodyAt);
        body.getBytes(0, message, bodyAt, body.capacity());
        former.buffer().getBytes(restAt, message, bodyAt + body.capacity(), offset + length - restAt);
        MessageWriter.setBodyLength(message, bodyAt, body.capacity());
        FixedFields.setCompressed(message, isCompressed);
        return message;
    }

    private static NioBuffer wrap(byte[] array) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(array);
        return buffer;
    }
}
