package io.epona.jms.receive;

import java.util.Arrays;

/** Ranges of delivery ids, both ends included, in the order in which they were added. Guarded by the session's lock. */
final class DeliveryIdRanges {
    private static final int INITIAL_CAPACITY = 8;

    /** The bounds of all ranges except the last; null in the common case of at most one range. */
    private long[] former;

    /** The last range. */
    private long from;

    private long to;
    private int count;

    /**
     * Adds an id, extending the last range if possible.
     *
     * @param spansGap whether the range may also cover the ids in between
     */
    void add(long id, boolean spansGap) {
        if (count > 0) {
            if (id == to + 1 || spansGap && id > to) {
                to = id;
                return;
            }
            keepLast();
        }
        from = id;
        to = id;
        count++;
    }

    private void keepLast() {
        if (former == null) {
            former = new long[INITIAL_CAPACITY];
        } else if (2 * count > former.length) {
            former = Arrays.copyOf(former, 2 * former.length);
        }
        former[2 * count - 2] = from;
        former[2 * count - 1] = to;
    }

    int count() {
        return count;
    }

    boolean isEmpty() {
        return count == 0;
    }

    long from(int index) {
        return index == count - 1 ? from : former[2 * index];
    }

    long to(int index) {
        return index == count - 1 ? to : former[2 * index + 1];
    }

    void clear() {
        count = 0;
        former = null;
    }
}
