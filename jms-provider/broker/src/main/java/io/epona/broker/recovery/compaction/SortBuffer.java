package io.epona.broker.recovery.compaction;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds records on the heap, and releases those with the same key together, in the order in which they were added. A
 * key's records are released once they are worth a read of their own, or if they are the oldest in a full buffer.
 */
final class SortBuffer {
    /** A cloud volume reads up to this much in one operation. */
    static final int RUN_LENGTH = 256 * 1024;

    private static final int MAX_CAPACITY = 16 * 1024 * 1024;
    private static final int HEAP_BUDGET_DIVISOR = 32;

    /** The heap sizes of a record without its body, and of a run without its records. */
    private static final int RECORD_BYTES = 64;

    private static final int RUN_BYTES = 192;

    private final int capacity;
    private final Map<Long, Run> runs = new LinkedHashMap<>();
    private ArrayDeque<HeldRecord> released = new ArrayDeque<>();
    private long heldBytes;

    record HeldRecord(long position, int recordLength, int type, byte[] body) {}

    private static final class Run {
        private final ArrayDeque<HeldRecord> records = new ArrayDeque<>();
        private int bytes;
    }

    /** @param capacity the heap that it may take, besides one released run */
    SortBuffer(int capacity) {
        this.capacity = capacity;
    }

    static int capacityFor(long heapBudget) {
        return (int) Math.min(MAX_CAPACITY, heapBudget / HEAP_BUDGET_DIVISOR);
    }

    /** Adds a record, after {@link #peek} has returned null. */
    void add(long key, HeldRecord record) {
        assert released.isEmpty() && heldBytes <= capacity;
        Run run = runs.computeIfAbsent(key, _ -> new Run());
        int bytes = record.body().length + RECORD_BYTES + (run.records.isEmpty() ? RUN_BYTES : 0);
        run.records.add(record);
        run.bytes += bytes;
        heldBytes += bytes;
        if (run.bytes >= RUN_LENGTH) {
            release(key);
        }
    }

    /**
     * The next released record, or null.
     *
     * @param isDraining whether to release all, because no more will be added
     */
    HeldRecord peek(boolean isDraining) {
        if (released.isEmpty() && heldBytes > (isDraining ? 0 : capacity)) {
            release(runs.keySet().iterator().next());
        }
        return released.peek();
    }

    /** Removes the record that {@link #peek} has returned. */
    void remove() {
        released.remove();
    }

    private void release(long key) {
        Run run = runs.remove(key);
        heldBytes -= run.bytes;
        released = run.records;
    }
}
