package io.epona.perf.load;

import org.HdrHistogram.Histogram;

/** Receives the progress of a measurement. Called on the measurement's thread, and must not block. */
@FunctionalInterface
public interface BenchmarkProgressListener {
    /** Called about once per second. */
    void onTick(Tick tick);

    /** The phase of a measurement. */
    enum Stage {
        WARM_UP,
        MEASURING,
        DRAINING
    }

    /**
     * Progress since the last tick.
     *
     * @param stage the current phase
     * @param elapsedMs milliseconds since the first message
     * @param sentPerS messages confirmed per second
     * @param receivedPerS messages received per second
     * @param inFlight messages confirmed but not yet received
     * @param sends send latencies in nanoseconds; valid only during the call
     * @param deliveries end-to-end latencies in nanoseconds; valid only during the call
     */
    record Tick(
            Stage stage,
            long elapsedMs,
            double sentPerS,
            double receivedPerS,
            long inFlight,
            Histogram sends,
            Histogram deliveries) {}

    /**
     * Called between the steps of a tick, which takes some milliseconds in all. A measured thread that was woken on
     * this CPU would wait for its end, and one such wait in each second would decide the p99.9.
     */
    static void giveWay() {
        Thread.yield();
    }
}
