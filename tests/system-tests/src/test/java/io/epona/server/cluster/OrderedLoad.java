package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that sends numbers and receives them again, behind a backlog, so that a loss, a duplicate or an exception
 * fails it.
 */
final class OrderedLoad implements AutoCloseable {
    private static final int BACKLOG = 200;
    private static final long LIMIT_MS = 60_000;

    private final JMSContext context;
    private final FutureTask<Void> task = new FutureTask<>(this::run, null);
    private final AtomicLong longestPauseNs = new AtomicLong();
    private final AtomicLong sent = new AtomicLong();
    private volatile boolean isStopping;

    OrderedLoad(String url, String user, String password) {
        context = new EponaConnectionFactory(url).createContext(user, password);
        new Thread(task, "ordered-load").start();
    }

    private void run() {
        Destination queue = context.createQueue("numbers");
        JMSConsumer consumer = context.createConsumer(queue);
        long received = 0;
        while (!isStopping || received < sent.get()) {
            long startNs = System.nanoTime();
            if (!isStopping) {
                context.createProducer().send(queue, Long.toString(sent.get()));
                sent.incrementAndGet();
            }
            if (sent.get() - received > (isStopping ? 0 : BACKLOG)) {
                assertEquals(Long.toString(received++), consumer.receiveBody(String.class, LIMIT_MS));
            }
            longestPauseNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isStopping ? 0 : 10));
        }
        assertNull(consumer.receiveNoWait());
    }

    /** Waits for progress, and prints the longest pause since the last call. */
    void printPause(String step) {
        long before = sent.get();
        InMemoryNodes.await(() -> sent.get() > before + 1 || task.isDone(), "the client makes progress");
        System.out.println(step + ": longestPauseMs=" + TimeUnit.NANOSECONDS.toMillis(longestPauseNs.getAndSet(0))
                + " sent=" + sent);
    }

    /** Receives the rest, and throws what the client has met. */
    void verify() throws Exception {
        isStopping = true;
        task.get(LIMIT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        isStopping = true;
        context.close();
    }
}
