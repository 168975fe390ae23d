package io.epona.broker.destination;

import io.epona.broker.message.queue.CpuCacheWarmer;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.buffer.NioBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * An open-addressing hash table of targets, keyed by UTF-8 name. A message finds its queue among thousands without
 * allocating a string, and with few cache misses. Event loop only.
 */
final class SendDestinationHashTable {
    /** A power of two. */
    private static final int INITIAL_CAPACITY = 16;

    private static final int FREE = 0;
    private static final long LONG_FACTOR = 0x9E3779B97F4A7C15L;

    private final NioBuffer view = new NioBuffer();
    /** The hash of the name in each slot, or {@link #FREE}. */
    private int[] hashes = new int[INITIAL_CAPACITY];

    private SendDestination[] targets = new SendDestination[INITIAL_CAPACITY];
    private int count;

    /** The slots that upcoming messages are expected to look up. */
    private final int[] expected = new int[CpuCacheWarmer.LIMIT];

    private int expectedCount;
    private final CpuCacheWarmer cpuCache = new CpuCacheWarmer();
    /** Keeps the JIT compiler from eliminating the reads. */
    private int fetched;

    /** Null if there is none. */
    SendDestination find(byte[] name) {
        view.wrap(name);
        return find(view, 0, name.length);
    }

    /** Whether no other name occupies this name's home slot. */
    boolean isAtHomeSlot(byte[] name) {
        view.wrap(name);
        return slotOf(view, 0, name.length) == homeSlot(hash(view, 0, name.length));
    }

    /** Like {@link #find(byte[])}, for a name in a buffer. */
    SendDestination find(DirectBuffer buffer, int offset, int length) {
        return targets[slotOf(buffer, offset, length)];
    }

    int count() {
        return count;
    }

    /** See {@link SendDestinationRegistry#expect}. */
    void expect(DirectBuffer buffer, int offset, int length) {
        int at = homeSlot(hash(buffer, offset, length));
        boolean isSame = expectedCount > 0 && expected[expectedCount - 1] == at;
        if (!isSame && expectedCount < expected.length) {
            expected[expectedCount++] = at;
        }
    }

    /** See {@link SendDestinationRegistry#fetch}. Targets that are not in their home slot are not prefetched. */
    void fetch() {
        int sum = 0;
        for (int i = 0; i < expectedCount; i++) {
            sum += hashes[expected[i]];
        }
        for (int i = 0; i < expectedCount; i++) {
            SendDestination destination = targets[expected[i]];
            sum += destination == null ? 0 : destination.number();
        }
        MessageQueue[] queues = new MessageQueue[expectedCount];
        for (int i = 0; i < expectedCount; i++) {
            SendDestination destination = targets[expected[i]];
            queues[i] = destination == null ? null : destination.queues().getFirst();
            sum += destination == null ? 0 : destination.name().length;
        }
        fetched += sum;
        expectedCount = 0;
        cpuCache.beforeAdding(queues);
    }

    /** The slot that holds a name, or the free slot where it belongs. */
    private int slotOf(DirectBuffer buffer, int offset, int length) {
        int hash = hash(buffer, offset, length);
        int at = homeSlot(hash);
        while (hashes[at] != FREE && !(hashes[at] == hash && targets[at].hasName(buffer, offset, length))) {
            at = next(at);
        }
        return at;
    }

    /** Hashes eight bytes at a time. The last word overlaps if the length is not a multiple of eight. */
    private static int hash(DirectBuffer buffer, int offset, int length) {
        int end = offset + length;
        long hash = length;
        if (length < Long.BYTES) {
            for (int i = offset; i < end; i++) {
                hash = hash << Byte.SIZE ^ buffer.getByte(i);
            }
        } else {
            for (int i = offset; i < end - Long.BYTES; i += Long.BYTES) {
                hash = mix(hash ^ buffer.getLong(i, ByteOrder.LITTLE_ENDIAN));
            }
            hash ^= buffer.getLong(end - Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        }
        int folded = (int) mix(hash);
        return folded == FREE ? 1 : folded;
    }

    private static long mix(long value) {
        long mixed = (value ^ value >>> Integer.SIZE) * LONG_FACTOR;
        return mixed ^ mixed >>> Integer.SIZE;
    }

    private int homeSlot(int hash) {
        return hash & targets.length - 1;
    }

    private int next(int at) {
        return at + 1 & targets.length - 1;
    }

    /** Adds a target whose name is not in the table. */
    void add(SendDestination destination) {
        if (2 * (count + 1) > targets.length) {
            grow();
        }
        view.wrap(destination.name());
        int at = slotOf(view, 0, destination.name().length);
        assert hashes[at] == FREE : "duplicate name";
        hashes[at] = hash(view, 0, destination.name().length);
        targets[at] = destination;
        count++;
    }

    private void grow() {
        int[] formerHashes = hashes;
        SendDestination[] formerTargets = targets;
        hashes = new int[2 * formerHashes.length];
        targets = new SendDestination[2 * formerTargets.length];
        for (int i = 0; i < formerHashes.length; i++) {
            if (formerHashes[i] != FREE) {
                put(formerHashes[i], formerTargets[i]);
            }
        }
    }

    private void put(int hash, SendDestination destination) {
        int at = homeSlot(hash);
        while (hashes[at] != FREE) {
            at = next(at);
        }
        hashes[at] = hash;
        targets[at] = destination;
    }

    /** Removes and returns a target, or null if there is none. */
    SendDestination remove(byte[] name) {
        view.wrap(name);
        int at = slotOf(view, 0, name.length);
        SendDestination removed = targets[at];
        if (removed != null) {
            free(at);
            count--;
            // Reinsert the following entries, which may have been displaced by the removed one.
            for (int each = next(at); hashes[each] != FREE; each = next(each)) {
                int hash = hashes[each];
                SendDestination destination = targets[each];
                free(each);
                put(hash, destination);
            }
        }
        return removed;
    }

    private void free(int at) {
        hashes[at] = FREE;
        targets[at] = null;
    }
}
