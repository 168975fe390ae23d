package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerSetup;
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
import org.junit.jupiter.api.Test;

/** Each batch costs an fsync on every node, so acknowledgements that no call waits for travel with the sends. */
class ReplicationRoundsTest {
    private static final int MESSAGES = 20;
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);

    private final BrokerSimulation simulation = new BrokerSimulation(
            new BrokerSetup(1, Set.of(ModelTestFeature.REPLICATION), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final SimulatedNode broker = simulation.broker;

    @Test
    void shouldReplicateOneBatchForEachBlockingSendAndOneForTheLastAcknowledgement() {
        List<ObservedDelivery> deliveries = deliverMessages();
        WireSession session = clients.session(SESSION);
        // Zero-filling advances the simulated clock, which could make an acknowledgement overdue.
        broker.setPipelineHeld(true);
        int before = broker.replicatedBatchCount();

        for (ObservedDelivery delivery : deliveries) {
            broker.holdCommits(true);
            long sequence = session.nextSequence();
            session.send(WireMessages.encode(message("next" + sequence)), sequence);
            broker.idle(1);
            session.acknowledgeWithoutWaiting(delivery);
            broker.idle(1);
            broker.holdCommits(false);
            assertTrue(session.outcome(sequence).isAccepted());
        }

        assertEquals(MESSAGES, broker.replicatedBatchCount() - before);
        broker.idle(5);
        assertEquals(MESSAGES + 1, broker.replicatedBatchCount() - before);
    }

    private List<ObservedDelivery> deliverMessages() {
        new WireAdmin(simulation).create(ORDERS);
        clients.open(new ModelConsumerSpec(
                1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        for (int i = 0; i < MESSAGES; i++) {
            clients.send(SESSION, List.of(message("first" + i)));
        }
        clients.grant(1, MESSAGES);
        return clients.takeDeliveries();
    }

    private static ModelMessage message(String id) {
        return new ModelMessage(
                id, ORDERS, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 10));
    }
}
