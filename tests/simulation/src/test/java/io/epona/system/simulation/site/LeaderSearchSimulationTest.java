package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How clients follow a cluster's leader, on the virtual clock. */
class LeaderSearchSimulationTest {
    private static final int PORT = 7667;
    private static final int OTHER_CLUSTER_PORT = 7767;
    private static final int GONE_PORT = 7001;
    private static final int ELECTION_MS = 1_200;

    private final SiteWorld world = new SiteWorld(1);
    private final SimulationLog log = new SimulationLog(Level.WARN, _ -> {});
    private final SimulatedBroker cluster = world.newBroker(PORT, true);
    private final List<SimulatedSocket> sockets = new ArrayList<>();
    private final List<JMSContext> contexts = new ArrayList<>();

    @BeforeEach
    void start() {
        world.network.onConnected(sockets::add);
        cluster.start();
        world.pass(1_000);
    }

    @AfterEach
    void close() {
        world.close();
        log.close();
    }

    private EponaConnectionFactory factory(int... ports) {
        return new EponaConnectionFactory(SiteWorld.address(ports) + "?connectionsPerSocket=1&heartbeatMs=1000")
                .with(world.newRuntime(1));
    }

    private void connect(EponaConnectionFactory factory, int count) {
        world.run(() -> {
            for (int i = 0; i < count; i++) {
                JMSContext context = factory.createContext();
                contexts.add(context);
                send(context);
            }
        });
    }

    private static void send(JMSContext context) {
        context.createProducer().send(context.createQueue("orders"), "order");
    }

    /** Returns how many milliseconds it takes. */
    private long timeOf(Runnable step) {
        long startMs = world.scheduler.nowMs();
        step.run();
        return world.scheduler.nowMs() - startMs;
    }

    /** The leader's machine sends nothing any more, and the other node serves after an election. */
    private void failOverSilently() {
        int former = cluster.port();
        world.network.setSilent(former, true);
        cluster.vanish();
        world.pass(ELECTION_MS);
        cluster.startOnOtherNode();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 400, 900})
    void shouldResumeSoonAfterTheElectionWhenTheLeaderHasVanished(int idleMs) {
        connect(factory(PORT, PORT + 1), 1);
        world.pass(idleMs);

        failOverSilently();

        long elapsedMs = timeOf(() -> world.run(() -> send(contexts.getFirst())));
        assertTrue(elapsedMs < 200, "elapsedMs=" + elapsedMs);
        world.run(() -> assertNotNull(contexts.getFirst()
                .createConsumer(contexts.getFirst().createQueue("orders"))
                .receive(1_000)));
    }

    @Test
    void shouldAskTheNewLeaderOnceForAllConnections() {
        connect(factory(PORT, PORT + 1), 50);
        sockets.clear();

        failOverSilently();
        world.run(() -> contexts.forEach(LeaderSearchSimulationTest::send));

        assertEquals(50 + 1, sockets.size());
    }

    @Test
    void shouldKeepItsSocketWhileTheLeaderPausesBesideTheLeaderOfAnotherCluster() {
        SimulatedBroker other = world.newBroker(OTHER_CLUSTER_PORT, true);
        for (int term = 0; term < 3; term++) {
            other.start();
            world.pass(1_000);
            other.stop(SimulatedBroker.Stop.GRACEFUL);
        }
        other.start();
        connect(factory(PORT, PORT + 1, other.port()), 1);
        sockets.clear();

        cluster.pause(VirtualScheduler.ms(1_900));
        world.run(() -> send(contexts.getFirst()));

        assertTrue(sockets.stream().anyMatch(other::serves), "the other cluster is asked");
        assertTrue(sockets.stream().noneMatch(cluster::serves), "the connection keeps its socket");
    }

    @Test
    void shouldAskAnAddressAgainThatHasNotRespondedToAQuery() {
        SimulatedBroker frozen = world.newBroker(OTHER_CLUSTER_PORT, true);
        frozen.start();
        String uri = SiteWorld.address(PORT, PORT + 1, frozen.port()) + "?heartbeatMs=10000&connectTimeoutMs=500";
        connect(new EponaConnectionFactory(uri).with(world.newRuntime(1)), 1);
        sockets.clear();

        frozen.pause(VirtualScheduler.ms(60_000));
        cluster.pause(VirtualScheduler.ms(19_000));
        world.pass(18_000);

        assertTrue(sockets.stream().filter(frozen::serves).count() > 1, "the address is asked again");
        assertTrue(sockets.stream().noneMatch(cluster::serves), "the connection keeps its socket");
    }

    @Test
    void shouldAskNobodyWhileTheLeaderSendsHeartbeats() {
        SimulatedBroker other = world.newBroker(OTHER_CLUSTER_PORT, true);
        other.start();
        connect(factory(PORT, PORT + 1, other.port()), 1);
        sockets.clear();

        for (int idleMs = 100; idleMs < 3_000; idleMs += 130) {
            world.pass(idleMs);
            world.run(() -> send(contexts.getFirst()));
        }

        assertEquals(List.of(), sockets);
    }

    @Test
    void shouldWaitBrieflyAndOnlyOnceForAFirstNodeThatIsGone() {
        world.network.setSilent(GONE_PORT, true);
        EponaConnectionFactory factory = factory(GONE_PORT, PORT, PORT + 1);
        Runnable sendOnNewConnection = () -> world.run(() -> {
            try (JMSContext context = factory.createContext()) {
                send(context);
            }
        });

        long firstMs = timeOf(sendOnNewConnection);
        long secondMs = timeOf(sendOnNewConnection);

        assertTrue(firstMs < 300 && secondMs < 50, "firstMs=" + firstMs + " secondMs=" + secondMs);
    }

    @Test
    void shouldLeaveAnAddressThatAcceptsTheSocketAndDoesNotRespond() {
        SimulatedBroker frozen = world.newBroker(OTHER_CLUSTER_PORT, true);
        frozen.start();
        frozen.pause(VirtualScheduler.ms(60_000));

        long elapsedMs = timeOf(() -> connect(factory(frozen.port(), PORT, PORT + 1), 1));

        assertTrue(elapsedMs < 1_300, "elapsedMs=" + elapsedMs);
    }
}
