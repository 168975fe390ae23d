package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.UriText;
import io.epona.protocol.loop.ClientLoop;
import java.util.UUID;

/** Chooses how a connection authenticates, from its URI and credentials. */
final class LoginMethod {
    private final EponaUri uri;
    private final Credentials credentials;
    private final ClientLoop loop;
    private final ClientPlatform platform;

    LoginMethod(BrokerUriAndCredentials target, SharedClientEventLoop.Lease lease) {
        this.uri = target.uri();
        this.credentials = target.credentials();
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

    LoginHandshake newHandshake(UUID connectionId, Runnable onDone) {
        LoginMechanism mechanism = mechanism();
        if (mechanism == LoginMechanism.SCRAM) {
            return new ScramHandshake(credentials, loop, platform, onDone);
        }
        DirectoryLoginRequest request = new DirectoryLoginRequest(mechanism, connectionId, credentials.user());
        return new DirectoryHandshake(request, credentials, uri.text(UriText.TOKEN_FILE), loop, platform, onDone);
    }

    String adviceFor(ErrorCode code) {
        if (code == ErrorCode.MALFORMED_FRAME && mechanism() != LoginMechanism.SCRAM) {
            return "; the broker may be too old for directory logins";
        }
        return code == ErrorCode.AUTHENTICATION_FAILED ? "; check the credentials" : "";
    }
}
