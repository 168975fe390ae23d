package io.epona.jms.link;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Schedules reconnect attempts: the first at once, then rounds with growing backoff, until the resume timeout, which
 * counts from the loss of the connection, without the time spent queueing behind connections that succeed. Event loop
 * only.
 */
final class ReconnectScheduler {
    /**
     * How long a leader election may take. Retries stay frequent during this time, since backing off would prolong the
     * failover.
     */
    private static final long ELECTION_MS = 5_000;

    private static final long QUICK_MS = 50;

    private final ClientLoop loop;
    private final BrokerDialer dialer;
    private final Consumer<String> onTimeout;
    private final long timeoutMs;
    private final ReconnectBackoff backoff;
    private long lostAtNs;
    private long queuedBeforeMs;
    private boolean isLost;
    private String lastReason = "";
    private ScheduledFuture<?> nextRound;
    private ScheduledFuture<?> deadline;

    /**
     * @param onTimeout receives the last failure reason once the deadline has passed; the attempts go on until
     *     {@link #stop}
     */
    ReconnectScheduler(
            EponaUri uri, ClientLoop loop, ReconnectBackoff backoff, BrokerDialer dialer, Consumer<String> onTimeout) {
        this.backoff = backoff;
        this.loop = loop;
        this.dialer = dialer;
        this.onTimeout = onTimeout;
        this.timeoutMs = uri.option(UriOption.RESUME_TIMEOUT_MS);
    }

    /** The connection was lost, or lost again before {@link #onLive}. */
    void onLost(String reason) {
        lastReason = reason;
        if (!isLost) {
            isLost = true;
            lostAtNs = loop.nowNs();
            queuedBeforeMs = dialer.queuedMs();
            startDeadline();
            dialer.startRound();
        } else {
            startDeadline();
            scheduleRound();
        }
    }

    /** Every address of a round has failed. */
    void onRoundFailed(String reasons) {
        lastReason = reasons;
        scheduleRound();
    }

    private void scheduleRound() {
        if (nextRound == null) {
            long delayMs = backoff.nextDelayMs();
            boolean isElection = dialer.mayReachCluster() && lostForMs() < ELECTION_MS;
            nextRound = loop.schedule(
                    this::startNextRound, isElection ? Math.min(delayMs, QUICK_MS) : delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private void startNextRound() {
        // An in-VM round may fail before the call below returns, and must still be able to schedule the next one.
        nextRound = null;
        dialer.startRound();
    }

    private void startDeadline() {
        if (timeoutMs > 0) {
            deadline = loop.schedule(this::onDeadline, Math.max(0, remainingMs()), TimeUnit.MILLISECONDS);
        }
    }

    private long remainingMs() {
        return timeoutMs + dialer.queuedMs() - queuedBeforeMs - lostForMs();
    }

    private void onDeadline() {
        long remainingMs = remainingMs();
        if (remainingMs > 0) {
            // The remaining time does not decrease while the attempt is queued, and may be tiny. Use a minimum delay,
            // so that the timer does not spin.
            deadline = loop.schedule(this::onDeadline, Math.max(QUICK_MS, remainingMs), TimeUnit.MILLISECONDS);
        } else {
            onTimeout.accept(lastReason);
        }
    }

    /** The handshake has succeeded: the deadline is suspended while the link lasts. */
    void onWelcomed() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    /** All sessions have resumed. */
    void onLive() {
        isLost = false;
        backoff.reset();
    }

    void stop() {
        onWelcomed();
        if (nextRound != null) {
            nextRound.cancel(false);
        }
        dialer.stop();
    }

    /** Milliseconds since the loss. */
    long lostForMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - lostAtNs);
    }
}
