package io.epona.broker.storage.effect;

import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Messages of one queue that were requeued together, for {@link RequeueRecordEncoder}. Not thread-safe. */
public final class RequeuedMessages {
    private final LongArrayList numbers = new LongArrayList();
    private final IntArrayList histories = new IntArrayList();
    private final LongArrayList duesMs = new LongArrayList();

    public void clear() {
        numbers.clear();
        histories.clear();
        duesMs.clear();
    }

    /**
     * @param history see {@code DeliveryHistory}
     * @param dueMs when the message may be redelivered, 0 for immediately
     */
    public void add(long number, int history, long dueMs) {
        numbers.addLong(number);
        histories.addInt(history);
        duesMs.addLong(dueMs);
    }

    /** Returns 0 if there is no message. */
    public long highestNumber() {
        long highest = 0;
        for (int i = 0; i < size(); i++) {
            highest = Math.max(highest, number(i));
        }
        return highest;
    }

    int size() {
        return numbers.size();
    }

    long number(int i) {
        return numbers.getLong(i);
    }

    int history(int i) {
        return histories.getInt(i);
    }

    long dueMs(int i) {
        return duesMs.getLong(i);
    }
}
