package io.epona.broker.security.quota;

import java.util.concurrent.TimeUnit;

/**
 * Accounts for the credit that one session has been granted under one rate of its {@link SendRateLimiter}. Any other
 * credit of the session is from before that rate, and is free: a whole window of debt would stall the user. Event loop
 * only.
 */
final class SessionCreditLedger {
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SendRateLimiter limiter;
    private final int rateChanges;

    private long unpaid;
    private long prepaid;

    // What the session has sent in the period of its last send, and in the period before.
    private long periodStartNs;
    private long periodBytes;
    private long lastPeriodBytes;

    SessionCreditLedger(SendRateLimiter limiter) {
        this.limiter = limiter;
        this.rateChanges = limiter.rateChanges();
        this.periodStartNs = limiter.nanoTime();
    }

    boolean isCurrent() {
        return rateChanges == limiter.rateChanges();
    }

    /** The most credit to grant. It doubles while the session uses it up, whatever idle sessions hold. */
    long limit() {
        return Math.max(maxUnpaid(), 2 * Math.max(periodBytes, lastPeriodBytes));
    }

    private long maxUnpaid() {
        return Math.max(1, limiter.maxUnpaidCredit(unpaid));
    }

    void onGranted(long bytes, boolean isAhead) {
        long added = Math.max(0, Math.min(bytes, maxUnpaid() - unpaid));
        addUnpaid(added);
        if (bytes > added) {
            prepaid += bytes - added;
            limiter.charge(bytes - added, isAhead);
        }
    }

    /** Spends free credit first, then prepaid and then unpaid credit. */
    void onSent(long bytes, long credit, boolean isAhead) {
        long counted = Math.max(0, bytes - Math.max(0, credit - prepaid - unpaid));
        long due = Math.max(0, counted - prepaid);
        prepaid -= counted - due;
        addUnpaid(-Math.min(unpaid, due));
        limiter.charge(due, isAhead);
        limiter.onSent(counted);

        long periods = (limiter.nanoTime() - periodStartNs) / PERIOD_NS;
        if (periods > 0) {
            lastPeriodBytes = periods == 1 ? periodBytes : 0;
            periodBytes = 0;
            periodStartNs += periods * PERIOD_NS;
        }
        periodBytes += bytes;
    }

    private void addUnpaid(long bytes) {
        unpaid += bytes;
        limiter.addUnpaidCredit(bytes);
    }

    /** Returns the unspent credit to the user. */
    void close() {
        if (isCurrent()) {
            addUnpaid(-unpaid);
            limiter.refund(prepaid);
        }
    }
}
