package io.epona.jms.session;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The deadline that a close shares with everything it closes: the request timeout, shortened to the connect timeout
 * while the broker is disconnected or unresponsive. It starts at construction, and again whenever a large frame makes
 * progress. Thread-safe.
 */
public final class CloseDeadline {
    private final ClientLoop loop;
    private final long startNs;
    private final AtomicLong restartNs;
    private final long timeoutNs;
    private final long outageNs;
    private final LongSupplier unresponsiveNs;

    private CloseDeadline(ClientLoop loop, long timeoutNs, long outageNs, LongSupplier unresponsiveNs) {
        this.loop = loop;
        this.startNs = loop.nowNs();
        this.restartNs = new AtomicLong(startNs);
        this.timeoutNs = timeoutNs;
        this.outageNs = outageNs;
        this.unresponsiveNs = unresponsiveNs;
    }

    /**
     * @param unresponsiveNs how long the broker has been silent although a response is due; called only while one is
     */
    public static CloseDeadline of(ClientLoop loop, EponaUri uri, LongSupplier unresponsiveNs) {
        int timeoutMs = uri.option(UriOption.REQUEST_TIMEOUT_MS);
        return new CloseDeadline(
                loop,
                timeoutMs == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMs),
                TimeUnit.MILLISECONDS.toNanos(uri.option(UriOption.CONNECT_TIMEOUT_MS)),
                unresponsiveNs);
    }

    /** Whether the whole request timeout has passed, and not only the shorter limit for an outage. */
    public boolean hasRequestTimedOut() {
        return loop.nowNs() - restartNs.get() >= timeoutNs;
    }

    /** Restarts the timeout at the given time, unless that is earlier. */
    CloseDeadline extend(long progressNs) {
        restartNs.updateAndGet(formerNs -> progressNs - formerNs > 0 ? progressNs : formerNs);
        return this;
    }

    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - startNs);
    }

    /**
     * Returns the remaining time, not positive once it has passed.
     *
     * @param hasSocket whether the session is on a socket now
     * @param sinceNs when that last changed
     */
    long remainingNs(boolean hasSocket, long sinceNs) {
        long nowNs = loop.nowNs();
        long remainingNs = timeoutNs - (nowNs - restartNs.get());
        return hasSocket ? remainingNs : Math.min(remainingNs, outageNs - (nowNs - sinceNs));
    }

    /**
     * As {@link #remainingNs}, for a response that a working broker gives promptly. A frozen broker keeps its socket
     * open, so the link is lost only after three heartbeats. Not for sends, which a full destination may delay.
     */
    long remainingForResponseNs(boolean hasSocket, long sinceNs) {
        long remainingNs = remainingNs(hasSocket, sinceNs);
        return hasSocket ? Math.min(remainingNs, outageNs - unresponsiveNs.getAsLong()) : remainingNs;
    }
}
