package io.epona.protocol.message;

import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageFlagsEncoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * A flyweight over an encoded message: its fixed fields, and the offsets of its variable-length parts. Wraps one
 * message at a time without allocating. Not thread-safe.
 */
public final class EncodedMessage {
    private static final MessagePart[] PARTS = MessagePart.values();

    private final MessageDecoder decoder = new MessageDecoder();

    /** The offset of each part's length prefix, and lastly that of the end of the body. */
    private final int[] starts = new int[PARTS.length + 1];

    private DirectBuffer buffer;
    private int start;
    private int end;
    private long header;
    private short flags;
    private boolean arePartsParsed;
    private boolean arePartsValid;

    /** A variable-length part, in encoding order. */
    public enum MessagePart {
        DESTINATION("destination", MessageDecoder.destinationHeaderLength(), (short) 0),
        MESSAGE_ID(
                "messageId", MessageDecoder.messageIdHeaderLength(), MessageFlagsEncoder.hasMessageId((short) 0, true)),
        CORRELATION_ID(
                "correlationId",
                MessageDecoder.correlationIdHeaderLength(),
                MessageFlagsEncoder.hasCorrelationId((short) 0, true)),
        TYPE("type", MessageDecoder.jmsTypeHeaderLength(), MessageFlagsEncoder.hasType((short) 0, true)),
        REPLY_TO("replyTo", MessageDecoder.replyToHeaderLength(), (short) 0),
        PROPERTIES("properties", MessageDecoder.propertiesHeaderLength(), (short) 0),
        BODY("body", MessageDecoder.bodyHeaderLength(), MessageFlagsEncoder.hasBody((short) 0, true));

        private static final MessagePart[] ALL = values();
        private static final int[] PREFIXES_BEFORE = new int[ALL.length + 1];

        static {
            for (int i = 0; i < ALL.length; i++) {
                PREFIXES_BEFORE[i + 1] = PREFIXES_BEFORE[i] + ALL[i].prefixLength;
            }
        }

        private final String label;

        /** The size of the part's length prefix. */
        private final int prefixLength;

        private final short presenceFlag;

        MessagePart(String label, int prefixLength, short presenceFlag) {
            this.label = label;
            this.prefixLength = prefixLength;
            this.presenceFlag = presenceFlag;
        }

        static MessagePart of(int ordinal) {
            return ALL[ordinal];
        }

        /** The size of the length prefixes of the parts from one ordinal up to another, exclusive. */
        static int prefixesLength(int from, int to) {
            return PREFIXES_BEFORE[to] - PREFIXES_BEFORE[from];
        }

        /** The name in errors. */
        String label() {
            return label;
        }

        boolean isShort() {
            return prefixLength == Short.BYTES;
        }

        /** The flag that tells an empty part from an absent one; 0 if there is none. */
        short presenceFlag() {
            return presenceFlag;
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
        // Skipping a redundant store avoids the garbage collector's write barrier.
        if (buffer != newBuffer) {
            buffer = newBuffer;
        }
        start = offset;
        end = offset + length;
        arePartsParsed = false;
        header = length < Protocol.HEADER_LENGTH ? 0 : buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        if (!SbeHeader.isOf(header, MessageDecoder.TEMPLATE_ID, MessageDecoder.BLOCK_LENGTH)) {
            return false;
        }
        flags = FixedFields.flags(buffer, offset, length);
        decoder.wrap(buffer, offset + Protocol.HEADER_LENGTH, SbeHeader.blockLength(header), SbeHeader.version(header));
        return true;
    }

    /**
     * Wraps a message for a consumer, who must also understand what the broker merely passes on. Properties and body
     * are not checked before they are read.
     *
     * @throws MalformedMessageException if it is not {@linkplain #isWellFormed well-formed}, or its priority or one of
     *     its kinds is invalid
     */
    public void wrapValid(DirectBuffer newBuffer, int offset, int length) {
        FieldReader.requireRemaining(Protocol.HEADER_LENGTH, length);
        if (!wrap(newBuffer, offset, length)) {
            throw SbeHeader.unexpected(header);
        }
        requireWellFormed();
        requireAtMost("priority", decoder.priority(), FixedFields.MAX_PRIORITY);
        requireAtMost("bodyKind", bodyKind(), BodyKind.OBJECT.value());
        requireAtMost("destinationKind", destinationKind(), DestinationKind.TOPIC.value());
        requireAtMost("replyToKind", replyToKind(), DestinationKind.TOPIC.value());
    }

    private static void requireAtMost(String field, int value, int maximum) {
        if (value > maximum) {
            throw new MalformedMessageException(
                    "message field is out of range: field=" + field + " value=" + value + " maximum=" + maximum);
        }
    }

    /** Describes the header that {@link #wrap} found, for errors. */
    public String describe() {
        return "template=" + SbeHeader.templateId(header) + " blockLength=" + SbeHeader.blockLength(header);
    }

    short flags() {
        return flags;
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
        return Math.min(FixedFields.MAX_PRIORITY, decoder.priority());
    }

    /** Whether the message has a send timestamp. */
    public boolean hasTimestamp() {
        return MessageFlagsDecoder.hasTimestamp(flags);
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
        return MessageFlagsDecoder.delayed(flags);
    }

    /** The earliest delivery time, or 0 if there is no delivery delay. */
    public long dueMs() {
        return isDelayed() ? decoder.deliveryTimeMs() : 0;
    }

    /** Whether the properties may contain a group id. A stored message may be older than the flag. */
    public boolean mayHaveGroup() {
        return MessageFlagsDecoder.grouped(flags)
                || decoder.actingVersion() < Protocol.GROUP_VERSION && length(MessagePart.PROPERTIES) > 0;
    }

    /** Whether the correlation id is a provider-specific byte array, not a string. */
    public boolean isCorrelationIdBytes() {
        return MessageFlagsDecoder.correlationIdIsBytes(flags);
    }

    /** Whether {@link MessagePart#BODY} is a {@code CompressedBody}. */
    public boolean isCompressed() {
        return MessageFlagsDecoder.compressed(flags);
    }

    /** Whether the delivery mode is persistent. */
    public boolean isPersistent() {
        return MessageFlagsDecoder.persistent(flags);
    }

    /** The durability level that the message's confirmation must wait for. */
    public Durability level(Durability usualLevel) {
        if (MessageFlagsDecoder.asksForFsync(flags)) {
            return Durability.FSYNC;
        } else if (MessageFlagsDecoder.asksForOs(flags)) {
            return Durability.OS;
        }
        return MessageFlagsDecoder.asksForMemory(flags) ? Durability.MEMORY : usualLevel;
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
        int at = start + Protocol.HEADER_LENGTH + SbeHeader.blockLength(header);
        for (int i = 0; i < PARTS.length; i++) {
            int prefixLength = PARTS[i].prefixLength;
            if (prefixLength > end - at) {
                return false;
            }
            // A length beyond 2 GiB is read as negative.
            int length = prefixLength == Short.BYTES
                    ? FieldReader.unsignedShort(buffer, at)
                    : buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
            starts[i] = at;
            at += prefixLength;
            if (length < 0 || length > end - at) {
                return false;
            }
            at += length;
        }
        starts[PARTS.length] = at;
        return true;
    }

    /** The buffer that the offsets refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Whether the message has a part, which may be empty. */
    public boolean has(MessagePart part) {
        if (part.presenceFlag != 0) {
            return (flags & part.presenceFlag) != 0;
        } else if (part == MessagePart.REPLY_TO) {
            return replyToKind() != DestinationKind.NONE.value();
        }
        return part == MessagePart.DESTINATION || length(part) > 0;
    }

    /** The offset of the message. */
    int start() {
        return start;
    }

    /** The offset after the message. */
    int end() {
        return end;
    }

    /** The offset of a part's length prefix; throws as {@link #offset}. */
    int start(MessagePart part) {
        requireWellFormed();
        return starts[part.ordinal()];
    }

    /**
     * The buffer offset of a part's content.
     *
     * @throws MalformedMessageException if the message is truncated
     */
    public int offset(MessagePart part) {
        return start(part) + part.prefixLength;
    }

    /** Length of the content of a part; throws as {@link #offset}. */
    public int length(MessagePart part) {
        return end(part) - starts[part.ordinal()] - part.prefixLength;
    }

    private void requireWellFormed() {
        if (!isWellFormed()) {
            throw new MalformedMessageException("message is truncated: " + describe());
        }
    }

    /** The offset at which a part ends and the next length prefix begins; throws as {@link #offset}. */
    public int end(MessagePart part) {
        requireWellFormed();
        return starts[part.ordinal() + 1];
    }

    /** The content of a part that is text; throws as {@link #offset}. */
    public String text(MessagePart part) {
        return new String(bytes(part), StandardCharsets.UTF_8);
    }

    /** The correlation id as {@code getJMSCorrelationID} returns it, or empty; throws as {@link #offset}. */
    public String correlationIdText() {
        return isCorrelationIdBytes()
                ? CorrelationIds.toText(bytes(MessagePart.CORRELATION_ID))
                : text(MessagePart.CORRELATION_ID);
    }

    /** Whether a part has this content; throws as {@link #offset}. */
    public boolean has(MessagePart part, byte[] content) {
        return FieldReader.hasContent(buffer, offset(part), length(part), content);
    }

    /**
     * Moves a reader before the first property.
     *
     * @throws MalformedMessageException if the message or the start of its properties is malformed
     */
    public ValueReader properties(ValueReader reader) {
        return reader.wrap(buffer, offset(MessagePart.PROPERTIES), length(MessagePart.PROPERTIES));
    }

    /**
     * A copy of the properties without the <em>envelope</em> that may follow them: bytes that only a gateway
     * understands, and that every copy of the message must keep. Malformed properties are copied whole. Throws as
     * {@link #offset}.
     */
    public byte[] propertyValues() {
        int offset = offset(MessagePart.PROPERTIES);
        try {
            return FieldReader.copy(
                    buffer, offset, properties(new ValueReader()).skipAll() - offset);
        } catch (MalformedMessageException e) {
            return bytes(MessagePart.PROPERTIES);
        }
    }

    /** A copy of the content of a part; throws as {@link #offset}. */
    public byte[] bytes(MessagePart part) {
        return FieldReader.copy(buffer, offset(part), length(part));
    }
}
