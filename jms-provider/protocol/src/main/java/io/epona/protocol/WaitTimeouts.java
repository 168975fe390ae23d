package io.epona.protocol;

import io.epona.logging.AsyncLogger;

/**
 * Logs internal waits that reach their deadline and continue without an exception. Such a wait is otherwise visible
 * only as a delay. Not for waits whose expiry is a normal outcome, such as a poll or a backoff. Thread-safe; not public
 * API.
 */
public final class WaitTimeouts {
    private static final AsyncLogger LOG = AsyncLogger.of(WaitTimeouts.class);

    private WaitTimeouts() {}

    /**
     * Logs {@code wait timed out: for=consumerClose waitedMs=30000} at level WARN. Tests detect timeouts by that
     * prefix.
     *
     * @param what one word for the awaited event, optionally followed by key=value pairs
     */
    public static void warn(String what, long waitedMs) {
        LOG.warn("wait timed out: for={} waitedMs={}", what, waitedMs);
    }
}
