package io.epona.broker.message.queue;

/**
 * A consumer's unacknowledged deliveries, in a ring buffer ordered by delivery id. Removing a delivery from the middle
 * leaves a hole, which is reclaimed when it reaches either end or the ring is resized.
 */
final class InFlightDeliveries {
    /** Small, as there may be tens of thousands of consumers. */
    private static final int INITIAL_CAPACITY = 2;
    /** Above this capacity the ring grows by half: a consumer may hold millions, and free slots cost memory. */
    private static final int DOUBLED_CAPACITY = 1024;
    /** A larger ring shrinks once it is mostly free: an occasional transaction consumes very many messages. */
    private static final int IDLE_CAPACITY = 8 * 1024;

    private static final int SHRINK_RATIO = 4;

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

    /** Visits deliveries for as long as it returns true. */
    interface Visitor {
        boolean onDelivery(long deliveryId, QueueEntryChunk chunk, int index);
    }

    int count() {
        return count;
    }

    /** See {@link CpuCacheWarmer}. */
    int touchForCpuCache() {
        int next = at(tail);
        return (int) deliveryIds[next] + handles[next] + (chunks[next] == null ? 0 : 1);
    }

    void add(long deliveryId, QueueEntryChunk chunk, int index) {
        if (tail - head == chunks.length) {
            resize();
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

    /** The lowest id of a delivery from this one on. There must be one. */
    long first(long from) {
        long slot = firstNotBefore(from);
        while (handles[at(slot)] == HOLE) {
            slot++;
        }
        return deliveryIds[at(slot)];
    }

    /** The number of the message of the oldest delivery. There must be one. */
    long firstNumber() {
        int at = at(head);
        return chunks[at].number(chunks[at].resolve(handles[at]));
    }

    /** Removes and visits the deliveries in this inclusive range of ids. */
    void take(long from, long to, QueueEntryVisitor visitor) {
        for (long slot = firstNotBefore(from); slot < tail && deliveryIds[at(slot)] <= to; slot++) {
            int at = at(slot);
            int handle = handles[at];
            if (handle != HOLE) {
                QueueEntryChunk chunk = chunks[at];
                if (tail > INITIAL_CAPACITY) {
                    // A hole must not keep a dropped chunk reachable. In the first few slots that is harmless.
                    chunks[at] = null;
                }
                handles[at] = HOLE;
                count--;
                visitor.onEntry(chunk, chunk.resolve(handle));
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
        if (chunks.length > IDLE_CAPACITY && count < chunks.length / SHRINK_RATIO) {
            resize();
        } else if (count == 0) {
            // Restart at index 0, so that the same slots stay in the CPU cache even with thousands of consumers.
            head = 0;
            tail = 0;
            start = 0;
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

    /** Visits the deliveries in this inclusive range of ids. */
    void scan(long from, long to, Visitor visitor) {
        for (long slot = firstNotBefore(from); slot < tail && deliveryIds[at(slot)] <= to; slot++) {
            int at = at(slot);
            if (handles[at] != HOLE
                    && !visitor.onDelivery(deliveryIds[at], chunks[at], chunks[at].resolve(handles[at]))) {
                return;
            }
        }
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
        return distance < handles.length ? distance : distance - handles.length;
    }

    /**
     * Drops the holes and fits the ring to the deliveries. One array is replaced at a time, as they can be very large.
     */
    private void resize() {
        int capacity = Math.max(INITIAL_CAPACITY, count < DOUBLED_CAPACITY ? count * 2 : count + count / 2);
        deliveryIds = copyUsed(deliveryIds, new long[capacity]);
        chunks = copyUsed(chunks, new QueueEntryChunk[capacity]);
        handles = copyUsed(handles, new int[capacity]);
        head = 0;
        tail = count;
        start = 0;
    }

    /** Copies the slots that are not holes to the start of another array, in runs. */
    private <T> T copyUsed(T from, T to) {
        int copied = 0;
        for (long slot = head; slot < tail; ) {
            int at = at(slot);
            int length = 0;
            while (slot + length < tail && at + length < handles.length && handles[at + length] != HOLE) {
                length++;
            }
            System.arraycopy(from, at, to, copied, length);
            copied += length;
            slot += Math.max(1, length);
        }
        return to;
    }
}
