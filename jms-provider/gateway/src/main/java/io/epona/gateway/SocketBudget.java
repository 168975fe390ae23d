package io.epona.gateway;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Limits a gateway's sockets and what they buffer together, so that its overload does not affect the rest of the broker.
 * Event loop only.
 */
final class SocketBudget {
    private static final long PREFETCH_BYTES = 256 * 1024;

    /** A delivery of up to this length needs no turn, since an idle socket takes it at once. */
    private static final int SHORT_LENGTH = 64 * 1024;

    /** How much of a message can be held twice, by its protocol and by the socket. */
    private static final int UNSENT_BYTES = 1024 * 1024;

    /** If no waiting delivery gets room for this long, a client has stopped reading. */
    private static final long STALL_MS = 20_000;

    private final int socketLimit;
    private final long bufferBytes;
    private final Map<GatewaySocket, long[]> heldBySocket = new LinkedHashMap<>();
    private final Set<GatewaySocket> handshakes = new LinkedHashSet<>();
    private final Deque<WaitingDelivery> waiting = new ArrayDeque<>();
    private long heldBytes;
    private Future<?> stallTimer;

    private record WaitingDelivery(GatewaySocket socket, int length, Runnable task) {}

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
        waiting.removeIf(delivery -> delivery.socket() == socket);
        admitWaiting();
    }

    /** Records what a socket holds. While the total is above the budget, the socket that holds most is closed. */
    void update(GatewaySocket socket, long bytes) {
        long[] held = heldBySocket.get(socket);
        if (held != null) {
            heldBytes += bytes - held[0];
            held[0] = bytes;
        }
        while (heldBytes > bufferBytes) {
            evictLargest(0);
        }
        admitWaiting();
    }

    /** Returns false if no socket holds more than these bytes. */
    private boolean evictLargest(long minBytes) {
        Map.Entry<GatewaySocket, long[]> largest =
                Collections.max(heldBySocket.entrySet(), Comparator.comparingLong(entry -> entry.getValue()[0]));
        long held = largest.getValue()[0];
        if (held > minBytes) {
            String text =
                    "gateway buffers are full, and this connection holds most: held=" + held + " limit=" + bufferBytes;
            largest.getKey().evict(new CoreError(ErrorCode.RESOURCES_EXHAUSTED, text));
        }
        return held > minBytes;
    }

    /** Long deliveries take turns, so that a topic's many receivers do not exceed the budget with their copies. */
    boolean tryAdmit(GatewaySocket socket, int length) {
        if (length <= SHORT_LENGTH) {
            return true;
        } else if (!waiting.isEmpty() || !hasRoomFor(length)) {
            return false;
        }
        charge(socket, length);
        return true;
    }

    void awaitRoom(GatewaySocket socket, int length, Runnable task) {
        waiting.add(new WaitingDelivery(socket, length, task));
        socket.requestFlush();
    }

    /** An eighth of what would be left is kept for short messages. */
    private boolean hasRoomFor(int length) {
        return heldBytes <= Math.max(bufferBytes - costOf(length), UNSENT_BYTES) / 8 * 7;
    }

    private static long costOf(int length) {
        return (long) length + Math.min(length, UNSENT_BYTES);
    }

    /** Holds until the socket's next update. */
    private void charge(GatewaySocket socket, int length) {
        heldBySocket.get(socket)[0] += costOf(length);
        heldBytes += costOf(length);
    }

    private void admitWaiting() {
        while (!waiting.isEmpty() && hasRoomFor(waiting.element().length())) {
            admitFirst();
        }
        if (waiting.isEmpty()) {
            stopStallTimer();
        } else if (stallTimer == null) {
            stallTimer = waiting.element()
                    .socket()
                    .channel()
                    .eventLoop()
                    .schedule(this::onStalled, STALL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void admitFirst() {
        stopStallTimer();
        WaitingDelivery first = waiting.remove();
        if (!first.socket().core().hasEnded()) {
            charge(first.socket(), first.length());
            first.task().run();
        }
    }

    private void stopStallTimer() {
        if (stallTimer != null) {
            stallTimer.cancel(false);
            stallTimer = null;
        }
    }

    private void onStalled() {
        stallTimer = null;
        if (!evictLargest(SHORT_LENGTH)) {
            admitFirst();
        }
        admitWaiting();
    }

    /** Above half of the budget, consumers fetch one message at a time. */
    long prefetchBytes() {
        return heldBytes > bufferBytes / 2 ? 1 : PREFETCH_BYTES;
    }

    void endAll(CoreError error) {
        waiting.clear();
        List.copyOf(heldBySocket.keySet()).forEach(socket -> socket.evict(error));
    }
}
