package io.epona.broker.message.collections;

import java.util.Arrays;

/**
 * A min-heap of nodes, ordered by deadline and then by rank. A node holds its own deadline and index, so it is in the
 * heap at most once, and is found without a search.
 *
 * @param <T> the type of the nodes
 */
public final class DeadlineHeap<T extends DeadlineHeap.Node> {
    /** Means that there is no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int NOT_IN_HEAP = -1;

    private Node[] heap = new Node[16];
    private int size;

    /** The base class of what a heap holds. A node belongs to one heap at most. */
    public abstract static class Node {
        private long deadlineMs = NEVER;
        private long rank;
        private int heapIndex = NOT_IN_HEAP;

        protected Node() {}

        /** Of nodes with the same deadline, the lowest rank is due first. It is read when the node enters the heap. */
        protected abstract long rank();

        private boolean isBefore(Node other) {
            return deadlineMs < other.deadlineMs || deadlineMs == other.deadlineMs && rank < other.rank;
        }

        /** Whether this node is in a heap. */
        public final boolean isScheduled() {
            return heapIndex != NOT_IN_HEAP;
        }
    }

    /** The earliest deadline, or {@link #NEVER} if the heap is empty. */
    public long nextMs() {
        return size == 0 ? NEVER : heap[0].deadlineMs;
    }

    /** Removes and returns the earliest node if it is due, otherwise null. */
    @SuppressWarnings("unchecked") // Only schedule adds nodes.
    public T pollDue(long nowMs) {
        if (size == 0 || heap[0].deadlineMs > nowMs) {
            return null;
        }
        T node = (T) heap[0];
        remove(node);
        return node;
    }

    /** Schedules a node for this deadline, unless it already has an earlier one. */
    public void schedule(T element, long deadlineMs) {
        Node node = element;
        if (deadlineMs >= node.deadlineMs) {
            return;
        }
        node.deadlineMs = deadlineMs;
        if (node.heapIndex == NOT_IN_HEAP) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, size * 2);
            }
            node.rank = node.rank();
            put(size++, node);
        }
        siftUp(node.heapIndex);
    }

    /** Removes a node if it is in the heap. */
    public void remove(Node node) {
        int hole = node.heapIndex;
        if (hole == NOT_IN_HEAP) {
            return;
        }
        node.heapIndex = NOT_IN_HEAP;
        node.deadlineMs = NEVER;
        Node last = heap[--size];
        heap[size] = null;
        if (last != node) {
            put(hole, last);
            siftUp(hole);
            siftDown(last.heapIndex);
        }
    }

    private void put(int index, Node node) {
        heap[index] = node;
        node.heapIndex = index;
    }

    private void siftUp(int start) {
        Node node = heap[start];
        int child = start;
        while (child > 0) {
            int parent = (child - 1) / 2;
            if (!node.isBefore(heap[parent])) {
                break;
            }
            put(child, heap[parent]);
            child = parent;
        }
        put(child, node);
    }

    private void siftDown(int start) {
        Node node = heap[start];
        int parent = start;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size && heap[child + 1].isBefore(heap[child])) {
                child++;
            }
            if (!heap[child].isBefore(node)) {
                break;
            }
            put(parent, heap[child]);
            parent = child;
        }
        put(parent, node);
    }
}
