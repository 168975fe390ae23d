package io.epona.jms.session;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long a broker has been silent although a response is due. All sessions of a link share it. Any thread.
 */
public interface SilenceClock {
    /** How often a call that waits for the broker calls {@link #probe}. */
    long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Asks a silent broker for a heartbeat, and drops the socket after several vain requests. Does not block. */
    void probe();

    /** Starts the clock unless it is running, and returns its time. To be called only while a response is due. */
    long unresponsiveNs();

    /**
     * Stops the clock, which a caller may have started after its response was read from the socket, but before it was
     * handled.
     */
    void onResponse();
}
