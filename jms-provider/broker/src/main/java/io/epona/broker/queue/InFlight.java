package io.epona.broker.queue;

import java.util.Arrays;

/**
 * The deliveries that a consumer has and has not acknowledged, in order of their ids. A ring; a delivery that is taken from
 * the middle leaves a hole that goes when its turn comes.
 */
final class InFlight {
    /** Small, as there may be tens of thousands of consumers. */
    private static final int INITIAL_CAPACITY = 2;
    /** What is larger grows by half at a time: a consumer may have millions, and free slots take memory, too. */
    private static final int DOUBLED_CAPACITY = 1024;
    /** What is larger is given up when nothing is in flight any more: once in a while a transaction takes very many. */
    private static final int IDLE_CAPACITY = 64 * 1024;

    /** In place of a handle: there is nothing in the slot any more, whatever chunk it names. */
    private static final int HOLE = -1;

    private long[] deliveryIds = new long[INITIAL_CAPACITY];
    private EntryChunk[] chunks = new EntryChunk[INITIAL_CAPACITY];
    private int[] handles = new int[INITIAL_CAPACITY];
    /** The number of the first and of the next slot; see {@link #at}. */
    private long head;

    private long tail;
    /** The number of the slot that is at the beginning of the ring, or was before the last turn; not higher than the first's. */
    private long start;

    private int count;

    int count() {
        return count;
    }

    /** See {@link Prefetch}. */
    int prefetch() {
        int next = at(tail);
        return (int) deliveryIds[next] + handles[next] + (chunks[next] == null ? 0 : 1);
    }

    void add(long deliveryId, EntryChunk chunk, int index) {
        if (tail - head == chunks.length) {
            grow();
        }
        assert tail == head || deliveryIds[at(tail - 1)] < deliveryId : "ids must grow";
        int at = at(tail++);
        deliveryIds[at] = deliveryId;
        if (chunks[at] != chunk) {
            // Most often it is the same one as before, and to write it again would be work for the garbage collector.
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

    /** Whether there is one from one id to another, both included. */
    boolean hasAny(long from, long to) {
        for (long slot = firstNotBefore(from); slot < tail && deliveryIds[at(slot)] <= to; slot++) {
            if (handles[at(slot)] != HOLE) {
                return true;
            }
        }
        return false;
    }

    /** Takes out the deliveries from one id to another, both included, and shows each. */
    void take(long from, long to, EntryVisitor visitor) {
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

    /** Shows all. */
    void forEach(EntryVisitor visitor) {
        for (long slot = head; slot < tail; slot++) {
            int at = at(slot);
            if (handles[at] != HOLE) {
                visitor.onEntry(chunks[at], chunks[at].resolve(handles[at]));
            }
        }
    }

    /** The same slots come next: among thousands of consumers the processor's caches hold little of each. */
    private void empty() {
        if (chunks.length > IDLE_CAPACITY) {
            deliveryIds = new long[INITIAL_CAPACITY];
            chunks = new EntryChunk[INITIAL_CAPACITY];
            handles = new int[INITIAL_CAPACITY];
        } else if (tail > INITIAL_CAPACITY) {
            // What a few slots still name does no harm.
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

    /** A slot's place in the ring. */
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
        EntryChunk[] rotated = new EntryChunk[capacity];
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
