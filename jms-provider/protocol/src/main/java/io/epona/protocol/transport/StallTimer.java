package io.epona.protocol.transport;

/** Measures for how long a mark of progress has stayed the same. Not thread-safe. */
final class StallTimer {
    private boolean isRunning;
    private long mark;
    private long sinceNs;

    /** Returns the time since the first call with this mark. */
    long stalledNs(long newMark, long nowNs) {
        if (!isRunning || mark != newMark) {
            isRunning = true;
            mark = newMark;
            sinceNs = nowNs;
        }
        return nowNs - sinceNs;
    }

    /** No progress is due for now. */
    void stop() {
        isRunning = false;
    }
}
