package io.epona.perf.isolation;

import io.epona.perf.load.DestinationPreloader.DestinationSupplier;
import io.epona.perf.load.SendPacer;
import io.epona.perf.machine.TimedWaitPrecision;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The client whose latency is measured: one session sends persistent messages asynchronously on a fixed schedule, and
 * another receives them. One thread at a time may send.
 */
final class Bystander {
    static final int RATE_PER_S = 1_000;
    static final int BODY_SIZE = 1024;

    private final Session session;
    private final MessageProducer producer;
    private final int ratePerS;
    private final byte[] padding = new byte[BODY_SIZE - Long.BYTES - Integer.BYTES];
    private volatile BystanderPhase current;

    /** Runs on the sending thread. */
    @FunctionalInterface
    interface SessionTask {
        void run(Session session) throws JMSException;
    }

    Bystander(Connection connection, DestinationSupplier supplier, int ratePerS) throws JMSException {
        this.ratePerS = ratePerS;
        ThreadLocalRandom.current().nextBytes(padding);
        session = connection.createSession();
        Destination destination = supplier.of(session);
        producer = session.createProducer(destination);
        connection.createSession().createConsumer(destination).setMessageListener(this::onMessage);
    }

    Session session() {
        return session;
    }

    int ratePerS() {
        return ratePerS;
    }

    /** Sends the phase's messages, until all are sent or the phase has ended. */
    void send(BystanderPhase phase, SessionTask afterSend) throws JMSException {
        TimedWaitPrecision.minimise();
        current = phase;
        SendPacer pacer = SendPacer.openLoop(phase.startNs(), phase::startNs, ratePerS);
        for (int index = 0; index < phase.size() && !phase.hasEnded(); index++) {
            BytesMessage message = session.createBytesMessage();
            message.writeLong(phase.startNs());
            message.writeInt(index);
            message.writeBytes(padding);
            pacer.awaitNext();
            try {
                producer.send(message, new Completion(phase, index));
            } catch (JMSException e) {
                phase.onFailed(index, e);
            }
            afterSend.run(session);
        }
    }

    private void onMessage(Message message) {
        BystanderPhase phase = current;
        try {
            BytesMessage body = (BytesMessage) message;
            // A late message of an earlier phase has another start time.
            if (body.readLong() == phase.startNs()) {
                phase.onReceived(body.readInt());
            }
        } catch (JMSException _) {
            // The message stays incomplete, which the phase reports.
        }
    }

    private record Completion(BystanderPhase phase, int index) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            phase.onConfirmed(index);
        }

        @Override
        public void onException(Message message, Exception e) {
            phase.onFailed(index, e);
        }
    }
}
