package io.epona.demo;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.SentTransaction;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Sends to several destinations in turn with Qpid JMS, which reconnects but cannot resume. Confined to its worker. */
final class AmqpProducer {
    private final DemoWorkload load;
    private final List<SentMessages> streams;

    AmqpProducer(DemoWorkload load, List<SentMessages> streams) {
        this.load = load;
        this.streams = streams;
    }

    /**
     * Qpid JMS repeats a send that has no response when it reconnects, so each message has a duplicate-detection id.
     */
    void sendBlocking(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect()) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(null);
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs());
            for (int i = 0; isRunning.getAsBoolean(); i = (i + 1) % streams.size()) {
                SentMessages sent = streams.get(i);
                int sequence = sent.next();
                Message message = load.message(session, sent, sequence, pace.awaitNext(isRunning));
                message.setStringProperty("JMS_Epona_DuplicateId", sent.id() + "-" + sequence);
                producer.send(queue(session, sent), message);
                sent.settle(sequence, SendOutcome.CONFIRMED);
            }
        }
    }

    void sendInTransactions(BooleanSupplier isRunning) throws JMSException {
        SentTransaction transaction = load.ledger().sentTransaction();
        try (Connection connection = load.connect()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(null);
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs() * load.batch());
            for (int i = 1; isRunning.getAsBoolean(); i++) {
                long dueNs = pace.awaitNext(isRunning);
                for (int n = 0; n < load.batch(); n++) {
                    SentMessages sent = streams.get(n % streams.size());
                    producer.send(queue(session, sent), load.message(session, sent, transaction.next(sent), dueNs));
                }
                transaction.settle(end(session, i % DemoWorkload.ROLLBACK_INTERVAL == 0));
            }
        }
    }

    static SendOutcome end(Session session, boolean isToRollBack) throws JMSException {
        if (isToRollBack) {
            session.rollback();
            return SendOutcome.ROLLED_BACK;
        }
        try {
            session.commit();
            return SendOutcome.CONFIRMED;
        } catch (TransactionRolledBackException e) {
            // Qpid JMS throws this also if the response is lost, although the broker may have committed.
            return e.getMessage().contains("connection offline") ? SendOutcome.UNKNOWN : SendOutcome.ROLLED_BACK;
        }
    }

    private static Queue queue(Session session, SentMessages sent) throws JMSException {
        return sent.destination().equals(GatewayLedgerLoad.MOVED)
                ? session.createQueue(GatewayLedgerLoad.TO_MOVE)
                : (Queue) DemoWorkload.destination(session, sent.destination());
    }
}
