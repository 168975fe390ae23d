package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.WireClient;
import io.epona.broker.message.MessageNumbers;
import io.epona.testing.Extended;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker that gets more than a million messages per second of its clocks. */
class FineNumbersTest {
    private static final ModelDestinationName BULK = ModelDestinationName.queue("bulk");
    private static final ModelDestinationName MARKS = new ModelDestinationName("marks", true);
    private static final ModelDestinationName AGED = ModelDestinationName.queue("aged");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final int BATCH_SIZE = 200;
    /** Four million messages per second */
    private static final int BATCHES_PER_MS = 20;
    /** Two phases outlast the first burst, which takes coarse numbers 100 ms ahead of the clock. */
    private static final int PHASE_MS = 80;

    private final BrokerSimulation simulation = BrokerSimulation.withDefaults(0);
    private final SimulatedNode broker = simulation.broker;
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);
    private int lastConsumer;

    @BeforeEach
    void retainMarks() {
        admin.setProperties(MARKS, Map.of("retentionMs", "86400000"));
        admin.setProperties(AGED, Map.of("maxAgeMs", "10000", "atLimit", "dropOldest"));
        broker.setClock(broker.nowMs() + 1_000);
    }

    /** Sends a message to the retained topic and to the queue with an age limit, and returns the time. */
    private long mark(String id) {
        for (ModelDestinationName destination : List.of(MARKS, AGED)) {
            ModelMessage message = new ModelMessage(
                    id, destination, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 10));
            assertTrue(clients.send(SESSION, List.of(message)).getFirst().isAccepted());
        }
        return broker.nowMs();
    }

    private void flood(MeteredClient producer) {
        byte[] batch = WireBatches.of(
                IntStream.range(0, BATCH_SIZE)
                        .mapToObj(_ -> WireClient.message(BULK.name(), ""))
                        .toList(),
                false);
        long endNs = broker.loop().nowNs();
        for (int ms = 0; ms < PHASE_MS; ms++) {
            broker.setClock(broker.nowMs() + 1);
            for (int i = 0; i < BATCHES_PER_MS; i++) {
                assertTrue(producer.credit > batch.length, "credit is withheld");
                producer.send(batch, BATCH_SIZE);
            }
            producer.settle();
            broker.drainPipeline();
            producer.settle();
            assertTrue(producer.isAllConfirmed());
            endNs += TimeUnit.MILLISECONDS.toNanos(1);
            assertTrue(broker.loop().nowNs() <= endNs, "monotonic clock is ahead of the wall clock");
            broker.loop().pass(endNs - broker.loop().nowNs());
        }
        broker.setClock(broker.nowMs() + 1);
    }

    private List<String> marksFrom(long fromMs) {
        int id = ++lastConsumer;
        ModelConsumerSpec spec = new ModelConsumerSpec(
                id, SESSION, MARKS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, fromMs);
        assertTrue(clients.open(spec).isAccepted());
        simulation.settle();
        clients.pull(id, 10);
        List<ObservedDelivery> seen = clients.takeDeliveries();
        clients.commit(SESSION, seen);
        clients.close(id, List.of());
        return seen.stream().map(ObservedDelivery::id).toList();
    }

    private List<String> youngerThan(long timeMs) {
        simulation.setClock(timeMs + 10_000);
        return clients.browse(AGED, ModelSelector.ALL).stream()
                .map(ObservedDelivery::id)
                .toList();
    }

    @Test
    @Extended
    void shouldAcceptFourMillionPerSecondWithoutBackpressureAndKeepTheTimes() throws IOException {
        MeteredClient producer = new MeteredClient(broker);
        long beforeMs = mark("before");
        flood(producer);
        flood(producer);
        long duringMs = mark("during");
        flood(producer);
        long afterMs = mark("after");

        assertEquals(
                3L * PHASE_MS * BATCHES_PER_MS * BATCH_SIZE,
                admin.destinations().get(BULK).messages());
        assertEquals(afterMs, MessageNumbers.timeMs(broker.core().numbers().last()));
        assertEquals(List.of("before", "during", "after"), marksFrom(beforeMs));
        assertEquals(List.of("during", "after"), marksFrom(beforeMs + 1));
        assertEquals(List.of("during", "after"), marksFrom(duringMs));
        assertEquals(List.of("after"), marksFrom(duringMs + 1));
        assertEquals(List.of("during", "after"), youngerThan(duringMs - 1));
        assertEquals(List.of("after"), youngerThan(duringMs));
    }

    @ParameterizedTest
    @EnumSource(names = {"GRACEFUL", "POWER_LOSS"})
    void shouldFindMessagesOfBothScalesByTimeAfterARestart(RestartKind how) {
        long firstMs = mark("first");
        broker.setClock(firstMs + 100);
        mark("coarse");
        broker.core().numbers().refine();
        broker.setClock(firstMs + 200);
        mark("fine");

        simulation.restart(how, Set.of());
        mark("restarted");

        assertEquals(List.of("coarse", "fine", "restarted"), marksFrom(firstMs + 1));
        assertEquals(List.of("fine", "restarted"), marksFrom(firstMs + 101));
        assertEquals(List.of("restarted"), marksFrom(firstMs + 201));
        assertEquals(List.of("coarse", "fine", "restarted"), youngerThan(firstMs + 99));
        assertEquals(List.of("fine", "restarted"), youngerThan(firstMs + 101));
    }
}
