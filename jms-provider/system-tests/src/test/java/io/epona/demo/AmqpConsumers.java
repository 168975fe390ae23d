package io.epona.demo;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The jobs that receive with Qpid JMS, and their counts of repeated deliveries. Thread-safe. */
final class AmqpConsumers {
    static final String TO_MOVE = "to-move";
    static final String MOVED = "queue://moved";

    private static final int ROLLBACK_INTERVAL = 4;

    private final DemoWorkload load;
    private final Set<Long> seen = new HashSet<>();
    private final Set<Long> seenSinceOutage = new HashSet<>();
    private volatile boolean isOutage;
    private int maxDeliveryCount;
    private long repeats;
    private long unmarkedRepeats;

    AmqpConsumers(DemoWorkload load) {
        this.load = load;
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
            connection.start();
            while (isRunning.getAsBoolean()) {
                try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
                    moveUntilInterrupted(session, isRunning);
                }
            }
        }
    }

    /**
     * Returns when a reconnect may have made the session unsafe. After a failed commit, Qpid JMS releases the prefetched
     * messages, but still passes them to the application, and later commits do not acknowledge them. In a rollback
     * that overlaps a reconnect, it drops prefetched messages without releasing them.
     */
    private void moveUntilInterrupted(Session session, BooleanSupplier isRunning) throws JMSException {
        MessageConsumer consumer = session.createConsumer(session.createQueue(TO_MOVE));
        MessageProducer producer = session.createProducer(DemoWorkload.destination(session, MOVED));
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
                if (isToRollBack ? isOutage : outcome != SendOutcome.CONFIRMED) {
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

    /** Returns whether this is the message's first delivery. */
    private synchronized boolean count(Message message) throws JMSException {
        long id = (long) message.getIntProperty("stream") << Integer.SIZE | message.getIntProperty("sequence");
        if (!isOutage && !seenSinceOutage.add(id) && !message.getJMSRedelivered()) {
            unmarkedRepeats++;
        }
        maxDeliveryCount = Math.max(maxDeliveryCount, message.getIntProperty("JMSXDeliveryCount"));
        boolean isFirst = seen.add(id);
        repeats += isFirst ? 0 : 1;
        return isFirst;
    }

    /** A crash leaves delivery counts unchanged, so only a repeat with no outage in between must be marked as redelivered. */
    synchronized void setOutage(boolean isNowOutage) {
        isOutage = isNowOutage;
        seenSinceOutage.clear();
    }

    synchronized long unmarkedRepeats() {
        return unmarkedRepeats;
    }

    @Override
    public synchronized String toString() {
        return "repeats=" + repeats + " unmarkedRepeats=" + unmarkedRepeats + " maxDeliveryCount=" + maxDeliveryCount;
    }
}
