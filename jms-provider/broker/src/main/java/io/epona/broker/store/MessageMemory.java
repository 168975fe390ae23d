package io.epona.broker.store;

import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.Long2LongCounterMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Messages that are in memory and nowhere else: non-persistent ones, and those of open transactions. Each is in a slot with
 * a reference count. Slots, and arrays of common lengths, are reused.
 *
 * <p>A message is named by a handle: its slot in the low 32 bits, the slot's generation above. Releasing the last reference
 * advances the generation, so a stale handle throws {@link IllegalStateException} instead of naming the slot's next message.
 * A handle is never negative.
 */
public final class MessageMemory {
    private static final int MIN_CLASS_SHIFT = 8;
    private static final int MAX_CLASS_SHIFT = 17;
    private static final int POOLED_PER_CLASS = 256;
    /** Pooled arrays are not counted as used, so those of one length take this fraction of the limit at most. */
    private static final int POOL_PARTS = 32;

    private final List<ArrayDeque<byte[]>> pools = new ArrayList<>();
    private final long limit;
    private byte[][] contents = new byte[256][];
    private int[] lengths = new int[256];
    private int[] checksums = new int[256];
    private int[] references = new int[256];
    private int[] generations = new int[256];
    private int[] freeSlots = new int[256];
    private int freeCount;
    private int slotCount;
    private long used;

    /**
     * An empty memory.
     *
     * @param limit in bytes, beyond which {@link #isFull()} says so; nothing is refused
     */
    public MessageMemory(long limit) {
        this.limit = limit;
        for (int shift = MIN_CLASS_SHIFT; shift <= MAX_CLASS_SHIFT; shift++) {
            pools.add(new ArrayDeque<>());
        }
    }

    /** Bytes that messages take. */
    public long used() {
        return used;
    }

    /** The budget in bytes. */
    public long limit() {
        return limit;
    }

    /** Whether the budget is used up. */
    public boolean isFull() {
        return used >= limit;
    }

    /** Whether twice the budget is used up: what cannot spill must be refused. */
    public boolean isExhausted() {
        return used >= 2 * limit;
    }

    /** Copies a message into a slot, with one reference, and returns its handle. */
    public long store(StoredMessage message) {
        int length = message.length();
        int slot = takeSlot();
        byte[] content = allocate(length);
        message.buffer().getBytes(message.offset(), content, 0, length);
        checksums[slot] = message.checksumToKeep();
        contents[slot] = content;
        lengths[slot] = length;
        references[slot] = 1;
        used += content.length;
        return handle(slot);
    }

    /** Adds references to a slot. */
    public void retain(long handle, int count) {
        references[slot(handle)] += count;
    }

    /** Drops a reference; with the last one the message is gone. */
    public void release(long handle) {
        int slot = slot(handle);
        if (--references[slot] == 0) {
            byte[] content = contents[slot];
            contents[slot] = null;
            generations[slot] = generations[slot] + 1 & Integer.MAX_VALUE;
            used -= content.length;
            recycle(content);
            if (freeCount == freeSlots.length) {
                freeSlots = Arrays.copyOf(freeSlots, freeCount * 2);
            }
            freeSlots[freeCount++] = slot;
        }
    }

    /** The message with its checksum, seen through a view that this wraps around it. */
    public StoredMessage message(long handle, NioBuffer view) {
        int slot = slot(handle);
        view.wrap(contents[slot]);
        return new StoredMessage(view, 0, lengths[slot], checksums[slot]);
    }

    /** Length of the message. */
    public int length(long handle) {
        return lengths[slot(handle)];
    }

    private long handle(int slot) {
        return (long) generations[slot] << Integer.SIZE | slot;
    }

    private int slot(long handle) {
        int slot = (int) handle;
        if (handle(slot) != handle) {
            throw new IllegalStateException("stale reference to a released memory slot: slot=" + slot + " generation="
                    + (handle >>> Integer.SIZE) + " currentGeneration=" + generations[slot]);
        }
        return slot;
    }

    /**
     * Reports each slot whose reference count differs from the expected one, and a wrong byte total.
     *
     * @param expected reference counts by handle; emptied by this call
     */
    void audit(Long2LongCounterMap expected, Consumer<String> report) {
        long length = 0;
        for (int slot = 0; slot < slotCount; slot++) {
            long count = expected.remove(handle(slot));
            if (count != references[slot]) {
                report.accept("memory slot references differ: slot=" + slot + " live=" + references[slot]
                        + " recomputed=" + count);
            }
            length += contents[slot] == null ? 0 : contents[slot].length;
        }
        expected.forEach((handle, count) ->
                report.accept("stale reference to a released memory slot: slot=" + (int) handle + " count=" + count));
        expected.clear();
        if (length != used) {
            report.accept("memory use differs: live=" + used + " recomputed=" + length);
        }
    }

    private int takeSlot() {
        if (freeCount > 0) {
            return freeSlots[--freeCount];
        }
        if (slotCount == contents.length) {
            contents = Arrays.copyOf(contents, slotCount * 2);
            lengths = Arrays.copyOf(lengths, slotCount * 2);
            checksums = Arrays.copyOf(checksums, slotCount * 2);
            references = Arrays.copyOf(references, slotCount * 2);
            generations = Arrays.copyOf(generations, slotCount * 2);
        }
        return slotCount++;
    }

    private byte[] allocate(int length) {
        int shift = classShift(length);
        if (shift > MAX_CLASS_SHIFT) {
            return new byte[length];
        }
        byte[] pooled = pools.get(shift - MIN_CLASS_SHIFT).pollLast();
        return pooled != null ? pooled : new byte[1 << shift];
    }

    private void recycle(byte[] content) {
        int shift = classShift(content.length);
        if (shift <= MAX_CLASS_SHIFT && content.length == 1 << shift) {
            ArrayDeque<byte[]> pool = pools.get(shift - MIN_CLASS_SHIFT);
            if (pool.size() < Math.min(POOLED_PER_CLASS, limit / POOL_PARTS >> shift)) {
                pool.addLast(content);
            }
        }
    }

    private static int classShift(int length) {
        return Math.max(MIN_CLASS_SHIFT, Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(1, length) - 1));
    }
}
