package io.epona.broker.inbound;

import io.epona.broker.access.Access;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.session.OutgoingFrames;
import io.epona.broker.users.User;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramServer;
import io.epona.protocol.wire.AuthenticateDecoder;
import io.epona.protocol.wire.ProofDecoder;
import java.util.List;
import java.util.Objects;

/**
 * Authenticates the client of one socket before its {@code Hello}, by SCRAM or by client certificate. Event loop only.
 */
final class Introduction {
    private static final String IN_VM = "vm://";

    private final Access access;
    private final OutgoingFrames frames;
    private final Peer peer;
    private ScramServer exchange;
    /** The user as configured when the challenge was sent; null if there was no such user. */
    private User asked;

    private boolean isProven;

    Introduction(Access access, OutgoingFrames frames, Peer peer) {
        this.access = access;
        this.frames = frames;
        this.peer = peer;
    }

    /** Responds to the SCRAM client-first message with a challenge. Unknown users are challenged like existing ones. */
    void onAuthenticate(AuthenticateDecoder frame) {
        checkSpeech(frame.magic(), frame.protocolVersion());
        if (exchange != null) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "authentication has already started on this socket");
        }
        if (!access.users().isConfigured()) {
            throw new ViolationException(
                    ErrorCode.AUTHENTICATION_FAILED, "broker has no users, connect without user and password");
        }
        try {
            exchange = ScramServer.begin(frame.clientFirst());
            User.checkName(exchange.user());
            asked = access.users().user(exchange.user());
            frames.challenge(peer, exchange.challenge(access.users().verifier(exchange.user())));
        } catch (ScramException e) {
            throw malformed(e);
        } catch (IllegalArgumentException e) {
            throw (ViolationException)
                    new ViolationException(ErrorCode.AUTHENTICATION_FAILED, e.getMessage()).initCause(e);
        }
    }

    /** Returns the user name that the client claims, verified or not; null if it has sent none. */
    String claimedUser() {
        return exchange == null ? null : exchange.user();
    }

    /** The result of verifying a SCRAM proof. */
    sealed interface Verdict {
        /** The client is authenticated. */
        record Accepted() implements Verdict {}

        /** Authentication failed; the client is notified after the delay. */
        record Rejected(long delayMs, String reason) implements Verdict {}
    }

    Verdict onProof(ProofDecoder frame) {
        if (exchange == null || isProven) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "unexpected SCRAM proof");
        }
        String signature;
        try {
            signature = exchange.check(frame.clientFinal());
        } catch (ScramException e) {
            throw malformed(e);
        }
        if (signature == null || access.users().user(exchange.user()) == null) {
            // In-process clients do not guess passwords, and the HTTP port has its own backoff.
            long delayMs =
                    peer.remoteAddress().startsWith(IN_VM) ? 0 : access.brake().onFailure(address());
            return new Verdict.Rejected(delayMs, "user or password wrong: user=" + exchange.user());
        }
        access.brake().onSuccess(address());
        isProven = true;
        frames.authenticated(peer, signature);
        return new Verdict.Accepted();
    }

    /**
     * Returns the authenticated user at the time of {@code Hello}; null for an anonymous client, if that is allowed.
     */
    User user() {
        if (exchange != null && !isProven) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "Hello before authentication is complete");
        }
        return exchange == null ? namedUser() : provenUser();
    }

    /** The users may have been reloaded since the proof was verified. */
    private User provenUser() {
        User now = access.users().user(exchange.user());
        if (now == null || !now.hasPasswordOf(asked)) {
            throw new ViolationException(
                    ErrorCode.AUTHENTICATION_FAILED, "user or password wrong: user=" + exchange.user());
        }
        return now;
    }

    /** Returns the first user that the client's certificate names. */
    private User namedUser() {
        List<String> names = peer.names();
        User named = names.stream()
                .map(access.users()::user)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (named == null && !access.users().isAnonymousAllowed()) {
            throw names.isEmpty()
                    ? new ViolationException(ErrorCode.AUTHENTICATION_REQUIRED, "connect with user and password")
                    : new ViolationException(
                            ErrorCode.AUTHENTICATION_FAILED, "certificate matches no user: names=" + names);
        }
        return named;
    }

    /** Validates the magic number and protocol version of a client's first frame. */
    static void checkSpeech(long magic, int version) {
        if (magic != Integer.toUnsignedLong(Protocol.MAGIC)) {
            throw new ViolationException(ErrorCode.NOT_EPONA, "wrong magic: magic=" + Long.toHexString(magic));
        }
        if (version < Protocol.MIN_VERSION) {
            throw new ViolationException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "protocol version too old: version=" + version + " oldest=" + Protocol.MIN_VERSION);
        }
    }

    /** Returns the remote address without the port, which differs between sockets. */
    private String address() {
        String address = peer.remoteAddress();
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    private static ViolationException malformed(ScramException e) {
        return (ViolationException)
                new ViolationException(ErrorCode.MALFORMED_FRAME, "not SCRAM-SHA-256: " + e.getMessage()).initCause(e);
    }
}
