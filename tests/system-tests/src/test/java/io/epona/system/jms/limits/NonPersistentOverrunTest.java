package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * A session that sends non-persistent messages to a full queue with {@code atLimit=refuse} is rejected, not stalled.
 */
class NonPersistentOverrunTest extends JmsTest {
    private static final int MAX_BYTES = 10_000_000;
    private static final long WINDOW = Limits.defaults().producerWindow();

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        DestinationLimits limits = new DestinationLimits(0, MAX_BYTES, 0, AtLimit.REFUSE);
        return super.store(builder)
                .destinations(DestinationSettings.DEFAULT.with("full", DeliveryPolicy.DEFAULT, limits));
    }

    @Test
    void shouldRejectAfterAMessageLargerThanTheWindowHasFilledTheQueue() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            MessageProducer producer = nonPersistentProducer(session);

            JMSException rejection = assertThrows(JMSException.class, () -> {
                for (int i = 0; i < 10; i++) {
                    producer.send(message(session, 5_500_000));
                }
            });

            assertEquals("EPONA-2004", rejection.getErrorCode());
            assertSendsElsewhere(session);
        }
    }

    @Test
    void shouldRejectAsynchronousSendsAndReportEachOutcome() throws Exception {
        int length = 10_000;
        int count = 4 * MAX_BYTES / length;
        CountDownLatch unsettled = new CountDownLatch(count);
        AtomicLong rejectedCount = new AtomicLong();
        CompletionListener listener = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                unsettled.countDown();
            }

            @Override
            public void onException(Message message, Exception e) {
                rejectedCount.addAndGet(e.getMessage().contains("EPONA-2004") ? 1 : 0);
                unsettled.countDown();
            }
        };
        try (Connection connection = connect();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            Session session = connection.createSession();
            MessageProducer producer = nonPersistentProducer(session);

            for (int i = 0; i < count; i++) {
                producer.send(message(session, length), listener);
            }

            assertSendsElsewhere(session);
            assertTrue(unsettled.await(TIMEOUT_MS, TimeUnit.MILLISECONDS), "unsettled=" + unsettled.getCount());
            long stored = admin.queue("full").messages();
            assertEquals(count, stored + rejectedCount.get());
            assertTrue(stored * length <= MAX_BYTES + WINDOW, "stored=" + stored);
        }
    }

    @Test
    void shouldRejectAllAsynchronousSendsThatFollowTheFirstToAFullQueue() throws Exception {
        int count = 200;
        BlockingQueue<Boolean> outcomes = new LinkedBlockingQueue<>();
        CompletionListener listener = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                outcomes.add(true);
            }

            @Override
            public void onException(Message message, Exception e) {
                outcomes.add(false);
            }
        };
        try (Connection connection = connect()) {
            Session filling = connection.createSession();
            filling.createProducer(filling.createQueue("full")).send(message(filling, MAX_BYTES));
            Session session = connection.createSession();
            MessageProducer producer = nonPersistentProducer(session);

            for (int i = 0; i < count; i++) {
                producer.send(message(session, 1), listener);
            }

            for (int i = 0; i < count; i++) {
                assertEquals(false, outcomes.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS), "send " + i);
            }
        }
    }

    private void assertSendsElsewhere(Session session) throws JMSException {
        session.createProducer(session.createQueue("other")).send(session.createMessage());
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertEquals(1, admin.queue("other").messages());
        }
    }

    private static MessageProducer nonPersistentProducer(Session session) throws JMSException {
        MessageProducer producer = session.createProducer(session.createQueue("full"));
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        return producer;
    }

    private static Message message(Session session, int length) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[length]);
        return message;
    }
}
