package io.epona.demo;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Sends persistent messages to several destinations in transactions, and rolls one of them back now and then. */
final class DemoTransactedProducer implements DemoWorkerThread.Job {
    private final DemoWorkload load;
    private final List<DemoSentMessages> streams;
    private final DemoSentTransaction batch;

    DemoTransactedProducer(DemoWorkload load, List<DemoSentMessages> streams) {
        this.load = load;
        this.streams = streams;
        batch = load.ledger().batch();
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect();
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                MessageProducer producer = session.createProducer(null)) {
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs() * load.batch());
            for (int i = 1; isRunning.getAsBoolean(); i++) {
                pace.awaitNext(isRunning);
                for (int n = 0; n < load.batch(); n++) {
                    send(session, producer, streams.get(n % streams.size()));
                }
                end(session, i % DemoWorkload.ROLLBACK_INTERVAL == 0);
            }
        } finally {
            batch.settle(DemoSendOutcome.UNKNOWN);
        }
    }

    private void send(Session session, MessageProducer producer, DemoSentMessages stream) throws JMSException {
        int sequence = batch.next(stream);
        producer.send(
                DemoWorkload.destination(session, stream.destination()),
                load.message(session, stream, sequence, System.nanoTime()));
    }

    private void end(Session session, boolean isToRollBack) throws JMSException {
        if (isToRollBack) {
            session.rollback();
            batch.settle(DemoSendOutcome.ROLLED_BACK);
            return;
        }
        try {
            session.commit();
        } catch (TransactionRolledBackException e) {
            batch.settle(DemoSendOutcome.ROLLED_BACK);
            return;
        }
        batch.settle(DemoSendOutcome.CONFIRMED);
        load.outage().confirmed(System.nanoTime());
    }
}
