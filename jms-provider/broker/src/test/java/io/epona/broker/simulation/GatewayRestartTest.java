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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a restart, the broker waits only for consumers that can resume, and flags what the others may have seen. */
class GatewayRestartTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final int SUCCESSOR = 2;

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(ModelTestFeature.GATEWAYS), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);

    /** Client 0 uses a gateway, and client 1 does not. */
    @ParameterizedTest
    @CsvSource({"0, KILL, false", "0, GRACEFUL, false", "1, KILL, true"})
    void shouldHoldAQueueOnlyForAClientThatCanResume(int holder, RestartKind how, boolean isHeld) {
        send(holder, "m");
        assertEquals(1, receive(1, holder).size());

        simulation.broker.restart(how);
        simulation.replace(SUCCESSOR);
        long startMs = simulation.broker.elapsedMs();

        assertEquals(1, receive(2, SUCCESSOR).size());
        assertEquals(isHeld, simulation.broker.elapsedMs() - startMs > SimulatedSettings.GRACE_MS / 2);
    }

    @ParameterizedTest
    @CsvSource({"0, KILL", "0, GRACEFUL", "1, KILL", "1, GRACEFUL"})
    void shouldFlagWhatALostClientMayHaveSeenAndKeepTheFlagOverRestarts(int holder, RestartKind how) {
        send(holder, "before");
        receive(1, holder);

        restart(how);
        send(SUCCESSOR, "after");
        restart(RestartKind.KILL);
        restart(RestartKind.GRACEFUL);

        assertEquals(List.of(2, 1), counts(receive(2, SUCCESSOR)));
    }

    @Test
    void shouldMarkOnlyWhatAGatewayHadDeliveredAtAGracefulShutdown() {
        List.of("a", "b", "c").forEach(id -> send(SUCCESSOR, id));
        receive(1, 0);

        restart(RestartKind.GRACEFUL);
        receive(2, SUCCESSOR);

        assertEquals(List.of(1), counts(receive(3, SUCCESSOR)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldMarkNothingIfTheConsumersHadLeft(int holder) {
        receive(1, holder);
        clients.reconnect(holder);
        send(SUCCESSOR, "m");

        restart(RestartKind.KILL);

        assertEquals(List.of(1), counts(receive(2, SUCCESSOR)));
    }

    private void restart(RestartKind how) {
        simulation.restart(how, Set.of(0, 1, SUCCESSOR));
    }

    private void send(int client, String id) {
        clients.send(
                session(client),
                List.of(new ModelMessage(
                        id, ORDERS, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 10))));
    }

    private static List<Integer> counts(List<ObservedDelivery> deliveries) {
        return deliveries.stream().map(ObservedDelivery::count).toList();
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
