package io.epona.jms.link;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff between rounds of connection attempts, with jitter so that clients do not reconnect all at once.
 */
final class ReconnectBackoff {
    private static final long FIRST_MS = 20;
    private static final long LAST_MS = 500;

    private final RandomGenerator random;
    private long nextMs = FIRST_MS;

    ReconnectBackoff(RandomGenerator random) {
        this.random = random;
    }

    /** Returns a random delay between half and all of the current step. */
    long nextDelayMs() {
        long stepMs = nextMs;
        nextMs = Math.min(LAST_MS, stepMs * 2);
        return stepMs / 2 + random.nextLong(stepMs / 2 + 1);
    }

    void reset() {
        nextMs = FIRST_MS;
    }
}
