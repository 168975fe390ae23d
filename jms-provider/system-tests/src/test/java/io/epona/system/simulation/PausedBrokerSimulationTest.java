package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.protocol.Durability;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import io.epona.testing.production.Login;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A broker's heartbeats leave room for a pause of its event loop, so an idle client does not reconnect. */
class PausedBrokerSimulationTest {
    private static final int HEARTBEAT_MS = 1_000;

    /** The client waits for three intervals, and the last frame may be one and a half old when a pause begins. */
    private static final long PAUSE_NS = VirtualScheduler.ms(HEARTBEAT_MS * 14 / 10);

    private static final int PAUSE_COUNT = 500;

    @Test
    void shouldSkipNoHeartbeatThatTheClientNeedsAfterAPause() {
        Random random = new Random(Seeds.any());
        VirtualScheduler scheduler = new VirtualScheduler(random);
        SimulatedNetwork network = new SimulatedNetwork(scheduler);
        Scenario scenario =
                new Scenario(Set.of(Feature.NO_LOGINS), Set.of(), Durability.FSYNC, HEARTBEAT_MS, 500, 120_000);
        SimulatedBroker broker = new SimulatedBroker(
                scheduler,
                network,
                Scenario.port(0),
                scenario.drawCoreSettings(random),
                scenario.drawJournalConfig(random),
                0,
                false);
        ClientMachine machine = new ClientMachine(
                scheduler,
                network,
                new NetworkPath(scheduler, 100_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S));
        try (SimulationLog log = new SimulationLog(Level.WARN, line -> {})) {
            log.setHealthy(true);
            broker.start();
            Coroutine client = Coroutine.start(
                    machine.process(),
                    "client",
                    () -> scenario.accounts()
                            .factory(scenario.uri(0, ""), Login.APPLICATION)
                            .with(machine.runtime())
                            .createConnection()
                            .createSession());
            assertTrue(scheduler.runUntil(client::isOver, VirtualScheduler.ms(60_000)), "client connects");

            for (int i = 0; i < PAUSE_COUNT; i++) {
                broker.pause(PAUSE_NS);
                scheduler.run(PAUSE_NS + VirtualScheduler.ms(50 + random.nextInt(2 * HEARTBEAT_MS)));
            }

            assertEquals(List.of(), log.takeErrors());
        } finally {
            scheduler.close();
        }
    }
}
