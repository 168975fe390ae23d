package io.epona.broker.storage.effect;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import io.epona.protocol.wire.ValuesEncoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Copies encoded messages for another destination. All other fields stay as they were sent, including any that a newer client
 * added. Holds one copy at a time. Not thread-safe.
 */
public final class EncodedMessageCopier {
    /** The name of the property that marks a replayed message. */
    private static final byte[] REPLAYED = "JMS_Epona_Replayed".getBytes(StandardCharsets.UTF_8);

    /** The offsets of the entry count and of the first entry in encoded properties. */
    private static final int COUNT_OFFSET = Protocol.HEADER_LENGTH + ValuesEncoder.BLOCK_LENGTH + Short.BYTES;

    private static final int FIRST_OFFSET = COUNT_OFFSET + Short.BYTES;

    private static final int INITIAL_LENGTH = 4096;

    /** A buffer that grew beyond this is not kept: there is a copier for every subscription that reads history. */
    private static final int KEPT_LENGTH = 1024 * 1024;

    private final EncodedMessage message = new EncodedMessage();
    private final MessageEncoder encoder = new MessageEncoder();
    private NioBuffer copy = NioBuffer.growable(INITIAL_LENGTH);
    private int length;

    /**
     * Copies a message with a new destination. The copy is valid until the next call.
     *
     * @param dueMs the due time of the copy, 0 if it is ready at once; likewise in the other methods
     */
    public StoredMessage toQueue(StoredMessage source, String queue, long dueMs) {
        begin(source, queue);
        setDue(dueMs);
        append(message.end(MessagePart.DESTINATION), source.offset() + source.length());
        return finish();
    }

    /**
     * Copies a message, adding properties and clearing its expiration.
     *
     * @param properties strings, booleans, longs and ints, each replacing any property of the same name. If the
     *     message's own properties cannot be decoded, they are kept and none are added
     * @return the copy, valid until the next call
     */
    public StoredMessage toQueue(StoredMessage source, String queue, Map<String, Object> properties, long dueMs) {
        begin(source, queue);
        encoder.expirationMs(0);
        setDue(dueMs);
        return finishWith(source, properties);
    }

    /** Copies a message for the target of a route, adding properties as {@link #toQueue} does. Its times stay. */
    public StoredMessage routed(StoredMessage source, String target, boolean isQueue, Map<String, Object> properties) {
        begin(source, target);
        encoder.destinationKind(isQueue ? DestinationKind.QUEUE : DestinationKind.TOPIC);
        return finishWith(source, properties);
    }

    private StoredMessage finishWith(StoredMessage source, Map<String, Object> properties) {
        append(message.end(MessagePart.DESTINATION), message.end(MessagePart.REPLY_TO));
        appendProperties(properties);
        append(message.end(MessagePart.PROPERTIES), source.offset() + source.length());
        return finish();
    }

    /**
     * Copies a message for a replay, marking it as replayed and clearing its expiration. Faster than adding arbitrary
     * properties, because a replay may cover millions of messages.
     */
    public StoredMessage replayToQueue(StoredMessage source, String queue, long dueMs) {
        begin(source, queue);
        return finishReplay(source, dueMs);
    }

    /** Like {@link #replayToQueue}, but the message keeps its destination. */
    public StoredMessage replayToOriginal(StoredMessage source, long dueMs) {
        message.wrap(source.buffer(), source.offset(), source.length());
        length = 0;
        append(source.offset(), message.end(MessagePart.DESTINATION));
        encoder.wrap(copy, Protocol.HEADER_LENGTH);
        return finishReplay(source, dueMs);
    }

    private StoredMessage finish() {
        StoredMessage finished = new StoredMessage(copy, 0, length);
        if (copy.capacity() > KEPT_LENGTH) {
            copy = NioBuffer.growable(INITIAL_LENGTH);
            encoder.wrap(copy, Protocol.HEADER_LENGTH);
        }
        return finished;
    }

    private void setDue(long dueMs) {
        encoder.flags().delayed(dueMs != 0);
        if (dueMs != 0) {
            encoder.deliveryTimeMs(dueMs);
        }
    }

    private StoredMessage finishReplay(StoredMessage source, long dueMs) {
        encoder.expirationMs(0);
        setDue(dueMs);
        append(message.end(MessagePart.DESTINATION), message.end(MessagePart.REPLY_TO));
        int start = message.offset(MessagePart.PROPERTIES);
        int formerLength = TypedValue.valuesLength(source.buffer(), start, message.length(MessagePart.PROPERTIES));
        if (formerLength == 0 || isExtensible(source.buffer(), start, formerLength)) {
            appendReplayed(start, formerLength);
        } else {
            appendProperties(Map.of(new String(REPLAYED, StandardCharsets.UTF_8), true));
        }
        append(message.end(MessagePart.PROPERTIES), source.offset() + source.length());
        return finish();
    }

    /** Whether the replay property can simply be appended: the properties use this version's layout and lack it. */
    private static boolean isExtensible(DirectBuffer buffer, int start, int length) {
        if (length < FIRST_OFFSET) {
            return false;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, start);
        int entryLength =
                Short.toUnsignedInt(buffer.getShort(start + COUNT_OFFSET - Short.BYTES, ByteOrder.LITTLE_ENDIAN));
        int count = Short.toUnsignedInt(buffer.getShort(start + COUNT_OFFSET, ByteOrder.LITTLE_ENDIAN));
        return header.templateId() == ValuesDecoder.TEMPLATE_ID
                && header.blockLength() == ValuesEncoder.BLOCK_LENGTH
                && header.version() <= Protocol.VERSION
                && entryLength == ValuesEncoder.EntriesEncoder.sbeBlockLength()
                && count < Protocol.MAX_GROUP_COUNT
                && !contains(buffer, start, start + length);
    }

    private static boolean contains(DirectBuffer buffer, int start, int end) {
        for (int at = start; at <= end - REPLAYED.length; at++) {
            int matched = 0;
            while (matched < REPLAYED.length && buffer.getByte(at + matched) == REPLAYED[matched]) {
                matched++;
            }
            if (matched == REPLAYED.length) {
                return true;
            }
        }
        return false;
    }

    /** Copies the properties and appends the replay property, in the layout that {@link TypedValue#encodeAll} produces. */
    private void appendReplayed(int start, int formerLength) {
        int field = length;
        length += Integer.BYTES;
        int countAt = length + COUNT_OFFSET;
        if (formerLength == 0) {
            copy.checkLimit(length + FIRST_OFFSET);
            ValuesEncoder none = new ValuesEncoder().wrapAndApplyHeader(copy, length, new MessageHeaderEncoder());
            none.entriesCount(0);
            length = none.limit();
        } else {
            append(start, start + formerLength);
        }
        copy.putShort(countAt, (short) (copy.getShort(countAt, ByteOrder.LITTLE_ENDIAN) + 1), ByteOrder.LITTLE_ENDIAN);
        int entryLength = ValuesEncoder.EntriesEncoder.sbeBlockLength();
        copy.checkLimit(length + entryLength + Short.BYTES + REPLAYED.length + Integer.BYTES);
        copy.putByte(length, (byte) ValueKind.BOOLEAN.value());
        copy.putLong(length + Byte.BYTES, 1, ByteOrder.LITTLE_ENDIAN);
        length += entryLength;
        copy.putShort(length, (short) REPLAYED.length, ByteOrder.LITTLE_ENDIAN);
        copy.putBytes(length + Short.BYTES, REPLAYED);
        length += Short.BYTES + REPLAYED.length;
        copy.putInt(length, 0, ByteOrder.LITTLE_ENDIAN);
        length += Integer.BYTES;
        endProperties(field, formerLength);
    }

    /** Copies the envelope, which follows the former values, and sets the length of the properties. */
    private void endProperties(int field, int formerLength) {
        append(message.offset(MessagePart.PROPERTIES) + formerLength, message.end(MessagePart.PROPERTIES));
        copy.putInt(field, length - field - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
    }

    /** Copies the fixed block and appends the new destination. */
    private void begin(StoredMessage source, String queue) {
        message.wrap(source.buffer(), source.offset(), source.length());
        length = 0;
        append(source.offset(), message.offset(MessagePart.DESTINATION) - Short.BYTES);
        encoder.wrap(copy, Protocol.HEADER_LENGTH).destinationKind(DestinationKind.QUEUE);
        byte[] name = queue.getBytes(StandardCharsets.UTF_8);
        copy.checkLimit(length + Short.BYTES + name.length);
        copy.putShort(length, (short) name.length, ByteOrder.LITTLE_ENDIAN);
        copy.putBytes(length + Short.BYTES, name);
        length += Short.BYTES + name.length;
    }

    /** Copies a range of the source message's buffer. */
    private void append(int from, int to) {
        copy.checkLimit(length + to - from);
        copy.putBytes(length, message.buffer(), from, to - from);
        length += to - from;
    }

    private void appendProperties(Map<String, Object> properties) {
        byte[] former = message.propertyValues();
        int field = length;
        byte[] encoded = withProperties(former, properties);
        copy.checkLimit(length + Integer.BYTES + encoded.length);
        copy.putBytes(length + Integer.BYTES, encoded);
        length += Integer.BYTES + encoded.length;
        endProperties(field, former.length);
    }

    /** Properties that are malformed, or too many to add to, are passed on unchanged. */
    private static byte[] withProperties(byte[] former, Map<String, Object> properties) {
        List<TypedValue> values = former.length == 0 ? new ArrayList<>() : TypedValue.decodeAll(former);
        if (values == null) {
            return former;
        }
        values.removeIf(value -> properties.containsKey(new String(value.name(), StandardCharsets.UTF_8)));
        properties.forEach((name, value) -> values.add(TypedValue.of(name, value)));
        return values.size() > Protocol.MAX_GROUP_COUNT ? former : TypedValue.encodeAll(values);
    }
}
