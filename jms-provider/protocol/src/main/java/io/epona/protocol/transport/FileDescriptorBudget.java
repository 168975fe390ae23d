package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keeps accepted sockets within a number of file descriptors. Some descriptors are never given to established sockets,
 * so a new client can always be told why it is rejected, and an administrator can still connect. Event loop only.
 */
final class FileDescriptorBudget {
    private static final int MAX_RESERVE = 8;

    private final int limit;
    /** The descriptors reserved for handshakes. The same number is reserved for administrators. */
    private final int reserve;
    /** Oldest first. */
    private final Set<BudgetedSocket> handshaking = new LinkedHashSet<>();

    private final Set<BudgetedSocket> established = new HashSet<>();

    FileDescriptorBudget(int limit) {
        this.limit = limit;
        this.reserve = Math.min(MAX_RESERVE, limit / 4);
    }

    /** Beyond the limit, closes the oldest socket that has not completed its handshake. */
    void onAccepted(BudgetedSocket socket) {
        handshaking.add(socket);
        if (handshaking.size() + established.size() > limit) {
            BudgetedSocket oldest = handshaking.iterator().next();
            handshaking.remove(oldest);
            oldest.reject(ErrorCode.TOO_MANY_CONNECTIONS, "too many sockets for the open file limit: limit=" + limit);
            oldest.drop();
        }
    }

    /** Whether a connection may be established on a socket. */
    boolean admits(BudgetedSocket socket, boolean isAdministrator) {
        return established.contains(socket) || established.size() < establishedLimit(isAdministrator);
    }

    void onEstablished(BudgetedSocket socket) {
        if (handshaking.remove(socket)) {
            established.add(socket);
        }
    }

    void onClosed(BudgetedSocket socket) {
        handshaking.remove(socket);
        established.remove(socket);
    }

    int establishedCount() {
        return established.size();
    }

    int establishedLimit(boolean isAdministrator) {
        return limit - (isAdministrator ? reserve : 2 * reserve);
    }
}
