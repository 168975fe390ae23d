package io.epona.demo;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.function.BooleanSupplier;

/** Receives from a queue in transactions, and rolls one of them back now and then. */
final class TransactedConsumer implements WorkerThread.Job {
    private final DemoWorkload load;
    private final String destination;
    private final ReceivedMessages received;
    private int transactionCount;

    TransactedConsumer(DemoWorkload load, String destination) {
        this.load = load;
        this.destination = destination;
        received = load.ledger().log(destination, destination);
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect();
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                MessageConsumer consumer = session.createConsumer(DemoWorkload.destination(session, destination))) {
            connection.start();
            while (isRunning.getAsBoolean()) {
                Message message = consumer.receive(AutoAcknowledgeConsumer.POLL_MS);
                if (message != null) {
                    load.delivered(received, message);
                }
                if (received.openCount() == load.batch() || message == null && received.openCount() > 0) {
                    end(session);
                }
            }
            session.rollback();
            received.settle(DeliveryOutcome.RETURNED);
        } finally {
            received.settle(DeliveryOutcome.UNKNOWN);
        }
    }

    private void end(Session session) throws JMSException {
        if (++transactionCount % DemoWorkload.ROLLBACK_INTERVAL == 0) {
            session.rollback();
            received.settle(DeliveryOutcome.RETURNED);
            return;
        }
        try {
            session.commit();
            received.settle(DeliveryOutcome.CONSUMED);
        } catch (TransactionRolledBackException _) {
            received.settle(DeliveryOutcome.RETURNED);
        }
    }
}
