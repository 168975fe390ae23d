package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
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
import io.epona.testing.production.Login;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A topic that stops journaling its messages must neither lose nor duplicate others. */
class UnjournaledTopicTest {
    private static final ModelDestinationName PRICES = ModelDestinationName.topic("prices");
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName FILLER = ModelDestinationName.queue("filler");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final int COUNT = 200;
    private static final int LENGTH = 20_000;
    private static final int CONSUMER = 1;

    private BrokerSimulation simulation;
    private WireClients clients;
    private WireAdmin admin;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 4);
    }

    private void start(int seed, ModelTestFeature... features) {
        simulation = new BrokerSimulation(new BrokerSetup(seed, Set.of(features), Map.of()), new WireCoverage());
        clients = new WireClients(simulation);
        admin = new WireAdmin(simulation);
    }

    /**
     * 1. A producer sends to a queue, and in a later segment to a topic, which journals a gap instead of the message.
     * 2. It gets neither confirmation. 3. The first segment is dropped, and a node without a checkpoint takes over. 4.
     * The producer resends.
     */
    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void shouldRecognizeAResendFromBeforeTheGap(int seed) {
        start(seed, ModelTestFeature.REPLICATION);
        // A topic that was created on first use would be deleted while the broker is idle.
        assertTrue(admin.create(PRICES).isAccepted());
        Set<Integer> lost = Set.of(SendConfirmedDecoder.TEMPLATE_ID, ProducerCreditDecoder.TEMPLATE_ID);
        WireConnection wire = new WireConnection(
                simulation.broker,
                new WireCoverage(),
                1_000,
                Login.APPLICATION,
                "",
                WireConnection.Compression.RECEIVES,
                false,
                frame -> lost.contains(frame.template()));
        WireSession producer = new WireSession(wire, SESSION, 1_000, false);
        byte[] order = WireMessages.encode(message(ORDERS, 0, 1));
        wire.connect();
        producer.open();
        producer.send(order, 1);
        simulation.settle();
        send(FILLER, 0, COUNT);
        producer.send(WireMessages.encode(message(PRICES, 1, 1)), 2);
        simulation.settle();
        admin.purge(FILLER, ModelSelector.ALL, Integer.MAX_VALUE);
        simulation.checkLogIsBounded(0);

        simulation.restart(RestartKind.KILL, Set.of());
        wire.connect();
        producer.open();
        producer.send(order, 1);
        simulation.settle();

        assertEquals(List.of("m0"), ids(clients.browse(ORDERS, ModelSelector.ALL)));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void shouldCompleteACatchUpWhoseRetentionIsRemoved(int seed) {
        start(seed);
        admin.setProperties(PRICES, Map.of("retentionMs", "3600000"));
        List<String> sent = send(PRICES, 0, COUNT);
        ModelConsumerSpec spec = new ModelConsumerSpec(
                CONSUMER,
                SESSION,
                PRICES,
                ModelSelector.ALL,
                ModelConsumerSpec.Kind.SHARED_DURABLE,
                "late",
                false,
                0,
                ModelConsumerSpec.START);
        // Not through the clients, which would wait until it has caught up.
        WireApplication reader = simulation.client(SESSION.client());
        WireConsumer consumer = new WireConsumer(CONSUMER, SESSION, spec);
        reader.consumers.put(CONSUMER, consumer);
        consumer.open(reader.wire, false, 0).accepted();

        assertTrue(admin.setProperties(PRICES, Map.of("retentionMs", "0")).isAccepted());
        sent.addAll(send(PRICES, COUNT, COUNT + 10));
        clients.grant(CONSUMER, 2 * COUNT);

        assertEquals(sent, ids(clients.takeDeliveries()));
    }

    private List<String> send(ModelDestinationName destination, int from, int end) {
        List<String> ids = new ArrayList<>();
        for (int i = from; i < end; i++) {
            ModelMessage message = message(destination, i, LENGTH);
            assertTrue(clients.send(SESSION, List.of(message)).getFirst().isAccepted());
            ids.add(message.id());
        }
        return ids;
    }

    private static List<String> ids(List<ObservedDelivery> deliveries) {
        return deliveries.stream().map(ObservedDelivery::id).toList();
    }

    private static ModelMessage message(ModelDestinationName destination, int number, int length) {
        return new ModelMessage(
                "m" + number,
                destination,
                true,
                4,
                0,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(number, length));
    }
}
