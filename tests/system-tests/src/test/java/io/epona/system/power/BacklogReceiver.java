package io.epona.system.power;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The only consumer of a queue or a subscription. It receives while it is due, and otherwise lets a backlog stand. */
final class BacklogReceiver implements Client.Step {
    private static final int MAX_MESSAGES = 50;
    private static final long POLL_MS = 50;

    private final Session session;
    private final MessageConsumer consumer;
    private final ReceivedMessages received;
    private final BooleanSupplier isDue;
    private final Random random;

    /** @param session transacted, or with automatic acknowledgements */
    BacklogReceiver(
            Session session,
            MessageConsumer consumer,
            ReceivedMessages received,
            BooleanSupplier isDue,
            Random random) {
        this.session = session;
        this.consumer = consumer;
        this.received = received;
        this.isDue = isDue;
        this.random = random;
    }

    @Override
    public void run() throws JMSException {
        if (!isDue.getAsBoolean()) {
            Client.pause(POLL_MS);
            return;
        }
        for (int left = random.nextInt(MAX_MESSAGES); left >= 0; left--) {
            Message message = consumer.receive(POLL_MS);
            if (message == null) {
                break;
            }
            LedgerMessages.delivered(received, message, 0);
        }
        if (received.openCount() > 0) {
            boolean isConsumed = !session.getTransacted() || TransactedSender.end(session, random);
            received.settle(isConsumed ? DeliveryOutcome.CONSUMED : DeliveryOutcome.RETURNED);
        }
    }
}
