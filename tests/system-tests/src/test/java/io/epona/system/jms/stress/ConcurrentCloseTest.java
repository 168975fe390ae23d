package io.epona.system.jms.stress;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.UriOption;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Concurrent close, stop, start and reconnect. Nothing may hang, only specified exceptions may be thrown, no thread may
 * be left, and no confirmed message may be lost or consumed twice. A seed fixes each thread's choices, not their
 * interleaving.
 */
@Extended
class ConcurrentCloseTest extends JmsTest {
    private static final long FIXED_SEED = 38;
    private static final int ROUNDS = 25;
    private static final int[] PREFETCHES = {0, 1, 5, 1000};
    private static final int CUTS_PER_RESTART = 20;
    /** Messages of a connection that was closed during an outage are requeued only after the broker's grace period. */
    private static final long DRAIN_TIMEOUT_MS = 30_000;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        DeliveryPolicy neverDeadLettered = new DeliveryPolicy(0, 0, 1, 0, 0, "DLQ.*", "");
        return super.store(builder).destinations(DestinationSettings.DEFAULT.with("#", neverDeadLettered));
    }

    @TestFactory
    Stream<DynamicTest> shouldSurviveConcurrentCloseStopAndReconnect() {
        long minutes = Long.getLong("epona.minutes", Soak.IS_ON ? 10 : 0);
        return SeedTests.of(minutes > 0 ? Seeds.freshFor(minutes) : Seeds.each(LongStream.of(FIXED_SEED)), this::run);
    }

    private void run(long seed) throws Exception {
        Set<Thread> before = clientThreads();
        Random random = new Random(seed);
        Random faults = new Random(random.nextLong());
        Queue queue = new EponaQueue("stress" + seed);
        StressMessages messages = new StressMessages();
        // Never closed: the threads must end with the last connection.
        EponaRuntime runtime = new EponaRuntime();
        try (FrameProxy proxy = new FrameProxy(URI.create(uri()).getPort())) {
            for (int i = 0; i < ROUNDS; i++) {
                String url = proxy.uri() + "?prefetchMessages=" + PREFETCHES[random.nextInt(PREFETCHES.length)]
                        + "&connectionsPerSocket=" + (1 + random.nextInt(2));
                ConnectionFactory factory =
                        new EponaConnectionFactory(UriOption.REPORT_WARNINGS.setIn(url, 1)).with(runtime);
                new CloseStressRound(factory, queue, messages, () -> disconnect(proxy, faults)).run(random);
            }
        }
        drain(new EponaConnectionFactory(uri()).with(runtime), queue, messages);
        System.out.println("drained: seed=" + seed + " " + messages);
        messages.assertBalanced();
        for (Thread thread : clientThreads()) {
            if (!before.contains(thread)) {
                thread.join(TIMEOUT_MS);
                assertFalse(thread.isAlive(), "thread left: " + thread);
            }
        }
    }

    private synchronized void disconnect(FrameProxy proxy, Random faults) throws Exception {
        if (faults.nextInt(CUTS_PER_RESTART) == 0) {
            restartBroker();
        } else {
            proxy.cut();
        }
    }

    private static void drain(ConnectionFactory factory, Queue queue, StressMessages messages) {
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(queue);
            Set<Integer> outstanding = messages.outstanding();
            while (true) {
                String id = outstanding.isEmpty()
                        ? consumer.receiveBodyNoWait(String.class)
                        : consumer.receiveBody(String.class, DRAIN_TIMEOUT_MS);
                if (id == null) {
                    return;
                }
                outstanding.remove(Integer.valueOf(id));
                messages.onSettled(List.of(Integer.valueOf(id)), DeliveryOutcome.CONSUMED);
            }
        }
    }

    private static Set<Thread> clientThreads() {
        Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        threads.removeIf(thread -> !thread.getName().matches("epona-(client|listener|exception).*"));
        return threads;
    }
}
