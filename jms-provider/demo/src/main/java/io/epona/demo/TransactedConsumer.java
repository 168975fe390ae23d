package io.epona.demo;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.function.BooleanSupplier;

/** Receives from a queue in transactions, and rolls one of them back now and then. */
final class TransactedConsumer implements LoadWorker.Job {
    private final LoadContext load;
    private final String destination;
    private final ReceivedLog log;
    private int transactionCount;

    TransactedConsumer(LoadContext load, String destination) {
        this.load = load;
        this.destination = destination;
        log = load.ledger().log(destination, destination);
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.factory().createConnection();
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                MessageConsumer consumer = session.createConsumer(LoadContext.destination(session, destination))) {
            connection.start();
            while (isRunning.getAsBoolean()) {
                Message message = consumer.receive(AutoAcknowledgeConsumer.POLL_MS);
                if (message != null) {
                    load.delivered(log, message);
                }
                if (log.openCount() == load.batch() || message == null && log.openCount() > 0) {
                    end(session);
                }
            }
            session.rollback();
            log.settle(DeliverySettlement.RETURNED);
        } finally {
            log.settle(DeliverySettlement.UNKNOWN);
        }
    }

    private void end(Session session) throws JMSException {
        if (++transactionCount % LoadContext.ROLLBACK_INTERVAL == 0) {
            session.rollback();
            log.settle(DeliverySettlement.RETURNED);
            return;
        }
        try {
            session.commit();
            log.settle(DeliverySettlement.CONSUMED);
        } catch (TransactionRolledBackException e) {
            log.settle(DeliverySettlement.RETURNED);
        }
    }
}
