package io.epona.cluster.clock;

import io.epona.broker.replica.PeerClocks;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the wall clocks of the other members. Each has a thread of its own, so that one that does not respond delays
 * nothing, and the clocks of a quorum are known before it can elect a leader. Thread-safe.
 */
public final class PeerClockPoller implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerClockPoller.class);
    private static final long INTERVAL_MS = 250;

    /** A measurement is wrong by at most half of its round trip. */
    private static final long MAX_ROUND_TRIP_MS = PeerClocks.TOLERANCE_MS / 2;

    private final EpochClock local;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** By node, see {@link PeerClocks}. */
    private final Map<Integer, Long> originsMs = new HashMap<>();

    /** By node, the machine whose clock is measured. */
    private final Map<Integer, Source> sources = new ConcurrentHashMap<>();

    private volatile PeerClocks clocks = PeerClocks.NONE;

    private record Source(int node, MemberEndpoints address) {}

    /** A connection to a member. */
    public interface Connection extends AutoCloseable {
        /** Requests its wall clock. Blocks for a bounded time. */
        long timeMs() throws IOException;

        @Override
        void close();
    }

    /** Connects to a member. */
    @FunctionalInterface
    public interface Connector {
        /** Blocks for a bounded time. */
        Connection connect(MemberEndpoints member) throws IOException;
    }

    /** @param local this machine's wall clock */
    public PeerClockPoller(EpochClock local) {
        this.local = local;
    }

    /** Measures the clocks of these members from now on, and forgets all others. */
    public synchronized void follow(MemberList members, int ownNode, Connector connector) {
        sources.values().removeIf(source -> !members.has(source.node(), source.address()));
        if (originsMs.keySet().retainAll(sources.keySet())) {
            clocks = new PeerClocks(originsMs.values());
        }
        for (int node = 0; node < members.size(); node++) {
            Source source = new Source(node, members.address(node));
            if (node != ownNode && sources.putIfAbsent(node, source) == null) {
                ClusterNodeThreads.daemon("epona-peer-clock", () -> run(source, connector))
                        .start();
            }
        }
    }

    /** Compares identities, since a machine that has left and returned has a new thread. */
    private boolean isFollowed(Source source) {
        return sources.get(source.node()) == source;
    }

    private void run(Source source, Connector connector) {
        long pauseMs = 0;
        while (pause(pauseMs) && isFollowed(source)) {
            try (Connection connection = connector.connect(source.address())) {
                do {
                    measure(source, connection);
                } while (pause(INTERVAL_MS) && isFollowed(source));
            } catch (IOException e) {
                LOGGER.trace("clock of a node is not known: node={} cause={}", source.node(), e.getMessage());
                pauseMs = INTERVAL_MS;
            }
        }
    }

    /** Returns false once this poller is closed. */
    private boolean pause(long durationMs) {
        try {
            return !closed.await(durationMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void measure(Source source, Connection connection) throws IOException {
        long startMs = monotonicMs();
        long timeMs = connection.timeMs();
        long roundTripMs = monotonicMs() - startMs;
        synchronized (this) {
            if (isFollowed(source) && roundTripMs <= MAX_ROUND_TRIP_MS) {
                originsMs.put(source.node(), timeMs - startMs - roundTripMs / 2);
                clocks = new PeerClocks(originsMs.values());
            }
        }
    }

    private static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Never blocks. */
    public PeerClocks clocks() {
        return clocks;
    }

    /** How far each known clock is ahead of the median of all, by node. */
    public synchronized Map<Integer, Long> offsetsMs(int ownNode) {
        long ownMs = local.time();
        long monotonicMs = monotonicMs();
        long medianMs = clocks.medianMs(ownMs, monotonicMs, PeerClocks.EARLIER);
        Map<Integer, Long> offsetsMs = new HashMap<>();
        originsMs.forEach((node, originMs) -> offsetsMs.put(node, originMs + monotonicMs - medianMs));
        offsetsMs.put(ownNode, ownMs - medianMs);
        return offsetsMs;
    }

    /** Does not wait: a thread ends with its current request. */
    @Override
    public void close() {
        closed.countDown();
    }
}
