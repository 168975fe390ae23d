package io.epona.perf.load;

import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkProgressListener.Tick;
import java.util.concurrent.TimeUnit;

/**
 * Samples the counters of a measurement: once per second for the watcher, and at both ends of the measured interval.
 */
final class ThroughputMeter {
    static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);

    private final BenchmarkClients clients;
    private final LatencyRecorder latencies;
    private final InFlightLimiter limiter;
    private final BenchmarkProgressListener listener;
    private final long startNs;
    private Reading last;

    /** The counters at one moment. */
    record Reading(long atNs, long confirmed, long received) {
        double seconds(Reading earlier) {
            return Math.max(1, atNs - earlier.atNs) / 1e9;
        }

        double sentPerS(Reading earlier) {
            return (confirmed - earlier.confirmed) / seconds(earlier);
        }

        double receivedPerS(Reading earlier) {
            return (received - earlier.received) / seconds(earlier);
        }
    }

    ThroughputMeter(
            BenchmarkClients clients,
            LatencyRecorder latencies,
            InFlightLimiter limiter,
            BenchmarkProgressListener listener,
            long startNs) {
        this.clients = clients;
        this.latencies = latencies;
        this.limiter = limiter;
        this.listener = listener;
        this.startNs = startNs;
        last = read();
    }

    Reading read() {
        return new Reading(System.nanoTime(), clients.confirmedCount(), clients.receivedCount());
    }

    /** When the next tick is due. */
    long nextTickNs() {
        return last.atNs() + TICK_NS;
    }

    /** Reports the progress since the last tick to the watcher, and returns it. */
    Tick tick(Stage stage) {
        Reading now = read();
        Tick tick = new Tick(
                stage,
                TimeUnit.NANOSECONDS.toMillis(now.atNs() - startNs),
                now.sentPerS(last),
                now.receivedPerS(last),
                limiter.inFlight(),
                latencies.takeSends(stage),
                latencies.takeDeliveries(stage));
        listener.onTick(tick);
        last = now;
        return tick;
    }
}
