package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.users.BuiltInMonitor;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.LoginRefusals;
import io.epona.broker.users.User;
import io.epona.protocol.BearerToken;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Authenticates the client of one socket before its {@code Hello}, by SCRAM, a directory or a client certificate. Event
 * loop only.
 */
final class HandshakeAuthenticator {
    private static final String IN_VM = "vm://";

    /** Paces the retries of clients while the directory is unavailable. */
    private static final long UNAVAILABLE_DELAY_MS = 250;

    private final AccessControl access;
    private final BrokerFrameEncoder frames;
    private final ClientSocket socket;
    private final ConnectionRegistry connections;
    private final Executor loop;
    private final Consumer<Rejection> onRejected;

    // At most one of these is set.
    private ScramServer server;
    private DirectoryLogin directoryLogin;

    private String claimedUser;

    /** The user whose credentials are verified, as configured at that time; null if there is no such user. */
    private User challengedUser;

    private boolean isAuthenticated;

    /** @param loop takes tasks from any thread, and runs them on the event loop unless the handshake has ended */
    HandshakeAuthenticator(
            AccessControl access,
            BrokerFrameEncoder frames,
            ClientSocket socket,
            ConnectionRegistry connections,
            Executor loop,
            Consumer<Rejection> onRejected) {
        this.access = access;
        this.frames = frames;
        this.socket = socket;
        this.connections = connections;
        this.loop = loop;
        this.onRejected = onRejected;
    }

    private boolean hasStarted() {
        return server != null || directoryLogin != null;
    }

    /** Responds to the client's first message with a challenge. Unknown users are challenged like existing ones. */
    void onAuthenticate(String clientFirst) {
        if (hasStarted()) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "authentication has already started on this socket");
        }
        if (!access.users().isConfigured()) {
            throw new ProtocolViolationException(ErrorCode.AUTHENTICATION_FAILED, LoginRefusals.NO_USERS);
        }
        try {
            Optional<DirectoryLoginRequest> request = DirectoryLoginRequest.parse(clientFirst);
            frames.challenge(socket, request.isPresent() ? begin(request.get()) : beginScram(clientFirst));
        } catch (ScramException e) {
            throw malformed(e);
        } catch (IllegalArgumentException e) {
            throw (ProtocolViolationException)
                    new ProtocolViolationException(ErrorCode.AUTHENTICATION_FAILED, e.getMessage()).initCause(e);
        }
    }

    private String beginScram(String clientFirst) throws ScramException {
        server = ScramServer.begin(clientFirst);
        claim(server.user());
        challengedUser = access.users().user(claimedUser);
        return server.challenge(access.users().verifier(claimedUser));
    }

    private String begin(DirectoryLoginRequest request) {
        if (request.mechanism() == LoginMechanism.LDAP) {
            claim(request.user());
        }
        directoryLogin = new DirectoryLogin(request, socket.isConfidential(), access, connections);
        return "";
    }

    private void claim(String name) {
        claimedUser = BearerToken.isIn(name) ? null : name;
        User.checkName(name);
    }

    /**
     * Returns the user name that the client claims, verified or not; null if it has sent none, or a token as its name.
     */
    String claimedUser() {
        return claimedUser;
    }

    /**
     * A failed authentication, of which the client is notified after the delay.
     *
     * @param detail the reason for the audit log, which may reveal more than the client is told
     */
    record Rejection(ErrorCode code, long delayMs, String reason, String detail) {}

    /** Takes a SCRAM proof, or the next part of a password or token. */
    void onProof(String clientFinal) {
        if (!hasStarted() || isAuthenticated) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, "unexpected SCRAM proof");
        } else if (server != null) {
            checkScram(clientFinal);
        } else if (directoryLogin.append(clientFinal)) {
            // Not whenCompleteAsync, which would swallow an exception that must stop the broker.
            directoryLogin.verify().whenComplete((user, failure) -> loop.execute(() -> onVerified(user, failure)));
        }
    }

    private void checkScram(String clientFinal) {
        String signature;
        try {
            signature = server.check(clientFinal);
        } catch (ScramException e) {
            throw malformed(e);
        }
        if (signature == null || access.users().user(server.user()) == null) {
            String reason = LoginRefusals.wrongPassword(claimedUser);
            refuse(reason + directoryHint(), reason);
        } else {
            accept(signature);
        }
    }

    private String directoryHint() {
        String ldap = "; an LDAP user needs authentication=ldap in the URI, and a client that has this option";
        String oidc = "; a token needs authentication=oidc in the URI";
        return (access.users().supports(LoginMechanism.LDAP) ? ldap : "")
                + (access.users().supports(LoginMechanism.OIDC) ? oidc : "");
    }

    private void onVerified(User user, Throwable failure) {
        if (failure == null) {
            challengedUser = user;
            accept("");
        } else if (DirectoryAuthenticator.isRefusal(failure)) {
            refuse(directoryLogin.refusal(), failure.getCause().getMessage());
        } else {
            String reason = LoginRefusals.DIRECTORY_UNAVAILABLE;
            onRejected.accept(new Rejection(ErrorCode.DIRECTORY_UNAVAILABLE, UNAVAILABLE_DELAY_MS, reason, reason));
        }
    }

    private void accept(String signature) {
        access.loginBackoff().onSuccess(socket.remoteAddress());
        isAuthenticated = true;
        frames.authenticated(socket, signature);
    }

    private void refuse(String reason, String detail) {
        // In-process clients do not guess passwords, and the HTTP port has its own backoff.
        long delayMs = socket.remoteAddress().startsWith(IN_VM)
                ? 0
                : access.loginBackoff().onFailure(socket.remoteAddress());
        onRejected.accept(new Rejection(ErrorCode.AUTHENTICATION_FAILED, delayMs, reason, detail));
    }

    /**
     * Returns the authenticated user at the time of {@code Hello}; null for an anonymous client, if that is allowed.
     */
    User user(ConnectionId id) {
        if (hasStarted() && !isAuthenticated) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "Hello before authentication is complete");
        }
        if (directoryLogin != null && challengedUser.isFromDirectory()) {
            directoryLogin.checkHello(challengedUser, id);
            return challengedUser;
        } else if (hasStarted()) {
            return fileUser();
        }
        return socket.isBuiltInMonitor() ? BuiltInMonitor.USER : certificateUser();
    }

    /** The users may have been reloaded since the proof was verified. */
    private User fileUser() {
        return Optional.ofNullable(challengedUser)
                .flatMap(access.users()::current)
                .orElseThrow(() -> new ProtocolViolationException(
                        ErrorCode.AUTHENTICATION_FAILED, LoginRefusals.wrongPassword(claimedUser)));
    }

    /** Returns the first user that the client's certificate names. */
    private User certificateUser() {
        List<String> names = socket.certificateNames();
        User named = access.users().ofCertificate(names);
        if (named == null && !access.users().isAnonymousAllowed()) {
            throw new ProtocolViolationException(
                    names.isEmpty() ? ErrorCode.AUTHENTICATION_REQUIRED : ErrorCode.AUTHENTICATION_FAILED,
                    LoginRefusals.anonymous(names));
        }
        return named;
    }

    private static ProtocolViolationException malformed(ScramException e) {
        return (ProtocolViolationException)
                new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "not SCRAM-SHA-256: " + e.getMessage())
                        .initCause(e);
    }
}
