package io.epona.broker.storage.batch;

import io.epona.broker.effects.MessageBatchDecoder;
import io.epona.broker.effects.MessageBatchDecoder.EntriesDecoder;
import io.epona.broker.effects.MessageBatchDecoder.TargetsDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A flyweight over a batch record, with access to any message in constant time. The generated decoder can only iterate,
 * and trusts lengths that may be damaged, so this reads at its offsets. Not thread-safe.
 */
public final class MessageBatchRecord {
    /** The record type. */
    public static final int TYPE = MessageBatchDecoder.TEMPLATE_ID;

    /** Exceeds the body of any batch record: the messages, their entries, and 65,534 targets. */
    public static final int MAX_LENGTH = 320 * 1024;

    /** A header for 50 targets. The search for a wrong byte takes quadratic time, on the event loop. */
    private static final int MAX_CORRECTED_LENGTH = 256;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int TARGET_LENGTH = TargetsDecoder.sbeBlockLength();
    private static final int SELECTION_OFFSET = EntriesDecoder.selectionEncodingOffset();
    private static final int TARGETS_OFFSET = MessageBatchDecoder.BLOCK_LENGTH + TargetsDecoder.HEADER_SIZE;

    private DirectBuffer buffer;

    // Offsets in the buffer
    private int block;
    private int entries;
    private int messages;

    private long firstNumber;
    private int count;
    private int entryLength;

    /** Wraps the body of an intact record. */
    public MessageBatchRecord wrap(DirectBuffer newBuffer, int offset) {
        if (buffer != newBuffer) {
            // Skipping a redundant store avoids the garbage collector's write barrier.
            buffer = newBuffer;
        }
        block = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        firstNumber = buffer.getLong(block + MessageBatchDecoder.numberEncodingOffset(), ORDER);
        entries = entriesOffset(buffer, block);
        count = countBefore(buffer, entries);
        entryLength = entryLength(buffer, entries);
        messages = entries + count * entryLength + MessageBatchDecoder.messagesHeaderLength();
        return this;
    }

    /**
     * Returns a copy of the body of a damaged record of any type, if it is a batch that may be wrapped; otherwise null.
     * If a single byte of the shared fields is wrong, their checksum finds the right value.
     */
    public static DirectBuffer salvage(DirectBuffer buffer, int offset, int length) {
        boolean isIntact = hasIntactHeader(buffer, offset, length, length);
        if (!isIntact && !mayBeBatch(buffer, offset, length)) {
            return null;
        }
        byte[] bytes = new byte[Math.min(length, MAX_LENGTH)];
        buffer.getBytes(offset, bytes);
        NioBuffer copy = new NioBuffer();
        copy.wrap(bytes);
        return isIntact || correctHeader(copy) ? copy : null;
    }

    private static boolean mayBeBatch(DirectBuffer buffer, int offset, int length) {
        return length >= MessageHeaderDecoder.ENCODED_LENGTH + TARGETS_OFFSET
                && new MessageHeaderDecoder().wrap(buffer, offset).templateId() == TYPE;
    }

    private static boolean correctHeader(NioBuffer body) {
        int block = MessageHeaderDecoder.ENCODED_LENGTH;
        int end = Math.min(entriesOffset(body, block), Math.min(body.capacity(), MAX_CORRECTED_LENGTH));
        for (int at = block; at < end; at++) {
            byte found = body.getByte(at);
            for (int error = 1; error <= 0xFF; error++) {
                body.putByte(at, (byte) (found ^ error));
                if (hasIntactHeader(body, 0, body.capacity(), MAX_CORRECTED_LENGTH)) {
                    return true;
                }
            }
            body.putByte(at, found);
        }
        return false;
    }

    private static boolean hasIntactHeader(DirectBuffer buffer, int offset, int length, int maxHeaderLength) {
        int block = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int limit = offset + Math.min(length, maxHeaderLength);
        if (block + TARGETS_OFFSET > limit || entriesOffset(buffer, block) > limit) {
            return false;
        }
        int entries = entriesOffset(buffer, block);
        int checked = block + MessageBatchDecoder.numberEncodingOffset();
        return entries + (long) countBefore(buffer, entries) * entryLength(buffer, entries)
                        <= offset + Math.min(length, MAX_LENGTH)
                && buffer.getInt(block + MessageBatchDecoder.headerChecksumEncodingOffset(), ORDER)
                        == MessageChecksum.of(buffer, checked, entries - checked);
    }

    private static int entriesOffset(DirectBuffer buffer, int block) {
        int targets = block + TARGETS_OFFSET;
        return targets + countBefore(buffer, targets) * TARGET_LENGTH + EntriesDecoder.HEADER_SIZE;
    }

    private static int entryLength(DirectBuffer buffer, int entries) {
        return Short.toUnsignedInt(buffer.getShort(entries - EntriesDecoder.HEADER_SIZE, ORDER));
    }

    /** The size of a group, which is the last field of the group's header. */
    private static int countBefore(DirectBuffer buffer, int elements) {
        return Short.toUnsignedInt(buffer.getShort(elements - Short.BYTES, ORDER));
    }

    /** Returns a copy of the shared fields. */
    public MessageBatchHeader header() {
        IntArrayList targets = new IntArrayList();
        for (int at = block + TARGETS_OFFSET; at < entries - EntriesDecoder.HEADER_SIZE; at += TARGET_LENGTH) {
            targets.addInt(buffer.getInt(at, ORDER));
        }
        IntArrayList selections = new IntArrayList();
        for (int i = 0; i < count && isSelective(); i++) {
            selections.addInt(selection(i));
        }
        return new MessageBatchHeader(firstNumber(), producerId(), firstSequence(), isRelocated(), targets, selections);
    }

    /** Whether the messages differ in their targets. */
    public boolean isSelective() {
        return entryLength > SELECTION_OFFSET;
    }

    /** A bit for each target that has a message; 0 unless the batch {@linkplain #isSelective is selective}. */
    public int selection(int index) {
        return isSelective() ? buffer.getInt(entries + index * entryLength + SELECTION_OFFSET, ORDER) : 0;
    }

    /** The buffer offset of the group of targets. */
    public int targetsOffset() {
        return block + MessageBatchDecoder.BLOCK_LENGTH;
    }

    public long producerId() {
        return buffer.getLong(block + MessageBatchDecoder.producerIdEncodingOffset(), ORDER);
    }

    public long firstSequence() {
        return buffer.getLong(block + MessageBatchDecoder.sequenceEncodingOffset(), ORDER);
    }

    public long firstNumber() {
        return firstNumber;
    }

    public boolean isRelocated() {
        return buffer.getByte(block + MessageBatchDecoder.relocatedEncodingOffset()) != 0;
    }

    public int count() {
        return count;
    }

    /** The index of the message with a number, or -1. */
    public int indexOf(long number) {
        long index = number - firstNumber();
        return index >= 0 && index < count ? (int) index : -1;
    }

    /** The buffer offset of a message. */
    public int offset(int index) {
        return messages + (index == 0 ? 0 : end(index - 1));
    }

    /** The buffer offset just past a message. */
    public int limit(int index) {
        return messages + end(index);
    }

    public int length(int index) {
        return limit(index) - offset(index);
    }

    public int checksum(int index) {
        // A damaged selection thus fails the message's checksum.
        return buffer.getInt(entries + index * entryLength + EntriesDecoder.checksumEncodingOffset(), ORDER)
                ^ selection(index);
    }

    private int end(int index) {
        return Short.toUnsignedInt(
                buffer.getShort(entries + index * entryLength + EntriesDecoder.endEncodingOffset(), ORDER));
    }

    /**
     * Whether a message of a damaged record has plausible bounds.
     *
     * @param limit the buffer offset at which the record's body ends
     */
    public boolean isInBounds(int index, int limit) {
        return length(index) >= Protocol.HEADER_LENGTH && limit(index) <= limit;
    }

    /**
     * Whether a message of a damaged record is unharmed. A checksum of 0 is compared too, since damage may have zeroed
     * it.
     */
    public boolean isIntact(int index, int limit) {
        return isInBounds(index, limit) && checksum(index) == MessageChecksum.of(buffer, offset(index), length(index));
    }
}
