package io.epona.broker.security.quota;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.function.BooleanSupplier;

/**
 * One session's part in its user's {@linkplain SendRateLimiter send rate}. Without a limit, it allows everything. Event
 * loop only.
 */
public final class SessionSendRate {
    private static final long UNKNOWN_RATE = -1;

    private final ClientQuotas quotas;
    private final BooleanSupplier maySendAhead;
    private final Listener client;
    private Runnable onTurn;

    /** The limiter at which the session waits, or null. A reload may take the client's limit away meanwhile. */
    private SendRateLimiter awaited;

    /** The session's share while it has its turn; otherwise 0. */
    private long share;

    /** Pending from the session's turn until it waits again, or no longer counts as throttled; otherwise null. */
    private BrokerEventLoop.Timer endOfThrottling;

    private long announcedRate;

    /** Null until it is needed. */
    private SessionCreditLedger ledger;

    /** Tells the session's client about the limit. */
    @FunctionalInterface
    public interface Listener {
        /**
         * @param bytesPerSecond 0 if the limit has ended
         * @param isThrottled whether the limit withholds credit, or has done so within the last second
         */
        void onSendRate(long bytesPerSecond, boolean isThrottled);
    }

    /** @param maySendAhead whether the client's sends are accepted at once, and paid for afterwards */
    public SessionSendRate(ClientQuotas quotas, BooleanSupplier maySendAhead, Listener client) {
        this.maySendAhead = maySendAhead;
        this.quotas = quotas;
        this.client = client;
    }

    /** The most credit that the session may be granted, even if its user has no debt. */
    public long maxCredit() {
        SendRateLimiter limiter = quotas.sendRate();
        if (limiter == null) {
            return Long.MAX_VALUE;
        }
        long limit = ledger(limiter).limit();
        return Math.max(1, Math.min(limiter.maxCredit(), limit));
    }

    private SessionCreditLedger ledger(SendRateLimiter limiter) {
        if (ledger == null || !ledger.isCurrent()) {
            ledger = new SessionCreditLedger(limiter);
        }
        return ledger;
    }

    private boolean isAhead(SendRateLimiter limiter) {
        return maySendAhead.getAsBoolean() && limiter.allowsSendingAhead();
    }

    /** The most credit that the session may hold now; 0 if it must {@link #await} its turn. */
    public long allowedCredit() {
        SendRateLimiter limiter = quotas.sendRate();
        long rate = limiter == null ? 0 : limiter.rate();
        if (rate != announcedRate) {
            announcedRate = rate;
            client.onSendRate(rate, awaited != null || endOfThrottling != null);
        }
        if (limiter == null) {
            return Long.MAX_VALUE;
        } else if (isAhead(limiter)) {
            return maxCredit();
        }
        return Math.min(maxCredit(), share > 0 ? share : limiter.allowedCredit());
    }

    /** Runs the task once, when {@link #allowedCredit} is positive again. */
    public void await(Runnable task) {
        if (awaited == null) {
            onTurn = task;
            awaited = quotas.sendRate();
            awaited.await(this);
            if (endOfThrottling == null) {
                client.onSendRate(announcedRate, true);
            }
            cancelEndOfThrottling();
        }
    }

    private void cancelEndOfThrottling() {
        if (endOfThrottling != null) {
            endOfThrottling.cancel();
            endOfThrottling = null;
        }
    }

    void onTurn(long newShare) {
        endOfThrottling = awaited.afterThrottling(() -> {
            endOfThrottling = null;
            client.onSendRate(announcedRate, false);
        });
        awaited = null;
        share = newShare;
        onTurn.run();
        share = 0;
    }

    /** Accounts for new credit, without the part that makes up for a message which exceeded the old. */
    public void onGranted(long bytes) {
        SendRateLimiter limiter = quotas.sendRate();
        if (limiter != null && bytes > 0) {
            ledger(limiter).onGranted(bytes, isAhead(limiter));
        }
    }

    /**
     * Charges a message.
     *
     * @param credit the session's credit before the message
     */
    public void charge(long bytes, long credit) {
        SendRateLimiter limiter = quotas.sendRate();
        if (limiter != null) {
            ledger(limiter).onSent(bytes, credit, isAhead(limiter));
        }
    }

    /** Stops waiting and returns the credit, because the session is closed or reopened. */
    public void release() {
        if (ledger != null) {
            ledger.close();
            ledger = null;
        }
        announcedRate = announcedRate == 0 ? 0 : UNKNOWN_RATE;
        cancelEndOfThrottling();
        if (awaited != null) {
            awaited.forget(this);
            awaited = null;
        }
    }
}
