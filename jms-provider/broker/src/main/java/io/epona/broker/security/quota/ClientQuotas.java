package io.epona.broker.security.quota;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Quota;
import io.epona.broker.users.QuotaLimit;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;

/**
 * One connection's view of its user's account. Checking and counting are separate, because what a resuming client
 * restores may exceed a quota. Event loop only.
 */
public final class ClientQuotas {
    /**
     * An older client buffers up to 16 KiB of transacted sends even when it has no credit left, and would wait for ever
     * for more.
     */
    private static final int OLD_CLIENT_MIN_CREDIT = 32 * 1024;

    /** Null if nothing is counted. */
    private final QuotaAccount account;

    /** Kept per connection, since two logins of a directory's user may have different roles. */
    private boolean isExempt = true;

    private int protocolVersion = Protocol.VERSION;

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

    public void setProtocolVersion(int version) {
        protocolVersion = version;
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
        throw new RequestRejectedException(errorCode(quota), reason);
    }

    /** An older client would report a code that it does not know as a protocol violation. */
    private ErrorCode errorCode(Quota quota) {
        if (protocolVersion >= Protocol.QUOTA_VERSION) {
            return ErrorCode.QUOTA_EXCEEDED;
        }
        return quota == Quota.CONNECTIONS ? ErrorCode.TOO_MANY_CONNECTIONS : ErrorCode.RESOURCES_EXHAUSTED;
    }

    /** Counts connections, consumers or temporary destinations; a negative count releases them. */
    public void add(Quota quota, int count) {
        if (account != null) {
            account.add(quota, count);
        }
    }

    /** The least credit that a grant must leave a session with. */
    long minCredit() {
        return protocolVersion >= Protocol.QUOTA_VERSION ? 1 : OLD_CLIENT_MIN_CREDIT;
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
