package io.epona.ra;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Sends persistent 1 KiB requests to the queue {@code questions}, and receives the replies from {@code answers}. */
final class RequestReplyLoad implements AutoCloseable {
    private static final int LENGTH = 1024;
    private static final int BATCH = 20;
    private static final int IN_FLIGHT = 1_000;
    private static final long REPLY_TIMEOUT_S = 60;
    private static final long MAX_LATENCY_NS = TimeUnit.MINUTES.toNanos(10);

    private final Connection connection;
    private final Semaphore room = new Semaphore(IN_FLIGHT);
    private volatile Histogram latencies = new ConcurrentHistogram(MAX_LATENCY_NS, 3);

    RequestReplyLoad(Connection connection) throws JMSException {
        this.connection = connection;
        Session session = connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
        session.createConsumer(session.createQueue("answers")).setMessageListener(this::take);
        connection.start();
    }

    private void take(Message reply) {
        try {
            latencies.recordValue(Math.min(MAX_LATENCY_NS, System.nanoTime() - reply.getLongProperty("dueNs")));
            room.release();
        } catch (JMSException e) {
            throw new IllegalStateException("answer has no time", e);
        }
    }

    private static Message question(Session session, long dueNs) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[LENGTH]);
        message.setLongProperty("dueNs", dueNs);
        return message;
    }

    private void acquire(int count) throws InterruptedException {
        if (!room.tryAcquire(count, REPLY_TIMEOUT_S, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no answers: limitS=" + REPLY_TIMEOUT_S);
        }
    }

    /** Returns the replies per second under saturation. */
    double measureRate(int seconds) throws JMSException, InterruptedException {
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(session.createQueue("questions"));
        latencies = new ConcurrentHistogram(MAX_LATENCY_NS, 3);
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
            acquire(BATCH);
            for (int i = 0; i < BATCH; i++) {
                producer.send(question(session, System.nanoTime()));
            }
            session.commit();
        }
        double rate = latencies.getTotalCount() * 1e9 / (System.nanoTime() - startNs);
        session.close();
        acquire(IN_FLIGHT);
        room.release(IN_FLIGHT);
        return rate;
    }

    /** Measures from each request's intended send time to its reply, at the given rate per second. */
    Histogram measureLatency(int rate, int seconds) throws JMSException, InterruptedException {
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = session.createProducer(session.createQueue("questions"));
        latencies = new ConcurrentHistogram(MAX_LATENCY_NS, 3);
        long startNs = System.nanoTime();
        for (long i = 0; i < (long) rate * seconds; i++) {
            long dueNs = startNs + i * TimeUnit.SECONDS.toNanos(1) / rate;
            acquire(1);
            for (long earlyNs = dueNs - System.nanoTime(); earlyNs > 0; earlyNs = dueNs - System.nanoTime()) {
                LockSupport.parkNanos(earlyNs);
            }
            producer.send(question(session, dueNs));
        }
        session.close();
        acquire(IN_FLIGHT);
        room.release(IN_FLIGHT);
        return latencies;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
