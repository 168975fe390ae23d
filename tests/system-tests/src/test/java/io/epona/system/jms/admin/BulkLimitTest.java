package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.DelayedMessages;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.wire.MessagesHandledDecoder;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.net.URI;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limit of a purge, move or reschedule holds if the response to its first step is lost with the connection. */
class BulkLimitTest extends JmsTest {
    private static final int QUEUED = 3_000;
    private static final long HOUR_MS = 3_600_000;

    private FrameProxy proxy;
    private EponaAdmin admin;
    private volatile long reconnectFromMs;

    @BeforeEach
    void fillQueueAndLoseOneResponse() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < QUEUED; i++) {
                context.createProducer().send(context.createQueue("q"), "m");
            }
            context.commit();
        }
        proxy = new FrameProxy(URI.create(uri()).getPort());
        AtomicBoolean isLost = new AtomicBoolean();
        proxy.rule((_, template, frame) -> {
            boolean isFirstResponse = template == MessagesHandledDecoder.TEMPLATE_ID && !isLost.getAndSet(true);
            return isFirstResponse || isLost.get() && nowMs() < reconnectFromMs ? 0 : frame.limit();
        });
        admin = EponaAdmin.connect(proxy.uri());
    }

    @AfterEach
    void closeProxy() throws Exception {
        admin.close();
        proxy.close();
    }

    private long queued() throws JMSException {
        return admin.purge("q", "", EponaAdmin.NO_LIMIT, _ -> {}).count();
    }

    @Test
    void shouldStopAndSayThatTheCountIsUnknown() throws Exception {
        JMSException e = assertThrows(JMSException.class, () -> admin.purge("q", "", 10, _ -> {}));

        assertTrue(e.getMessage().contains("handledAtLeast=0 handledAtMost=10"), e.getMessage());
        assertEquals(QUEUED - 10, queued());
    }

    @Test
    void shouldContinueWithWhatIsCertainlyLeftOfTheLimit() throws Exception {
        admin.createQueue("target");

        JMSException e = assertThrows(JMSException.class, () -> admin.move("q", "target", "", 1_500, _ -> {}));

        assertTrue(e.getMessage().contains("handledAtLeast=500 handledAtMost=1500"), e.getMessage());
        assertEquals(QUEUED - 1_500, queued());
    }

    @Test
    void shouldSucceedIfTheQueueEndsBeforeTheLimit() throws Exception {
        admin.purge("q", "", QUEUED + 1, _ -> {});

        assertEquals(0, queued());
    }

    @Test
    void shouldReleaseNoMoreThanTheLimitWithATimeInThePast() throws Exception {
        DelayedMessages delayed = sendDelayed(5);

        JMSException e = assertThrows(
                JMSException.class, () -> delayed.reschedule("", Instant.ofEpochMilli(nowMs() - HOUR_MS), 2, _ -> {}));

        assertTrue(e.getMessage().contains("handledAtLeast=0 handledAtMost=2"), e.getMessage());
        assertEquals(3, delayed.cancel("", EponaAdmin.NO_LIMIT, _ -> {}).count());
    }

    @Test
    void shouldReleaseNoMoreThanTheLimitIfTheTimePassesDuringTheReconnect() throws Exception {
        DelayedMessages delayed = sendDelayed(5);
        long dueMs = nowMs() + 300;
        reconnectFromMs = dueMs + 1;

        assertThrows(JMSException.class, () -> delayed.reschedule("", Instant.ofEpochMilli(dueMs), 2, _ -> {}));

        assertEquals(3, delayed.cancel("", EponaAdmin.NO_LIMIT, _ -> {}).count());
    }

    @Test
    void shouldRepeatARescheduleToTheFuture() throws Exception {
        DelayedMessages delayed = sendDelayed(5);

        assertEquals(
                2,
                delayed.reschedule("", Instant.ofEpochMilli(nowMs() + 2 * HOUR_MS), 2, _ -> {})
                        .count());
    }

    private DelayedMessages sendDelayed(int count) throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            for (int i = 0; i < count; i++) {
                context.createProducer().setDeliveryDelay(HOUR_MS).send(context.createQueue("later"), "m");
            }
        }
        return admin.delayed("later");
    }
}
