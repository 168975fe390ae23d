package io.epona.broker.admin.handover;

import java.util.concurrent.TimeUnit;

/** Why and when a target has refused a batch. Each attempt costs both shards some records, so the source pauses before the next. */
record Refusal(String reason, long atNs) {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    boolean isRecent(long nowNs) {
        return nowNs - atNs < PAUSE_NS;
    }
}
