package io.epona.broker.admin.handover;

import java.util.concurrent.TimeUnit;

/**
 * Why a target has refused a transfer. Each attempt costs both shards some records, so the source pauses before the
 * next.
 */
record Refusal(String reason, long pauseEndNs) {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The extra pause for each message of a refused transfer while the source's disk is full. Each attempt journals the
     * list of messages, which uses up the reserve that acknowledgements need.
     */
    private static final long FULL_DISK_PAUSE_PER_MESSAGE_NS = TimeUnit.MILLISECONDS.toNanos(30);

    /** @param isDiskFull whether the source's disk is full */
    static Refusal of(String reason, int messageCount, boolean isDiskFull, long nowNs) {
        return new Refusal(reason, nowNs + PAUSE_NS + (isDiskFull ? messageCount * FULL_DISK_PAUSE_PER_MESSAGE_NS : 0));
    }

    boolean isRecent(long nowNs) {
        return nowNs - pauseEndNs < 0;
    }
}
