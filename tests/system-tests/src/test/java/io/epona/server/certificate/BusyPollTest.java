package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers and clients with {@code busyPollUs}. */
@Full
class BusyPollTest {
    private static final long TIMEOUT_MS = 20_000;
    private static final int ALWAYS = Protocol.MAX_BUSY_POLL_US;
    /** Enough calls in a row for the calling thread to take over the client's event loop. */
    private static final int COUNT = 100;

    @TempDir
    private Path directory;

    /** Its event loop ends with this test's connections. That of the default runtime serves the whole JVM. */
    private final EponaRuntime runtime = new EponaRuntime();

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();

    @AfterEach
    void closeRuntime() throws JMSException {
        runtime.close();
    }

    private BrokerBuilder broker(int busyPollUs) {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .durability(Durability.OS)
                .port(0)
                .busyPollUs(busyPollUs);
    }

    private EponaConnectionFactory factory(EponaBroker broker, int busyPollUs) {
        return new EponaConnectionFactory(broker.uri() + "?busyPollUs=" + busyPollUs).with(runtime);
    }

    private static void await(BooleanSupplier condition, String what) {
        assertTrue(
                assertDoesNotThrow(() -> ConditionPoller.await(condition, TIMEOUT_MS)),
                "did not happen in time: " + what);
    }

    private static void send(JMSContext context, int from, int to) {
        for (int i = from; i < to; i++) {
            context.createProducer().send(context.createQueue("q"), "m" + i);
        }
    }

    private static void assertReceivesOnly(JMSContext context, int count) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("q"))) {
            for (int i = 0; i < count; i++) {
                assertEquals("m" + i, consumer.receiveBody(String.class, TIMEOUT_MS));
            }
            assertNull(consumer.receiveNoWait());
        }
    }

    private Thread loop(String side) {
        List<Thread> loops = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlierThreads.contains(thread))
                .filter(thread -> thread.getName().matches("epona-" + side + "-\\d+-\\d+"))
                .toList();
        assertEquals(1, loops.size(), loops::toString);
        return loops.getFirst();
    }

    private static void awaitPolling(Thread loop) {
        long wantedNs = cpuNs(loop) + TimeUnit.MILLISECONDS.toNanos(20);
        await(() -> cpuNs(loop) > wantedNs, "polling");
    }

    private static long cpuNs(Thread thread) {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
    }

    /** Netty's handlers call these methods only to block. */
    private static void awaitBlocked(Thread loop) {
        await(
                () -> Arrays.stream(loop.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().endsWith("IoHandler")
                                && frame.getMethodName().matches("select|epollWait|epollWaitNoTimerChange")),
                "blocking");
    }

    @Test
    void shouldBlockOnceIdleForTheDuration() throws Exception {
        try (EponaBroker broker = broker(1_000).start();
                JMSContext context = factory(broker, 1_000).createContext()) {
            send(context, 0, COUNT);

            awaitBlocked(loop("broker"));
            awaitBlocked(loop("client"));

            assertReceivesOnly(context, COUNT);
        }
    }

    @Test
    void shouldPollInTheBrokerUntilItIsClosed() throws Exception {
        Thread loop;
        try (EponaBroker broker = broker(ALWAYS).start();
                JMSContext context = factory(broker, 0).createContext()) {
            send(context, 0, 1);
            loop = loop("broker");

            awaitPolling(loop);
            awaitBlocked(loop("client"));
        }
        await(() -> !loop.isAlive(), "end of the loop");
    }

    @Test
    void shouldPollInTheClientUntilTheLastPollingConnectionIsClosed() throws Exception {
        try (EponaBroker broker = broker(0).start();
                JMSContext plain = factory(broker, 0).createContext()) {
            send(plain, 0, 1);
            try (JMSContext second = factory(broker, ALWAYS).createContext()) {
                send(second, 1, 2);
                try (JMSContext first = factory(broker, ALWAYS).createContext()) {
                    send(first, 2, 3);
                }
                awaitPolling(loop("client"));
                awaitBlocked(loop("broker"));
            }
            awaitBlocked(loop("client"));
            assertReceivesOnly(plain, 3);
        }
    }

    @Test
    void shouldSendAndReceiveOverTls() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        try (EponaBroker broker = certificates
                        .builder(ClientCertificates.NONE)
                        .busyPollUs(ALWAYS)
                        .start();
                JMSContext context = new EponaConnectionFactory(
                                broker.uri() + "?busyPollUs=" + ALWAYS + "&tlsTrust=" + certificates.trust())
                        .createContext()) {
            send(context, 0, COUNT);

            assertReceivesOnly(context, COUNT);
        }
    }

    @Test
    void shouldResumeSendsAfterARestartOfTheBroker() throws Exception {
        int port = Ports.next();
        EponaBroker broker = broker(ALWAYS).port(port).start();
        try (JMSContext context = factory(broker, ALWAYS).createContext()) {
            send(context, 0, COUNT);
            broker.close();

            CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> send(context, COUNT, 2 * COUNT));
            broker = broker(ALWAYS).port(port).start();

            sending.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertReceivesOnly(context, 2 * COUNT);
        } finally {
            broker.close();
        }
    }

    @Test
    void shouldEndAPollingSendOnAnInterrupt() throws Exception {
        try (EponaBroker broker = broker(0).start();
                Connection connection = factory(broker, ALWAYS).createConnection()) {
            BlockedSender sender = new BlockedSender(broker, connection);

            sender.thread.interrupt();

            assertEquals(ErrorCode.INTERRUPTED.label(), sender.awaitFailure().getErrorCode());
            assertTrue(sender.wasInterrupted);
        }
    }

    @Test
    void shouldEndAPollingSendOnAClose() throws Exception {
        try (EponaBroker broker = broker(0).start()) {
            BlockedSender sender;
            Thread loop;
            try (Connection connection = factory(broker, ALWAYS).createConnection()) {
                sender = new BlockedSender(broker, connection);
                loop = loop("client");
            }

            sender.awaitFailure();
            await(() -> !loop.isAlive(), "end of the loop");
        }
    }

    @Test
    void shouldRejectADurationOutOfRange() {
        for (int busyPollUs : new int[] {-1, ALWAYS + 1}) {
            BrokerStartException e = assertThrows(BrokerStartException.class, broker(busyPollUs)::start);
            assertTrue(e.getMessage().contains("busyPollUs=" + busyPollUs), e.getMessage());
        }
    }

    /** A thread that has sent back to back until its queue is full, and waits for room. */
    private static final class BlockedSender {
        private final CompletableFuture<JMSException> failure = new CompletableFuture<>();
        private final AtomicInteger sentCount = new AtomicInteger();
        private final Thread thread;
        private volatile boolean wasInterrupted;

        BlockedSender(EponaBroker broker, Connection connection) throws JMSException {
            try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
                admin.setQueueProperties("q", true, Map.of("maxMessages", Integer.toString(COUNT)));
            }
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(session.createQueue("q"));
            thread = new Thread(() -> sendUntilFailure(session, producer), "blocked-sender");
            thread.start();
            await(() -> sentCount.get() >= COUNT, "full queue");
        }

        private void sendUntilFailure(Session session, MessageProducer producer) {
            try {
                while (true) {
                    producer.send(session.createMessage());
                    sentCount.incrementAndGet();
                }
            } catch (JMSException e) {
                wasInterrupted = Thread.currentThread().isInterrupted();
                failure.complete(e);
            }
        }

        JMSException awaitFailure() throws Exception {
            thread.join(TIMEOUT_MS);
            return failure.get(0, TimeUnit.MILLISECONDS);
        }
    }
}
