package io.epona.protocol.loop;

/**
 * The state that an unexpected exception makes unusable: that of one connection on all its shards. The exception may
 * have left a change half applied, so the connection reads and writes no further frame. To the broker, that is a crash
 * of the client. Thread-safe; no method allocates.
 */
public final class FailureScope {
    private final LoopFailures loop;
    private volatile Throwable cause;
    private volatile boolean isReported;

    FailureScope(LoopFailures loop) {
        this.loop = loop;
    }

    /** Stops the connection at once. The event loop then fails its calls and reports the cause. */
    public void fail(Throwable escaped) {
        if (cause == null) {
            cause = escaped;
        }
        loop.requestReport(escaped);
    }

    /** Like {@link #fail}, except for a checked exception, which is an ordinary result of a call. */
    public void failIfUnchecked(Throwable thrown) {
        if (thrown instanceof RuntimeException || thrown instanceof Error) {
            fail(thrown);
        }
    }

    /** The exception that has escaped from this connection or from its event loop; usually null. */
    public Throwable cause() {
        return cause == null ? loop.cause() : cause;
    }

    /** Whether there is a {@link #cause}. */
    public boolean hasFailed() {
        return cause() != null;
    }

    /** Whether one of the connection's links has reported a permanent failure to the application. */
    public boolean isReported() {
        return isReported;
    }

    /** See {@link #isReported}. */
    public void setReported() {
        isReported = true;
    }
}
