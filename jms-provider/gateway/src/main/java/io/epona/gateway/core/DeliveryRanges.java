package io.epona.gateway.core;

import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Delivery ids of one consumer, in which consecutive ones form a range. */
final class DeliveryRanges {
    private final LongArrayList bounds = new LongArrayList();

    void add(long from, long to) {
        int last = bounds.size() - 1;
        if (last > 0 && bounds.getLong(last) + 1 == from) {
            bounds.setLong(last, to);
        } else {
            bounds.addLong(from);
            bounds.addLong(to);
        }
    }

    int count() {
        return bounds.size() / 2;
    }

    long from(int index) {
        return bounds.getLong(2 * index);
    }

    long to(int index) {
        return bounds.getLong(2 * index + 1);
    }

    void clear() {
        bounds.clear();
    }
}
