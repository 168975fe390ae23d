package io.epona.broker.queue;

import java.util.Arrays;

/**
 * A min-heap of the chunks of all queues, ordered by the earliest delivery time or expiration in each chunk. A chunk is
 * in the heap at most once, so a delayed or expiring message needs no object or timer of its own. Event loop only.
 */
public final class QueueChunkDeadlineHeap {
    /** Means that there is no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    static final int NOT_IN_HEAP = -1;

    private QueueEntryChunk[] heap = new QueueEntryChunk[16];
    private int size;

    /** The earliest deadline, or {@link #NEVER} if the heap is empty. */
    public long nextMs() {
        return size == 0 ? NEVER : heap[0].deadlineMs();
    }

    /** Removes and returns the earliest chunk if it is due, otherwise null. {@link MessageQueue#of} gives its queue. */
    public QueueEntryChunk pollDue(long nowMs) {
        if (size == 0 || heap[0].deadlineMs() > nowMs) {
            return null;
        }
        QueueEntryChunk chunk = heap[0];
        remove(chunk);
        return chunk;
    }

    /** Schedules a chunk for this deadline, unless it already has an earlier one. */
    void schedule(QueueEntryChunk chunk, long deadlineMs) {
        if (deadlineMs >= chunk.deadlineMs()) {
            return;
        }
        chunk.deadlineMs(deadlineMs);
        if (chunk.heapIndex() == NOT_IN_HEAP) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, size * 2);
            }
            put(size++, chunk);
        }
        siftUp(chunk.heapIndex());
    }

    /** Removes a chunk if it is in the heap. */
    void remove(QueueEntryChunk chunk) {
        int hole = chunk.heapIndex();
        if (hole == NOT_IN_HEAP) {
            return;
        }
        chunk.heapIndex(NOT_IN_HEAP);
        chunk.deadlineMs(NEVER);
        QueueEntryChunk last = heap[--size];
        heap[size] = null;
        if (last != chunk) {
            put(hole, last);
            siftUp(hole);
            siftDown(last.heapIndex());
        }
    }

    private void put(int index, QueueEntryChunk chunk) {
        heap[index] = chunk;
        chunk.heapIndex(index);
    }

    private void siftUp(int start) {
        QueueEntryChunk chunk = heap[start];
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

    private void siftDown(int start) {
        QueueEntryChunk chunk = heap[start];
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
