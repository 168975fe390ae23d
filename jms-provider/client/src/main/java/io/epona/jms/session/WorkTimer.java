package io.epona.jms.session;

import java.util.concurrent.TimeUnit;

/**
 * Measures the time that counts towards an acknowledgement timeout, which is without the application's waits for a
 * broker. It compares samples, and begins with the first. Guarded by the session lock.
 */
public final class WorkTimer {
    private boolean isRunning;
    private long elapsedNs;
    private long sampledNs;
    private BrokerWaits sampledWaits;
    private long waitedNs;

    /**
     * Adds the time since the previous sample.
     *
     * @param waits those of the thread that has the work now; null for none
     * @param isBlocked whether to add nothing, because the work is known to wait for a broker
     */
    public void sample(long nowNs, BrokerWaits waits, boolean isBlocked) {
        long totalNs = waits == null ? 0 : waits.totalNs(nowNs);
        if (isRunning && !isBlocked) {
            elapsedNs += nowNs - sampledNs - (waits == sampledWaits ? totalNs - waitedNs : 0);
        }
        isRunning = true;
        sampledWaits = waits;
        waitedNs = totalNs;
        sampledNs = nowNs;
    }

    /** Begins again at the latest sample. */
    public void restart() {
        elapsedNs = 0;
    }

    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(elapsedNs);
    }
}
