package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a restart, the broker waits only for consumers that can resume. */
class GatewayRestartTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final int SUCCESSOR = 2;

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(ModelTestFeature.GATEWAYS), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);

    /** Client 0 uses a gateway, and client 1 does not. */
    @ParameterizedTest
    @CsvSource({"0, KILL, 1", "0, GRACEFUL, 1", "1, KILL, 0"})
    void shouldHoldAQueueOnlyForAClientThatCanResume(int holder, RestartKind how, int deliveredAtOnce) {
        clients.send(
                session(holder),
                List.of(new ModelMessage(
                        "m", ORDERS, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 10))));
        assertEquals(1, receive(1, holder).size());

        simulation.broker.restart(how);
        simulation.replace(SUCCESSOR);

        assertEquals(deliveredAtOnce, receive(2, SUCCESSOR).size());
    }

    private static ModelSessionId session(int client) {
        return new ModelSessionId(client, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    }

    private List<ObservedDelivery> receive(int consumer, int client) {
        clients.open(new ModelConsumerSpec(
                consumer, session(client), ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        clients.grant(consumer, 1);
        return clients.takeDeliveries();
    }
}
