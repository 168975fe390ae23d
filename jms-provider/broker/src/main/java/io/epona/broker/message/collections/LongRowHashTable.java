package io.epona.broker.message.collections;

import java.util.function.IntConsumer;

/**
 * An open-addressing hash table from non-zero keys to fixed-width rows of longs, stored in small pages. After a rebuild
 * it takes twice the size of its rows, or 1.6 times if there are many. Rows cannot be removed individually; obsolete
 * ones are dropped by a rebuild.
 *
 * <p>Slots are in the order of their keys, so a rebuild fills new pages as it releases old ones. A single array would
 * need both tables at once, and a contiguous part of a heap that may be nearly full.
 */
public final class LongRowHashTable {
    public static final int NOT_FOUND = -1;

    private static final int MIN_CAPACITY = 16;
    /** From this row count on, a rebuild leaves less free space. */
    private static final int MANY = 8192;

    private static final int PAGE_BITS = 12;
    private static final int PAGE_LENGTH = 1 << PAGE_BITS;

    private static final long[][] EMPTY = {};

    /** Longs per row, including the key. */
    private final int width;

    /** A page is null until it is written. */
    private long[][] pages = EMPTY;

    private int capacity;
    private int count;

    // The last result of find. Callers look up the same key several times in a row.
    private long foundKey;
    private int foundRow = NOT_FOUND;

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
        if (key != foundKey || foundRow == NOT_FOUND) {
            int row = slotOf(key);
            foundKey = key;
            foundRow = row != NOT_FOUND && get(row, 0) == key ? row : NOT_FOUND;
        }
        return foundRow;
    }

    /** The slot that holds the key, or the free slot where it belongs. */
    private int slotOf(long key) {
        if (capacity == 0) {
            return NOT_FOUND;
        }
        int row = (int) ((key >>> Integer.SIZE) * capacity >>> Integer.SIZE) * width;
        for (long found = get(row, 0); found != 0 && found != key; found = get(row, 0)) {
            row += width;
            if (row == capacity * width) {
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
        foundRow = NOT_FOUND;
        int row = slotOf(key);
        set(row, 0, key);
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
            kept[i] = get(i * width, 0) != 0 && isKept.matches(i * width);
            keptCount += kept[i] ? 1 : 0;
        }
        foundRow = NOT_FOUND;
        long[][] former = pages;
        int needed = keptCount + 1;
        int roomy = keptCount < MANY ? 2 * needed : needed + needed / 5 * 3;
        capacity = Math.max(Math.max(MIN_CAPACITY, minCapacity), roomy);
        pages = new long[(capacity * width + PAGE_LENGTH - 1) >>> PAGE_BITS][];
        count = 0;
        for (int i = 0; i < kept.length; i++) {
            if (kept[i]) {
                int row = add(cell(former, i * width));
                for (int column = 1; column < width; column++) {
                    set(row, column, cell(former, i * width + column));
                }
            }
            int passedPages = (i + 1) * width >>> PAGE_BITS;
            if (passedPages > 0) {
                former[passedPages - 1] = null;
            }
        }
    }

    /** Visits all rows. The visitor must not add any. */
    public void forEachRow(IntConsumer visitor) {
        for (int row = 0; row < capacity * width; row += width) {
            if (get(row, 0) != 0) {
                visitor.accept(row);
            }
        }
    }

    /** Removes all rows and releases the pages. */
    public void clear() {
        foundRow = NOT_FOUND;
        pages = EMPTY;
        capacity = 0;
        count = 0;
    }

    /** @param column 0 is the key */
    public long get(int row, int column) {
        return cell(pages, row + column);
    }

    private static long cell(long[][] pages, int index) {
        long[] page = pages[index >>> PAGE_BITS];
        return page == null ? 0 : page[index & (PAGE_LENGTH - 1)];
    }

    public void set(int row, int column, long value) {
        int index = row + column;
        int page = index >>> PAGE_BITS;
        if (pages[page] == null) {
            pages[page] = new long[Math.min(PAGE_LENGTH, capacity * width - page * PAGE_LENGTH)];
        }
        pages[page][index & (PAGE_LENGTH - 1)] = value;
    }
}
