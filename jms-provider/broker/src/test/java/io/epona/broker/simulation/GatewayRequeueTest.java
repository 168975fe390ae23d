package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.DeliveryFailure;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Requeuing and dead-lettering of two deliveries to a gateway's client, on a queue that allows one delivery of each
 * message.
 */
class GatewayRequeueTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName DEAD = ModelDestinationName.queue("dead");
    private static final int GATEWAY = 0;
    private static final int SUCCESSOR = 1;

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(ModelTestFeature.GATEWAYS), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);
    private List<ObservedDelivery> received;

    @BeforeEach
    void receiveTwo() {
        admin.create(ORDERS);
        assertTrue(admin.setProperties(ORDERS, Map.of("maxDeliveries", "1", "deadLetterQueue", DEAD.name()))
                .isAccepted());
        clients.send(session(SUCCESSOR), List.of(message("first"), message("second")));
        received = receive(1, GATEWAY);
        assertEquals(2, received.size());
    }

    @Test
    void shouldDeadLetterAllThatHaveFailed() {
        new WireGateways(simulation, clients).fail(received, DeliveryFailure.FAILED);

        assertEquals(List.of(), receive(2, SUCCESSOR));
        assertEquals(2, admin.destinations().get(DEAD).messages());
    }

    @Test
    void shouldDeadLetterOnlyTheFirstOfThoseThatAreLost() {
        new WireGateways(simulation, clients).fail(received, DeliveryFailure.LOST);

        assertOnlyTheSecondIsRedeliveredAtOnce();
    }

    @Test
    void shouldTreatThemAsLostWhenTheLinkBreaks() {
        simulation.client(GATEWAY).wire.breakOff();

        assertOnlyTheSecondIsRedeliveredAtOnce();
    }

    @Test
    void shouldTreatThemAsLostWhenTheGatewayDisconnects() {
        simulation.client(GATEWAY).close(false);

        assertOnlyTheSecondIsRedeliveredAtOnce();
    }

    private void assertOnlyTheSecondIsRedeliveredAtOnce() {
        assertEquals(
                List.of("second:2"),
                receive(2, SUCCESSOR).stream()
                        .map(delivery -> delivery.id() + ":" + delivery.count())
                        .toList());
        assertEquals(1, admin.destinations().get(DEAD).messages());
    }

    private static ModelMessage message(String id) {
        return new ModelMessage(
                id, ORDERS, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 10));
    }

    private static ModelSessionId session(int client) {
        return new ModelSessionId(client, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    }

    private List<ObservedDelivery> receive(int consumer, int client) {
        clients.open(new ModelConsumerSpec(
                consumer, session(client), ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        clients.grant(consumer, 2);
        return clients.takeDeliveries();
    }
}
