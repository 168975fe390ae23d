package io.epona.demo;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.function.BooleanSupplier;

/** Consumes from a queue with AUTO_ACKNOWLEDGE. */
final class AutoAcknowledgeConsumer implements WorkerThread.Job {
    /** How soon a consumer without messages notices that it is to stop. */
    static final long POLL_MS = 100;

    private final DemoWorkload load;
    private final String destination;
    private final ReceivedMessages received;

    AutoAcknowledgeConsumer(DemoWorkload load, String destination) {
        this.load = load;
        this.destination = destination;
        received = load.ledger().log(destination, destination);
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect();
                Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                MessageConsumer consumer = session.createConsumer(DemoWorkload.destination(session, destination))) {
            connection.start();
            while (isRunning.getAsBoolean()) {
                Message message = consumer.receive(POLL_MS);
                if (message != null) {
                    load.delivered(received, message);
                    received.settle(DeliveryOutcome.CONSUMED);
                }
            }
        }
    }
}
