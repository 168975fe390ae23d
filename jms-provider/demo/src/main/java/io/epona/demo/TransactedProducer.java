package io.epona.demo;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.SentTransaction;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Sends persistent messages to several destinations in transactions, and rolls one of them back now and then. */
final class TransactedProducer implements WorkerThread.Job {
    private final DemoWorkload load;
    private final List<SentMessages> streams;
    private final SentTransaction transaction;

    TransactedProducer(DemoWorkload load, List<SentMessages> streams) {
        this.load = load;
        this.streams = streams;
        transaction = load.ledger().sentTransaction();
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
            transaction.settle(SendOutcome.UNKNOWN);
        }
    }

    private void send(Session session, MessageProducer producer, SentMessages sent) throws JMSException {
        int sequence = transaction.next(sent);
        producer.send(
                DemoWorkload.destination(session, sent.destination()),
                load.message(session, sent, sequence, System.nanoTime()));
    }

    private void end(Session session, boolean isToRollBack) throws JMSException {
        if (isToRollBack) {
            session.rollback();
            transaction.settle(SendOutcome.ROLLED_BACK);
            return;
        }
        try {
            session.commit();
        } catch (TransactionRolledBackException _) {
            transaction.settle(SendOutcome.ROLLED_BACK);
            return;
        }
        transaction.settle(SendOutcome.CONFIRMED);
        load.outage().confirmed(System.nanoTime());
    }
}
