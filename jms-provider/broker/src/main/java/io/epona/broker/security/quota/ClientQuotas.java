package io.epona.broker.security.quota;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Quota;
import io.epona.broker.users.QuotaLimit;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;

/**
 * One connection's view of its user's account. Checking and counting are separate, because what a resuming client
 * restores may exceed a quota. Event loop only.
 */
public final class ClientQuotas {
    /** Null if nothing is counted. */
    private final QuotaAccount account;

    /** Kept per connection, since two logins of a directory's user may have different roles. */
    private boolean isExempt = true;

    ClientQuotas(QuotaAccount account) {
        this.account = account;
    }

    /** Applies the user's present roles. */
    public void changeUser(Users users, User user) {
        if (account != null) {
            isExempt = users.isExemptFromQuotas(user);
            account.setLimits(user, users.quotasOf(user));
        }
    }

    /** Whether the client's usage is counted, which it is on a broker with a quota file. */
    public boolean isCounted() {
        return account != null;
    }

    /** Whether a quota applies to the client at present. */
    public boolean isLimited(Quota quota) {
        return !isExempt && account.limit(quota) != null;
    }

    /** The name to journal with what the client creates; empty if that is not counted. */
    public String creator() {
        return account == null ? "" : account.name();
    }

    /** Rejects the request if this many more would exceed a quota. */
    public void check(Quota quota, int count) throws RequestRejectedException {
        check(quota, count, false);
    }

    /**
     * Like {@link #check(Quota, int)}, but with {@linkplain QuotaAccount#resumeLimit more room} for what a client says
     * that it had before a reconnect.
     *
     * @throws ProtocolViolationException if there is no room for that. The application already uses it, so the whole
     *     resume is rejected, and the client retries it.
     */
    public void check(Quota quota, int count, boolean isResumed) throws RequestRejectedException {
        QuotaLimit limit = isExempt ? null : account.limit(quota);
        if (limit == null
                || count == 0
                || account.used(quota) + count <= (isResumed ? account.resumeLimit(quota) : limit.value())) {
            return;
        }
        account.onRejected(quota);
        String reason = "quota exceeded: user=" + (account.isAnonymous() ? "nobody" : account.name()) + " quota="
                + quota.key() + " used=" + account.used(quota) + " limit=" + limit.value() + " line=" + limit.line();
        if (isResumed) {
            throw new ProtocolViolationException(ErrorCode.TOO_MANY_CONNECTIONS, reason);
        }
        throw new RequestRejectedException(ErrorCode.QUOTA_EXCEEDED, reason);
    }

    /** Counts connections, consumers or temporary destinations; a negative count releases them. */
    public void add(Quota quota, int count) {
        if (account != null) {
            account.add(quota, count);
        }
    }

    /** Returns the limiter of the user's send rate, or null if the client is not limited at present. */
    SendRateLimiter sendRate() {
        return isExempt || account.sendRate().rate() == 0 ? null : account.sendRate();
    }

    /** Null if the client's rate is not limited at present. */
    public SharedSendRate sharedSendRate() {
        return sendRate() == null ? null : account.sharedSendRate();
    }

    /**
     * Whether the client may add this shard's part of a destination that another has admitted. It is believed as far as
     * one that resumes.
     */
    public boolean hasRoomForPart() {
        return !isLimited(Quota.DESTINATIONS)
                || account.used(Quota.DESTINATIONS) < account.resumeLimit(Quota.DESTINATIONS);
    }
}
