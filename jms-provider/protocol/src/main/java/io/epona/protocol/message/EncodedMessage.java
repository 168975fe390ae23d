package io.epona.protocol.message;

import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * A flyweight over an encoded message: its fixed fields, and the offsets of its variable-length parts. Wraps one
 * message at a time without allocating. Not thread-safe.
 */
public final class EncodedMessage {
    private static final int MAX_PRIORITY = 9;
    private static final MessagePart[] PARTS = MessagePart.values();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageDecoder decoder = new MessageDecoder();
    private final int[] offsets = new int[PARTS.length];
    private final int[] lengths = new int[PARTS.length];
    private DirectBuffer buffer;
    private int block;
    private int end;
    private boolean arePartsParsed;
    private boolean arePartsValid;

    /** A variable-length part, in encoding order. */
    public enum MessagePart {
        DESTINATION(MessageDecoder.destinationHeaderLength()),
        MESSAGE_ID(MessageDecoder.messageIdHeaderLength()),
        CORRELATION_ID(MessageDecoder.correlationIdHeaderLength()),
        TYPE(MessageDecoder.jmsTypeHeaderLength()),
        REPLY_TO(MessageDecoder.replyToHeaderLength()),
        PROPERTIES(MessageDecoder.propertiesHeaderLength()),
        BODY(MessageDecoder.bodyHeaderLength());

        /** The size of the part's length prefix. */
        private final int prefixLength;

        MessagePart(int prefixLength) {
            this.prefixLength = prefixLength;
        }
    }

    /**
     * Wraps bytes that must be a message.
     *
     * @throws IllegalStateException if they are not
     */
    public static EncodedMessage of(DirectBuffer buffer, int offset, int length) {
        EncodedMessage message = new EncodedMessage();
        if (!message.wrap(buffer, offset, length)) {
            throw new IllegalStateException("not a message: " + message.describe());
        }
        return message;
    }

    /**
     * Wraps a message. The view is valid until the buffer changes.
     *
     * @return false if the bytes are not a message
     */
    public boolean wrap(DirectBuffer newBuffer, int offset, int length) {
        buffer = newBuffer;
        header.wrap(buffer, offset);
        block = offset + Protocol.HEADER_LENGTH;
        end = offset + length;
        arePartsParsed = false;
        if (header.templateId() != MessageDecoder.TEMPLATE_ID
                || header.schemaId() != MessageDecoder.SCHEMA_ID
                || header.blockLength() < MessageDecoder.BLOCK_LENGTH) {
            return false;
        }
        decoder.wrap(buffer, block, header.blockLength(), header.version());
        return true;
    }

    /** Describes the header that {@link #wrap} found, for errors. */
    public String describe() {
        return "template=" + header.templateId() + " blockLength=" + header.blockLength();
    }

    /** The raw {@link DestinationKind}, which may be invalid. */
    public int destinationKind() {
        return decoder.destinationKindRaw();
    }

    /** Whether it was sent to a queue. */
    public boolean isForQueue() {
        return destinationKind() == DestinationKind.QUEUE.value();
    }

    /** The raw kind of the reply-to destination, like {@link #destinationKind}. */
    public int replyToKind() {
        return decoder.replyToKindRaw();
    }

    /** The raw {@link BodyKind}, which may be invalid. */
    public int bodyKind() {
        return decoder.bodyKindRaw();
    }

    /** The priority, capped at the highest valid one. */
    public int priority() {
        return Math.min(MAX_PRIORITY, decoder.priority());
    }

    /** Whether the message has a send timestamp. */
    public boolean hasTimestamp() {
        return decoder.flags().hasTimestamp();
    }

    /** The send time, or 0 if there is none. */
    public long timestampMs() {
        return hasTimestamp() ? decoder.timestampMs() : 0;
    }

    /** The expiration time, or 0 for never. */
    public long expirationMs() {
        return decoder.expirationMs();
    }

    /** The JMS delivery time, or 0. The broker uses {@link #dueMs} instead. */
    public long deliveryTimeMs() {
        return decoder.deliveryTimeMs();
    }

    /** Whether the message has a delivery delay. */
    public boolean isDelayed() {
        return decoder.flags().delayed();
    }

    /** The earliest delivery time, or 0 if there is no delivery delay. */
    public long dueMs() {
        return isDelayed() ? decoder.deliveryTimeMs() : 0;
    }

    /** Whether the properties may contain a group id. Older clients do not set the flag. */
    public boolean mayHaveGroup() {
        return decoder.flags().grouped()
                || header.version() < Protocol.GROUP_VERSION && length(MessagePart.PROPERTIES) > 0;
    }

    /** Whether the correlation id is a provider-specific byte array, not a string. */
    public boolean isCorrelationIdBytes() {
        return decoder.flags().correlationIdIsBytes();
    }

    /** Whether {@link MessagePart#BODY} is a {@link CompressedBody}. */
    public boolean isCompressed() {
        return decoder.flags().compressed();
    }

    /** A copy of the body, decompressed if necessary; null if that fails. Throws as {@link #offset}. */
    public byte[] plainBody() {
        byte[] body = bytes(MessagePart.BODY);
        return isCompressed() ? CompressedBody.decompress(body, 0, body.length) : body;
    }

    /** Whether the delivery mode is persistent. */
    public boolean isPersistent() {
        return decoder.flags().persistent();
    }

    /** The durability level that the message's confirmation must wait for. */
    public Durability level(Durability usualLevel) {
        if (decoder.flags().asksForFsync()) {
            return Durability.FSYNC;
        } else if (decoder.flags().asksForOs()) {
            return Durability.OS;
        }
        return decoder.flags().asksForMemory() ? Durability.MEMORY : usualLevel;
    }

    /**
     * Whether every part lies within the message. Checked on receipt, because the broker forwards some parts unparsed,
     * and parses others much later, when the send can no longer be rejected.
     */
    public boolean isWellFormed() {
        if (!arePartsParsed) {
            arePartsValid = findParts();
            arePartsParsed = true;
        }
        return arePartsValid;
    }

    private boolean findParts() {
        int at = block + header.blockLength();
        for (int i = 0; i < PARTS.length; i++) {
            int prefixLength = PARTS[i].prefixLength;
            if (prefixLength > end - at) {
                return false;
            }
            // A length beyond 2 GiB is read as negative.
            int length = prefixLength == Short.BYTES
                    ? Short.toUnsignedInt(buffer.getShort(at, ByteOrder.LITTLE_ENDIAN))
                    : buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
            at += prefixLength;
            if (length < 0 || length > end - at) {
                return false;
            }
            offsets[i] = at;
            lengths[i] = length;
            at += length;
        }
        return true;
    }

    /** The buffer that the offsets refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Whether the message has a part, which may be empty. */
    public boolean has(MessagePart part) {
        MessageFlagsDecoder flags = decoder.flags();
        return switch (part) {
            case DESTINATION -> true;
            case MESSAGE_ID -> flags.hasMessageId();
            case CORRELATION_ID -> flags.hasCorrelationId();
            case TYPE -> flags.hasType();
            case REPLY_TO -> decoder.replyToKindRaw() != DestinationKind.NONE.value();
            case PROPERTIES -> length(part) > 0;
            case BODY -> flags.hasBody();
        };
    }

    /**
     * The buffer offset of a part's content.
     *
     * @throws IndexOutOfBoundsException if the message is truncated
     */
    public int offset(MessagePart part) {
        requireWellFormed();
        return offsets[part.ordinal()];
    }

    /** Length of the content of a part; throws as {@link #offset}. */
    public int length(MessagePart part) {
        requireWellFormed();
        return lengths[part.ordinal()];
    }

    private void requireWellFormed() {
        if (!isWellFormed()) {
            throw new IndexOutOfBoundsException("message is truncated: " + describe());
        }
    }

    /** The offset at which a part ends and the next length prefix begins; throws as {@link #offset}. */
    public int end(MessagePart part) {
        return offset(part) + length(part);
    }

    /** The content of a part that is text; throws as {@link #offset}. */
    public String text(MessagePart part) {
        return new String(bytes(part), StandardCharsets.UTF_8);
    }

    /** Whether a part has this content; throws as {@link #offset}. */
    public boolean has(MessagePart part, byte[] content) {
        if (content.length != length(part)) {
            return false;
        }
        int start = offset(part);
        for (int i = 0; i < content.length; i++) {
            if (content[i] != buffer.getByte(start + i)) {
                return false;
            }
        }
        return true;
    }

    /** A copy of the properties without the {@linkplain TypedValue#valuesLength envelope}; throws as {@link #offset}. */
    public byte[] propertyValues() {
        int start = offset(MessagePart.PROPERTIES);
        byte[] values = new byte[TypedValue.valuesLength(buffer, start, length(MessagePart.PROPERTIES))];
        buffer.getBytes(start, values);
        return values;
    }

    /** A copy of the content of a part; throws as {@link #offset}. */
    public byte[] bytes(MessagePart part) {
        byte[] bytes = new byte[length(part)];
        buffer.getBytes(offset(part), bytes);
        return bytes;
    }
}
