package io.epona.demo;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.qpid.jms.JmsConnection;

/** The jobs that receive with Qpid JMS. Thread-safe. */
final class AmqpConsumers {
    private static final int ROLLBACK_INTERVAL = 4;

    private final DemoWorkload load;
    private final RepeatedDeliveries repeats;

    AmqpConsumers(DemoWorkload load, RepeatedDeliveries repeats) {
        this.load = load;
        this.repeats = repeats;
    }

    /** Enters only the first delivery of a message into the ledger, since a kill can lose an acknowledgement. */
    WorkerThread.Job autoAcknowledging(String destination) {
        ReceivedMessages received = load.ledger().log(destination, destination);
        return isRunning -> {
            try (Connection connection = load.connect()) {
                Session session = connection.createSession();
                MessageConsumer consumer = session.createConsumer(DemoWorkload.destination(session, destination));
                connection.start();
                while (isRunning.getAsBoolean()) {
                    Message message = consumer.receive(AutoAcknowledgeConsumer.POLL_MS);
                    if (message != null) {
                        repeats.checkMark(message.getJMSMessageID(), message.getJMSRedelivered());
                    }
                    if (message != null && count(message)) {
                        load.delivered(received, message);
                        received.settle(DeliveryOutcome.CONSUMED);
                    }
                }
            }
        };
    }

    /** Forwards every delivery, repeated or not, without knowing the outcome of a commit that has failed. */
    void move(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect()) {
            QpidConnectionLosses losses = new QpidConnectionLosses();
            ((JmsConnection) connection).addConnectionListener(losses);
            connection.start();
            while (isRunning.getAsBoolean()) {
                int earlierLosses = losses.count();
                try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
                    moveUntilInterrupted(session, isRunning, () -> losses.count() > earlierLosses);
                }
            }
        }
    }

    /**
     * Returns when a reconnect may have made the session unsafe. After a failed commit, Qpid JMS releases the
     * prefetched messages, but still passes them to the application, and later commits do not acknowledge them. In a
     * rollback that overlaps a reconnect, it drops prefetched messages without releasing them, and later ones overtake
     * them.
     *
     * @param wasInterrupted whether this connection was lost since the session began; it may reconnect long after the
     *     others
     */
    private void moveUntilInterrupted(Session session, BooleanSupplier isRunning, BooleanSupplier wasInterrupted)
            throws JMSException {
        MessageConsumer consumer = session.createConsumer(session.createQueue(GatewayLedgerLoad.TO_MOVE));
        MessageProducer producer = session.createProducer(DemoWorkload.destination(session, GatewayLedgerLoad.MOVED));
        int open = 0;
        int transactions = 0;
        while (isRunning.getAsBoolean()) {
            Message message = consumer.receive(AutoAcknowledgeConsumer.POLL_MS);
            if (message != null) {
                count(message);
                producer.send(withoutDuplicateId(message));
                open++;
            }
            if (open == load.batch() || message == null && open > 0) {
                boolean isToRollBack = ++transactions % ROLLBACK_INTERVAL == 0;
                SendOutcome outcome = AmqpProducer.end(session, isToRollBack);
                if (isToRollBack ? wasInterrupted.getAsBoolean() : outcome != SendOutcome.CONFIRMED) {
                    return;
                }
                open = 0;
            }
        }
    }

    /** Duplicate detection would hide a message that is moved twice. */
    private static Message withoutDuplicateId(Message message) throws JMSException {
        Map<String, Object> kept = new HashMap<>();
        for (String name : List.of("stream", "sequence", "sentNs")) {
            kept.put(name, message.getObjectProperty(name));
        }
        message.clearProperties();
        for (String name : kept.keySet()) {
            message.setObjectProperty(name, kept.get(name));
        }
        return message;
    }

    private boolean count(Message message) throws JMSException {
        return repeats.count(
                message.getIntProperty("stream"),
                message.getIntProperty("sequence"),
                message.getJMSRedelivered(),
                message.getIntProperty("JMSXDeliveryCount"));
    }
}
