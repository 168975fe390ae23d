package io.epona.broker.admin.metrics;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** The latest samples of one destination or of the whole broker, oldest first. Takes at most about 22 KiB. */
final class TrafficSeries {
    static final int CAPACITY = 360;

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private TrafficCounters former;
    private long formerNs;
    private int idleSamples;

    /**
     * One sampling interval.
     *
     * @param timeMs its end
     * @param received messages during the interval
     * @param acknowledged messages during the interval
     * @param messages the depth at its end
     */
    record Sample(long timeMs, long durationMs, long received, long acknowledged, long messages, FsyncInterval syncs) {}

    TrafficSeries(TrafficCounters start, long nowNs) {
        former = start;
        formerNs = nowNs;
    }

    void add(TrafficCounters counters, FsyncInterval syncs, long nowMs, long nowNs) {
        // Keeps the times ascending if the wall clock steps back.
        while (!samples.isEmpty() && samples.getLast().timeMs() >= nowMs) {
            samples.removeLast();
        }
        if (samples.size() == CAPACITY) {
            samples.removeFirst();
        }
        // The counters restart if a destination is deleted and recreated between two samples.
        long received = Math.max(0, counters.received() - former.received());
        long acknowledged = Math.max(0, counters.acknowledged() - former.acknowledged());
        long durationMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nowNs - formerNs));
        samples.add(new Sample(nowMs, durationMs, received, acknowledged, counters.messages(), syncs));
        idleSamples = counters.messages() == 0 && counters.equals(former) ? idleSamples + 1 : 0;
        former = counters;
        formerNs = nowNs;
    }

    /** Whether the series is full, and all its values are zero. */
    boolean isIdle() {
        return idleSamples >= CAPACITY;
    }

    Iterable<Sample> samples() {
        return samples;
    }
}
