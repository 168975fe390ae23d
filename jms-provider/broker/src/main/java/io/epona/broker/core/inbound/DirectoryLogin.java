package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.users.LoginRefusals;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The directory login of one socket: collects the password or token, and has it verified. A connection that the broker
 * still holds resumes with the credentials of its last login and without a lookup, so that neither an outage of the
 * directory nor the expiry of a token ends it. Event loop only.
 */
final class DirectoryLogin {
    private final DirectoryLoginRequest request;
    private final ConnectionId connectionId;
    private final AccessControl access;
    private final ConnectionRegistry connections;

    /** Null once it is complete. */
    private StringBuilder secret = new StringBuilder();

    private boolean isLookupSkipped;
    private boolean isToken;

    /** @throws ProtocolViolationException if the broker does not accept such a login on this socket */
    DirectoryLogin(
            DirectoryLoginRequest request,
            boolean isConfidential,
            AccessControl access,
            ConnectionRegistry connections) {
        Optional<String> refusal = LoginRefusals.ofDirectoryLogin(access.users(), request.mechanism(), isConfidential);
        if (refusal.isPresent()) {
            throw new ProtocolViolationException(ErrorCode.AUTHENTICATION_FAILED, refusal.get());
        }
        this.request = request;
        this.connectionId = new ConnectionId(
                request.connectionId().getMostSignificantBits(),
                request.connectionId().getLeastSignificantBits());
        this.access = access;
        this.connections = connections;
    }

    /** Adds the next part of the secret, and returns whether that is complete. */
    boolean append(String part) {
        if (secret == null || secret.length() + part.length() > DirectoryLoginRequest.MAX_SECRET_LENGTH) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "password or token is too long, or has already ended");
        }
        secret.append(part);
        return part.isEmpty();
    }

    /** Verifies the complete secret. The result completes on any thread. */
    CompletableFuture<User> verify() {
        String text = secret.toString();
        secret = null;
        Users users = access.users();
        isToken = request.mechanism() == LoginMechanism.OIDC
                || users.tokenIn(text).isPresent();
        User held = connections.userOf(connectionId);
        isLookupSkipped = held != null && users.directory().isLoginOf(held, request.mechanism(), request.user(), text);
        return isLookupSkipped
                ? CompletableFuture.completedFuture(held)
                : users.directory().authenticate(users, request.mechanism(), request.user(), text);
    }

    /**
     * Checks a login that skipped the directory lookup. It is valid only to resume the connection whose credentials it
     * matched, and only while the broker still has that connection.
     */
    void checkHello(User user, ConnectionId id) {
        if (isLookupSkipped && !(id.equals(connectionId) && User.isSame(user, connections.userOf(id)))) {
            throw new ProtocolViolationException(
                    ErrorCode.HANDSHAKE_TIMEOUT, "connection has ended since this login, log in again");
        }
    }

    /** The error text for the client, which is the same for every reason of a refusal. */
    String refusal() {
        return isToken ? LoginRefusals.INVALID_TOKEN : LoginRefusals.wrongPassword(request.user());
    }
}
