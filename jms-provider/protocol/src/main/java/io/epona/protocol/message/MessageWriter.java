package io.epona.protocol.message;

import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageFlagsEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * Writes one message at a time: {@link #begin}, then its fields, then {@link #finish}. Reusable, and not thread-safe.
 *
 * <p>The fixed fields may be set in any order, and are 0 otherwise. The {@linkplain MessagePart parts} must be written
 * in their order; one that is left out is absent. The writer sets the flags that say which are present.
 *
 * <p>Any method throws an {@link UnencodableMessageException} if a field or the message exceeds its limit. The content
 * of the buffer is then undefined from the message's offset on.
 */
public final class MessageWriter {
    /** The limit for a message that the broker makes, and that may exceed what it accepts from a client. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    private static final int PART_COUNT = MessagePart.values().length;

    private final FieldWriter out = new FieldWriter();
    private final MessageEncoder block = new MessageEncoder();
    private short flags;
    private int nextPart;
    private int headersLength;

    /** The offset of the first value of the part that {@link #beginValues} has begun. */
    private int valuesAt;

    private final int maxCopiedBodyLength;

    /** Null unless the body has been left in its array. */
    private ByteBuffer sharedBody;

    /** A writer that copies each message into its buffer in full. */
    public MessageWriter() {
        this(NO_LIMIT);
    }

    /**
     * A writer that leaves a longer body in its array, if it gets one. Its buffer then has only the head of the
     * message, and {@link #takeSharedBody} has the rest.
     */
    public MessageWriter(int maxCopiedBodyLength) {
        this.maxCopiedBodyLength = maxCopiedBodyLength;
    }

    /**
     * Begins a message.
     *
     * @param buffer must grow as needed
     * @param limit the longest that the message may become
     */
    public MessageWriter begin(MutableDirectBuffer buffer, int offset, int limit) {
        reset(buffer, offset, limit);
        out.putHeader(MessageEncoder.BLOCK_LENGTH, MessageEncoder.TEMPLATE_ID);
        out.putZeros(MessageEncoder.BLOCK_LENGTH);
        return this;
    }

    /**
     * Begins a message at index 0 with the version and the fixed fields of another, including any of a later version.
     */
    public MessageWriter beginCopy(MutableDirectBuffer buffer, EncodedMessage source) {
        reset(buffer, 0, NO_LIMIT);
        out.put(source.buffer(), source.start(), source.start(MessagePart.DESTINATION) - source.start());
        flags = source.flags();
        return this;
    }

    private void reset(MutableDirectBuffer buffer, int offset, int limit) {
        out.begin(buffer, offset, limit);
        block.wrap(buffer, offset + Protocol.HEADER_LENGTH);
        flags = 0;
        nextPart = 0;
        sharedBody = null;
    }

    public MessageWriter persistent(boolean isPersistent) {
        flags = MessageFlagsEncoder.persistent(flags, isPersistent);
        return this;
    }

    /** Whether the broker withholds the message until its delivery time. */
    public MessageWriter delayed(boolean isDelayed) {
        flags = MessageFlagsEncoder.delayed(flags, isDelayed);
        return this;
    }

    /** Whether the properties have a group id. The broker looks for one only then. */
    public MessageWriter grouped(boolean isGrouped) {
        flags = MessageFlagsEncoder.grouped(flags, isGrouped);
        return this;
    }

    /** @param level the one that the properties ask for, which the broker does not read; null for none */
    public MessageWriter durability(Durability level) {
        flags = MessageFlagsEncoder.asksForMemory(flags, level == Durability.MEMORY);
        flags = MessageFlagsEncoder.asksForOs(flags, level == Durability.OS);
        flags = MessageFlagsEncoder.asksForFsync(flags, level == Durability.FSYNC);
        return this;
    }

    public MessageWriter correlationIdIsBytes(boolean isBytes) {
        flags = MessageFlagsEncoder.correlationIdIsBytes(flags, isBytes);
        return this;
    }

    MessageWriter omitted() {
        flags = MessageFlagsEncoder.omitted(flags, true);
        return this;
    }

    public MessageWriter priority(int priority) {
        if (priority < 0 || priority > FixedFields.MAX_PRIORITY) {
            throw new UnencodableMessageException(
                    ErrorCode.INVALID_MESSAGE,
                    "priority is out of range: priority=" + priority + " minimum=0 maximum="
                            + FixedFields.MAX_PRIORITY);
        }
        block.priority((short) priority);
        return this;
    }

    /** @param kind the number of a {@code BodyKind}, possibly of one that this version does not know */
    public MessageWriter bodyKind(int kind) {
        out.buffer().putByte(out.start() + FixedFields.BODY_KIND_AT, (byte) kind);
        return this;
    }

    public MessageWriter destinationKind(DestinationKind kind) {
        block.destinationKind(kind);
        return this;
    }

    public MessageWriter replyToKind(DestinationKind kind) {
        block.replyToKind(kind);
        return this;
    }

    /** @param isPresent false if the producer has disabled timestamps */
    public MessageWriter timestampMs(boolean isPresent, long timestampMs) {
        flags = MessageFlagsEncoder.hasTimestamp(flags, isPresent);
        block.timestampMs(timestampMs);
        return this;
    }

    public MessageWriter expirationMs(long expirationMs) {
        block.expirationMs(expirationMs);
        return this;
    }

    public MessageWriter deliveryTimeMs(long deliveryTimeMs) {
        block.deliveryTimeMs(deliveryTimeMs);
        return this;
    }

    /** @param text null if the part is absent */
    public MessageWriter putText(MessagePart part, String text) {
        if (text == null) {
            return this;
        } else if (part.isShort()) {
            FieldWriter.requireShort(part.label(), text.length());
        }
        return put(part, out.encode(text));
    }

    /** @param content null if the part is absent */
    public MessageWriter put(MessagePart part, byte[] content) {
        return content == null ? this : put(part, content, 0, content.length);
    }

    public MessageWriter put(MessagePart part, byte[] array, int offset, int length) {
        return fill(claim(part, length), array, offset, length);
    }

    /** Provides the claimed content with which the current part ends. */
    private MessageWriter fill(int at, byte[] array, int offset, int length) {
        if (length > maxCopiedBodyLength && nextPart == PART_COUNT) {
            sharedBody = ByteBuffer.wrap(array, offset, length).slice();
        } else {
            out.buffer().putBytes(at, array, offset, length);
        }
        return this;
    }

    /** Returns and forgets the body that was not copied; null if the buffer has the whole message. */
    public ByteBuffer takeSharedBody() {
        ByteBuffer body = sharedBody;
        sharedBody = null;
        return body;
    }

    /** Marks a part as present, and returns the offset of its content. */
    private int claim(MessagePart part, int length) {
        skipTo(part.ordinal());
        nextPart++;
        flags |= part.presenceFlag();
        if (part == MessagePart.BODY) {
            headersLength = out.length();
        }
        return part.isShort() ? out.claimShortData(part.label(), length) : out.claimData(length);
    }

    private void skipTo(int part) {
        if (part < nextPart) {
            throw new IllegalStateException("part is out of order: part=" + part + " next=" + nextPart);
        } else if (part > nextPart) {
            out.putZeros(MessagePart.prefixesLength(nextPart, part));
            nextPart = part;
        }
    }

    /**
     * Begins the properties, or the body of a map or stream message. That many values and {@link #endValues} follow.
     */
    public MessageWriter beginValues(MessagePart part, int count) {
        valuesAt = claim(part, 0);
        out.putValuesHeader(count);
        return this;
    }

    /**
     * @param name in UTF-8; empty in a stream
     * @param value of a class that {@link TypedValueCodec} supports
     */
    public MessageWriter putValue(byte[] name, Object value) {
        out.putValue(name, value);
        return this;
    }

    public MessageWriter putValue(TypedValue value) {
        value.writeTo(out);
        return this;
    }

    /** Writes all values of the part at once. */
    MessageWriter putEncodedValues(byte[] entries, int length) {
        return fill(out.claim(length), entries, 0, length);
    }

    /** Copies a reader's current value. */
    public MessageWriter putValue(ValueReader value) {
        out.putValue(value);
        return this;
    }

    /** Writes the bytes that follow the last property. */
    public MessageWriter putEnvelope(byte[] array, int offset, int length) {
        out.buffer().putBytes(out.claim(length), array, offset, length);
        return this;
    }

    /** Copies the envelope of another message, given the reader that has passed its last property. */
    public MessageWriter copyEnvelope(EncodedMessage source, ValueReader properties) {
        out.put(source.buffer(), properties.position(), source.end(MessagePart.PROPERTIES) - properties.position());
        return this;
    }

    public MessageWriter endValues() {
        out.buffer().putInt(valuesAt - Integer.BYTES, out.position() - valuesAt, ByteOrder.LITTLE_ENDIAN);
        return this;
    }

    /** Copies the parts between the last one written and the given one from the source of {@link #beginCopy}. */
    public MessageWriter copyUpTo(EncodedMessage source, MessagePart part) {
        return copyUpTo(source, source.start(part), part.ordinal());
    }

    private MessageWriter copyUpTo(EncodedMessage source, int end, int part) {
        int from = source.start(MessagePart.of(nextPart));
        out.put(source.buffer(), from, end - from);
        nextPart = part;
        return this;
    }

    /** Copies the remaining parts, and any that a later version has added. Returns the length of the copy. */
    public int finishCopy(EncodedMessage source) {
        return copyUpTo(source, source.end(), PART_COUNT).finish();
    }

    /** Returns the length of the message. */
    public int finish() {
        if (nextPart < PART_COUNT) {
            headersLength = out.length() + MessagePart.prefixesLength(nextPart, MessagePart.BODY.ordinal());
            skipTo(PART_COUNT);
        }
        out.buffer().putShort(out.start() + FixedFields.FLAGS_AT, flags, ByteOrder.LITTLE_ENDIAN);
        return out.length();
    }

    /**
     * Finishes the message in an array of its own. The body is copied only there, and not to the buffer.
     *
     * @param body null if there is none; its position does not change
     */
    public byte[] finishInArray(ByteBuffer body) {
        int bodyLength = body == null ? 0 : body.remaining();
        if (body != null) {
            claim(MessagePart.BODY, 0);
        }
        int bodyAt = finish();
        out.requireRoom(bodyLength);
        byte[] message = new byte[bodyAt + bodyLength];
        out.buffer().getBytes(out.start(), message, 0, bodyAt);
        if (body != null) {
            body.get(body.position(), message, bodyAt, bodyLength);
            setBodyLength(message, bodyAt, bodyLength);
        }
        return message;
    }

    /** Throws if the message just finished, of this length, has more headers than a broker buffers for a long send. */
    public void requireSendable(int length) {
        if (length > Protocol.MAX_MESSAGE_LENGTH && headersLength > Protocol.MAX_HEADERS_LENGTH) {
            throw new UnencodableMessageException(
                    ErrorCode.MESSAGE_TOO_LONG,
                    "headers and properties are too long for a message above 16 MiB: length=" + headersLength
                            + " limit=" + Protocol.MAX_HEADERS_LENGTH);
        }
    }

    /** Changes the length that a message declares for its body, whose content starts at the given index. */
    public static void setBodyLength(byte[] message, int bodyAt, int length) {
        ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).putInt(bodyAt - Integer.BYTES, length);
    }
}
