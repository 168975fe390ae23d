package io.epona.perf.backlog;

import io.epona.perf.machine.PageCache;
import io.epona.perf.provider.BrokerProcess;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.result.LatencySummary;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Fills {@link InterleavedQueues} on an empty broker, and drains them in steps beside a bystander. */
public final class ColdBacklogBenchmark {
    private static final double NS_PER_S = 1e9;
    private static final double NS_PER_MS = 1e6;

    private final BrokerProcess broker;
    private final ConnectionSupplier connections;
    private final boolean isCold;
    private final Map<String, Object> figures = new LinkedHashMap<>();

    private interface Step {
        long run(Session session) throws JMSException;
    }

    /** @param isCold whether the broker's files are evicted before each step; false for the baseline */
    public ColdBacklogBenchmark(BrokerProcess broker, ConnectionSupplier connections, boolean isCold) {
        this.broker = broker;
        this.connections = connections;
        this.isCold = isCold;
    }

    /**
     * Returns the figures by name.
     *
     * @param messageCount is rounded up to a multiple of the number of queues
     * @param restS how long the broker is idle between filling and draining
     * @throws WrongDeliveryException unless each message arrives once and in order
     */
    public Map<String, Object> run(long messageCount, int restS) throws Exception {
        InterleavedQueues queues = new InterleavedQueues((messageCount - 1) / InterleavedQueues.COUNT + 1);
        measure("fill", Session.SESSION_TRANSACTED, queues::fill);
        long restEndNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(restS);
        while (restEndNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(restEndNs - System.nanoTime());
        }
        measure("one queue", Session.DUPS_OK_ACKNOWLEDGE, queues::drainOne);
        measure("selector", Session.DUPS_OK_ACKNOWLEDGE, queues::selectLast);
        measure("all queues", Session.DUPS_OK_ACKNOWLEDGE, queues::drainRest);
        return figures;
    }

    private void measure(String name, int sessionMode, Step step) throws Exception {
        if (isCold) {
            PageCache.evict(broker.directory());
        }
        String prefix = (isCold ? "cold, " : "warm, ") + name + ": ";
        try (Connection connection = connections.connect();
                Connection bystander = connections.connect()) {
            connection.start();
            RoundTripProbe probe = new RoundTripProbe(bystander);
            probe.start();
            long readBefore = PageCache.missedBytes(broker.pid());
            long startNs = System.nanoTime();
            double count = step.run(connection.createSession(sessionMode));
            figures.put(prefix + "messages/s", count * NS_PER_S / (System.nanoTime() - startNs));
            long read = PageCache.missedBytes(broker.pid()) - readBefore;
            figures.put(prefix + "bytes read per byte", read / count / InterleavedQueues.BODY_SIZE);
            LatencySummary latency = probe.stop();
            figures.put(prefix + "bystander p50, ms", latency.p50Ns() / NS_PER_MS);
            figures.put(prefix + "bystander max, ms", latency.maxNs() / NS_PER_MS);
        }
    }
}
