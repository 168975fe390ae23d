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
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The conditions that keep a destination from being deleted, across restarts and failovers. The model-based test
 * crosses these rules.
 */
class IdleDestinationsTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName IDLE = ModelDestinationName.queue("idle");
    private static final ModelDestinationName PRICES = ModelDestinationName.topic("prices");
    private static final ModelDestinationName ALL_TOPICS = ModelDestinationName.topic("#");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final Map<String, String> SOON = Map.of("autoDeleteAfterMs", "10000");

    private BrokerSimulation simulation;
    private WireClients clients;
    private WireAdmin admin;

    private void start(Map<String, String> settings, ModelTestFeature... features) {
        simulation = new BrokerSimulation(new BrokerSetup(1, Set.of(features), settings), new WireCoverage());
        clients = new WireClients(simulation);
        admin = new WireAdmin(simulation);
    }

    private static ModelMessage message(ModelDestinationName destination, long deliveryTimeMs) {
        return new ModelMessage(
                "m",
                destination,
                true,
                4,
                0,
                deliveryTimeMs,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(1, 10));
    }

    /** Leaves the destination empty. */
    private void use(ModelDestinationName destination) {
        assertTrue(clients.send(SESSION, List.of(message(destination, 0)))
                .getFirst()
                .isAccepted());
        if (!destination.isTopic()) {
            admin.purge(destination, ModelSelector.ALL, Integer.MAX_VALUE);
        }
    }

    private void assertLeftAfter(int seconds, ModelDestinationName... expected) {
        for (long ms = 0; ms < seconds * 1_000L; ms += BrokerSimulation.CLOCK_CHECK_MS) {
            simulation.setClock(simulation.nowMs() + BrokerSimulation.CLOCK_CHECK_MS);
        }
        assertEquals(Set.of(expected), admin.destinations().keySet());
        simulation.checkHealth();
    }

    @Test
    void shouldDeleteOnlyTopicsByDefault() {
        start(Map.of());
        ModelDestinationName declared = ModelDestinationName.topic("declared");
        List.of(ORDERS, PRICES, declared).forEach(this::use);
        admin.create(declared);

        assertLeftAfter(290, ORDERS, PRICES, declared);
        assertLeftAfter(20, ORDERS, declared);
    }

    @Test
    void shouldKeepATopicThatAReceiverHasNamedWithoutAKind() {
        start(Map.of(), ModelTestFeature.GATEWAYS);
        use(PRICES);
        WireGateways gateways = new WireGateways(simulation, clients);
        assertTrue(gateways.isTopic(0, "prices"));

        assertLeftAfter(310, PRICES);
    }

    @Test
    void shouldStartTheIdleTimeAgainWithEachUse() {
        start(SOON);
        for (int i = 0; i < 3; i++) {
            List.of(ORDERS, PRICES).forEach(this::use);
            assertLeftAfter(8, ORDERS, PRICES);
        }
        assertLeftAfter(6);

        use(ORDERS);
        assertLeftAfter(0, ORDERS);
    }

    @ParameterizedTest
    @CsvSource({"KILL, RESTARTS", "GRACEFUL, RESTARTS", "RESTORE, RESTARTS", "KILL, REPLICATION"})
    void shouldRememberWhichDestinationsWereDeclared(RestartKind how, ModelTestFeature feature) {
        start(SOON, feature);
        List.of(ORDERS, IDLE, PRICES).forEach(this::use);
        admin.create(ORDERS);

        simulation.restart(how, Set.of());
        assertLeftAfter(15, ORDERS);

        simulation.restart(how, Set.of());
        assertLeftAfter(0, ORDERS);
    }

    @Test
    void shouldKeepAQueueWithADelayedMessage() {
        start(SOON);
        use(IDLE);
        clients.send(SESSION, List.of(message(ORDERS, simulation.nowMs() + 3_600_000)));

        assertLeftAfter(15, ORDERS);
    }

    private void subscribeToAll() {
        ModelConsumerSpec.Kind kind = ModelConsumerSpec.Kind.SHARED_DURABLE;
        clients.open(new ModelConsumerSpec(1, SESSION, ALL_TOPICS, ModelSelector.ALL, kind, "all", false, 0, 0));
    }

    @Test
    void shouldKeepOnlyTheTopicsWhoseMessagesAWildcardSubscriptionStillHas() {
        start(SOON);
        subscribeToAll();
        List.of(ModelDestinationName.topic("before"), PRICES, ModelDestinationName.topic("after"))
                .forEach(this::use);
        clients.pull(1, 3);
        List<ObservedDelivery> deliveries = clients.takeDeliveries();

        clients.commit(SESSION, List.of(deliveries.get(0), deliveries.get(2)));
        assertLeftAfter(15, ALL_TOPICS, PRICES);

        clients.commit(SESSION, List.of(deliveries.get(1)));
        assertLeftAfter(15, ALL_TOPICS);
    }

    @Test
    void shouldKeepATopicWhoseMessageAWildcardSubscriptionHasAfterARestart() {
        start(SOON, ModelTestFeature.RESTARTS);
        subscribeToAll();
        use(PRICES);

        simulation.restart(RestartKind.KILL, Set.of());

        assertLeftAfter(15, ALL_TOPICS, PRICES);
    }

    @Test
    void shouldKeepTheTargetOfAnOpenOrPreparedTransaction() {
        start(SOON);
        ModelSessionId xa = new ModelSessionId(1, ModelSessionId.Mode.XA);
        clients.sendInTransaction(xa, List.of(message(ORDERS, 0)));
        assertLeftAfter(15, ORDERS);

        String branch = clients.branch(xa);
        assertTrue(clients.prepare(xa, List.of()).isAccepted());
        simulation.restart(RestartKind.KILL, Set.of());
        assertLeftAfter(15, ORDERS);

        assertTrue(clients.decide(branch, ModelXaBranchDecision.COMMIT).isAccepted());
        assertEquals(1, admin.destinations().get(ORDERS).messages());
    }

    @ParameterizedTest
    @CsvSource({"route.copy, copy queue://idle.#", "route.copy, copy queue://idle", "deadLetterQueue, idle"})
    void shouldKeepAQueueThatAnotherDestinationRefersTo(String key, String value) {
        start(SOON);
        List.of(IDLE, PRICES).forEach(this::use);
        assertTrue(admin.setProperties(ORDERS, Map.of(key, value)).isAccepted());

        assertLeftAfter(15, ORDERS, IDLE);
    }

    @Test
    void shouldLeaveAClusterIdleUntilAKeptQueueIsNoLongerNeeded() {
        start(Map.of("autoDeleteAfterMs", "1000"), ModelTestFeature.REPLICATION);
        use(IDLE);
        admin.setProperties(ORDERS, Map.of("deadLetterQueue", "idle"));

        simulation.checkLogIsBounded(0);
        assertLeftAfter(5, ORDERS, IDLE);

        admin.setProperties(ORDERS, Map.of("deadLetterQueue", "other"));
        assertLeftAfter(5, ORDERS);
    }

    @Test
    void shouldKeepADestinationThatRetainsMessages() {
        start(Map.of("autoDeleteAfterMs", "10000", "retentionMs", "3600000"));
        List.of(ORDERS, PRICES).forEach(this::use);
        clients.browse(IDLE, ModelSelector.ALL);

        assertLeftAfter(15, ORDERS, PRICES);
    }

    @Test
    void shouldDeleteADeclaredQueueByItsOwnPropertyUnlessItIsPaused() {
        start(Map.of());
        admin.setProperties(IDLE, SOON);
        admin.setProperties(ORDERS, Map.of("autoDeleteAfterMs", "10000", "paused", "senders"));

        assertLeftAfter(15, ORDERS);
    }

    @Test
    void shouldDeleteNothingWithoutAutoCreation() {
        start(Map.of(), ModelTestFeature.NO_AUTO_CREATE);
        admin.setProperties(ORDERS, SOON);

        assertLeftAfter(15, ORDERS);
    }

    @Test
    void shouldWaitWhileTheDiskIsFull() {
        start(SOON, ModelTestFeature.FULL_DISK);
        use(ORDERS);

        assertTrue(simulation.setDiskFull(true));
        assertLeftAfter(15, ORDERS);

        simulation.setDiskFull(false);
        assertLeftAfter(15);
    }
}
