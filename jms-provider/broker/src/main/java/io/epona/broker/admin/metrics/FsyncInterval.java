package io.epona.broker.admin.metrics;

import io.epona.journal.timing.DurationHistogram;
import java.util.stream.LongStream;

/**
 * The journal's fsyncs during one sampling interval.
 *
 * @param p99Ns the upper bound of the histogram bucket that holds the 99th percentile; 0 without fsyncs
 */
record FsyncInterval(long count, long sumNs, long p99Ns) {
    static final FsyncInterval NONE = new FsyncInterval(0, 0, 0);

    private static final int PERCENT = 100;

    /** Turns a cumulative histogram into consecutive intervals. */
    static final class Reader {
        private final DurationHistogram histogram;
        private final long[] formerCounts;
        private long formerSumNs;

        Reader(DurationHistogram histogram) {
            this.histogram = histogram;
            formerCounts = new long[histogram.size()];
            next();
        }

        /** Returns the fsyncs since the previous call. */
        FsyncInterval next() {
            long[] counts = new long[formerCounts.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = histogram.count(i) - formerCounts[i];
                formerCounts[i] += counts[i];
            }
            long sumNs = histogram.sumNs() - formerSumNs;
            formerSumNs += sumNs;
            long count = LongStream.of(counts).sum();
            if (count == 0) {
                return NONE;
            }
            int bucket = counts.length - 1;
            for (long slower = counts[bucket]; slower <= count / PERCENT; slower += counts[bucket]) {
                bucket--;
            }
            // The overflow bucket has no bound of its own.
            return new FsyncInterval(count, sumNs, histogram.boundNs(Math.min(bucket, counts.length - 2)));
        }
    }
}
