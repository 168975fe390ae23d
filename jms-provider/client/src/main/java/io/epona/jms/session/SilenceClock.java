package io.epona.jms.session;

/**
 * Measures how long a broker has been silent although a response is due. All sessions of a link share it. Any thread.
 */
public interface SilenceClock {
    /** Starts the clock unless it is running, and returns its time. To be called only while a response is due. */
    long unresponsiveNs();

    /**
     * Stops the clock, which a caller may have started after its response was read from the socket, but before it was
     * handled.
     */
    void onResponse();
}
