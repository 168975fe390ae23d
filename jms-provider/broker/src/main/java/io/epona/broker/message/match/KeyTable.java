package io.epona.broker.message.match;

import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/** Pairs of a key and a non-negative value, sorted by key and then by value. */
final class KeyTable {
    static final long REMOVED = -1;

    private static final int PAIR_BYTES = Integer.BYTES + Long.BYTES;
    private static final int EMPTY_BYTES = 96;

    private int[] keys;
    private long[] values;
    private int size;

    KeyTable(int capacity) {
        keys = new int[capacity];
        values = new long[capacity];
    }

    int size() {
        return size;
    }

    int capacity() {
        return keys.length;
    }

    long heapBytes() {
        return EMPTY_BYTES + (long) PAIR_BYTES * capacity();
    }

    void resize(int capacity) {
        assert capacity >= size;
        keys = Arrays.copyOf(keys, capacity);
        values = Arrays.copyOf(values, capacity);
    }

    void add(int key, long value) {
        if (size == capacity()) {
            resize(2 * size);
        }
        int at = ceiling(key, value);
        System.arraycopy(keys, at, keys, at + 1, size - at);
        System.arraycopy(values, at, values, at + 1, size - at);
        keys[at] = key;
        values[at] = value;
        size++;
    }

    /** Removes one pair, which must be present. */
    void remove(int key, long value) {
        int at = ceiling(key, value);
        assert hasKeyAt(at, key) && values[at] == value;
        size--;
        System.arraycopy(keys, at + 1, keys, at, size - at);
        System.arraycopy(values, at + 1, values, at, size - at);
    }

    void addAll(KeyTable other) {
        for (int at = 0; at < other.size; at++) {
            add(other.keys[at], other.values[at]);
        }
    }

    /** The index of the first pair that is not less than this one, or the size. */
    int ceiling(int key, long value) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys[middle] < key || keys[middle] == key && values[middle] < value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    boolean hasKeyAt(int at, int key) {
        return at < size && keys[at] == key;
    }

    long valueAt(int at) {
        return values[at];
    }

    int count(int key) {
        return ceiling(key, Long.MAX_VALUE) - ceiling(key, 0);
    }

    /** @param replacement preserves the order of the values, or returns {@link #REMOVED} */
    void replaceValues(LongUnaryOperator replacement) {
        int kept = 0;
        for (int at = 0; at < size; at++) {
            long value = replacement.applyAsLong(values[at]);
            if (value != REMOVED) {
                keys[kept] = keys[at];
                values[kept++] = value;
            }
        }
        size = kept;
    }
}
