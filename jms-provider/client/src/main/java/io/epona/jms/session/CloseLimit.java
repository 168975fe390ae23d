package io.epona.jms.session;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import java.util.concurrent.TimeUnit;

/**
 * How long a close waits for the broker, with all that it closes: the request timeout, but no longer than a socket may take
 * to connect while there is no link. Begins when it is made. Immutable.
 */
public final class CloseLimit {
    private final long startNs = System.nanoTime();
    private final long timeoutNs;
    private final long outageNs;

    private CloseLimit(long timeoutNs, long outageNs) {
        this.timeoutNs = timeoutNs;
        this.outageNs = outageNs;
    }

    /** For a time, whatever there is of a link. */
    static CloseLimit ofMs(long timeoutMs) {
        return new CloseLimit(TimeUnit.MILLISECONDS.toNanos(timeoutMs), Long.MAX_VALUE);
    }

    public static CloseLimit of(EponaUri uri) {
        int timeoutMs = uri.option(UriOption.REQUEST_TIMEOUT_MS);
        return new CloseLimit(
                timeoutMs == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMs),
                TimeUnit.MILLISECONDS.toNanos(uri.option(UriOption.CONNECT_TIMEOUT_MS)));
    }

    long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    /**
     * What is left, not positive if there is nothing.
     *
     * @param isLinked whether there is a link at this time
     * @param sinceNs when that changed last
     */
    long remainingNs(boolean isLinked, long sinceNs) {
        long nowNs = System.nanoTime();
        long remainingNs = timeoutNs - (nowNs - startNs);
        return isLinked ? remainingNs : Math.min(remainingNs, outageNs - (nowNs - sinceNs));
    }
}
