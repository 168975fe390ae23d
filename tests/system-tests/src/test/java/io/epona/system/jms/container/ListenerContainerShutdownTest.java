package io.epona.system.jms.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.ExpectsBackgroundFailure;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

/** Spring's listener container shuts down, whatever has become of the broker. */
@Extended
class ListenerContainerShutdownTest extends JmsTest {
    /** Only the limit of a close is finite, so that any other wait for the broker hangs. */
    private static final String NO_TIMEOUTS =
            "?connectTimeoutMs=1000&requestTimeoutMs=0&resumeTimeoutMs=0&heartbeatMs=600000";

    private static final Duration HANG = Duration.ofSeconds(20);
    private static final int CONSUMERS = 4;
    private static final int MESSAGES = 60;

    private final DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private FrameProxy proxy;

    enum Fault {
        DOWN,
        RECONNECTING,
        FROZEN
    }

    @BeforeEach
    void configure() throws IOException {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        container.setDestinationName("in");
        container.setReceiveTimeout(50);
        container.setErrorHandler(_ -> {});
    }

    @AfterEach
    void closeProxy() throws IOException {
        thawed.complete(null);
        proxy.close();
    }

    private void start(String options, SessionAwareMessageListener<Message> listener) {
        container.setConnectionFactory(new EponaConnectionFactory(proxy.uri() + options));
        container.setMessageListener(listener);
        container.afterPropertiesSet();
        container.start();
    }

    private void send(int count) {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < count; i++) {
                context.createProducer().send(context.createQueue("in"), Integer.toString(i));
            }
            context.commit();
        }
    }

    private void inject(Fault fault) throws IOException {
        switch (fault) {
            case DOWN -> proxy.close();
            case RECONNECTING -> {
                freeze();
                proxy.cut();
            }
            default -> freeze();
        }
    }

    private void freeze() {
        proxy.rule((_, _, frame) -> {
            thawed.join();
            return frame.limit();
        });
    }

    @ParameterizedTest
    @CsvSource({"DOWN, true, 1", "RECONNECTING, false, 1", "FROZEN, true, 1", "FROZEN, false, 0"})
    @ExpectsBackgroundFailure("wait timed out:")
    void shouldShutDownWithMessagesInFlight(Fault fault, boolean isTransacted, int prefetch) throws Exception {
        Semaphore received = new Semaphore(0);
        CompletableFuture<Void> injected = new CompletableFuture<>();
        container.setSessionTransacted(isTransacted);
        container.setConcurrentConsumers(CONSUMERS);
        start(NO_TIMEOUTS + "&prefetchMessages=" + prefetch, (_, _) -> {
            received.release();
            injected.join();
        });
        send(CONSUMERS / 2);
        assertTrue(received.tryAcquire(CONSUMERS / 2, TIMEOUT_MS, TimeUnit.MILLISECONDS));
        inject(fault);
        injected.complete(null);

        assertTimeoutPreemptively(HANG, container::shutdown);

        // A consumer thread that Spring had scheduled but not started counts as active for a moment after the shutdown.
        long endNs = System.nanoTime() + HANG.toNanos();
        while (container.getActiveConsumerCount() > 0 && System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertEquals(0, container.getActiveConsumerCount());
    }

    /** This container stops its connection first, which waits for the listener's commit. */
    @Test
    void shouldCloseAContextWhoseListenerWaitsForTheBroker() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        SimpleMessageListenerContainer simple = new SimpleMessageListenerContainer();
        simple.setConnectionFactory(new EponaConnectionFactory(proxy.uri() + NO_TIMEOUTS));
        simple.setDestinationName("in");
        simple.setSessionTransacted(true);
        simple.setMessageListener((SessionAwareMessageListener<Message>) (_, _) -> {
            received.countDown();
            thawed.join();
        });
        GenericApplicationContext context = new GenericApplicationContext();
        context.registerBean(SimpleMessageListenerContainer.class, () -> simple);
        context.refresh();
        send(1);
        assertTrue(received.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        inject(Fault.DOWN);
        thawed.complete(null);

        assertTimeoutPreemptively(HANG, context::close);
    }

    /** The graceful stop of an application context interrupts nobody, and commits after each empty receive. */
    @Test
    void shouldStopWhenIdleWhileTheBrokerIsDown() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        container.setSessionTransacted(true);
        start(NO_TIMEOUTS, (_, session) -> {
            session.commit();
            received.countDown();
        });
        send(1);
        assertTrue(received.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        inject(Fault.DOWN);

        CountDownLatch stopped = new CountDownLatch(1);
        container.stop(stopped::countDown);

        assertTrue(stopped.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        assertTimeoutPreemptively(HANG, container::shutdown);
    }

    @Test
    void shouldForwardEachMessageOnceAcrossCutsAndARestart() throws Exception {
        container.setSessionTransacted(true);
        container.setConcurrency("1-6");
        container.setMaxMessagesPerTask(7);
        start("?prefetchMessages=1", (message, session) -> {
            if (message.getBody(String.class).endsWith("5") && !message.getJMSRedelivered()) {
                throw new IllegalArgumentException("first delivery");
            }
            try (MessageProducer producer = session.createProducer(session.createQueue("out"))) {
                producer.send(message);
            }
        });
        send(MESSAGES);

        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer out = context.createConsumer(context.createQueue("out"));
            Set<String> forwarded = new HashSet<>();
            for (int i = 0; i < MESSAGES; i++) {
                String text = out.receiveBody(String.class, TIMEOUT_MS);
                assertTrue(text != null && forwarded.add(text), "lost or doubled: " + text);
                context.commit();
                if (i == MESSAGES / 3) {
                    restartBroker();
                } else if (i % 10 == 0) {
                    proxy.cut();
                }
            }
            assertTimeoutPreemptively(HANG, container::shutdown);
            assertNull(out.receiveNoWait());
        }
    }
}
