package io.epona.broker.site.link;

import java.util.concurrent.TimeUnit;

/**
 * Limits the responses to one request. The standby acknowledges only with its next request, and counts as unreachable
 * without one. Socket buffers hide a slow link from the sender, so the limit follows the time between requests.
 * Confined to one thread.
 */
final class RoundBudget {
    private static final long MIN_LENGTH = 128 * 1024;
    private static final long MAX_LENGTH = 32 << 20;
    private static final long MAX_SENDING_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TARGET_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_GROWTH = 4;

    private long limit = MIN_LENGTH;
    private long sentLength;
    private long startNs;

    void onRequest(long nowNs) {
        long intervalNs = Math.max(1, nowNs - startNs);
        if (sentLength >= limit || intervalNs > TARGET_INTERVAL_NS) {
            long fitting = Math.min(sentLength * TARGET_INTERVAL_NS / intervalNs, MAX_GROWTH * limit);
            limit = Math.max(MIN_LENGTH, Math.min(MAX_LENGTH, fitting));
        }
        sentLength = 0;
        startNs = nowNs;
    }

    /** Counts a chunk, and returns whether another may follow. */
    boolean spend(int length, long nowNs) {
        sentLength += length;
        return sentLength < limit && nowNs - startNs < MAX_SENDING_NS;
    }
}
