package io.epona.journal.timing;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** A latency histogram with fixed buckets. One thread at a time records; any thread reads. */
public final class DurationHistogram {
    private static final long[] BOUNDS_NS = new long[] {
        50,
        100,
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        10_000_000
    };

    static {
        for (int i = 0; i < BOUNDS_NS.length; i++) {
            BOUNDS_NS[i] = TimeUnit.MICROSECONDS.toNanos(BOUNDS_NS[i]);
        }
    }

    /** One count per bucket, one for the overflow bucket, and the sum of all durations. */
    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NS.length + 2);

    /** Records a duration. */
    public void add(long spentNs) {
        add(spentNs, 1);
    }

    /** Records a duration {@code count} times. */
    public void add(long spentNs, long count) {
        int at = 0;
        while (at < BOUNDS_NS.length && spentNs > BOUNDS_NS[at]) {
            at++;
        }
        // With a single writer no update is lost, and readers need not see it immediately.
        counts.lazySet(at, counts.getPlain(at) + count);
        int sum = BOUNDS_NS.length + 1;
        counts.lazySet(sum, counts.getPlain(sum) + count * Math.max(0, spentNs));
    }

    /** The number of buckets, including the final overflow bucket. */
    public int size() {
        return BOUNDS_NS.length + 1;
    }

    /** The inclusive upper bound of a bucket; {@link Long#MAX_VALUE} for the last one. */
    public long boundNs(int index) {
        return index == BOUNDS_NS.length ? Long.MAX_VALUE : BOUNDS_NS[index];
    }

    /** The count of a bucket, not cumulative. */
    public long count(int index) {
        return counts.get(index);
    }

    /** The sum of all recorded durations. */
    public long sumNs() {
        return counts.get(BOUNDS_NS.length + 1);
    }
}
