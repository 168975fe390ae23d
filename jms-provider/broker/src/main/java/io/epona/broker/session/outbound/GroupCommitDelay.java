package io.epona.broker.session.outbound;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Delays an fsync by up to 0.1 ms so that two clients committing alternately share it. Otherwise each would wait for
 * the other's fsync and then for its own.
 *
 * <p>The delay applies only if another client has just received a response, and backs off exponentially when no second
 * request arrives in time.
 */
public final class GroupCommitDelay {
    /** The maximum delay, about the duration of a fast fsync. */
    private static final long LIMIT_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** A client that received its response longer ago than this is not about to send again. */
    private static final long RECENT_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final int MAX_SKIPPED = 63;

    private final ResponsesAwaitingDurability awaitingDurability;
    private final BrokerEventLoop loop;
    private long respondedNs;
    private long startNs;
    private boolean isWaiting;
    /** The number of upcoming opportunities to skip. */
    private int toSkip;
    /** The current backoff: the number of opportunities skipped after the last futile delay. */
    private int skipped;

    public GroupCommitDelay(ResponsesAwaitingDurability awaitingDurability, BrokerEventLoop loop) {
        this.awaitingDurability = awaitingDurability;
        this.loop = loop;
    }

    /** Notes that responses were sent. */
    public void onResponded() {
        respondedNs = loop.nanoTime();
    }

    /** Whether to delay the fsync and read the sockets first. */
    public boolean shouldDelay() {
        long count = awaitingDurability.count();
        if (count != 1) {
            if (isWaiting && count > 1) {
                skipped = 0;
            }
            isWaiting = false;
            return false;
        }
        long nowNs = loop.nanoTime();
        if (isWaiting) {
            isWaiting = nowNs - startNs < LIMIT_NS;
            if (!isWaiting) {
                skipped = Math.min(MAX_SKIPPED, 2 * skipped + 1);
                toSkip = skipped;
            }
            return isWaiting;
        }
        if (nowNs - respondedNs > RECENT_NS || !awaitingDurability.hadOtherRecipient(awaitingDurability.first())) {
            return false;
        }
        if (toSkip > 0) {
            toSkip--;
            return false;
        }
        startNs = nowNs;
        isWaiting = true;
        return true;
    }
}
