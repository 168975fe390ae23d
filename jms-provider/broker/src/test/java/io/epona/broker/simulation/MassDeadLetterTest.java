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
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.ObservedDestination;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Dead-lettering a whole backlog keeps pace with the disk, because the journal buffers what is not durable. */
class MassDeadLetterTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName DEAD = ModelDestinationName.queue("dead");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final int COUNT = 200;
    private static final int LENGTH = 30_000;
    private static final long TIME_TO_LIVE_MS = 60_000;

    /** A third of the backlog. */
    private static final long MAX_BUFFERED = COUNT * LENGTH / 3;

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);
    private final long expirationMs = simulation.nowMs() + TIME_TO_LIVE_MS;

    @Test
    void shouldDeadLetterARolledBackBacklogWithoutRedeliveringAny() {
        fill(Map.of("maxDeliveries", "1", "deadLetterQueue", DEAD.name()));
        List<ObservedDelivery> received = receiveAll();

        clients.rollBack(SESSION, received);
        clients.grant(1, COUNT);

        assertAllAreMovedInSteps(0);
    }

    @Test
    void shouldDeadLetterMessagesThatExpireWhileTheyWaitForTheirTurn() {
        fill(Map.of("maxDeliveries", "1", "deadLetterQueue", DEAD.name()));
        List<ObservedDelivery> received = receiveAll();
        long before = simulation.broker.journal().appendPosition();
        clients.rollBack(SESSION, received);
        simulation.broker.await(() -> simulation.broker.journal().appendPosition() > before, "first dead letters");
        assertTrue(simulation.broker.journal().appendPosition() - before < COUNT * LENGTH / 2, "too late to expire");

        simulation.broker.setClock(expirationMs);

        assertAllAreMovedInSteps(0);
    }

    @Test
    void shouldFinishDeadLetteringAfterARestart() {
        fill(Map.of("maxDeliveries", "1", "deadLetterQueue", DEAD.name()));
        List<ObservedDelivery> received = receiveAll();
        long before = simulation.broker.journal().appendPosition();
        clients.rollBack(SESSION, received);
        simulation.broker.await(() -> simulation.broker.journal().appendPosition() > before, "first dead letters");
        assertTrue(simulation.broker.journal().appendPosition() - before < COUNT * LENGTH / 2, "too late to restart");

        simulation.broker.restart(RestartKind.GRACEFUL);
        simulation.broker.idle(2 * SimulatedSettings.GRACE_MS);
        simulation.broker.setClock(simulation.nowMs() + BrokerSimulation.CLOCK_CHECK_MS);
        simulation.restart(RestartKind.GRACEFUL, Set.of());

        assertAllAreMovedInSteps(0);
    }

    @Test
    void shouldFinishDeadLetteringARejectedBacklogAfterARestart() {
        fill(Map.of("deadLetterQueue", DEAD.name()));
        List<ObservedDelivery> received = receiveAll();
        long before = simulation.broker.journal().appendPosition();
        new WireGateways(simulation, clients).fail(received, DeliveryFailure.REJECTED);
        simulation.broker.await(() -> simulation.broker.journal().appendPosition() > before, "first dead letters");
        assertTrue(simulation.broker.journal().appendPosition() - before < COUNT * LENGTH / 2, "too late to restart");

        simulation.broker.restart(RestartKind.GRACEFUL);
        simulation.broker.idle(2 * SimulatedSettings.GRACE_MS);
        simulation.broker.setClock(simulation.nowMs() + BrokerSimulation.CLOCK_CHECK_MS);
        simulation.restart(RestartKind.GRACEFUL, Set.of());

        assertAllAreMovedInSteps(0);
        assertEquals(
                List.of("rejected"),
                clients.browse(DEAD, ModelSelector.ALL).stream()
                        .map(ObservedDelivery::deadLetterCause)
                        .distinct()
                        .toList());
    }

    @Test
    void shouldMoveABacklogThatExpiresAtOnce() {
        fill(Map.of("expiryQueue", DEAD.name()));

        simulation.broker.setClock(expirationMs);

        assertAllAreMovedInSteps(0);
    }

    @Test
    void shouldMoveABacklogThatHasExpiredInFlight() {
        fill(Map.of("expiryQueue", DEAD.name()));
        List<ObservedDelivery> received = receiveAll();
        simulation.broker.setClock(expirationMs);

        clients.rollBack(SESSION, received);
        clients.grant(1, COUNT);

        assertAllAreMovedInSteps(0);
    }

    @Test
    void shouldMoveABacklogThatExceedsANewLimit() {
        fill(Map.of("deadLetterQueue", DEAD.name()));

        admin.setProperties(ORDERS, Map.of("atLimit", "deadLetter", "maxMessages", "1"));

        assertAllAreMovedInSteps(1);
    }

    private void fill(Map<String, String> properties) {
        admin.create(ORDERS);
        assertTrue(admin.setProperties(ORDERS, properties).isAccepted());
        for (int i = 0; i < COUNT; i++) {
            SeededTestMessageBody body = new SeededTestMessageBody(1, LENGTH);
            clients.send(
                    SESSION,
                    List.of(new ModelMessage(
                            "m" + i, ORDERS, true, 4, 0, expirationMs, ModelMessageProperties.NONE, body)));
        }
    }

    private List<ObservedDelivery> receiveAll() {
        clients.open(new ModelConsumerSpec(
                1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        clients.grant(1, COUNT);
        List<ObservedDelivery> received = clients.takeDeliveries();
        assertEquals(COUNT, received.size());
        return received;
    }

    private void assertAllAreMovedInSteps(int leftCount) {
        simulation.broker.idle(2 * BrokerSimulation.CLOCK_CHECK_MS);

        long buffered = simulation.broker.mostBufferedBytes();
        assertTrue(buffered <= MAX_BUFFERED, () -> "buffered=" + buffered);
        assertEquals(List.of(), clients.takeDeliveries());
        Map<ModelDestinationName, ObservedDestination> destinations = admin.destinations();
        assertEquals(leftCount, destinations.get(ORDERS).messages());
        assertEquals(COUNT - leftCount, destinations.get(DEAD).messages());
        simulation.checkHealth();
    }
}
