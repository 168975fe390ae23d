package io.epona.perf.load;

import io.epona.perf.workload.ProducerWorkload;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

/** One producer of a load run. Sends until the run ends or it has sent its share of the messages. */
final class LoadProducer implements AutoCloseable {
    private final Connection connection;
    private final SendStrategy sender;
    private final InFlightLimiter flow;
    private final long share;

    private LoadProducer(Connection connection, SendStrategy sender, InFlightLimiter flow, long share) {
        this.connection = connection;
        this.sender = sender;
        this.flow = flow;
        this.share = share;
    }

    /** The recorders that a producer updates and the limiter that it obeys. */
    record ProducerTracking(SendLedger ledger, LatencyRecorder latencies, InFlightLimiter flow) {}

    /** Takes ownership of the connection. */
    static LoadProducer open(Connection connection, LoadRunContext scope, int number, ProducerTracking tracking)
            throws JMSException {
        ProducerWorkload sending = scope.workload().sending();
        int mode = sending.batch() > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
        Session session = scope.session(connection, mode);
        MessageEmitter outlet = new MessageEmitter(session, scope, number);
        SendLedger ledger = tracking.ledger();
        LatencyRecorder latencies = tracking.latencies();
        SendStrategy sender;
        if (sending.batch() > 0) {
            sender = new TransactedBatchSender(LoadTransaction.of(session), outlet, ledger, latencies, sending.batch());
        } else if (sending.window() > 0) {
            sender = new AsyncWindowSender(outlet, ledger, latencies, sending.window());
        } else {
            sender = new BlockingSender(outlet, ledger, latencies);
        }
        return new LoadProducer(
                connection,
                sender,
                tracking.flow(),
                share(scope.workload().span().messageLimit(), number, sending));
    }

    private static long share(long messageLimit, int number, ProducerWorkload sending) {
        if (messageLimit == 0) {
            return Integer.MAX_VALUE;
        }
        return messageLimit / sending.producers() + (number < messageLimit % sending.producers() ? 1 : 0);
    }

    /** Sends, and returns once all sends are confirmed. */
    void run(SendSchedule pace, long endNs) throws JMSException, InterruptedException {
        TimerSlack.minimise();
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
