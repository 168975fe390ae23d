package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A single broker whose clock was two hours ahead and is corrected, or is wrongly set back. */
class ClockStepTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName AGAIN = ModelDestinationName.queue("again");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final long STEP_MS = TimeUnit.HOURS.toMillis(2);
    private static final Map<String, String> ONE_MINUTE = Map.of("maxAgeMs", "60000", "atLimit", "dropOldest");

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);

    private void step(long stepMs) {
        simulation.setClock(simulation.nowMs() + stepMs);
    }

    /** Both clocks advance. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            simulation.broker.setClock(simulation.nowMs() + 1_000);
            simulation.broker.idle(1_000);
        }
    }

    private void send(String id, boolean isPersistent, long deliveryTimeMs, long expirationMs) {
        SeededTestMessageBody body = new SeededTestMessageBody(1, 10);
        ModelMessage message = new ModelMessage(
                id, ORDERS, isPersistent, 4, deliveryTimeMs, expirationMs, ModelMessageProperties.NONE, body);
        assertTrue(clients.send(SESSION, List.of(message)).getFirst().isAccepted());
    }

    private void send(String id) {
        send(id, true, 0, 0);
    }

    private List<String> ready(ModelDestinationName queue) {
        return clients.browse(queue, ModelSelector.ALL).stream()
                .map(ObservedDelivery::id)
                .toList();
    }

    private void correctClock(boolean isRestarted) {
        send("future");
        simulation.broker.setClock(simulation.nowMs() - STEP_MS);
        if (isRestarted) {
            simulation.restart(RestartKind.KILL, Set.of());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldExpireAndReleaseByTheCorrectedClock(boolean isRestarted) {
        correctClock(isRestarted);
        send("expiring", true, 0, simulation.nowMs() + 10_000);
        send("delayed", true, simulation.nowMs() + 10_000, 0);

        pass(9);
        assertEquals(List.of("future", "expiring"), ready(ORDERS));
        pass(2);
        assertEquals(List.of("future", "delayed"), ready(ORDERS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldApplyAnAgeLimitToMessagesFromBeforeAndAfterTheCorrection(boolean isRestarted) {
        admin.setProperties(ORDERS, ONE_MINUTE);
        correctClock(isRestarted);
        pass(30);
        send("later");

        pass(10);
        assertEquals(List.of("future", "later"), ready(ORDERS));
        pass(25);
        assertEquals(List.of("later"), ready(ORDERS));
        pass(30);
        assertEquals(List.of(), ready(ORDERS));
    }

    @Test
    void shouldNotGiveTheNumberOfAScheduleToAnotherAfterARestart() {
        correctClock(true);
        for (String name : List.of("first", "second")) {
            assertTrue(admin.createSchedule(new ModelScheduleSpec(
                            name, ORDERS, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 0)))
                    .isAccepted());
            simulation.restart(RestartKind.KILL, Set.of());
        }

        assertTrue(admin.deleteSchedule("second").isAccepted());

        assertTrue(admin.deleteSchedule("first").isAccepted());
    }

    @Test
    void shouldNotReuseTheNumberOfAReplayAfterARestart() {
        admin.create(AGAIN);
        correctClock(true);
        assertTrue(admin.replay(AGAIN, ORDERS, ModelSelector.ALL, 0, 0).isAccepted());
        long replay = simulation.broker.core().numbers().last();

        simulation.restart(RestartKind.KILL, Set.of());

        assertTrue(simulation.broker.core().numbers().last() >= replay);
    }

    @Test
    void shouldNotAgeMessagesBecauseTheClockWasBehindForAMoment() {
        admin.setProperties(ORDERS, ONE_MINUTE);
        send("before");
        step(-STEP_MS);
        send("meanwhile");

        step(STEP_MS);

        assertEquals(List.of("before", "meanwhile"), ready(ORDERS));
    }

    @Test
    void shouldReplayARangeOfTheCorrectedTime() {
        admin.setProperties(ORDERS, Map.of("retentionMs", "86400000"));
        admin.create(AGAIN);
        correctClock(false);
        pass(5);
        long fromMs = simulation.nowMs();
        pass(5);
        send("inside");
        pass(5);
        long toMs = simulation.nowMs();
        pass(5);
        send("after");

        assertTrue(admin.replay(ORDERS, AGAIN, ModelSelector.ALL, fromMs, toMs).isAccepted());

        assertEquals(List.of("inside"), ready(AGAIN));
    }

    @ParameterizedTest
    @EnumSource(names = {"GRACEFUL", "KILL", "POWER_LOSS"})
    void shouldNotReuseTheNumberOfALostMessage(RestartKind how) {
        send("journaled");
        clients.open(new ModelConsumerSpec(
                1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        step(STEP_MS);
        send("marked", false, 0, 0);
        step(500);
        send("lost", false, 0, 0);
        long lost = lastDeliveredNumber();

        simulation.broker.setClock(simulation.nowMs() - STEP_MS);
        simulation.restart(how, Set.of());
        send("new", false, 0, 0);

        long number = lastDeliveredNumber();
        assertTrue(number > lost, "number=" + number + " lost=" + lost);
    }

    private long lastDeliveredNumber() {
        clients.pull(1, 10);
        WireConsumer consumer = simulation.client(0).consumers.get(1);
        return consumer.held.get(consumer.held.lastKey()).messageNumber();
    }
}
