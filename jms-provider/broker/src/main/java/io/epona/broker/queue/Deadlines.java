package io.epona.broker.queue;

import java.util.Arrays;

/**
 * A min-heap of the chunks of all queues, ordered by the earliest delivery time or expiration in each chunk. A chunk is
 * in the heap at most once, so a delayed or expiring message needs no object or timer of its own. Event loop only.
 */
public final class Deadlines {
    /** Means that there is no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    static final int NOWHERE = -1;

    private EntryChunk[] heap = new EntryChunk[16];
    private int size;

    /** The earliest deadline, or {@link #NEVER} if the heap is empty. */
    public long nextMs() {
        return size == 0 ? NEVER : heap[0].deadlineMs();
    }

    /** Removes and returns the earliest chunk if it is due, otherwise null. {@link MessageQueue#of} gives its queue. */
    public EntryChunk pollDue(long nowMs) {
        if (size == 0 || heap[0].deadlineMs() > nowMs) {
            return null;
        }
        EntryChunk chunk = heap[0];
        remove(chunk);
        return chunk;
    }

    /** Schedules a chunk for this deadline, unless it already has an earlier one. */
    void require(EntryChunk chunk, long deadlineMs) {
        if (deadlineMs >= chunk.deadlineMs()) {
            return;
        }
        chunk.deadlineMs(deadlineMs);
        if (chunk.heapIndex() == NOWHERE) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, size * 2);
            }
            put(size++, chunk);
        }
        rise(chunk.heapIndex());
    }

    /** Removes a chunk if it is in the heap. */
    void remove(EntryChunk chunk) {
        int hole = chunk.heapIndex();
        if (hole == NOWHERE) {
            return;
        }
        chunk.heapIndex(NOWHERE);
        chunk.deadlineMs(NEVER);
        EntryChunk last = heap[--size];
        heap[size] = null;
        if (last != chunk) {
            put(hole, last);
            rise(hole);
            sink(last.heapIndex());
        }
    }

    private void put(int index, EntryChunk chunk) {
        heap[index] = chunk;
        chunk.heapIndex(index);
    }

    private void rise(int start) {
        EntryChunk chunk = heap[start];
        int child = start;
        while (child > 0) {
            int parent = (child - 1) / 2;
            if (heap[parent].deadlineMs() <= chunk.deadlineMs()) {
                break;
            }
            put(child, heap[parent]);
            child = parent;
        }
        put(child, chunk);
    }

    private void sink(int start) {
        EntryChunk chunk = heap[start];
        int parent = start;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size && heap[child + 1].deadlineMs() < heap[child].deadlineMs()) {
                child++;
            }
            if (heap[child].deadlineMs() >= chunk.deadlineMs()) {
                break;
            }
            put(parent, heap[child]);
            parent = child;
        }
        put(parent, chunk);
    }
}
