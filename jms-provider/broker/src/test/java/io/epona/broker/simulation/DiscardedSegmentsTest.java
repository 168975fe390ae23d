package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.JournalConfig;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Nodes whose consumers keep up discard their segments without an fsync, which the model-based test is too slow to reach. They lose
 * power meanwhile, with any part of their unsynced writes, and replay the committed batches.
 */
class DiscardedSegmentsTest {
    private static final int SEGMENT_LENGTH = 256 * 1024;
    private static final int BODY_LENGTH = 30_000;
    private static final int ROUNDS = 200;
    private static final int KEPT_ONE_IN = 25;
    private static final int DISCARD_STEPS = 5;
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);

    @TestFactory
    Stream<DynamicTest> shouldKeepConfirmedSendsAndAcknowledgementsAcrossPowerLosses() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(3)), DiscardedSegmentsTest::run);
    }

    @Test
    void shouldKeepMostConsumedBodiesOffTheDisksOfLeaderAndFollower() {
        BrokerSimulation simulation = start(1, 1);
        WireClients clients = new WireClients(simulation);
        int length = SEGMENT_LENGTH / 32;
        int count = 32 * 32;

        for (int i = 0; i < count; i++) {
            send(clients, "order" + i, ORDERS, length);
            consume(clients, "order" + i);
        }
        // The other node applies the batches when it takes over.
        while (simulation.broker.forcedTotals().contains(0L)) {
            simulation.restart(RestartKind.KILL, Set.of());
        }

        // A third of the bodies' size goes to the spares and the first segments.
        List<Long> forced = simulation.broker.forcedTotals();
        assertTrue(forced.stream().allMatch(total -> total < count * length * 2 / 3), forced::toString);
    }

    private static BrokerSimulation start(long seed, int pipelineOneIn) {
        BrokerSimulation simulation = new BrokerSimulation(
                new BrokerSetup(seed, Set.of(ModelTestFeature.REPLICATION), Map.of()),
                new WireCoverage(),
                clock -> settings(clock, pipelineOneIn));
        new WireAdmin(simulation).create(ORDERS);
        new WireClients(simulation)
                .open(new ModelConsumerSpec(
                        1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        return simulation;
    }

    private static void consume(WireClients clients, String id) {
        clients.grant(1, 1);
        List<ObservedDelivery> deliveries = clients.takeDeliveries();
        assertEquals(List.of(id), ids(deliveries));
        assertTrue(clients.commit(SESSION, deliveries).isAccepted());
    }

    private static void run(long seed) {
        BrokerSimulation simulation = start(seed, Integer.MAX_VALUE);
        WireClients clients = new WireClients(simulation);
        List<String> kept = new ArrayList<>();

        for (int round = 0; round < ROUNDS; round++) {
            if (round % KEPT_ONE_IN == 0) {
                kept.add("kept" + round);
                send(clients, "kept" + round, KEPT, 100);
            }
            send(clients, "order" + round, ORDERS, BODY_LENGTH);
            simulation.settle();
            runPipeline(simulation);
            consume(clients, "order" + round);
        }

        assertEquals(kept, ids(clients.browse(KEPT, ModelSelector.ALL)));
        assertEquals(List.of(), clients.browse(ORDERS, ModelSelector.ALL));
        simulation.checkHealth();
    }

    /** Lets the journal's pipeline run, and crashes at one of its steps if it has a segment to discard. */
    private static void runPipeline(BrokerSimulation simulation) {
        SimulatedNode broker = simulation.broker;
        broker.drainPipeline();
        // The pipeline has asked for the fsync of a drop, which the writer hands back to it.
        if (broker.runWriter() && broker.random().nextInt(4) > 0) {
            broker.crashAfter(broker.random().nextInt(DISCARD_STEPS));
        }
        simulation.repeating(() -> {
            broker.drainPipeline();
            return null;
        });
        broker.crashAfter(-1);
        simulation.disarmCrash();
    }

    private static void send(WireClients clients, String id, ModelDestinationName queue, int length) {
        ModelMessage message = new ModelMessage(
                id, queue, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, length));
        assertTrue(clients.send(SESSION, List.of(message)).get(0).isAccepted());
    }

    private static List<String> ids(List<ObservedDelivery> deliveries) {
        return deliveries.stream().map(ObservedDelivery::id).toList();
    }

    private static SimulatedSettings settings(EpochClock clock, int pipelineOneIn) {
        JournalConfig journal = JournalConfig.builder(Path.of("simulated"))
                .segmentLength(SEGMENT_LENGTH)
                .writeBufferLength(64 * 1024)
                .spareSegments(0)
                .clock(() -> Instant.ofEpochMilli(clock.time()))
                .build();
        return new SimulatedSettings(SimulatedSettings.defaults(clock, 0).core(), journal, 0, pipelineOneIn);
    }
}
