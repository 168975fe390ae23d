package io.epona.demo;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Sends persistent messages to several destinations in turn, and waits for each to be confirmed. */
final class BlockingProducer implements WorkerThread.Job {
    private final DemoWorkload load;
    private final List<SentMessages> streams;

    BlockingProducer(DemoWorkload load, List<SentMessages> streams) {
        this.load = load;
        this.streams = streams;
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect();
                Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = session.createProducer(null)) {
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs());
            for (int i = 0; isRunning.getAsBoolean(); i = (i + 1) % streams.size()) {
                send(session, producer, streams.get(i), pace.awaitNext(isRunning));
            }
        }
    }

    private void send(Session session, MessageProducer producer, SentMessages sent, long dueNs) throws JMSException {
        int sequence = sent.next();
        // If this throws, the outcome stays unknown.
        producer.send(
                DemoWorkload.destination(session, sent.destination()),
                load.message(session, sent, sequence, System.nanoTime()));
        sent.settle(sequence, SendOutcome.CONFIRMED);
        load.confirmedSend(dueNs);
    }
}
