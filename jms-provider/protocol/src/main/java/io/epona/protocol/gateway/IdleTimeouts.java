package io.epona.protocol.gateway;

/**
 * When a gateway gives up on a client.
 *
 * @param silenceMs how long the client may send nothing; 0 for any time, or {@link #BY_HEARTBEATS}
 * @param keepAliveMs how long its host may not respond to TCP
 */
public record IdleTimeouts(long silenceMs, long keepAliveMs) {
    /** Only a client that uses heartbeats has a timeout, which its protocol determines. */
    public static final long BY_HEARTBEATS = -1;

    /** Operating systems count the time to the first probe, and between the probes, in seconds. */
    public static final long MIN_KEEP_ALIVE_MS = 4_000;

    /** The limit of both timeouts. */
    public static final long MAX_MS = 43_200_000;

    /** The defaults. */
    public static final IdleTimeouts DEFAULT = new IdleTimeouts(BY_HEARTBEATS, 60_000);
}
