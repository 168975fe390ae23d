package io.epona.perf.load;

import io.epona.perf.provider.ConnectionSupplier;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Replays a topic's whole history repeatedly until it is closed. */
public final class ReplayLoad implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long JOIN_LIMIT_MS = 30_000;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);

    private final ConnectionSupplier connector;
    private final String topic;
    private final long count;
    private final Thread thread = new Thread(this::run, "perf-replay");
    private long received;
    private long tookNs;
    private volatile JMSException failure;
    private volatile boolean isClosed;

    /**
     * Starts replaying immediately.
     *
     * @param topic the topic name, including the start position option
     * @param count the number of messages in the topic
     */
    public ReplayLoad(ConnectionSupplier connector, String topic, long count) {
        this.connector = connector;
        this.topic = topic;
        this.count = count;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            Connection connection = connector.connect();
            try {
                connection.start();
                while (!isClosed) {
                    replay(connection);
                }
            } finally {
                connection.close();
            }
        } catch (JMSException e) {
            failure = e;
        }
    }

    private void replay(Connection connection) throws JMSException {
        AtomicLong arrived = new AtomicLong();
        Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        long startNs = System.nanoTime();
        MessageConsumer consumer = session.createConsumer(session.createTopic(topic));
        consumer.setMessageListener(_ -> arrived.lazySet(arrived.get() + 1));
        long seen = 0;
        long seenNs = startNs;
        while (arrived.get() < count && !isClosed) {
            if (arrived.get() != seen) {
                seen = arrived.get();
                seenNs = System.nanoTime();
            } else if (System.nanoTime() - seenNs > STALL_NS) {
                throw new JMSException("replay has stalled: received=" + arrived + " of=" + count);
            }
            LockSupport.parkNanos(POLL_NS);
        }
        tookNs += System.nanoTime() - startNs;
        received += arrived.get();
        session.close();
    }

    /** Runs for the given time or until it fails, then closes. Returns messages per second. */
    public double stopAfter(long ms) throws JMSException, InterruptedException {
        thread.join(ms);
        return stop();
    }

    /** Closes the replayer and returns messages per second. */
    public double stop() throws JMSException {
        close();
        if (failure != null) {
            throw failure;
        }
        return received * 1e9 / tookNs;
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join(JOIN_LIMIT_MS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
