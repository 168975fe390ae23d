package io.epona.broker.message.collections;

import java.util.function.IntConsumer;

/**
 * An open-addressing hash table from non-zero keys to fixed-width rows of longs, stored in one array. After a rebuild
 * it takes twice the size of its rows, or 1.6 times if there are many. Rows cannot be removed individually; obsolete
 * ones are dropped by a rebuild.
 */
public final class LongRowHashTable {
    public static final int NOT_FOUND = -1;

    private static final int MIN_CAPACITY = 16;
    /** From this row count on, a rebuild leaves less free space. */
    private static final int MANY = 8192;

    private static final long[] EMPTY = {};

    /** Longs per row, including the key. */
    private final int width;

    private long[] cells = EMPTY;
    private int capacity;
    private int count;

    public LongRowHashTable(int width) {
        this.width = width;
    }

    /** Selects the rows that a rebuild keeps. */
    @FunctionalInterface
    public interface RowFilter {
        boolean matches(int row);
    }

    /** The number of slots, of which a fifth stay free. */
    public int capacity() {
        return capacity;
    }

    public int count() {
        return count;
    }

    /** The row of a key, valid until the next one is added; or {@link #NOT_FOUND}. */
    public int find(long key) {
        int row = slotOf(key);
        return row != NOT_FOUND && cells[row] == key ? row : NOT_FOUND;
    }

    /** The slot that holds the key, or the free slot where it belongs. */
    private int slotOf(long key) {
        if (capacity == 0) {
            return NOT_FOUND;
        }
        int row = (int) ((key >>> Integer.SIZE) * capacity >>> Integer.SIZE) * width;
        while (cells[row] != 0 && cells[row] != key) {
            row += width;
            if (row == cells.length) {
                row = 0;
            }
        }
        return row;
    }

    /** Whether the table must be rebuilt before a row is added. */
    public boolean isFull() {
        return (count + 1) * 5L > capacity * 4L;
    }

    /** Adds a row of zeros for a key that is not in the table. */
    public int add(long key) {
        assert !isFull() : "table is full";
        int row = slotOf(key);
        cells[row] = key;
        count++;
        return row;
    }

    /**
     * Rebuilds the table with room for more rows.
     *
     * @param minCapacity the minimum capacity
     * @param isKept must not look up rows by key
     */
    public void rebuild(int minCapacity, RowFilter isKept) {
        int keptCount = 0;
        boolean[] kept = new boolean[capacity];
        for (int i = 0; i < capacity; i++) {
            kept[i] = cells[i * width] != 0 && isKept.matches(i * width);
            keptCount += kept[i] ? 1 : 0;
        }
        long[] former = cells;
        int needed = keptCount + 1;
        int roomy = keptCount < MANY ? 2 * needed : needed + needed / 5 * 3;
        capacity = Math.max(Math.max(MIN_CAPACITY, minCapacity), roomy);
        cells = new long[capacity * width];
        count = 0;
        for (int i = 0; i < kept.length; i++) {
            if (kept[i]) {
                System.arraycopy(former, i * width + 1, cells, add(former[i * width]) + 1, width - 1);
            }
        }
    }

    /** Visits all rows. The visitor must not add any. */
    public void forEachRow(IntConsumer visitor) {
        for (int row = 0; row < cells.length; row += width) {
            if (cells[row] != 0) {
                visitor.accept(row);
            }
        }
    }

    /** Removes all rows and releases the array. */
    public void clear() {
        cells = EMPTY;
        capacity = 0;
        count = 0;
    }

    /** @param column 0 is the key */
    public long get(int row, int column) {
        return cells[row + column];
    }

    public void set(int row, int column, long value) {
        cells[row + column] = value;
    }
}
