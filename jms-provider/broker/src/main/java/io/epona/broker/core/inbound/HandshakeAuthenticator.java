package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.users.BuiltInMonitor;
import io.epona.broker.users.User;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramServer;
import java.util.List;
import java.util.Optional;

/**
 * Authenticates the client of one socket before its {@code Hello}, by SCRAM or by client certificate. Event loop only.
 */
final class HandshakeAuthenticator {
    private static final String IN_VM = "vm://";

    private final AccessControl access;
    private final BrokerFrameEncoder frames;
    private final ClientSocket socket;
    private ScramServer server;
    /** The user as configured when the challenge was sent; null if there was no such user. */
    private User challengedUser;

    private boolean isAuthenticated;

    HandshakeAuthenticator(AccessControl access, BrokerFrameEncoder frames, ClientSocket socket) {
        this.access = access;
        this.frames = frames;
        this.socket = socket;
    }

    /** Responds to the SCRAM client-first message with a challenge. Unknown users are challenged like existing ones. */
    void onAuthenticate(String clientFirst) {
        if (server != null) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "authentication has already started on this socket");
        }
        if (!access.users().isConfigured()) {
            throw new ProtocolViolationException(
                    ErrorCode.AUTHENTICATION_FAILED, "broker has no users, connect without user and password");
        }
        try {
            server = ScramServer.begin(clientFirst);
            User.checkName(server.user());
            challengedUser = access.users().user(server.user());
            frames.challenge(socket, server.challenge(access.users().verifier(server.user())));
        } catch (ScramException e) {
            throw malformed(e);
        } catch (IllegalArgumentException e) {
            throw (ProtocolViolationException)
                    new ProtocolViolationException(ErrorCode.AUTHENTICATION_FAILED, e.getMessage()).initCause(e);
        }
    }

    /** Returns the user name that the client claims, verified or not; null if it has sent none. */
    String claimedUser() {
        return server == null ? null : server.user();
    }

    /** A failed authentication, of which the client is notified after the delay. */
    record Rejection(long delayMs, String reason) {}

    /** Verifies a SCRAM proof. Returns empty if the client is authenticated. */
    Optional<Rejection> onProof(String clientFinal) {
        if (server == null || isAuthenticated) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, "unexpected SCRAM proof");
        }
        String signature;
        try {
            signature = server.check(clientFinal);
        } catch (ScramException e) {
            throw malformed(e);
        }
        if (signature == null || access.users().user(server.user()) == null) {
            // In-process clients do not guess passwords, and the HTTP port has its own backoff.
            long delayMs = socket.remoteAddress().startsWith(IN_VM)
                    ? 0
                    : access.loginBackoff().onFailure(address());
            return Optional.of(new Rejection(delayMs, "user or password wrong: user=" + server.user()));
        }
        access.loginBackoff().onSuccess(address());
        isAuthenticated = true;
        frames.authenticated(socket, signature);
        return Optional.empty();
    }

    /**
     * Returns the authenticated user at the time of {@code Hello}; null for an anonymous client, if that is allowed.
     */
    User user() {
        if (server != null && !isAuthenticated) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "Hello before authentication is complete");
        }
        if (server != null) {
            return scramUser();
        }
        return socket.isBuiltInMonitor() ? BuiltInMonitor.USER : certificateUser();
    }

    /** The users may have been reloaded since the proof was verified. */
    private User scramUser() {
        User now = access.users().user(server.user());
        if (now == null || !now.hasPasswordOf(challengedUser)) {
            throw new ProtocolViolationException(
                    ErrorCode.AUTHENTICATION_FAILED, "user or password wrong: user=" + server.user());
        }
        return now;
    }

    /** Returns the first user that the client's certificate names. */
    private User certificateUser() {
        List<String> names = socket.certificateNames();
        User named = access.users().ofCertificate(names);
        if (named == null && !access.users().isAnonymousAllowed()) {
            throw names.isEmpty()
                    ? new ProtocolViolationException(
                            ErrorCode.AUTHENTICATION_REQUIRED, "connect with user and password")
                    : new ProtocolViolationException(
                            ErrorCode.AUTHENTICATION_FAILED, "certificate matches no user: names=" + names);
        }
        return named;
    }

    /** Returns the remote address without the port, which differs between sockets. */
    private String address() {
        String address = socket.remoteAddress();
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    private static ProtocolViolationException malformed(ScramException e) {
        return (ProtocolViolationException)
                new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "not SCRAM-SHA-256: " + e.getMessage())
                        .initCause(e);
    }
}
