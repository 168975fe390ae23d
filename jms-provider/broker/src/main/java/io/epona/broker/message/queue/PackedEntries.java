package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * The entries of a chunk in a compact encoding. A checkpoint has those that survive a restart.
 *
 * <p>Each entry has the number's delta to the previous entry, the position's delta in multiples of 8 (zigzag), length,
 * traits, expiration and due time. Each is a varint of 7 bits per byte, least significant first. The first entry's
 * deltas are relative to 0. If any entry has a message group, the groups of all entries follow the last entry, 8 bytes
 * each.
 *
 * <p>A page of a chunk with other entries or states is <em>exact</em>. It starts with the shift of the position deltas,
 * has all entries with the state in their traits, and then their slots, if any, before the groups. It is hardly larger,
 * so on a full disk a chunk that has lost a message fits where it was before.
 *
 * <p>Holds one chunk at a time. Not thread-safe.
 */
public final class PackedEntries {
    private static final int MAX_VARINT_LENGTH = 10;
    /** With the slot. */
    private static final int FIELDS = 7;

    private static final int POSITION_SHIFT = 3;
    /** The lowest bits of the traits are not stored. */
    private static final int TRAITS_SHIFT = 2;

    /** The flag of the {@link DeliveryHistory} is stored above the traits, where older builds ignore it. */
    private static final long FIRST_UNCOUNTED = 1L << Integer.SIZE;

    private static final int CONTINUES = 0x80;
    private static final int SEVEN_BITS = 7;

    private byte[] bytes = new byte[0];
    private int length;
    private int count;
    private int readOffset;
    private ChunkSummary summary;
    private boolean isExact;
    /** Only an exact page has such entries. */
    private int inFlightCount;

    /** Valid up to {@link #length}. */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** The number of entries. */
    public int count() {
        return count;
    }

    /** Null if the entries come from a checkpoint without summaries. */
    public ChunkSummary summary() {
        return summary;
    }

    /** Whether this is the encoding of an exact page, and not that of a checkpoint. */
    boolean isExact() {
        return isExact;
    }

    int inFlightCount() {
        return inFlightCount;
    }

    /** Whether the encoding of a checkpoint keeps all state of this chunk, with the same indexes and handles. */
    private static boolean isLossless(QueueEntryChunk chunk) {
        boolean isLossless = !chunk.load().hasSlots();
        for (int i = 0; i < chunk.size() && isLossless; i++) {
            isLossless = ChunkSummarizer.survivesRestart(chunk, i)
                    && (chunk.state(i) == QueueEntryState.READY || chunk.dueMs(i) != 0)
                    && chunk.position(i) % (1 << POSITION_SHIFT) == 0
                    && chunk.group(i) == MessageGroupKey.asSent(chunk.group(i));
        }
        return isLossless;
    }

    /**
     * Packs a chunk for a checkpoint. If it is paged out in that encoding, its page is copied and it stays paged out.
     */
    public void pack(QueueEntryChunk chunk) {
        if (chunk.isPagedOut() && !chunk.page().isExact()) {
            copyPage(chunk);
        } else {
            pack(chunk, false);
        }
    }

    /** Packs all state of a resident chunk. */
    void packPage(QueueEntryChunk chunk) {
        pack(chunk, !isLossless(chunk));
    }

    private void pack(QueueEntryChunk chunk, boolean isToBeExact) {
        reset(
                (chunk.size() + 1) * (FIELDS * MAX_VARINT_LENGTH + Long.BYTES),
                ChunkSummarizer.summarize(chunk, !isToBeExact));
        isExact = isToBeExact;
        count = isExact ? chunk.size() : summary.count();
        putEntries(chunk);
        if (isExact) {
            putSlots(chunk.load());
        }
        boolean hasGroups = isExact ? chunk.load().hasGroups() : summary.isGrouped();
        for (int i = 0; i < chunk.size() && hasGroups; i++) {
            if (isExact || ChunkSummarizer.survivesRestart(chunk, i)) {
                putGroup(isExact ? chunk.group(i) : MessageGroupKey.asSent(chunk.group(i)));
            }
        }
    }

    private void putSlots(EntryColumns columns) {
        put(columns.hasSlots() ? 1 : 0);
        for (int i = 0; i < count && columns.hasSlots(); i++) {
            put(columns.slot(i) - (i == 0 ? 0 : columns.slot(i - 1)));
        }
    }

    private void putEntries(QueueEntryChunk chunk) {
        int shift = POSITION_SHIFT;
        if (isExact) {
            // The position of a message in memory is no multiple of 8.
            for (int i = 0; i < count; i++) {
                shift = Math.min(shift, Long.numberOfTrailingZeros(chunk.position(i)));
            }
            put(shift);
        }
        long number = 0;
        long position = 0;
        for (int i = 0; i < chunk.size(); i++) {
            if (isExact || ChunkSummarizer.survivesRestart(chunk, i)) {
                long step = (chunk.position(i) - position) >> shift;
                put(chunk.number(i) - number);
                put(step << 1 ^ step >> Long.SIZE - 1);
                put(chunk.length(i));
                int traits = QueueEntryAttributes.withState(chunk.traits(i), chunk.state(i));
                long flag = chunk.load().isFirstUncounted(i) ? FIRST_UNCOUNTED : 0;
                put(flag | Integer.toUnsignedLong(isExact ? traits : traits >>> TRAITS_SHIFT));
                put(chunk.expirationMs(i));
                put(chunk.dueMs(i));
                inFlightCount += isExact && chunk.isInFlight(i) ? 1 : 0;
                number = chunk.number(i);
                position = chunk.position(i);
            }
        }
    }

    private void reset(int capacity, ChunkSummary newSummary) {
        if (bytes.length < capacity) {
            bytes = new byte[capacity];
        }
        length = 0;
        inFlightCount = 0;
        summary = newSummary;
    }

    private void putGroup(long group) {
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            bytes[length++] = (byte) (group >>> shift);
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

    /** Takes the entries of a chunk's page. */
    void copyPage(QueueEntryChunk chunk) {
        ByteBuffer page = chunk.pager().read(chunk.page());
        reset(page.remaining(), chunk.page().summary());
        isExact = chunk.page().isExact();
        count = chunk.size();
        length = page.remaining();
        page.get(bytes, 0, length);
    }

    /**
     * Takes the entries of a checkpoint's effect.
     *
     * @param packedLength the size of the entries including the trailing message groups
     * @param storedSummary null if the effect has none
     */
    public void copy(DirectBuffer buffer, int offset, int packedLength, int entryCount, ChunkSummary storedSummary) {
        reset(packedLength, storedSummary);
        length = packedLength;
        count = entryCount;
        isExact = false;
        buffer.getBytes(offset, bytes, 0, length);
    }

    /** Decodes the entries into a chunk that belongs to no queue. */
    QueueEntryChunk unpack() {
        QueueEntryChunk chunk = new QueueEntryChunk(null, count);
        readOffset = 0;
        getEntries(chunk);
        if (isExact && get() != 0) {
            short[] slots = new short[count];
            for (int i = 0; i < count; i++) {
                slots[i] = (short) (get() + (i == 0 ? 0 : slots[i - 1]));
            }
            chunk.load().setSlots(slots);
        }
        for (int i = 0; i < count && readOffset < length; i++) {
            chunk.setGroup(i, getGroup());
        }
        return chunk;
    }

    private void getEntries(QueueEntryChunk chunk) {
        int shift = isExact ? (int) get() : POSITION_SHIFT;
        long number = 0;
        long position = 0;
        for (int i = 0; i < count; i++) {
            number += get();
            long zigzag = get();
            position += (zigzag >>> 1 ^ -(zigzag & 1)) << shift;
            int messageLength = (int) get();
            long stored = get();
            int traits = isExact ? (int) stored : (int) stored << TRAITS_SHIFT;
            long expirationMs = get();
            long dueMs = get();
            chunk.append(number, position, messageLength, expirationMs, dueMs, traits);
            chunk.load().setFirstUncounted(i, (stored & FIRST_UNCOUNTED) != 0);
            if (isExact && QueueEntryAttributes.state(traits) != chunk.state(i)) {
                chunk.changeState(i, QueueEntryAttributes.state(traits));
            }
        }
    }

    private long getGroup() {
        long group = 0;
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            group |= Byte.toUnsignedLong(bytes[readOffset++]) << shift;
        }
        return group;
    }

    private long get() {
        long value = 0;
        int shift = 0;
        byte next;
        do {
            next = bytes[readOffset++];
            value |= (long) (next & CONTINUES - 1) << shift;
            shift += SEVEN_BITS;
        } while (next < 0);
        return value;
    }
}
