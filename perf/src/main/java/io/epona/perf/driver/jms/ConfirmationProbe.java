package io.epona.perf.driver.jms;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/**
 * Finds out whether a client confirms a persistent send before the broker has. No API says so, but the time does: a
 * true confirmation takes a round trip, like a blocking send and like a commit. The three take turns on an idle
 * connection, so that the JIT compilers and other load affect them alike. Single-use and not thread-safe.
 */
final class ConfirmationProbe {
    private static final int ROUNDS = 50;
    private static final int MIN_ROUNDS = 5;
    private static final long DURATION_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MS = 20_000;
    private static final int DIGITS = 2;

    /** A blocking send does the same work as an asynchronous one, so the two take about the same time. */
    private static final int BLOCKING_FACTOR = 3;

    /** A transaction may take several round trips and fsyncs. */
    private static final int COMMIT_FACTOR = 8;

    private final Session plain;
    private final Session transacted;
    private final Destination destination;
    private final Histogram blocking = new Histogram(DIGITS);
    private final Histogram asynchronous = new Histogram(DIGITS);
    private final Histogram committed = new Histogram(DIGITS);

    /** @param connection must be started */
    ConfirmationProbe(Connection connection, String name, boolean isTopic) throws JMSException {
        plain = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        transacted = connection.createSession(true, Session.SESSION_TRANSACTED);
        destination = isTopic ? plain.createTopic(name) : plain.createQueue(name);
    }

    /** Blocks for about a second, and leaves no message behind unless it throws. */
    boolean confirmsEarly(boolean isAsynchronous) throws Exception {
        MessageProducer producer = plain.createProducer(destination);
        MessageProducer inTransaction = transacted.createProducer(destination);
        MessageConsumer consumer = plain.createConsumer(destination);
        long endNs = System.nanoTime() + DURATION_NS;
        for (int round = 0; round < MIN_ROUNDS || round < ROUNDS && System.nanoTime() - endNs < 0; round++) {
            if (isAsynchronous) {
                time(asynchronous, () -> sendAndAwait(producer), consumer);
            }
            time(blocking, () -> producer.send(plain.createMessage()), consumer);
            time(committed, () -> commitOne(inTransaction), consumer);
        }
        boolean isBlockingEarly = median(blocking) * COMMIT_FACTOR < median(committed);
        if (!isAsynchronous) {
            return isBlockingEarly;
        }
        return median(asynchronous) * BLOCKING_FACTOR < median(isBlockingEarly ? committed : blocking);
    }

    private interface Call {
        void run() throws Exception;
    }

    /**
     * Times a call that sends one message, and then receives that message. The next call thus finds an empty queue, and
     * need not wait for a send that the client has confirmed early.
     */
    private static void time(Histogram times, Call call, MessageConsumer consumer) throws Exception {
        long startNs = System.nanoTime();
        call.run();
        times.recordValue(System.nanoTime() - startNs);
        if (consumer.receive(TIMEOUT_MS) == null) {
            throw new TimeoutException("message has not arrived: waitedMs=" + TIMEOUT_MS);
        }
    }

    private static long median(Histogram times) {
        return times.getValueAtPercentile(50);
    }

    private void commitOne(MessageProducer producer) throws JMSException {
        producer.send(transacted.createMessage());
        transacted.commit();
    }

    private void sendAndAwait(MessageProducer producer) throws Exception {
        CompletableFuture<Message> confirmed = new CompletableFuture<>();
        producer.send(plain.createMessage(), new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                confirmed.complete(message);
            }

            @Override
            public void onException(Message message, Exception cause) {
                confirmed.completeExceptionally(cause);
            }
        });
        confirmed.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
