package io.epona.cluster.clock;

import io.epona.broker.replica.PeerClocks;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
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

    /** An earlier release closes the connection after each request. */
    private static final long EARLIER_RELEASE_INTERVAL_MS = 5_000;

    /** A measurement is wrong by at most half of its round trip. */
    private static final long MAX_ROUND_TRIP_MS = PeerClocks.TOLERANCE_MS / 2;

    private final EpochClock local;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** By node, see {@link PeerClocks}. */
    private final Map<Integer, Long> originsMs = new HashMap<>();

    private volatile PeerClocks clocks = PeerClocks.NONE;

    /** A connection to a member. */
    public interface Connection extends AutoCloseable {
        /** Requests its wall clock; empty from an earlier release. Blocks for a bounded time. */
        OptionalLong timeMs() throws IOException;

        @Override
        void close();
    }

    /** Connects to a member. */
    @FunctionalInterface
    public interface Connector {
        /** Blocks for a bounded time. */
        Connection connect() throws IOException;
    }

    /** @param local this machine's wall clock */
    public PeerClockPoller(EpochClock local) {
        this.local = local;
    }

    /** Measures a member's clock from now on. */
    public void start(int node, Connector connector) {
        Thread thread = new Thread(() -> run(node, connector), "epona-peer-clock");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(int node, Connector connector) {
        long pauseMs = 0;
        while (pause(pauseMs)) {
            try (Connection connection = connector.connect()) {
                boolean isReported;
                do {
                    isReported = measure(node, connection);
                } while (isReported && pause(INTERVAL_MS));
                pauseMs = EARLIER_RELEASE_INTERVAL_MS;
            } catch (IOException e) {
                LOGGER.trace("clock of a node is not known: node={} cause={}", node, e.getMessage());
                pauseMs = INTERVAL_MS;
            }
        }
    }

    /** Returns false once this poller is closed. */
    private boolean pause(long durationMs) {
        try {
            return !closed.await(durationMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean measure(int node, Connection connection) throws IOException {
        long startMs = monotonicMs();
        OptionalLong timeMs = connection.timeMs();
        long roundTripMs = monotonicMs() - startMs;
        synchronized (this) {
            if (timeMs.isEmpty()) {
                originsMs.remove(node);
            } else if (roundTripMs <= MAX_ROUND_TRIP_MS) {
                originsMs.put(node, timeMs.getAsLong() - startMs - roundTripMs / 2);
            }
            clocks = new PeerClocks(originsMs.values());
        }
        return timeMs.isPresent();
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
