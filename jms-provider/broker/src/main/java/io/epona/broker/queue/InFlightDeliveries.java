package io.epona.broker.queue;

import java.util.Arrays;

/**
 * A consumer's unacknowledged deliveries, in a ring buffer ordered by delivery id. Removing a delivery from the middle
 * leaves a hole, which is reclaimed when it reaches either end.
 */
final class InFlightDeliveries {
    /** Small, as there may be tens of thousands of consumers. */
    private static final int INITIAL_CAPACITY = 2;
    /** Above this capacity the ring grows by half: a consumer may hold millions, and free slots cost memory. */
    private static final int DOUBLED_CAPACITY = 1024;
    /** A larger ring is released once it is empty: an occasional transaction consumes very many messages. */
    private static final int IDLE_CAPACITY = 64 * 1024;

    /** The handle of an empty slot, whose chunk reference is meaningless. */
    private static final int HOLE = -1;

    private long[] deliveryIds = new long[INITIAL_CAPACITY];
    private QueueEntryChunk[] chunks = new QueueEntryChunk[INITIAL_CAPACITY];
    private int[] handles = new int[INITIAL_CAPACITY];
    /** Sequence numbers of the first used slot and the next free one; see {@link #at}. */
    private long head;

    private long tail;
    /** The sequence number that maps to array index 0; never greater than the head. */
    private long start;

    private int count;

    int count() {
        return count;
    }

    /** See {@link CpuCachePrefetcher}. */
    int prefetch() {
        int next = at(tail);
        return (int) deliveryIds[next] + handles[next] + (chunks[next] == null ? 0 : 1);
    }

    void add(long deliveryId, QueueEntryChunk chunk, int index) {
        if (tail - head == chunks.length) {
            grow();
        }
        assert tail == head || deliveryIds[at(tail - 1)] < deliveryId : "delivery ids must increase";
        int at = at(tail++);
        deliveryIds[at] = deliveryId;
        if (chunks[at] != chunk) {
            // The chunk is usually unchanged. Skipping the store avoids the GC write barrier.
            chunks[at] = chunk;
        }
        handles[at] = chunk.handle(index);
        count++;
    }

    boolean has(long deliveryId, long messageNumber) {
        long slot = firstNotBefore(deliveryId);
        int at = at(slot);
        return slot < tail
                && deliveryIds[at] == deliveryId
                && handles[at] != HOLE
                && chunks[at].number(chunks[at].resolve(handles[at])) == messageNumber;
    }

    /** Whether there is a delivery in this inclusive range of ids. */
    boolean hasAny(long from, long to) {
        for (long slot = firstNotBefore(from); slot < tail && deliveryIds[at(slot)] <= to; slot++) {
            if (handles[at(slot)] != HOLE) {
                return true;
            }
        }
        return false;
    }

    /** Removes and visits the deliveries in this inclusive range of ids. */
    void take(long from, long to, QueueEntryVisitor visitor) {
        for (long slot = firstNotBefore(from); slot < tail && deliveryIds[at(slot)] <= to; slot++) {
            int at = at(slot);
            int handle = handles[at];
            if (handle != HOLE) {
                handles[at] = HOLE;
                count--;
                visitor.onEntry(chunks[at], chunks[at].resolve(handle));
            }
        }
        while (head < tail && handles[at(head)] == HOLE) {
            head++;
            if (head - start == chunks.length) {
                start = head;
            }
        }
        while (head < tail && handles[at(tail - 1)] == HOLE) {
            tail--;
        }
        if (count == 0) {
            empty();
        }
    }

    void forEach(QueueEntryVisitor visitor) {
        for (long slot = head; slot < tail; slot++) {
            int at = at(slot);
            if (handles[at] != HOLE) {
                visitor.onEntry(chunks[at], chunks[at].resolve(handles[at]));
            }
        }
    }

    /** Restarts at index 0, so that the same slots stay in the CPU cache even with thousands of consumers. */
    private void empty() {
        if (chunks.length > IDLE_CAPACITY) {
            deliveryIds = new long[INITIAL_CAPACITY];
            chunks = new QueueEntryChunk[INITIAL_CAPACITY];
            handles = new int[INITIAL_CAPACITY];
        } else if (tail > INITIAL_CAPACITY) {
            // Stale references in a few slots are harmless, so only longer runs are cleared.
            Arrays.fill(chunks, 0, (int) Math.min(tail, chunks.length), null);
        }
        head = 0;
        tail = 0;
        start = 0;
    }

    private long firstNotBefore(long deliveryId) {
        long low = head;
        long high = tail;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (deliveryIds[at(middle)] < deliveryId) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Maps a slot's sequence number to its array index. */
    private int at(long slot) {
        int distance = (int) (slot - start);
        return distance < chunks.length ? distance : distance - chunks.length;
    }

    private void grow() {
        int old = chunks.length;
        int capacity = old < DOUBLED_CAPACITY ? old * 2 : old + old / 2;
        int shift = at(head);
        deliveryIds = Arrays.copyOf(rotate(deliveryIds, shift), capacity);
        handles = Arrays.copyOf(rotate(handles, shift), capacity);
        QueueEntryChunk[] rotated = new QueueEntryChunk[capacity];
        System.arraycopy(chunks, shift, rotated, 0, old - shift);
        System.arraycopy(chunks, 0, rotated, old - shift, shift);
        chunks = rotated;
        tail -= head;
        head = 0;
        start = 0;
    }

    private static long[] rotate(long[] values, int shift) {
        long[] rotated = new long[values.length];
        System.arraycopy(values, shift, rotated, 0, values.length - shift);
        System.arraycopy(values, 0, rotated, values.length - shift, shift);
        return rotated;
    }

    private static int[] rotate(int[] values, int shift) {
        int[] rotated = new int[values.length];
        System.arraycopy(values, shift, rotated, 0, values.length - shift);
        System.arraycopy(values, 0, rotated, values.length - shift, shift);
        return rotated;
    }
}
