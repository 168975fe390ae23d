package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A delayed message counts against a limit from its due time on, even if the broker has yet to release it. */
class DueMessageLimitsTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelSessionId SENDER = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final ModelSessionId TRANSACTED = new ModelSessionId(0, ModelSessionId.Mode.TRANSACTED);

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);
    private final long startMs = simulation.nowMs();

    @Test
    void shouldPostponeAScheduleWhileADueMessageIsTooOld() {
        limit(Map.of("atLimit", "block", "maxAgeMs", "6500"));
        admin.createSchedule(new ModelScheduleSpec(
                "minutely", ORDERS, ModelMessageProperties.NONE, new SeededTestMessageBody(1, 1)));
        delayBehindOthers();

        simulation.setClock(startMs + ModelScheduleSpec.PERIOD_MS);

        assertEquals(List.of("delayed"), queued());
    }

    @Test
    void shouldRefuseASendWhileADueMessageIsTooOld() {
        limit(Map.of("atLimit", "refuse", "maxAgeMs", "6500"));
        delayBehindOthers();

        simulation.broker.setClock(startMs + 2_000 + 6_500);

        assertFalse(send(message("late", 0, 1)));
    }

    @Test
    void shouldAcceptASendWhileOnlyOtherQueuesHaveOldDueMessages() {
        limit(Map.of("atLimit", "refuse", "maxAgeMs", "6500"));
        delayBehindOthers();

        simulation.broker.setClock(startMs + 2_000 + 6_499);

        assertTrue(send(message("timely", 0, 1)));
    }

    @Test
    void shouldEvictADueMessageBeforeNewerOnes() {
        limit(Map.of("atLimit", "dropOldest", "maxBytes", "10000"));
        delayBehindOthers();
        clients.sendInTransaction(TRANSACTED, List.of(message("large", 0, 9_000), message("newest", 0, 5_000)));

        simulation.broker.setClock(startMs + 5_000);
        assertTrue(clients.commit(TRANSACTED, List.of()).isAccepted());
        simulation.settle();

        assertEquals(List.of("newest"), queued());
    }

    private void limit(Map<String, String> properties) {
        admin.create(ORDERS);
        assertTrue(admin.setProperties(ORDERS, properties).isAccepted());
    }

    /** Sends a message that is due in two seconds, after more messages than several duty cycles release. */
    private void delayBehindOthers() {
        for (int i = 0; i < 200; i++) {
            send(message("other", startMs + 1_000, 1).movedTo(ModelDestinationName.queue("other" + i), 0));
        }
        send(message("delayed", startMs + 2_000, 1));
        simulation.settle();
    }

    private boolean send(ModelMessage message) {
        return clients.send(SENDER, List.of(message)).getFirst().isAccepted();
    }

    private List<String> queued() {
        return clients.browse(ORDERS, ModelSelector.ALL).stream()
                .map(ObservedDelivery::id)
                .toList();
    }

    private static ModelMessage message(String id, long dueMs, int length) {
        return new ModelMessage(
                id,
                ORDERS,
                true,
                ModelMessage.DEFAULT_PRIORITY,
                dueMs,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(1, length));
    }
}
