package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.protocol.UriOption;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.SimulatedBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients beside an old site that still serves. */
class SiteEpochSimulationTest {
    private static final int EAST = 7667;
    private static final int WEST = 7767;
    private static final String URI =
            SiteWorld.address(EAST, WEST) + "?heartbeatMs=500&resumeTimeoutMs=0&connectionsPerSocket=1";

    private final SimulationLog log = new SimulationLog(Level.WARN, _ -> {});
    private final SiteWorld world = new SiteWorld(1);
    private final SiteOperator sites = new SiteOperator(world.scheduler, (_, _) -> {}, _ -> {}, false);
    private final SimulatedBroker east = world.newBroker(EAST, false);
    private final SimulatedBroker west = world.newBroker(WEST, false);
    private final EponaRuntime runtime = world.newRuntime(1);
    private final List<String> reported = new ArrayList<>();
    private SupervisedShard shard;

    @BeforeEach
    void start() {
        sites.add(east, west);
        west.onStart((_, started) -> shard = started);
        east.start();
        sites.startStandbys();
        sites.awaitReplication();
    }

    @AfterEach
    void close() {
        world.close();
        log.close();
    }

    @Test
    void shouldLeaveAndRefuseTheOldSiteOnceAnyConnectionHasSeenTheNewOne() {
        List<Session> sessions = new ArrayList<>();
        world.run(() -> sessions.add(connect(URI)));
        isolateEastAndPromoteWest();

        findWest();

        world.await("told of the loss", () -> !reported.isEmpty());
        world.run(() -> {
            send(sessions.getFirst());
            send(connect(URI));
            assertEquals(0, receiveAll(EAST).size());
            assertEquals(2, receiveAll(WEST).size());
        });
        assertEquals(List.of("EPONA-4007"), reported);
    }

    @Test
    void shouldSayWhyTheOnlySiteThatRespondsIsRefused() {
        isolateEastAndPromoteWest();
        findWest();
        west.stop(SimulatedBroker.Stop.KILL);

        world.run(() -> {
            JMSException e = assertThrows(JMSException.class, () -> connect(URI));
            assertEquals("EPONA-1030", e.getErrorCode());
            assertTrue(e.getMessage().contains("epoch=1 seenEpoch=2"), e.getMessage());
        });
    }

    @Test
    void shouldAcceptALowerEpochOfANewDeployment() {
        isolateEastAndPromoteWest();
        findWest();
        west.stop(SimulatedBroker.Stop.KILL);

        east.loseData();

        sites.awaitPrimaries();
        world.run(() -> {
            send(connect(URI));
            assertEquals(1, receiveAll(EAST).size());
        });
    }

    @Test
    void shouldRedeliverAtOnceWhatAConsumerHoldsAtTheOldSite() {
        world.run(() -> {
            send(connect(URI));
            assertEquals(1, receiveAll(EAST).size());
        });

        isolateEastAndPromoteWest();

        world.run(() -> assertEquals(List.of(true), receiveAll(WEST)));
        restartWest();
        world.run(() -> assertEquals(List.of(), receiveAll(WEST), "a later restart has its hold"));
    }

    private void isolateEastAndPromoteWest() {
        world.pass(3_000);
        sites.pairs().getFirst().partition(TimeUnit.DAYS.toNanos(1));
        sites.promote(sites.standbys());
    }

    /** Afterwards, new connections try the old site first again. */
    private void findWest() {
        world.network.setSilent(EAST, true);
        world.run(() -> connect(URI));
        world.network.setSilent(EAST, false);
        world.pass(20_000);
    }

    /** With a factory of its own, as in the resource adapter. */
    private Session connect(String uri) throws JMSException {
        Connection connection = new EponaConnectionFactory(UriOption.REPORT_WARNINGS.setIn(uri, 1))
                .with(runtime)
                .createConnection();
        connection.setExceptionListener(e -> reported.add(e.getErrorCode()));
        connection.start();
        return connection.createSession(Session.CLIENT_ACKNOWLEDGE);
    }

    private static void send(Session session) throws JMSException {
        session.createProducer(session.createQueue("orders")).send(session.createMessage());
    }

    /** Returns whether each message is marked as redelivered, and leaves them unacknowledged. */
    private List<Boolean> receiveAll(int port) throws JMSException {
        Session session = connect(SiteWorld.address(port));
        MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
        List<Boolean> marks = new ArrayList<>();
        for (Message next = consumer.receive(500); next != null; next = consumer.receive(500)) {
            marks.add(next.getJMSRedelivered());
        }
        return marks;
    }

    private void restartWest() {
        west.stop(SimulatedBroker.Stop.KILL);
        west.start();
        world.await("restarted", west::isServing);
    }
}
