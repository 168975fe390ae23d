package io.epona.broker.storage.archive;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Due times by message number, in sorted blocks: one request may reschedule millions, and no step may rehash them all.
 */
final class RescheduledDueTimes {
    private static final int BLOCK_CAPACITY = 512;

    /** Keyed by the lowest number that a block may hold. */
    private final TreeMap<Long, DueTimeBlock> blocks = new TreeMap<>();

    /** Due times sorted by message number. */
    static final class DueTimeBlock {
        private long[] numbers = new long[1];
        private long[] duesMs = new long[1];
        private int size;

        /** The position of the last record about this block; 0 if that is a checkpoint. */
        private long position;

        long firstNumber() {
            return numbers[0];
        }

        long lastNumber() {
            return numbers[size - 1];
        }

        long[] numbers() {
            return Arrays.copyOf(numbers, size);
        }

        long[] duesMs() {
            return Arrays.copyOf(duesMs, size);
        }

        private int indexOf(long number) {
            return Arrays.binarySearch(numbers, 0, size, number);
        }

        private void insert(int index, long number, long dueMs) {
            if (size == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * size);
                duesMs = Arrays.copyOf(duesMs, 2 * size);
            }
            System.arraycopy(numbers, index, numbers, index + 1, size - index);
            System.arraycopy(duesMs, index, duesMs, index + 1, size - index);
            numbers[index] = number;
            duesMs[index] = dueMs;
            size++;
        }

        private DueTimeBlock splitAt(int index) {
            DueTimeBlock upper = new DueTimeBlock();
            upper.numbers = Arrays.copyOfRange(numbers, index, size);
            upper.duesMs = Arrays.copyOfRange(duesMs, index, size);
            upper.size = size - index;
            upper.position = position;
            size = index;
            return upper;
        }
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    long get(long number, long missing) {
        Map.Entry<Long, DueTimeBlock> entry = blocks.isEmpty() ? null : blocks.floorEntry(number);
        int index = entry == null ? -1 : entry.getValue().indexOf(number);
        return index < 0 ? missing : entry.getValue().duesMs[index];
    }

    /** @param position the position of the record that says so, or a later one; 0 for a checkpoint */
    void put(long number, long dueMs, long position) {
        if (blocks.floorKey(number) == null) {
            blocks.put(0L, new DueTimeBlock());
        }
        DueTimeBlock block = blocks.floorEntry(number).getValue();
        block.position = Math.max(block.position, position);
        int index = block.indexOf(number);
        if (index >= 0) {
            block.duesMs[index] = dueMs;
            return;
        }
        int insertionIndex = -index - 1;
        block.insert(insertionIndex, number, dueMs);
        if (block.size == BLOCK_CAPACITY) {
            // Numbers mostly ascend, so split at the insertion point to leave full blocks.
            DueTimeBlock upper = block.splitAt(Math.max(insertionIndex, BLOCK_CAPACITY / 2));
            blocks.put(upper.numbers[0], upper);
        }
    }

    /** Called after recovery, with a position after all records that the checkpoint summarized. */
    void open(long position) {
        blocks.values().forEach(block -> block.position = block.position == 0 ? position : block.position);
    }

    /** Drops the blocks that have no higher number, and were last changed before a position. */
    void forgetUpTo(long number, long position) {
        blocks.headMap(number, true)
                .values()
                .removeIf(block -> block.lastNumber() <= number && block.position < position);
    }

    Collection<DueTimeBlock> blocks() {
        return blocks.values();
    }

    /** The blocks that may have numbers in this inclusive range. */
    Collection<DueTimeBlock> blocks(long first, long last) {
        Long start = blocks.floorKey(first);
        return blocks.subMap(start == null ? first : start, true, last, true).values();
    }
}
