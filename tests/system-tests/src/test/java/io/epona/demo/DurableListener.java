package io.epona.demo;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.server.shell.DestinationUriParser;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Receives from a durable subscription of a topic through a message listener. */
final class DurableListener implements WorkerThread.Job {
    private static final String CLIENT_ID = "kill-test";
    private static final String SUBSCRIPTION = "all-news";

    private final DemoWorkload load;
    private final String topic;
    private final ReceivedMessages received;
    private final AtomicReference<JMSException> failure = new AtomicReference<>();

    DurableListener(DemoWorkload load, String topic) {
        this.load = load;
        this.topic = topic;
        received = load.ledger().log(SUBSCRIPTION, topic);
    }

    /** Creates the subscription, so that it gets messages sent from now on. */
    static void subscribe(DemoWorkload load, String topic) throws JMSException {
        try (Connection connection = load.connect()) {
            connection.setClientID(CLIENT_ID);
            Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            session.createDurableConsumer((Topic) DestinationUriParser.of(session, topic), SUBSCRIPTION);
        }
    }

    @Override
    public void run(BooleanSupplier isRunning) throws JMSException {
        try (Connection connection = load.connect()) {
            connection.setClientID(CLIENT_ID);
            Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            MessageConsumer consumer =
                    session.createDurableConsumer((Topic) DestinationUriParser.of(session, topic), SUBSCRIPTION);
            consumer.setMessageListener(this::onMessage);
            connection.start();
            ConditionPoller.await(() -> !isRunning.getAsBoolean() || failure.get() != null, Long.MAX_VALUE / 2_000_000);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private void onMessage(Message message) {
        try {
            load.delivered(received, message);
            received.settle(DeliveryOutcome.CONSUMED);
        } catch (JMSException e) {
            failure.compareAndSet(null, e);
        }
    }
}
