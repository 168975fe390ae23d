package io.epona.protocol.transport;

/** Measures for how long a progress value has stayed the same. Not thread-safe. */
final class StallTimer {
    private boolean isRunning;
    private long progress;
    private long sinceNs;

    /** Returns the time since the first call with this value. */
    long stalledNs(long newProgress, long nowNs) {
        if (!isRunning || progress != newProgress) {
            isRunning = true;
            progress = newProgress;
            sinceNs = nowNs;
        }
        return nowNs - sinceNs;
    }

    /** No progress is due for now. */
    void stop() {
        isRunning = false;
    }
}
