package io.epona.gateway;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits a gateway's sockets and what they buffer together, so that its overload does not affect the rest of the broker.
 * Event loop only.
 */
final class SocketBudget {
    private static final long PREFETCH_BYTES = 256 * 1024;

    private final int socketLimit;
    private final long bufferBytes;
    private final Map<GatewaySocket, long[]> heldBySocket = new HashMap<>();
    private final Set<GatewaySocket> handshakes = new LinkedHashSet<>();
    private long heldBytes;

    SocketBudget(int socketLimit, long bufferBytes) {
        this.socketLimit = socketLimit;
        this.bufferBytes = bufferBytes;
    }

    /** At the limit the oldest handshake is dropped, so that silent sockets cannot lock clients out. */
    boolean makeRoomForSocket() {
        if (heldBySocket.size() >= socketLimit && !handshakes.isEmpty()) {
            handshakes.iterator().next().evict(tooManySockets());
        }
        return heldBySocket.size() <= socketLimit;
    }

    private CoreError tooManySockets() {
        return new CoreError(ErrorCode.TOO_MANY_CONNECTIONS, "too many sockets: limit=" + socketLimit);
    }

    void add(GatewaySocket socket) {
        heldBySocket.put(socket, new long[1]);
        handshakes.add(socket);
    }

    /** One socket above the limit is accepted, so that its client learns the reason in its own protocol. */
    void onHandshakeComplete(GatewaySocket socket) {
        if (handshakes.remove(socket) && heldBySocket.size() - handshakes.size() > socketLimit) {
            socket.evict(tooManySockets());
        }
    }

    void remove(GatewaySocket socket) {
        long[] held = heldBySocket.remove(socket);
        heldBytes -= held == null ? 0 : held[0];
        handshakes.remove(socket);
    }

    /** Records what a socket holds. While the total is above the budget, the socket that holds most is closed. */
    void update(GatewaySocket socket, long bytes) {
        long[] held = heldBySocket.get(socket);
        if (held != null) {
            heldBytes += bytes - held[0];
            held[0] = bytes;
        }
        while (heldBytes > bufferBytes) {
            Map.Entry<GatewaySocket, long[]> largest =
                    Collections.max(heldBySocket.entrySet(), Comparator.comparingLong(entry -> entry.getValue()[0]));
            largest.getKey()
                    .evict(new CoreError(
                            ErrorCode.RESOURCES_EXHAUSTED,
                            "gateway buffers are full, and this connection holds most: held=" + largest.getValue()[0]
                                    + " limit=" + bufferBytes));
        }
    }

    /** Above half of the budget, consumers fetch one message at a time. */
    long prefetchBytes() {
        return heldBytes > bufferBytes / 2 ? 1 : PREFETCH_BYTES;
    }

    void endAll(CoreError error) {
        List.copyOf(heldBySocket.keySet()).forEach(socket -> socket.evict(error));
    }
}
