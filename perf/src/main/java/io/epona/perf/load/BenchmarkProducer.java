package io.epona.perf.load;

import io.epona.perf.workload.BenchmarkProducerSettings;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

/** One producer of a load run. Sends until the run ends or it has sent its share of the messages. */
final class BenchmarkProducer implements AutoCloseable {
    private final Connection connection;
    private final BenchmarkSendStrategy sender;
    private final BenchmarkInFlightLimiter flow;
    private final long share;

    private BenchmarkProducer(
            Connection connection, BenchmarkSendStrategy sender, BenchmarkInFlightLimiter flow, long share) {
        this.connection = connection;
        this.sender = sender;
        this.flow = flow;
        this.share = share;
    }

    /** The recorders that a producer updates and the limiter that it obeys. */
    record ProducerTracking(
            BenchmarkSendLedger ledger, BenchmarkLatencyRecorder latencies, BenchmarkInFlightLimiter flow) {}

    /** Takes ownership of the connection. */
    static BenchmarkProducer open(
            Connection connection, BenchmarkRunContext scope, int number, ProducerTracking tracking)
            throws JMSException {
        BenchmarkProducerSettings sending = scope.workload().sending();
        int mode = sending.batch() > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
        Session session = scope.session(connection, mode);
        BenchmarkMessageEmitter outlet = new BenchmarkMessageEmitter(session, scope, number);
        BenchmarkSendLedger ledger = tracking.ledger();
        BenchmarkLatencyRecorder latencies = tracking.latencies();
        BenchmarkSendStrategy sender;
        if (sending.batch() > 0) {
            sender = new BenchmarkTransactedSender(
                    BenchmarkTransaction.of(session), outlet, ledger, latencies, sending.batch());
        } else if (sending.window() > 0) {
            sender = new BenchmarkAsyncSender(outlet, ledger, latencies, sending.window());
        } else {
            sender = new BenchmarkBlockingSender(outlet, ledger, latencies);
        }
        return new BenchmarkProducer(
                connection,
                sender,
                tracking.flow(),
                share(scope.workload().span().messageLimit(), number, sending));
    }

    private static long share(long messageLimit, int number, BenchmarkProducerSettings sending) {
        if (messageLimit == 0) {
            return Integer.MAX_VALUE;
        }
        return messageLimit / sending.producers() + (number < messageLimit % sending.producers() ? 1 : 0);
    }

    /** Sends, and returns once all sends are confirmed. */
    void run(BenchmarkSendPacer pace, long endNs) throws JMSException, InterruptedException {
        TimedWaitPrecision.minimise();
        for (long sequence = 0; sequence < share; sequence++) {
            flow.await(sequence);
            long intendedNs = pace.awaitNext();
            if (intendedNs - endNs >= 0 || System.nanoTime() - endNs >= 0) {
                break;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("producer interrupted: sequence=" + sequence);
            }
            sender.send(sequence, intendedNs);
        }
        sender.finish();
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
