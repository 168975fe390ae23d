package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The rejection of a send to a full queue says for how long its slowest consumer has acknowledged nothing. */
class SlowestConsumerTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);

    @Test
    void shouldMeasureTheSilenceByTheEventLoopsClock() {
        admin.create(ORDERS);
        assertTrue(admin.setProperties(ORDERS, Map.of("maxMessages", "1", "atLimit", "refuse"))
                .isAccepted());
        clients.open(new ModelConsumerSpec(
                1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        assertTrue(send("consumed").isAccepted());
        clients.grant(1, 1);
        simulation.broker.setClock(simulation.nowMs() + TimeUnit.MINUTES.toMillis(1));
        assertTrue(clients.commit(SESSION, clients.takeDeliveries()).isAccepted());
        assertTrue(send("waiting").isAccepted());

        assertEquals(List.of(20L, 25L), List.of(silentSecondsAfter(20_000), silentSecondsAfter(5_000)));
    }

    private long silentSecondsAfter(long idleMs) {
        simulation.broker.idle(idleMs);
        String rejection = send("rejected").error();
        return TimeUnit.MILLISECONDS.toSeconds(Long.parseLong(rejection.replaceAll(".* silentMs=(\\d+).*", "$1")));
    }

    private BrokerResponse send(String id) {
        SeededTestMessageBody body = new SeededTestMessageBody(1, 10);
        return clients.send(
                        SESSION,
                        List.of(new ModelMessage(id, ORDERS, true, 4, 0, 0, ModelMessageProperties.NONE, body)))
                .getFirst();
    }
}
