package io.epona.broker.storage.effect;

import io.epona.broker.message.queue.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * The compact encoding of a chunk of queue entries in a checkpoint.
 *
 * <p>Each entry has the number's delta to the previous entry, the position's delta in multiples of 8 (zigzag), length,
 * traits, expiration and due time. Each is a varint of 7 bits per byte, least significant first. The first entry's
 * deltas are relative to 0. If any entry has a message group, the groups of all entries follow the last entry, 8 bytes
 * each.
 *
 * <p>Holds one chunk at a time. Not thread-safe.
 */
public final class CheckpointQueueEntryCodec {
    private static final int MAX_VARINT_LENGTH = 10;
    private static final int FIELDS = 6;

    private static final int POSITION_SHIFT = 3;
    /** The lowest bits of the traits are not stored. */
    private static final int TRAITS_SHIFT = 2;

    private static final int CONTINUES = 0x80;
    private static final int SEVEN_BITS = 7;

    private byte[] bytes = new byte[0];
    private int length;
    private int count;
    private long lastNumber;
    /** Each entry's message group while packing, or its number while unpacking. */
    private final LongArrayList values = new LongArrayList();

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    int count() {
        return count;
    }

    /** The number of the last message that was restored. */
    public long lastNumber() {
        return lastNumber;
    }

    /** Packs the entries that survive a restart. */
    void pack(QueueEntryChunk chunk) {
        int maxLength = chunk.size() * (FIELDS * MAX_VARINT_LENGTH + Long.BYTES);
        if (bytes.length < maxLength) {
            bytes = new byte[maxLength];
        }
        length = 0;
        count = 0;
        values.clear();
        long number = 0;
        long position = 0;
        long anyGroup = MessageGroupKey.NONE;
        for (int i = 0; i < chunk.size(); i++) {
            if (chunk.isGone(i) || chunk.position(i) < 0 || QueueEntryAttributes.isSpilled(chunk.traits(i))) {
                continue;
            }
            long step = (chunk.position(i) - position) >> POSITION_SHIFT;
            put(chunk.number(i) - number);
            put(step << 1 ^ step >> Long.SIZE - 1);
            put(chunk.length(i));
            put(chunk.traits(i) >>> TRAITS_SHIFT);
            put(chunk.expirationMs(i));
            put(chunk.dueMs(i));
            number = chunk.number(i);
            position = chunk.position(i);
            long group = MessageGroupKey.asSent(chunk.group(i));
            values.addLong(group);
            anyGroup |= group;
            count++;
        }
        if (anyGroup != MessageGroupKey.NONE) {
            putGroups();
        }
    }

    private void putGroups() {
        for (int i = 0; i < count; i++) {
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                bytes[length++] = (byte) (values.getLong(i) >>> shift);
            }
        }
    }

    private void put(long value) {
        long rest = value;
        while ((rest & -CONTINUES) != 0) {
            bytes[length++] = (byte) (rest | CONTINUES);
            rest >>>= SEVEN_BITS;
        }
        bytes[length++] = (byte) rest;
    }

    /**
     * Restores entries into a queue.
     *
     * @param packedLength the size of the entries including the trailing message groups
     */
    public void unpack(
            DirectBuffer buffer, int offset, int packedLength, int entryCount, MessageQueue queue, int priority) {
        length = offset;
        values.clear();
        long number = 0;
        long position = 0;
        for (int i = 0; i < entryCount; i++) {
            number += get(buffer);
            long zigzag = get(buffer);
            position += (zigzag >>> 1 ^ -(zigzag & 1)) << POSITION_SHIFT;
            int messageLength = (int) get(buffer);
            int traits = (int) get(buffer) << TRAITS_SHIFT;
            long expirationMs = get(buffer);
            long dueMs = get(buffer);
            queue.recovery().restore(number, position, messageLength, priority, expirationMs, dueMs, traits);
            values.addLong(number);
        }
        for (int i = 0; i < entryCount && length < offset + packedLength; i++) {
            long group = buffer.getLong(length, ByteOrder.LITTLE_ENDIAN);
            length += Long.BYTES;
            if (group != MessageGroupKey.NONE) {
                queue.recovery().restoreGroup(values.getLong(i), priority, group);
            }
        }
        lastNumber = number;
    }

    private long get(DirectBuffer buffer) {
        long value = 0;
        int shift = 0;
        byte next;
        do {
            next = buffer.getByte(length++);
            value |= (long) (next & CONTINUES - 1) << shift;
            shift += SEVEN_BITS;
        } while (next < 0);
        return value;
    }
}
