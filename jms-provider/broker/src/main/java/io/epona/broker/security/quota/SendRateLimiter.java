package io.epona.broker.security.quota;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.TokenBucket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes per second that all sessions of one user send, by deciding how much credit each may hold. Event loop
 * only.
 *
 * <p>A message is charged when it arrives, and not when its credit is granted, so idle sessions take nothing from busy
 * ones. Any credit admits a message of any size, which may put the bucket in debt. No session gets credit until that is
 * repaid; those that have waited then share the tokens equally.
 *
 * <p>All sessions may spend their credit at once, so together they hold at most a second's worth that is
 * <em>unpaid</em>. A busy session that needs more pays for it when it is granted.
 */
final class SendRateLimiter {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    /** A session's credit is at most the rate divided by this. */
    private static final int CREDITS_PER_SECOND = 10;

    /** A session gets one part in this many of the unpaid credit that the others have left. */
    private static final int UNPAID_PARTS = 8;

    /** A debt stops the user for at most this long. The rest is deferred, and repaid with half of the rate. */
    private static final int MAX_STALL_SECONDS = 10;

    /** Sessions wait at least this long, so that a flood causes few grants. */
    private static final long MIN_WAIT_MS = 5;

    /** Clients that resume or have gone may send ahead of the rate until the debt is this large. */
    private static final long MAX_DEBT_AHEAD = 128L << 20;

    private final BrokerEventLoop loop;
    private final Set<SessionSendRate> waiting = new LinkedHashSet<>();

    /** In bytes per second; 0 for no limit. */
    private long rate;

    private TokenBucket bucket;

    /** Like the bucket, but with the deferred debt too. */
    private TokenBucket balance;

    private long unpaidCredit;
    private int rateChanges;
    private BrokerEventLoop.Timer timer;
    private long waitingSinceNs;
    private long waitedNs;
    private long releasedNs;
    private boolean hasReleased;

    private long secondStartNs;
    private long secondBytes;
    private long lastSecondBytes;

    SendRateLimiter(BrokerEventLoop loop) {
        this.loop = loop;
        this.secondStartNs = loop.nanoTime();
    }

    long rate() {
        return rate;
    }

    /** A new rate starts without debt: repaying that of a high rate at a low one could stall the user for hours. */
    void setRate(long bytesPerSecond) {
        if (bytesPerSecond != rate) {
            rate = bytesPerSecond;
            bucket = rate == 0 ? null : new TokenBucket(rate, rate, loop.nanoTime());
            balance = rate == 0 ? null : new TokenBucket(rate, rate, loop.nanoTime());
            unpaidCredit = 0;
            rateChanges++;
            if (timer != null) {
                timer.cancel();
                timer = loop.schedule(0, this::onTimer);
            }
        }
    }

    /** Identifies the present rate. Credit that was granted under another is not accounted for. */
    int rateChanges() {
        return rateChanges;
    }

    long nanoTime() {
        return loop.nanoTime();
    }

    /** The most unpaid credit for a session that holds this much of it. */
    long maxUnpaidCredit(long held) {
        return (rate - unpaidCredit + held) / UNPAID_PARTS;
    }

    void addUnpaidCredit(long bytes) {
        unpaidCredit += bytes;
        assert unpaidCredit >= 0;
    }

    long maxCredit() {
        return Math.max(1, rate / CREDITS_PER_SECOND);
    }

    /** The credit that a session may be given now; 0 if it must wait. It does not overtake those that do. */
    long allowedCredit() {
        return waiting.isEmpty() ? Math.max(0, Math.min(maxCredit(), bucket.available(loop.nanoTime()))) : 0;
    }

    /** Whether a client that resumes or has gone may send without waiting for its turn. */
    boolean allowsSendingAhead() {
        return balance.available(loop.nanoTime()) > -MAX_DEBT_AHEAD;
    }

    /** Takes tokens for these bytes, and as many again for a deferred debt. */
    void charge(long bytes, boolean isAhead) {
        long nowNs = loop.nanoTime();
        long available = bucket.available(nowNs);
        long deferred = Math.max(0, available - balance.available(nowNs));
        long affordable = (long) (available + (double) MAX_STALL_SECONDS * rate);
        long due = Math.min(affordable, bytes + Math.min(bytes, deferred));
        bucket.take(Math.max(isAhead ? 0 : bytes, due), nowNs);
        balance.take(bytes, nowNs);
    }

    void refund(long bytes) {
        long nowNs = loop.nanoTime();
        bucket.refund(bytes, nowNs);
        balance.refund(bytes, nowNs);
    }

    /** Counts a message towards the {@link #usage}. */
    void onSent(long bytes) {
        advanceSecond(loop.nanoTime());
        secondBytes += bytes;
    }

    void await(SessionSendRate session) {
        waiting.add(session);
        if (timer == null) {
            waitingSinceNs = loop.nanoTime();
            scheduleRelease();
        }
    }

    /** Runs the task when a session that has just had its turn no longer counts as throttled. */
    BrokerEventLoop.Timer afterThrottling(Runnable task) {
        return loop.schedule(TimeUnit.NANOSECONDS.toMillis(SECOND_NS), task);
    }

    void forget(SessionSendRate session) {
        waiting.remove(session);
    }

    private void scheduleRelease() {
        long waitMs = TimeUnit.NANOSECONDS.toMillis(bucket.waitNs(1, loop.nanoTime())) + 1;
        timer = loop.schedule(Math.max(MIN_WAIT_MS, waitMs), this::onTimer);
    }

    private void onTimer() {
        long nowNs = loop.nanoTime();
        long available = rate == 0 ? Long.MAX_VALUE : bucket.available(nowNs);
        if (available <= 0 && !waiting.isEmpty()) {
            // Other sessions have spent the credit that they still had.
            scheduleRelease();
            return;
        }
        timer = null;
        waitedNs += nowNs - waitingSinceNs;
        releasedNs = nowNs;
        hasReleased = true;
        List<SessionSendRate> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(session -> session.onTurn(Math.max(1, available / released.size())));
    }

    private void advanceSecond(long nowNs) {
        long seconds = (nowNs - secondStartNs) / SECOND_NS;
        if (seconds > 0) {
            lastSecondBytes = seconds == 1 ? secondBytes : 0;
            secondBytes = 0;
            secondStartNs += seconds * SECOND_NS;
        }
    }

    /**
     * The bytes sent in the last complete second. A user who waits, or is in debt, uses the whole rate even if no
     * message has arrived in that second.
     */
    long usage() {
        long nowNs = loop.nanoTime();
        advanceSecond(nowNs);
        boolean isAtLimit = rate > 0 && (isThrottling() || bucket.available(nowNs) < 0);
        return isAtLimit ? Math.max(rate, lastSecondBytes) : lastSecondBytes;
    }

    /** Whether credit has been withheld within the last second. A throttled session waits many times in that. */
    boolean isThrottling() {
        return timer != null || hasReleased && loop.nanoTime() - releasedNs < SECOND_NS;
    }

    /** For how long credit has been withheld in total. */
    long throttledMs() {
        return TimeUnit.NANOSECONDS.toMillis(waitedNs + (timer == null ? 0 : loop.nanoTime() - waitingSinceNs));
    }

    boolean isIdle() {
        return timer == null && (balance == null || balance.isFull(loop.nanoTime()));
    }
}
