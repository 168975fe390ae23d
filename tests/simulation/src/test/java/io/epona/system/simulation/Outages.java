package io.epona.system.simulation;

import java.util.ArrayList;
import java.util.List;

/** The times at which a fault of a broker may delay even a client whose own machine and link are sound. */
final class Outages {
    /** Covers the clients' backoff, the grace period for their resume, and a supervisor's next attempt. */
    private static final long RECOVERY_MS = 15_000;

    private final List<Outage> outages = new ArrayList<>();

    private record Outage(long fromMs, long toMs) {}

    void add(long nowMs, long durationMs) {
        outages.add(new Outage(nowMs, nowMs + durationMs + RECOVERY_MS));
    }

    boolean overlap(long fromMs, long toMs) {
        return outages.stream().anyMatch(outage -> outage.fromMs() <= toMs && fromMs <= outage.toMs());
    }
}
