package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How addresses that drop packets, like those of a lost site, delay clients on the virtual clock. */
class SilentAddressSimulationTest {
    private static final int SERVING = 7667;
    private static final int REFUSING = 7004;
    private static final List<Integer> SILENT = List.of(7001, 7002, 7003);
    private static final String URI =
            SiteWorld.address(7001, 7002, 7003, REFUSING, SERVING) + "?connectionsPerSocket=1";

    private final SiteWorld world = new SiteWorld(1);
    private final VirtualScheduler scheduler = world.scheduler;
    private final SimulatedNetwork network = world.network;
    private final SimulationLog log = new SimulationLog(Level.WARN, _ -> {});
    private final SimulatedBroker broker = world.newBroker(SERVING, false);
    private final List<Connection> connections = new ArrayList<>();

    @BeforeEach
    void start() {
        broker.start();
    }

    @AfterEach
    void close() {
        scheduler.close();
        log.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 4_000, 20_000})
    void shouldResumeSoonAfterTheBrokerIsBack(int outageMs) {
        // More than may dial one address at a time.
        connect(40, 1);
        SILENT.forEach(port -> network.setSilent(port, true));

        broker.stop(SimulatedBroker.Stop.GRACEFUL);
        scheduler.run(VirtualScheduler.ms(outageMs));
        broker.start();

        assertConnectedWithin(600);
    }

    @Test
    void shouldNoticeThatASilentAddressRespondsAgain() {
        connect(1, 1);
        network.setSilent(SERVING, true);
        broker.stop(SimulatedBroker.Stop.GRACEFUL);
        broker.start();
        scheduler.run(VirtualScheduler.ms(30_000));

        network.setSilent(SERVING, false);

        assertConnectedWithin(1_500);
    }

    @Test
    void shouldWaitForASilentAddressOnceForAllNewConnections() {
        SILENT.forEach(port -> network.setSilent(port, true));
        long startMs = scheduler.nowMs();

        connect(10, 1);

        assertTrue(scheduler.nowMs() - startMs < 2_000, "elapsedMs=" + (scheduler.nowMs() - startMs));
    }

    @Test
    void shouldReachAnAddressThatIsOnlySlow() {
        connect(2, 600);

        assertConnectedWithin(0);
    }

    private void connect(int count, int latencyMs) {
        EponaConnectionFactory factory = new EponaConnectionFactory(URI).with(world.newRuntime(latencyMs));
        world.run(() -> {
            for (int i = 0; i < count; i++) {
                connections.add(factory.createConnection());
                connections.get(i).createSession();
            }
        });
    }

    private void assertConnectedWithin(int ms) {
        long elapsedMs = world.await("connected", () -> connections.stream().allMatch(EponaJms::isConnected));
        assertTrue(elapsedMs <= ms, "elapsedMs=" + elapsedMs);
    }
}
