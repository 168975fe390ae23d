package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.appserver.OrderProcessingScenario;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks exactly-once processing of 1,000 orders a second, while server and broker are killed five times each. */
class ExactlyOnceIT {
    private static final int KILLS = 5;
    /** Orders per 100 ms. */
    private static final int BATCH = 100;

    private static final int BATCHES_BEFORE = 10;
    private static final int BATCHES_AFTER = 5;
    private static final int ORDERS = 2 * KILLS * (BATCHES_BEFORE + BATCHES_AFTER) * BATCH;
    private static final int TIMEOUT_S = 60;
    private static final long POLL_NS = 100_000_000;
    /** H2 resolves only one in-doubt branch in each recovery pass. */
    private static final String FREQUENT_RECOVERY = "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=1";

    private final Semaphore due = new Semaphore(0);
    private final Semaphore sent = new Semaphore(0);
    private int count;

    /** Kills or starts a server or a broker. */
    private interface Step {
        void run() throws Exception;
    }

    private void send(JMSContext context) {
        if (due.tryAcquire()) {
            Queue orders = context.createQueue("orders");
            JMSProducer producer = context.createProducer();
            for (int i = 0; i < BATCH; i++) {
                producer.send(orders, "order-" + count++);
            }
            context.commit();
            sent.release();
        }
    }

    /** Kills and restarts a process during 1.5 s of orders. */
    private void kill(Step kill, Step start) throws Exception {
        due.release(BATCHES_BEFORE + BATCHES_AFTER);
        awaitSent(BATCHES_BEFORE);
        kill.run();
        start.run();
        awaitSent(BATCHES_AFTER);
    }

    private void awaitSent(int batches) throws InterruptedException {
        assertTrue(sent.tryAcquire(batches, TIMEOUT_S, TimeUnit.SECONDS), "orders cannot be sent");
    }

    /** Whether the server has transactions in its log. */
    private static boolean hasUnfinished(OrderProcessingScenario scenario) throws IOException {
        Path log = scenario.serverDirectory().resolve("data").resolve("tx-object-store");
        assertTrue(Files.isDirectory(log), log::toString);
        try (Stream<Path> files = Files.find(
                log, 10, (file, kind) -> kind.isRegularFile() && file.toString().contains("AtomicAction"))) {
            return files.findAny().isPresent();
        } catch (UncheckedIOException e) {
            // One was finished while the files were listed.
            return true;
        }
    }

    @Test
    void shouldHaveOneRowAndOneReplyForEachOrderWhateverIsKilled() throws Exception {
        StringWriter output = new StringWriter();
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try (OrderProcessingScenario scenario = new OrderProcessingScenario(WildFlyIT.settings(ORDERS))) {
            scenario.startBroker();
            scenario.prepare();
            scenario.startServer(FREQUENT_RECOVERY);
            try (JMSContext context =
                    new EponaConnectionFactory(scenario.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
                clock.scheduleAtFixedRate(() -> send(context), 0, 100, TimeUnit.MILLISECONDS);
                for (int i = 0; i < KILLS; i++) {
                    kill(scenario::killServer, () -> scenario.startServer(FREQUENT_RECOVERY));
                    kill(scenario::killBroker, scenario::startBroker);
                }
            }
            scenario.finish();

            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
            while (hasUnfinished(scenario)) {
                assertTrue(System.nanoTime() < deadline, "server still has transactions in its log");
                LockSupport.parkNanos(POLL_NS);
            }

            boolean isClean = scenario.report(new PrintWriter(output));
            System.out.print(output);
            assertTrue(isClean, output::toString);
        } finally {
            clock.shutdownNow();
        }
    }
}
