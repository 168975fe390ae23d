package io.epona.perf.backlog;

import io.epona.perf.result.LatencySummary;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/** A bystander that sends itself a persistent message 50 times a second, which takes few of the volume's IOPS. */
final class RoundTripProbe {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long TIMEOUT_MS = 120_000;
    private static final int DIGITS = 3;

    private final Session session;
    private final MessageProducer producer;
    private final MessageConsumer consumer;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final FutureTask<LatencySummary> result = new FutureTask<>(this::measure);

    RoundTripProbe(Connection connection) throws JMSException {
        session = connection.createSession();
        Queue queue = session.createQueue("perf_bystander");
        producer = session.createProducer(queue);
        consumer = session.createConsumer(queue);
        connection.start();
    }

    /** Warms up, and starts a thread that ends with {@link #stop} or the connection. */
    void start() throws JMSException {
        roundTrip();
        new Thread(result, "perf-bystander").start();
    }

    LatencySummary stop() throws InterruptedException, ExecutionException, TimeoutException {
        stopped.countDown();
        return result.get(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private LatencySummary measure() throws JMSException, InterruptedException {
        Histogram latencies = new Histogram(DIGITS);
        long spentNs;
        do {
            long startNs = System.nanoTime();
            roundTrip();
            spentNs = System.nanoTime() - startNs;
            latencies.recordValueWithExpectedInterval(spentNs, INTERVAL_NS);
        } while (!stopped.await(INTERVAL_NS - spentNs, TimeUnit.NANOSECONDS));
        return LatencySummary.of(latencies);
    }

    private void roundTrip() throws JMSException {
        producer.send(session.createMessage());
        if (consumer.receive(TIMEOUT_MS) == null) {
            throw new WrongDeliveryException("bystander's message is missing");
        }
    }
}
