package io.epona.broker.store;

import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Messages of one queue that were requeued together, for {@link RequeueRecordEncoder}. Not thread-safe. */
public final class RequeuedMessages {
    /** Larger lists are trimmed after use, because a very large transaction is rolled back only occasionally. */
    private static final int KEPT_CAPACITY = 64 * 1024;

    private final LongArrayList numbers = new LongArrayList();
    private final IntArrayList deliveryCounts = new IntArrayList();
    private final LongArrayList duesMs = new LongArrayList();

    public void clear() {
        boolean isLarge = numbers.size() > KEPT_CAPACITY;
        numbers.clear();
        deliveryCounts.clear();
        duesMs.clear();
        if (isLarge) {
            numbers.trimToSize();
            deliveryCounts.trimToSize();
            duesMs.trimToSize();
        }
    }

    /** @param dueMs when the message may be redelivered, 0 for immediately */
    public void add(long number, int deliveryCount, long dueMs) {
        numbers.addLong(number);
        deliveryCounts.addInt(deliveryCount);
        duesMs.addLong(dueMs);
    }

    int size() {
        return numbers.size();
    }

    long number(int i) {
        return numbers.getLong(i);
    }

    int deliveryCount(int i) {
        return deliveryCounts.getInt(i);
    }

    long dueMs(int i) {
        return duesMs.getLong(i);
    }
}
