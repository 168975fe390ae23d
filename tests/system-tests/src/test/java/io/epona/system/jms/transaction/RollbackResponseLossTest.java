package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.RecoverDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The broker restarts while a client waits for the end of its transaction. */
class RollbackResponseLossTest extends JmsTest {
    private static final FrameProxy.Rule NOTHING = (_, _, _) -> 0;

    @Test
    void shouldLeaveTheMessageToTheConsumerThatHasReceivedItSince() throws Exception {
        try (FrameProxy firstProxy = proxy();
                FrameProxy secondProxy = proxy();
                JMSContext first = transacted(firstProxy);
                JMSContext second = transacted(secondProxy)) {
            sendAndReceive(first);
            CompletableFuture<Void> rollback = disconnectAt(firstProxy, ResponseDecoder.TEMPLATE_ID, first::rollback);
            JMSConsumer consumer = second.createConsumer(second.createQueue("q"));
            assertNotNull(consumer.receive(TIMEOUT_MS));
            secondProxy.rule(NOTHING);

            restartBroker();
            // The first client makes its claim, but cannot repeat its rollback before the second has resumed.
            CountDownLatch claimed = cutAt(firstProxy, ConsumerOpenedDecoder.TEMPLATE_ID);
            assertTrue(claimed.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            secondProxy.rule(FrameProxy.ALL);
            try {
                second.commit();
            } finally {
                firstProxy.rule(FrameProxy.ALL);
            }

            rollback.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            first.commit();
            assertNull(consumer.receiveNoWait());
        }
    }

    @Test
    void shouldCountARollbackThatHasNotArrived() throws Exception {
        try (FrameProxy proxy = proxy();
                JMSContext context = transacted(proxy)) {
            JMSConsumer consumer = sendAndReceive(context);

            restartBefore(proxy, RecoverDecoder.TEMPLATE_ID, context::rollback);

            Message message = consumer.receive(TIMEOUT_MS);
            assertTrue(message.getJMSRedelivered());
            assertEquals(2, message.getIntProperty("JMSXDeliveryCount"));
        }
    }

    @Test
    void shouldFlagOnlyTheMessageThatWasRolledBack() throws Exception {
        try (FrameProxy proxy = proxy();
                JMSContext context = transacted(proxy)) {
            context.createProducer().send(context.createQueue("q"), "first");
            JMSConsumer consumer = sendAndReceive(context);

            restartBefore(proxy, ResponseDecoder.TEMPLATE_ID, context::rollback);

            assertEquals(2, consumer.receive(TIMEOUT_MS).getIntProperty("JMSXDeliveryCount"));
            assertEquals(1, consumer.receive(TIMEOUT_MS).getIntProperty("JMSXDeliveryCount"));
        }
    }

    @Test
    void shouldCommitAMessageThatWasRolledBackEarlier() throws Exception {
        try (FrameProxy proxy = proxy();
                JMSContext context = transacted(proxy)) {
            JMSConsumer consumer = sendAndReceive(context);
            context.rollback();
            assertNotNull(consumer.receive(TIMEOUT_MS));

            restartBefore(proxy, CommitDecoder.TEMPLATE_ID, context::commit);

            assertNull(consumer.receiveNoWait());
        }
    }

    private FrameProxy proxy() throws Exception {
        return new FrameProxy(URI.create(uri()).getPort());
    }

    private static JMSContext transacted(FrameProxy proxy) {
        return new EponaConnectionFactory(proxy.uri()).createContext(JMSContext.SESSION_TRANSACTED);
    }

    private static JMSConsumer sendAndReceive(JMSContext context) {
        context.createProducer().send(context.createQueue("q"), "m");
        context.commit();
        JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
        assertNotNull(consumer.receive(TIMEOUT_MS));
        return consumer;
    }

    private void restartBefore(FrameProxy proxy, int lostTemplate, Runnable call) throws Exception {
        CompletableFuture<Void> result = disconnectAt(proxy, lostTemplate, call);
        restartBroker();
        proxy.rule(FrameProxy.ALL);
        result.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Void> disconnectAt(FrameProxy proxy, int lostTemplate, Runnable call)
            throws InterruptedException {
        CountDownLatch lost = cutAt(proxy, lostTemplate);
        CompletableFuture<Void> result = CompletableFuture.runAsync(call);
        assertTrue(lost.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        return result;
    }

    /** Passes nothing from the first such frame on. */
    private static CountDownLatch cutAt(FrameProxy proxy, int lostTemplate) {
        CountDownLatch lost = new CountDownLatch(1);
        proxy.rule((_, template, frame) -> {
            if (template == lostTemplate) {
                lost.countDown();
            }
            return lost.getCount() == 0 ? 0 : frame.limit();
        });
        return lost;
    }
}
