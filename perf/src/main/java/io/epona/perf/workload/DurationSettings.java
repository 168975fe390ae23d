package io.epona.perf.workload;

import java.util.Map;

/**
 * The phases and stop conditions of a measurement.
 *
 * @param warmupMs minimum duration of the unmeasured warm-up
 * @param maxWarmupMs the warm-up continues until the rate is steady, but no longer than this
 * @param durationMs duration of the measured interval
 * @param messageLimit total number of messages after which the producers stop early; 0: no limit
 * @param isBacklog whether consumers start only after the producers have finished
 * @param drainMs time without a delivery after which the measurement stops waiting for missing messages
 */
public record DurationSettings(
        long warmupMs, long maxWarmupMs, long durationMs, long messageLimit, boolean isBacklog, long drainMs) {
    private static final long DAY_MS = 86_400_000;

    /** Checks the ranges. */
    public DurationSettings {
        OptionRangeCheck.require("warmup", warmupMs, 0, DAY_MS);
        OptionRangeCheck.require("max-warmup", maxWarmupMs, warmupMs, DAY_MS);
        OptionRangeCheck.require("duration", durationMs, 1, 30 * DAY_MS);
        OptionRangeCheck.require("messages", messageLimit, 0, Long.MAX_VALUE);
        OptionRangeCheck.require("drain-timeout", drainMs, 1, DAY_MS);
    }

    /** For a warm-up of fixed length. */
    public DurationSettings(long warmupMs, long durationMs, long messageLimit, boolean isBacklog, long drainMs) {
        this(warmupMs, warmupMs, durationMs, messageLimit, isBacklog, drainMs);
    }

    void describeTo(Map<String, Object> map) {
        map.put("warmupMs", warmupMs);
        map.put("maxWarmupMs", maxWarmupMs);
        map.put("durationMs", durationMs);
        map.put("messages", messageLimit);
        map.put("backlog", isBacklog);
        map.put("drainTimeoutMs", drainMs);
    }
}
