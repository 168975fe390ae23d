package io.epona.broker.message.queue;

import java.util.Arrays;

/**
 * The values of a {@link QueueEntryChunk}'s entries that most messages do not have. A column is null until an entry
 * needs it, and otherwise as long as the chunk's capacity.
 */
final class OptionalEntryColumns {
    private static final int OBJECT_BYTES = 24;
    private static final int ARRAY_HEADER_BYTES = 16;

    long[] expirationsMs;

    /** Due times; meaningful for delayed entries only. */
    long[] duesMs;

    /** See {@link MessageGroupKey}. */
    long[] groups;

    /** Moves the values of consecutive entries to another index. */
    void move(int from, int to, int count) {
        move(expirationsMs, from, to, count);
        move(duesMs, from, to, count);
        move(groups, from, to, count);
    }

    private static void move(long[] column, int from, int to, int count) {
        if (column != null) {
            System.arraycopy(column, from, column, to, count);
        }
    }

    /** Copies the values from an index on into columns of this capacity. */
    OptionalEntryColumns copy(int from, int capacity) {
        OptionalEntryColumns copy = new OptionalEntryColumns();
        copy.expirationsMs = copy(expirationsMs, from, capacity);
        copy.duesMs = copy(duesMs, from, capacity);
        copy.groups = copy(groups, from, capacity);
        return copy;
    }

    private static long[] copy(long[] column, int from, int capacity) {
        return column == null ? null : Arrays.copyOfRange(column, from, from + capacity);
    }

    int heapBytes() {
        return OBJECT_BYTES + heapBytes(expirationsMs) + heapBytes(duesMs) + heapBytes(groups);
    }

    private static int heapBytes(long[] column) {
        return column == null ? 0 : ARRAY_HEADER_BYTES + column.length * Long.BYTES;
    }
}
