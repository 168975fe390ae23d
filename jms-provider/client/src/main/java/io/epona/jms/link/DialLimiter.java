package io.epona.jms.link;

import io.epona.jms.link.SharedClientSocketPool.SocketKey;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the concurrent connection attempts to each endpoint; the others queue. Thousands of handshakes at once would
 * share the CPU of both sides until all time out, and then do so again. The limit adapts: each quick success raises it
 * by one, and each slow attempt halves it. Event loop only.
 */
final class DialLimiter {
    static final int INITIAL_LIMIT = 16;
    static final int MIN_LIMIT = 8;
    static final int MAX_LIMIT = 256;

    /** An attempt is slow if it takes more than one part in this many of its timeout. */
    private static final int SLOW_PARTS = 4;

    private final ClientLoop loop;

    /** Only endpoints that have attempts. */
    private final Map<SocketKey, Endpoint> endpoints = new HashMap<>();

    /** How an attempt has ended. */
    enum Outcome {
        CONNECTED,
        FAILED,
        TIMED_OUT
    }

    private static final class Endpoint {
        private final Set<Ticket> queued = new LinkedHashSet<>();
        private int limit = INITIAL_LIMIT;
        private int activeCount;
        private long connectedCount;

        /** The attempts that have ended other than by a timeout. */
        private long responseCount;
    }

    DialLimiter(ClientLoop loop) {
        this.loop = loop;
    }

    /**
     * Registers an attempt, which may start at once unless its ticket {@linkplain Ticket#isQueued is queued}.
     *
     * @param onTurn runs as a task of its own when a queued attempt may start, even if that has ended meanwhile
     */
    Ticket enter(SocketKey key, int timeoutMs, Runnable onTurn) {
        Endpoint endpoint = endpoints.computeIfAbsent(key, unused -> new Endpoint());
        Ticket ticket = new Ticket(key, endpoint, timeoutMs, onTurn);
        if (endpoint.activeCount < endpoint.limit) {
            ticket.start();
        } else {
            endpoint.queued.add(ticket);
        }
        return ticket;
    }

    /** An attempt's place in the queue, and then its share of the limit. */
    final class Ticket {
        private final SocketKey key;
        private final Endpoint endpoint;
        private final long slowNs;
        private final Runnable onTurn;
        private final long enteredNs = loop.nowNs();
        private final long connectedBefore;
        private long responseCountBefore;
        private boolean isQueued = true;
        private long startedNs;
        private long queuedNs;

        private Ticket(SocketKey key, Endpoint endpoint, int timeoutMs, Runnable onTurn) {
            this.key = key;
            this.endpoint = endpoint;
            this.slowNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs) / SLOW_PARTS;
            this.onTurn = onTurn;
            connectedBefore = endpoint.connectedCount;
            responseCountBefore = endpoint.responseCount;
        }

        private void start() {
            queuedNs = queuedNs();
            isQueued = false;
            startedNs = loop.nowNs();
            endpoint.activeCount++;
        }

        boolean isQueued() {
            return isQueued;
        }

        /** Whether the endpoint has answered another attempt since the last call, or since this one entered. */
        boolean takeProgress() {
            boolean hasProgressed = endpoint.responseCount > responseCountBefore;
            responseCountBefore = endpoint.responseCount;
            return hasProgressed;
        }

        /** The time spent in the queue; 0 unless others have connected meanwhile. */
        long queuedNs() {
            return isQueued && endpoint.connectedCount > connectedBefore ? loop.nowNs() - enteredNs : queuedNs;
        }

        /** Call once. */
        void end(Outcome outcome) {
            if (isQueued) {
                endpoint.queued.remove(this);
                return;
            }
            endpoint.activeCount--;
            endpoint.responseCount += outcome == Outcome.TIMED_OUT ? 0 : 1;
            endpoint.connectedCount += outcome == Outcome.CONNECTED ? 1 : 0;
            if (loop.nowNs() - startedNs > slowNs) {
                endpoint.limit = Math.max(MIN_LIMIT, endpoint.limit / 2);
            } else if (outcome == Outcome.CONNECTED && !endpoint.queued.isEmpty()) {
                endpoint.limit = Math.min(MAX_LIMIT, endpoint.limit + 1);
            }
            startQueued();
            if (endpoint.activeCount == 0) {
                endpoints.remove(key);
            }
        }

        private void startQueued() {
            Iterator<Ticket> queue = endpoint.queued.iterator();
            while (endpoint.activeCount < endpoint.limit && queue.hasNext()) {
                Ticket next = queue.next();
                queue.remove();
                next.start();
                // The caller has yet to offer its socket for sharing.
                EventLoops.execute(loop, next.onTurn);
            }
        }
    }
}
