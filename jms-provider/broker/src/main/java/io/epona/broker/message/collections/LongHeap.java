package io.epona.broker.message.collections;

import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.Arrays;

/** A binary min-heap of distinct longs. */
public final class LongHeap {
    private static final int INITIAL_CAPACITY = 16;

    /** Created with the first value, as most heaps never have one, and released when a large heap is empty. */
    private LongHashSet members;

    private long[] values;
    private int size;

    public boolean isEmpty() {
        return size == 0;
    }

    public long peek() {
        return values[0];
    }

    /** Adds a value, and returns false if it was already present. */
    public boolean add(long value) {
        if (members == null) {
            members = new LongHashSet();
            values = new long[INITIAL_CAPACITY];
        }
        if (!members.add(value)) {
            return false;
        }
        if (size == values.length) {
            values = Arrays.copyOf(values, size * 2);
        }
        int child = size++;
        while (child > 0) {
            int parent = (child - 1) / 2;
            if (values[parent] <= value) {
                break;
            }
            values[child] = values[parent];
            child = parent;
        }
        values[child] = value;
        return true;
    }

    public void removeFirst() {
        members.remove(values[0]);
        long last = values[--size];
        int parent = 0;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size && values[child + 1] < values[child]) {
                child++;
            }
            if (values[child] >= last) {
                break;
            }
            values[parent] = values[child];
            parent = child;
        }
        values[parent] = last;
        if (size == 0 && values.length > INITIAL_CAPACITY) {
            members = null;
            values = null;
        }
    }
}
