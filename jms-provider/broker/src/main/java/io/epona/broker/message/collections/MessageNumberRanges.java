package io.epona.broker.message.collections;

import java.util.Arrays;

/**
 * The numbers of the messages that a cursor has to examine again, in bounded memory. Up to {@link #MAX_RANGES} ranges
 * the set is exact. Beyond that the nearest range is widened, so the cursor also examines messages in between.
 */
public final class MessageNumberRanges {
    static final int MAX_RANGES = 1024;

    private static final int INITIAL_RANGES = 4;
    private static final long[] EMPTY = {};

    /** The inclusive start and end of each range. The ranges descend, so that the lowest is removed from the end. */
    private long[] bounds = EMPTY;

    private int count;

    public boolean isEmpty() {
        return count == 0;
    }

    /** The lowest number. The set must not be empty. */
    public long first() {
        return start(count - 1);
    }

    /** The end of the range that starts with {@link #first}. */
    public long firstEnd() {
        return end(count - 1);
    }

    private long start(int range) {
        return bounds[2 * range];
    }

    private long end(int range) {
        return bounds[2 * range + 1];
    }

    public void add(long number) {
        int below = rangeAtOrBelow(number);
        long gapBelow = below < count ? number - end(below) : Long.MAX_VALUE;
        long gapAbove = below > 0 ? start(below - 1) - number : Long.MAX_VALUE;
        if (Math.min(gapBelow, gapAbove) > 1 && count < MAX_RANGES) {
            insert(below, number);
        } else if (gapAbove < gapBelow) {
            bounds[2 * (below - 1)] = number;
        } else if (gapBelow > 0) {
            bounds[2 * below + 1] = number;
        }
    }

    /** Adds the numbers of another set, and perhaps some in between. */
    public void addAll(MessageNumberRanges other) {
        for (int range = 0; range < other.count; range++) {
            add(other.start(range), other.end(range));
        }
    }

    private void add(long start, long end) {
        add(start);
        int range = rangeAtOrBelow(start);
        // The ranges that it reaches merge with it.
        int top = rangeAtOrBelow(end);
        bounds[2 * top + 1] = Math.max(end, end(top));
        bounds[2 * top] = start(range);
        System.arraycopy(bounds, 2 * (range + 1), bounds, 2 * (top + 1), 2 * (count - range - 1));
        count -= range - top;
    }

    public long heapBytes() {
        return (long) Long.BYTES * bounds.length;
    }

    /** The highest range that starts at or below a number, or the count if there is none. */
    private int rangeAtOrBelow(long number) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (start(middle) > number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void insert(int range, long number) {
        if (2 * count == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * Math.max(INITIAL_RANGES, 2 * count));
        }
        System.arraycopy(bounds, 2 * range, bounds, 2 * (range + 1), 2 * (count++ - range));
        bounds[2 * range] = number;
        bounds[2 * range + 1] = number;
    }

    /** Removes all numbers that are greater than this one. */
    public void removeAfter(long number) {
        int kept = rangeAtOrBelow(number);
        count -= kept;
        System.arraycopy(bounds, 2 * kept, bounds, 0, 2 * count);
        if (count > 0) {
            bounds[1] = Math.min(number, end(0));
        }
    }

    /** Removes all numbers up to and including this one. */
    public void removeThrough(long number) {
        while (count > 0 && firstEnd() <= number) {
            count--;
        }
        if (count > 0 && first() <= number) {
            bounds[2 * (count - 1)] = number + 1;
        } else if (count == 0 && bounds.length > 2 * INITIAL_RANGES) {
            bounds = EMPTY;
        }
    }
}
