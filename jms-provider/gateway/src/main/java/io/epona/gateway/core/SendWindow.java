package io.epona.gateway.core;

/** Estimates how many sends a producer leaves unconfirmed before it waits: the most that it has recently had. */
final class SendWindow {
    /** A peak is forgotten after one to two times this many sends. */
    static final int PERIOD = 32_768;

    private int sendCount;
    private int peak;
    private int formerPeak;

    /**
     * Counts a send, and returns the estimate.
     *
     * @param unconfirmedCount including this one
     */
    int onSend(int unconfirmedCount) {
        if (++sendCount == PERIOD) {
            sendCount = 0;
            formerPeak = peak;
            peak = 0;
        }
        peak = Math.max(peak, unconfirmedCount);
        return Math.max(peak, formerPeak);
    }
}
