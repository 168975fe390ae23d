package io.epona.broker.storage.memory;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.Long2LongCounterMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Stores the messages that exist only in memory: non-persistent ones, and those of open transactions. Each occupies a
 * reference-counted slot. Slots and arrays of common sizes are reused.
 *
 * <p>A handle identifies a message: the slot in the low 32 bits, the slot's generation above them. Releasing the last
 * reference advances the generation, so a stale handle throws {@link IllegalStateException} instead of resolving to the
 * slot's next message. A handle is never negative.
 */
public final class InMemoryMessageStore {
    private static final int MIN_CLASS_SHIFT = 8;
    private static final int MAX_CLASS_SHIFT = 17;
    private static final int POOLED_PER_CLASS = 256;
    /** Pooled arrays do not count as used, so each size class may pool at most this fraction of the limit. */
    private static final int POOL_PARTS = 32;

    private final List<ArrayDeque<byte[]>> pools = new ArrayList<>();
    private final long limit;
    private final ExternalBodyStore bodies;
    /** The external bodies that slots have pinned. */
    private final Int2ObjectHashMap<ExternalBody> heads = new Int2ObjectHashMap<>();

    private byte[][] contents = new byte[256][];
    private int[] lengths = new int[256];
    private int[] checksums = new int[256];
    private int[] references = new int[256];
    private int[] generations = new int[256];
    private int[] freeSlots = new int[256];
    private int freeCount;
    private int slotCount;
    private long used;

    /** @param limit the budget in bytes, which {@link #isFull()} reports on; this class does not enforce it */
    public InMemoryMessageStore(long limit, ExternalBodyStore bodies) {
        this.limit = limit;
        this.bodies = bodies;
        for (int shift = MIN_CLASS_SHIFT; shift <= MAX_CLASS_SHIFT; shift++) {
            pools.add(new ArrayDeque<>());
        }
    }

    /** The bytes that messages occupy. */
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

    /** Whether twice the budget is used, so that messages that cannot spill to disk must be rejected. */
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
        ExternalBody body = message.externalBody();
        if (body != null) {
            heads.put(slot, body);
            bodies.pin(body);
        }
        return handle(slot);
    }

    /** Adds references to a slot. */
    public void retain(long handle, int count) {
        references[slot(handle)] += count;
    }

    /** Removes a reference; the last one frees the slot. */
    public void release(long handle) {
        int slot = slot(handle);
        if (--references[slot] == 0) {
            byte[] content = contents[slot];
            contents[slot] = null;
            generations[slot] = generations[slot] + 1 & Integer.MAX_VALUE;
            used -= content.length;
            ExternalBody body = heads.isEmpty() ? null : heads.remove(slot);
            if (body != null) {
                bodies.unpin(body);
            }
            recycle(content);
            if (freeCount == freeSlots.length) {
                freeSlots = Arrays.copyOf(freeSlots, freeCount * 2);
            }
            freeSlots[freeCount++] = slot;
        }
    }

    /** Returns the message and its checksum, wrapping the given view around its bytes. */
    public StoredMessage message(long handle, NioBuffer view) {
        int slot = slot(handle);
        view.wrap(contents[slot]);
        return new StoredMessage(view, 0, lengths[slot], checksums[slot]);
    }

    /** See {@link StoredMessage#size}. */
    public int size(long handle) {
        return message(handle, new NioBuffer()).size();
    }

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
