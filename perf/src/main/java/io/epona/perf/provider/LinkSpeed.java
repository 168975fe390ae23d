package io.epona.perf.provider;

/**
 * The speed of a simulated link, in each direction.
 *
 * @param bytesPerS the rate limit; 0: none
 * @param bufferSize the receive buffer of the proxy's sockets, if there is a rate limit. A small
 *     one leaves the queueing to the sender, but wakes the proxy more often
 */
public record LinkSpeed(long bytesPerS, int bufferSize) {
    static final LinkSpeed UNLIMITED = new LinkSpeed(0, 64 * 1024);

    private static final int CHUNKS_PER_BUFFER = 4;

    boolean isLimited() {
        return bytesPerS > 0;
    }

    /** The most that the proxy forwards at once. */
    int chunkSize() {
        return isLimited() ? bufferSize / CHUNKS_PER_BUFFER : bufferSize;
    }

    long transmissionNs(int length) {
        return isLimited() ? length * 1_000_000_000L / bytesPerS : 0;
    }
}
