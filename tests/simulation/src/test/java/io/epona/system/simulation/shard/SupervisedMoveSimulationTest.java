package io.epona.system.simulation.shard;

import static io.epona.system.simulation.shard.MoveScenario.ORDERS;
import static io.epona.system.simulation.shard.MoveScenario.RULE;
import static io.epona.system.simulation.shard.MoveScenario.pass;
import static io.epona.system.simulation.shard.MoveScenario.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.admin.HandoverSteps;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.SimulationLog;
import io.epona.testing.Extended;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A move that a supervisor continues without its command. */
@Extended
class SupervisedMoveSimulationTest {
    @Test
    void shouldLogOnceAMinuteWhatTheMoveWaitsFor() {
        List<String> lines = new CopyOnWriteArrayList<>();
        try (SimulationLog log = new SimulationLog(Level.INFO, lines::add);
                SimulatedShards shards = new SimulatedShards(true)) {
            shards.run(admin -> {
                send(shards.connect().createSession(Session.SESSION_TRANSACTED), ORDERS, "open");
                HandoverSteps.assign(admin, RULE, 1);
                pass(100_000);
            });
            assertEquals(List.of(), log.takeErrors());
        }

        lines.removeIf(line -> !line.contains("supervisor is waiting"));
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().contains("transaction"), lines::toString);
    }
}
