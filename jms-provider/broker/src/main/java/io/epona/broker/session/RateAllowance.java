package io.epona.broker.session;

/**
 * The time that is added to an acknowledgement timeout, because {@code deliveryRate} has held up a batch. It is the
 * throttled time until the batch last grew, and at most one more round of the queue's consumers. So a hung consumer
 * still times out, although its competitors keep the queue throttled. Event loop only.
 */
final class RateAllowance {
    private long largestBatch;
    private long allowedUntilGrowthMs;
    private long throttledSinceGrowthMs;
    /** A competitor that closes shortens the next round, but not the wait that has already passed. */
    private long longestRoundMs;

    /**
     * Takes a sample.
     *
     * @param roundMs how long the rate needs to serve each consumer once; 0 if nothing was throttled in the interval
     * @param batchSize the number of unsettled messages
     */
    void advance(long intervalMs, long roundMs, long batchSize) {
        if (roundMs == 0) {
            return;
        }
        longestRoundMs = Math.max(longestRoundMs, roundMs);
        throttledSinceGrowthMs += intervalMs;
        if (batchSize > largestBatch) {
            largestBatch = batchSize;
            allowedUntilGrowthMs += throttledSinceGrowthMs;
            throttledSinceGrowthMs = 0;
        }
    }

    long extend(long timeoutMs) {
        return timeoutMs + allowedUntilGrowthMs + Math.min(throttledSinceGrowthMs, longestRoundMs);
    }
}
