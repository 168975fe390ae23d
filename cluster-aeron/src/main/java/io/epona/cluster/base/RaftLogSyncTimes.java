package io.epona.cluster.base;

import io.epona.journal.timing.DurationHistogram;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** The durations of the writes to a node's Raft log, each with its fsync. Thread-safe. */
public final class RaftLogSyncTimes {
    private static final int RECENT_COUNT = 31;

    private final DurationHistogram all = new DurationHistogram();
    private final long[] recentNs = new long[RECENT_COUNT];
    private long count;

    public synchronized void add(long spentNs) {
        all.add(spentNs);
        recentNs[(int) (count++ % RECENT_COUNT)] = spentNs;
    }

    public DurationHistogram histogram() {
        return all;
    }

    /** The median of the last writes, which one outlier does not move; 0 before the first. */
    public synchronized long medianMicros() {
        long[] sorted = Arrays.copyOf(recentNs, (int) Math.min(count, RECENT_COUNT));
        Arrays.sort(sorted);
        return count == 0 ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMicros(sorted[sorted.length / 2]));
    }
}
