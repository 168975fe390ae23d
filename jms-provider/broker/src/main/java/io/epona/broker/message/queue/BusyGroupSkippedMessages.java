package io.epona.broker.message.queue;

import io.epona.broker.message.collections.LongRowHashTable;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The ready messages of a lane that a cursor skipped because their groups were busy. Each group has a circular linked
 * list, ordered by message number.
 */
final class BusyGroupSkippedMessages {
    private static final int RINGS_WIDTH = 2;
    /** Column: the first node of a group's list in the high half, the most recently added in the low half. */
    private static final int ENDS = 1;
    /** Node 0 is unused, so that it can mean none. */
    private static final int NONE = 0;

    private static final int INITIAL_CAPACITY = 16;
    private static final int SHRINK_RATIO = 4;

    private static final int NODE_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private final DeliveryBudget budget;
    private final DeliveryBudget.Waiter queue;
    private final LongPredicate isReady;
    private final LongRowHashTable rings = new LongRowHashTable(RINGS_WIDTH);
    private long[] numbers = new long[INITIAL_CAPACITY];
    private int[] next = new int[INITIAL_CAPACITY];
    private int[] previous = new int[INITIAL_CAPACITY];
    private int usedTo = 1;
    private int firstFree = NONE;
    private int count;

    /** @param isReady tests by number whether a message is present and ready */
    BusyGroupSkippedMessages(DeliveryBudget budget, DeliveryBudget.Waiter queue, LongPredicate isReady) {
        this.budget = budget;
        this.queue = queue;
        this.isReady = isReady;
    }

    long heapBytes() {
        return (long) numbers.length * NODE_BYTES + (long) rings.capacity() * RINGS_WIDTH * Long.BYTES;
    }

    /** Whether another message finds a free node, or room in the {@link DeliveryBudget}. */
    boolean mayGrow() {
        return firstFree != NONE || usedTo < numbers.length || budget.admitsSkip(count, heapBytes(), queue);
    }

    private int first(int row) {
        return (int) (rings.get(row, ENDS) >>> Integer.SIZE);
    }

    private int latest(int row) {
        return (int) rings.get(row, ENDS);
    }

    private void setEnds(int row, int first, int latest) {
        rings.set(row, ENDS, (long) first << Integer.SIZE | latest);
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Visits all numbers in no particular order, and some that have been removed. */
    void forEach(LongConsumer visitor) {
        for (int node = 1; node < usedTo; node++) {
            visitor.accept(numbers[node]);
        }
    }

    /** The number of the group's first message that is still ready, or 0. */
    long first(long key) {
        for (int row = rings.find(key);
                row != LongRowHashTable.NOT_FOUND && first(row) != NONE;
                row = rings.find(key)) {
            long number = numbers[first(row)];
            if (isReady.test(number)) {
                return number;
            }
            // The message has been delivered or removed in the meantime.
            removeFirst(row);
        }
        return 0;
    }

    /** Adds a message unless it is present. */
    void add(long key, long number) {
        long before = heapBytes();
        insert(key, number);
        budget.addGroupBytes(heapBytes() - before);
    }

    private void insert(long key, long number) {
        int row = rings.find(key);
        if (row == LongRowHashTable.NOT_FOUND) {
            if (rings.isFull()) {
                rings.rebuild(0, each -> first(each) != NONE);
            }
            row = rings.add(key);
        }
        int first = first(row);
        if (first == NONE) {
            int only = allocateNode(number);
            next[only] = only;
            previous[only] = only;
            setEnds(row, only, only);
            return;
        }
        int before = findPredecessor(first, latest(row), number);
        if (numbers[before] != number) {
            int added = allocateNode(number);
            next[added] = next[before];
            previous[added] = before;
            previous[next[before]] = added;
            next[before] = added;
            setEnds(row, number < numbers[first] ? added : first, added);
        }
    }

    /**
     * The node that holds a number, or after which it belongs. Most numbers go at the end. Requeued ones tend to come
     * in sequence, so the search starts at the most recently added node.
     */
    private int findPredecessor(int first, int latest, long number) {
        int last = previous[first];
        if (number >= numbers[last] || number < numbers[first]) {
            return last;
        }
        int slot = latest;
        while (numbers[slot] > number) {
            slot = previous[slot];
        }
        while (numbers[next[slot]] <= number && next[slot] != first) {
            slot = next[slot];
        }
        return slot;
    }

    private int allocateNode(long number) {
        int taken = firstFree;
        if (taken != NONE) {
            firstFree = next[taken];
        } else {
            if (usedTo == numbers.length) {
                int capacity = usedTo + usedTo / 2;
                numbers = Arrays.copyOf(numbers, capacity);
                next = Arrays.copyOf(next, capacity);
                previous = Arrays.copyOf(previous, capacity);
            }
            taken = usedTo++;
        }
        numbers[taken] = number;
        count++;
        return taken;
    }

    /** Removes a delivered message if it is the first of its group. */
    void remove(long key, long number) {
        int row = rings.find(key);
        if (row != LongRowHashTable.NOT_FOUND && first(row) != NONE && numbers[first(row)] == number) {
            removeFirst(row);
        }
    }

    private void removeFirst(int row) {
        int removed = first(row);
        int second = next[removed];
        if (second == removed) {
            setEnds(row, NONE, NONE);
        } else {
            next[previous[removed]] = second;
            previous[second] = previous[removed];
            setEnds(row, second, latest(row) == removed ? second : latest(row));
        }
        next[removed] = firstFree;
        firstFree = removed;
        if (--count < numbers.length / SHRINK_RATIO && numbers.length > INITIAL_CAPACITY) {
            shrink();
        }
    }

    /** Copies the lists into smaller arrays. This changes all rows and nodes. */
    private void shrink() {
        long before = heapBytes();
        long[] formerNumbers = numbers;
        int[] formerNext = next;
        int capacity = Math.max(INITIAL_CAPACITY, 2 * count);
        numbers = new long[capacity];
        next = new int[capacity];
        previous = new int[capacity];
        usedTo = 1;
        firstFree = NONE;
        rings.rebuild(0, row -> first(row) != NONE && copyList(row, formerNumbers, formerNext));
        budget.addGroupBytes(heapBytes() - before);
    }

    /** Returns true, so that the row is kept. */
    private boolean copyList(int row, long[] formerNumbers, int[] formerNext) {
        int start = usedTo;
        int node = first(row);
        do {
            numbers[usedTo] = formerNumbers[node];
            next[usedTo] = usedTo + 1;
            previous[usedTo] = usedTo - 1;
            usedTo++;
            node = formerNext[node];
        } while (node != first(row));
        int last = usedTo - 1;
        next[last] = start;
        previous[start] = last;
        setEnds(row, start, last);
        return true;
    }
}
