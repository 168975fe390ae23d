package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ConnectionEnding;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.UriText;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.scram.ScramKeyCache;
import io.epona.protocol.shard.ShardSets;
import java.util.UUID;

/** Chooses how a connection authenticates, from its URI and credentials. */
final class LoginMethod {
    private final EponaUri uri;
    private final Credentials credentials;
    private final ScramKeyCache keys;
    private final ClientLoop loop;
    private final ClientPlatform platform;

    LoginMethod(BrokerUriAndCredentials target, SharedClientEventLoop.Lease lease) {
        this.uri = target.uri();
        this.credentials = target.credentials();
        this.keys = lease.keys();
        this.loop = lease.loop();
        this.platform = lease.platform();
    }

    boolean isAnonymous() {
        return credentials.isAnonymous() && !hasToken();
    }

    private boolean hasToken() {
        return usesTokenFile() || uri.loginMechanism() == LoginMechanism.OIDC && credentials.hasPassword();
    }

    boolean usesTokenFile() {
        return credentials.isAnonymous() && uri.text(UriText.TOKEN_FILE) != null;
    }

    LoginMechanism mechanism() {
        return usesTokenFile() ? LoginMechanism.OIDC : uri.loginMechanism();
    }

    LoginHandshake newHandshake(UUID connectionId, LoginHandshake.Gate gate, Runnable onDone) {
        LoginMechanism mechanism = mechanism();
        if (mechanism == LoginMechanism.SCRAM) {
            return new ScramHandshake(credentials, keys, loop, platform, gate, onDone);
        }
        DirectoryLoginRequest request = new DirectoryLoginRequest(mechanism, connectionId, credentials.user());
        String tokenFile = uri.text(UriText.TOKEN_FILE);
        return new DirectoryHandshake(request, credentials, tokenFile, loop, platform, gate, onDone);
    }

    /** The broker has rejected the credentials. */
    void onRejected() {
        keys.forget(credentials.user(), credentials.password());
    }

    /** Whether a directory may lock the account after a few wrong attempts. */
    boolean canLockAccount() {
        return mechanism() == LoginMechanism.LDAP;
    }

    /**
     * Whether a reconnect goes on after this rejection. A token file may be late in being renewed. A shard without
     * destinations that rejects the login counts as down, until it has the same users as the others.
     */
    boolean isWorthRepeating(ErrorCode code, boolean wasWelcomed, ShardListener shards) {
        if (code == ErrorCode.AUTHENTICATION_FAILED && usesTokenFile()) {
            return true;
        }
        return (code == ErrorCode.AUTHENTICATION_FAILED || code == ErrorCode.AUTHENTICATION_REQUIRED)
                && !wasWelcomed
                && !canLockAccount()
                && shards.map() != null
                && !ShardSets.contains(shards.map().shardsWithSlots(), shards.shard());
    }

    /** The error for a first connection that makes no further attempt after this end of its link. */
    ErrorCodeAndText withAdvice(ErrorCodeAndText reason) {
        if (ConnectionEnding.of(reason.code()) == ConnectionEnding.RESUMABLE) {
            return new ErrorCodeAndText(
                    ErrorCode.CONNECT_FAILED,
                    "login was cut off, and repeating it could lock the account: broker=" + uri.address() + " cause="
                            + reason.text());
        }
        return new ErrorCodeAndText(reason.code(), reason.text() + adviceFor(reason.code()));
    }

    private String adviceFor(ErrorCode code) {
        return code == ErrorCode.AUTHENTICATION_FAILED ? "; check the credentials" : "";
    }
}
