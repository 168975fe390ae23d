package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.LoginFailureBackoff;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.LoginRefusals;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramServer;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemEpochClock;

/** Authenticates the peers of the site port against the node's users. Blocks. Thread-safe. */
final class SiteAuthenticator {
    private final Supplier<Users> users;
    private final boolean requiresTls;
    /** Delays the logins of addresses that have failed. Access must be synchronized on this object. */
    private final LoginFailureBackoff backoff = new LoginFailureBackoff(SystemEpochClock.INSTANCE);

    SiteAuthenticator(Supplier<Users> users, boolean requiresTls) {
        this.users = users;
        this.requiresTls = requiresTls;
    }

    /** @param signature proves to the peer that this node knows its password; empty except with SCRAM */
    record Login(SiteCaller caller, String signature) {}

    /** Runs the exchange up to its last response, which the caller sends. */
    Login authenticate(LinkSocket socket) throws IOException, RequestRejectedException {
        BlockReader request = read(socket, FrameType.LOGIN);
        String mechanism = request.text();
        try {
            if (requiresTls && !socket.isEncrypted()) {
                throw refusal(socket, null, "this site port requires TLS");
            } else if (mechanism.isEmpty()) {
                return byCertificate(socket);
            } else if (!users.get().isConfigured()) {
                throw refusal(socket, null, LoginRefusals.NO_USERS);
            } else if (mechanism.equals(LoginMechanism.SCRAM.label())) {
                return byScram(socket, ScramServer.begin(request.text()));
            }
            return byDirectory(socket, LoginMechanism.of(mechanism), request.text(), request.text());
        } catch (ScramException | IllegalArgumentException e) {
            throw refusal(socket, null, e.getMessage());
        }
    }

    private Login byCertificate(LinkSocket socket) throws RequestRejectedException {
        List<String> names = socket.certificateNames();
        User user = users.get().ofCertificate(names);
        if (user == null && !users.get().isAnonymousAllowed()) {
            throw refusal(socket, null, LoginRefusals.anonymous(names));
        }
        return new Login(new SiteCaller(users, user, socket.remoteAddress()), "");
    }

    private Login byScram(LinkSocket socket, ScramServer scram)
            throws IOException, ScramException, RequestRejectedException {
        User.checkName(scram.user());
        Users known = users.get();
        LinkFrame.write(socket, FrameType.OK, new BlockWriter().text(scram.challenge(known.verifier(scram.user()))));
        String signature = scram.check(read(socket, FrameType.PROOF).text());
        User user = known.user(scram.user());
        if (signature == null || user == null) {
            throw wrongSecret(socket, scram.user());
        }
        return accept(socket, user, signature);
    }

    private Login byDirectory(LinkSocket socket, LoginMechanism mechanism, String name, String secret)
            throws RequestRejectedException {
        Users known = users.get();
        String claimed = mechanism == LoginMechanism.LDAP ? name : "";
        Optional<String> reason = LoginRefusals.ofDirectoryLogin(known, mechanism, socket.isEncrypted());
        if (reason.isPresent()) {
            throw refusal(socket, null, reason.get());
        } else if (mechanism == LoginMechanism.LDAP) {
            User.checkName(name);
        }
        try {
            return accept(
                    socket,
                    known.directory()
                            .authenticate(known, mechanism, claimed, secret)
                            .get(Protocol.HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS),
                    "");
        } catch (ExecutionException | TimeoutException e) {
            if (DirectoryAuthenticator.isRefusal(e)) {
                throw wrongSecret(socket, claimed.isEmpty() ? null : claimed);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw refusal(socket, null, LoginRefusals.DIRECTORY_UNAVAILABLE);
    }

    private Login accept(LinkSocket socket, User user, String signature) {
        synchronized (backoff) {
            backoff.onSuccess(socket.remoteAddress());
        }
        return new Login(new SiteCaller(users, user, socket.remoteAddress()), signature);
    }

    /** @param name null for a token */
    private RequestRejectedException wrongSecret(LinkSocket socket, String name) {
        RequestRejectedException refusal =
                refusal(socket, name, name == null ? LoginRefusals.INVALID_TOKEN : LoginRefusals.wrongPassword(name));
        long delayMs;
        synchronized (backoff) {
            delayMs = backoff.onFailure(socket.remoteAddress());
        }
        LinkThreads.pause(delayMs);
        return refusal;
    }

    private static RequestRejectedException refusal(LinkSocket socket, String name, String reason) {
        SecurityAuditLog.log("login refused", name, socket.remoteAddress(), "reason", reason);
        return new RequestRejectedException(ErrorCode.AUTHENTICATION_FAILED, reason);
    }

    private static BlockReader read(LinkSocket socket, FrameType expected) throws IOException {
        LinkFrame frame = LinkFrame.read(socket, LinkFrame.MAX_LOGIN_LENGTH);
        if (frame.type() != expected) {
            throw new ProtocolException("frame before the login is complete: type=" + frame.type());
        }
        return frame.body();
    }
}
