package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A message keeps its place in the order of delivery while its relocated copy is not durable. */
class PriorityDuringCompactionTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName FILLER = ModelDestinationName.queue("filler");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final int COUNT = 100;
    private static final int GRANT = 50;
    private static final int CONSUMER = 1;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 6);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void shouldDeliverHigherPrioritiesFirst(int seed) {
        BrokerSimulation simulation =
                new BrokerSimulation(new BrokerSetup(seed, Set.of(), Map.of()), new WireCoverage());
        WireClients clients = new WireClients(simulation);
        List<ModelMessage> orders = new ArrayList<>();
        for (int i = 0; i < 2 * COUNT; i++) {
            orders.add(message(ORDERS, i, i < COUNT ? 9 : 1, 2_000));
            clients.send(SESSION, List.of(orders.get(i), message(FILLER, i, 1, 20_000)));
        }
        clients.open(new ModelConsumerSpec(
                CONSUMER,
                SESSION,
                ORDERS,
                ModelSelector.ALL,
                ModelConsumerSpec.Kind.PLAIN,
                "",
                false,
                0,
                ModelConsumerSpec.NOW));

        new WireAdmin(simulation).purge(FILLER, ModelSelector.ALL, Integer.MAX_VALUE);
        for (int i = 0; i < 2 * COUNT / GRANT; i++) {
            clients.grant(CONSUMER, GRANT);
            // Waiting for a confirmation lets compaction take a step, but not finish.
            clients.send(SESSION, List.of(message(FILLER, i, 1, 1)));
        }

        assertEquals(
                orders.stream().map(ModelMessage::id).toList(),
                clients.takeDeliveries().stream().map(ObservedDelivery::id).toList());
    }

    private static ModelMessage message(ModelDestinationName queue, int number, int priority, int length) {
        return new ModelMessage(
                "m" + number,
                queue,
                true,
                priority,
                0,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(number, length));
    }
}
