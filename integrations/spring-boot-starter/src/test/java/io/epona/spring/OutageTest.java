package io.epona.spring;

import static io.epona.spring.TestApplication.TIMEOUT;
import static io.epona.spring.TestApplication.assertRoundTrip;
import static io.epona.spring.TestApplication.await;
import static io.epona.spring.TestApplication.awaitHealth;
import static io.epona.spring.TestApplication.health;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.JmsException;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.messaging.handler.annotation.SendTo;

/** Health, listeners and shutdown while the broker is down. */
@Extended
class OutageTest {
    private final int port = Ports.next();
    private final String url = "epona.url=epona://127.0.0.1:" + port;
    private EponaBroker broker;

    @TempDir
    private Path directory;

    static final class Echo {
        @JmsListener(destination = "requests", concurrency = "1-5")
        @SendTo("responses")
        String echo(String text) {
            return text;
        }
    }

    private void startBroker() throws BrokerStartException {
        broker = EponaBroker.builder().dataDirectory(directory).port(port).start();
    }

    @AfterEach
    void stopBroker() {
        broker.close();
    }

    private static void assertEchoes(ConfigurableApplicationContext context) {
        JmsTemplate template = context.getBean(JmsTemplate.class);
        template.convertAndSend("requests", "hello");
        assertEquals("hello", template.receiveAndConvert("responses"));
    }

    @Test
    void shouldBeDownWhileTheClientReconnects() throws BrokerStartException {
        startBroker();
        try (var context = TestApplication.with(url).and(Echo.class).start()) {
            assertEchoes(context);
            assertEquals("UP", health(context, "status.code"));

            stopBroker();
            awaitHealth(context, "DOWN");
            assertEquals("connection lost, reconnecting", health(context, "details['error']"));

            startBroker();
            awaitHealth(context, "UP");
            assertEchoes(context);
        }
    }

    @Test
    void shouldStartBeforeTheBrokerAndRecoverAfterTheClientGaveUp() throws BrokerStartException {
        try (var context = TestApplication.with(url + "?resumeTimeoutMs=100&resumeForever=0")
                .start()) {
            assertEquals("DOWN", health(context, "status.code"));
            assertTrue(hasConnectError(context));
            startBroker();
            assertEquals("UP", health(context, "status.code"));

            stopBroker();
            await("client gave up", () -> hasConnectError(context));
            startBroker();

            awaitHealth(context, "UP");
            assertRoundTrip(context);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"epona.pool.enabled=false", "spring.jms.client-id=shop"})
    void shouldListenAgainAfterTheClientGaveUp(String setting) throws BrokerStartException {
        startBroker();
        try (var context = TestApplication.with(url + "?resumeTimeoutMs=100&resumeForever=0", setting)
                .and(Echo.class)
                .start()) {
            assertEchoes(context);
            stopBroker();
            await("client gave up", () -> hasConnectError(context));
            startBroker();

            JmsTemplate outside = new JmsTemplate(new EponaConnectionFactory(broker.uri()));
            outside.setReceiveTimeout(TIMEOUT.toMillis());
            outside.convertAndSend("requests", "again");
            assertEquals("again", outside.receiveAndConvert("responses"));
            assertEchoes(context);
        }
    }

    @Test
    void shouldResumeAfterAnOutageThatHasFailedItsCalls() throws BrokerStartException {
        startBroker();
        try (var context = TestApplication.with(url + "?resumeTimeoutMs=100")
                .and(Echo.class)
                .start()) {
            assertEchoes(context);
            stopBroker();
            assertThrows(
                    JmsException.class, () -> context.getBean(JmsTemplate.class).convertAndSend("other", "text"));
            startBroker();

            await("template is reconnected", () -> canSend(context));
            assertEchoes(context);
        }
    }

    private static boolean canSend(ConfigurableApplicationContext context) {
        try {
            context.getBean(JmsTemplate.class).convertAndSend("other", "text");
            return true;
        } catch (JmsException e) {
            return false;
        }
    }

    private static boolean hasConnectError(ConfigurableApplicationContext context) {
        return String.valueOf(health(context, "details['error']")).startsWith("EPONA-1013");
    }

    /** Released only when the shutdown has outlasted the watchdog's first period. */
    static final class Lingering {
        private final CountDownLatch entered = new CountDownLatch(1);
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        @JmsListener(destination = "requests")
        @SendTo("responses")
        String echo(String text) {
            entered.countDown();
            released.join();
            return text;
        }
    }

    @Test
    void shouldLetASlowListenerCommitDuringShutdownWhileTheBrokerIsUp() throws Exception {
        startBroker();
        JmsTemplate outside = new JmsTemplate(new EponaConnectionFactory(broker.uri()));
        outside.setReceiveTimeout(TIMEOUT.toMillis());
        try (var context = TestApplication.with(url + "?connectTimeoutMs=1500")
                .and(Lingering.class)
                .start()) {
            Lingering listener = context.getBean(Lingering.class);
            outside.convertAndSend("requests", "hello");
            assertTrue(listener.entered.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            listener.released.completeOnTimeout(null, 2_500, TimeUnit.MILLISECONDS);
        }

        assertEquals("hello", outside.receiveAndConvert("responses"));
    }

    /** Without these timeouts, any wait for the broker would hang. */
    @ParameterizedTest
    @ValueSource(strings = {"epona.pool.enabled=false", "spring.jms.client-id=shop"})
    void shouldShutDownWhileTheBrokerIsDown(String setting) throws BrokerStartException {
        startBroker();
        var context = TestApplication.with(
                        url + "?requestTimeoutMs=0&resumeTimeoutMs=0",
                        "spring.lifecycle.timeout-per-shutdown-phase=1h",
                        setting)
                .and(Echo.class)
                .start();
        assertEchoes(context);
        stopBroker();
        awaitHealth(context, "DOWN");

        assertTimeoutPreemptively(TIMEOUT, context::close);
    }
}
