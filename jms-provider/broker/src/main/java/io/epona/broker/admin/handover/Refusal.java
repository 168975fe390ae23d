package io.epona.broker.admin.handover;

import java.util.concurrent.TimeUnit;

/** Why a target has refused a batch. Each attempt costs both shards some records, so the source pauses before the next. */
record Refusal(String reason, long pauseEndNs) {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** A batch's record lists its messages. On a full disk, that takes from the reserve which acknowledgements need. */
    private static final long FULL_DISK_PAUSE_PER_MESSAGE_NS = TimeUnit.MILLISECONDS.toNanos(30);

    /** @param isDiskFull of the source */
    static Refusal of(String reason, int messageCount, boolean isDiskFull, long nowNs) {
        return new Refusal(reason, nowNs + PAUSE_NS + (isDiskFull ? messageCount * FULL_DISK_PAUSE_PER_MESSAGE_NS : 0));
    }

    boolean isRecent(long nowNs) {
        return nowNs - pauseEndNs < 0;
    }
}
