package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.ClientLoop;

/**
 * Follows each login of one connection from the sending of its secret to the broker's verdict, and shares the outcome
 * with other connections through their {@link RejectedLogins}. Event loop only.
 */
final class LoginAttempts {
    private final RejectedLogins rejections;
    private final Credentials credentials;
    private final LoginMethod method;
    private final ClientLoop loop;

    /** The start of a login's text. The shards of a deployment have the same users, and so share it. */
    private final String account;

    /** The login that awaits its verdict; usually null. */
    private String pending;

    private boolean isReconnect;

    LoginAttempts(BrokerUriAndCredentials target, LoginMethod method, ClientLoop loop) {
        this.method = method;
        this.loop = loop;
        rejections = target.rejections();
        credentials = target.credentials();
        String brokers = target.entryAddress() == null ? target.uri().vmName() : target.entryAddress();
        account = brokers + " " + method.mechanism() + " " + credentials.user().length() + " " + credentials.user();
    }

    /** The error for a new connection, as far as that is known without reading a token file; usually null. */
    ErrorCodeAndText knownRejection() {
        return method.isAnonymous() || method.usesTokenFile()
                ? null
                : rejections.find(account + credentials.password(), false, loop.nowNs());
    }

    /** Returns the error if the secret must not be sent; otherwise null, and the login is pending. */
    ErrorCodeAndText begin(String secret, boolean isOfReconnect) {
        String login = account + secret;
        ErrorCodeAndText known = rejections.find(login, isOfReconnect, loop.nowNs());
        if (known == null) {
            pending = login;
            isReconnect = isOfReconnect;
            if (!isReconnect) {
                rejections.onAttempt(login, loop.nowNs());
            }
        }
        return known;
    }

    /**
     * Whether a link that has ended for this reason leaves it open whether a directory has counted a wrong password.
     */
    boolean mayHaveCounted(ErrorCodeAndText reason) {
        return pending != null && method.canLockAccount() && reason.code() != ErrorCode.DIRECTORY_UNAVAILABLE;
    }

    /** The connection gives up. If it does so because the pending login is rejected, that is remembered. */
    void onFailed(ErrorCodeAndText reason) {
        if (pending != null && reason.code() == ErrorCode.AUTHENTICATION_FAILED) {
            rejections.add(pending, reason, isReconnect, loop.nowNs());
            pending = null;
        }
        end();
    }

    /** Ends the pending login, if any, which was accepted or has got no verdict. */
    void end() {
        if (pending != null && !isReconnect) {
            rejections.forget(pending);
        }
        pending = null;
    }
}
