package io.epona.broker.message.match;

import io.epona.broker.message.selector.MessageKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The numbers of queued messages by their keys. The index <em>covers</em> the numbers above {@link #from} up to
 * {@link #to}: it has the keys of all such messages, and of some that have been removed. It grows at both ends, and
 * gives up its oldest messages if the budget has no room for new ones.
 */
public final class MessageKeyIndex {
    /** An index may always have one block of this capacity. Half of it holds the keys of any message. */
    private static final int MIN_CAPACITY = 32;

    private static final int MAX_CAPACITY = 4096;
    private static final int MAX_SEARCHES_PER_SKIP = 256;

    private final KeyIndexBudget budget;
    private final LongUnaryOperator unlessRemoved;
    /** Ordered by number. */
    private final List<Block> blocks = new ArrayList<>(1);

    private long from;
    private long to;
    private long heapBytes;
    private long keyCount;
    private int nextPurged;

    /** The keys of the messages after those of the previous block. */
    private static final class Block {
        private final KeyTable table = new KeyTable(MIN_CAPACITY);
        private long lastNumber;

        boolean hasRoomFor(MessageKeys keys) {
            return table.size() + keys.count() <= table.capacity();
        }
    }

    /**
     * @param start the number at which the index begins, covering nothing
     * @param mayExist false for the number of a removed message
     */
    public MessageKeyIndex(KeyIndexBudget budget, long start, LongPredicate mayExist) {
        this.budget = budget;
        this.from = start;
        this.to = start;
        this.unlessRemoved = number -> mayExist.test(number) ? number : KeyTable.REMOVED;
    }

    public long from() {
        return from;
    }

    public long to() {
        return to;
    }

    public long keyCount() {
        return keyCount;
    }

    /** Covers nothing any more, and returns its heap to the budget. */
    public void clear() {
        blocks.forEach(block -> count(block, -1));
        blocks.clear();
        from = to;
    }

    /** Extends the covered range to a number. The messages in between have no keys, or are removed. */
    public void extendTo(long number) {
        from = Math.min(from, number);
        to = Math.max(to, number);
    }

    /** Adds the next message after {@link #to}. */
    public void append(long number, MessageKeys keys) {
        assert number > to;
        if (keys.count() > 0) {
            if (blocks.isEmpty() || !last().hasRoomFor(keys)) {
                makeRoomAtEnd();
            }
            add(last(), number, keys);
        }
        to = number;
    }

    private Block last() {
        return blocks.getLast();
    }

    private void makeRoomAtEnd() {
        if (!blocks.isEmpty()) {
            purge(last());
            if (last().table.size() <= last().table.capacity() / 2) {
                return;
            }
        }
        while (!blocks.isEmpty() && !mayGrow()) {
            from = remove(0).lastNumber;
        }
        grow(blocks.size() - 1, blocks.size());
    }

    public boolean mayGrow() {
        return budget.admitsGrowth(heapBytes);
    }

    /** Adds the last message at or before {@link #from}. The caller has checked {@link #mayGrow}. */
    public void prepend(long number, MessageKeys keys) {
        assert number <= from;
        if (keys.count() > 0) {
            if (blocks.isEmpty() || !blocks.getFirst().hasRoomFor(keys)) {
                grow(0, 0);
            }
            add(blocks.getFirst(), number, keys);
        }
        from = number - 1;
    }

    /** Doubles the block at one end or, if that is impossible, inserts a new one there. */
    private void grow(int end, int insertAt) {
        if (blocks.isEmpty() || blocks.get(end).table.capacity() >= MAX_CAPACITY) {
            blocks.add(insertAt, new Block());
            count(blocks.get(insertAt), 1);
        } else {
            resize(blocks.get(end), 2 * blocks.get(end).table.capacity());
        }
    }

    private void add(Block block, long number, MessageKeys keys) {
        for (int i = 0; i < keys.count(); i++) {
            block.table.add(keys.get(i), number);
        }
        keyCount += keys.count();
        block.lastNumber = Math.max(block.lastNumber, number);
    }

    /** Whether the number after this one is covered, as {@link #skip} requires. */
    public boolean coversNext(long number) {
        return from <= number && number < to;
    }

    /**
     * Returns a number up to which no message after the given one has any of the keys. It stops early in a very large
     * index.
     */
    public long skip(long after, int[] keys) {
        assert coversNext(after);
        int searchCount = 0;
        for (int at = firstBlockBeyond(after); at < blocks.size(); at++) {
            KeyTable table = blocks.get(at).table;
            long next = Long.MAX_VALUE;
            for (int key : keys) {
                int pair = table.ceiling(key, after + 1);
                next = table.hasKeyAt(pair, key) ? Math.min(next, table.valueAt(pair)) : next;
            }
            searchCount += keys.length;
            if (next != Long.MAX_VALUE || searchCount >= MAX_SEARCHES_PER_SKIP) {
                return Math.min(next - 1, blocks.get(at).lastNumber);
            }
        }
        return to;
    }

    private int firstBlockBeyond(long number) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).lastNumber <= number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Drops the removed messages of the next block in turn, and merges sparse blocks. The last block is purged when it
     * is full.
     */
    public void purgeNextBlock() {
        if (blocks.size() < 2) {
            return;
        }
        nextPurged = nextPurged < blocks.size() - 1 ? nextPurged : 0;
        Block block = blocks.get(nextPurged);
        purge(block);
        if (nextPurged > 0
                && block.table.size() + blocks.get(nextPurged - 1).table.size() <= MAX_CAPACITY) {
            count(block, -1);
            block.table.addAll(remove(--nextPurged).table);
            count(block, 1);
        }
        if (block.table.size() == 0) {
            remove(nextPurged);
        } else {
            resize(block, Math.max(MIN_CAPACITY, Integer.highestOneBit(2 * block.table.size() - 1)));
            nextPurged++;
        }
    }

    private void purge(Block block) {
        count(block, -1);
        block.table.replaceValues(unlessRemoved);
        count(block, 1);
    }

    private void resize(Block block, int capacity) {
        if (capacity != block.table.capacity()) {
            count(block, -1);
            block.table.resize(capacity);
            count(block, 1);
        }
    }

    private Block remove(int at) {
        count(blocks.get(at), -1);
        return blocks.remove(at);
    }

    /** Adds a block to the totals, or subtracts it. */
    private void count(Block block, int sign) {
        keyCount += (long) sign * block.table.size();
        heapBytes += sign * block.table.heapBytes();
        budget.add(sign * block.table.heapBytes());
    }
}
