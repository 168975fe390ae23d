package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.GatewayProtocol;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which disconnected clients a new consumer waits for. {@link LostConsumerSimulationTest} covers the usual case. */
class RestartedConsumerTest {
    private static final int LONG_GRACE_MS = 60_000;
    private static final int FREEZE_MS = 20_000;
    private static final String NO_PREFETCH = "&prefetchMessages=0";

    private DeliveryFixture world;
    private SimulatedProcess worker;
    private Connection connection;
    private Session holding;

    @AfterEach
    void stop() {
        world.close();
    }

    private void run(Coroutine.Body script) {
        run(5_000, script);
    }

    private void run(int graceMs, Coroutine.Body script) {
        world = new DeliveryFixture(Seeds.any(), false, graceMs);
        worker = new SimulatedProcess(world.scheduler());
        world.run(script);
    }

    private void inWorker(Coroutine.Body work) {
        Coroutine thread = Coroutine.start(worker, "main", work);
        Coroutine.await(thread::isOver);
    }

    private void holdFirstJob() throws JMSException {
        holdFirstJob(null, false);
    }

    private void holdFirstJob(String selector, boolean closesConsumer) throws JMSException {
        Jobs.send(world, 3, 0);
        inWorker(() -> {
            connection = world.connection(worker, NO_PREFETCH);
            holding = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = open(holding, selector);
            consumer.receive();
            if (closesConsumer) {
                consumer.close();
            }
        });
        pass(500);
    }

    private static MessageConsumer open(Session session, String selector) throws JMSException {
        return session.createConsumer(session.createQueue(Jobs.NAME), selector);
    }

    private record Branch(XAResource resource, Xid xid) {
        void commit() throws XAException {
            resource.commit(xid, true);
        }
    }

    /** Receives one message in a new session, and ends its branch without preparing it. */
    private static Branch receiveInBranch(XAConnection connection, boolean closesConsumer) throws JMSException {
        XASession session = connection.createXASession();
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        assertDoesNotThrow(() -> session.getXAResource().start(xid, XAResource.TMNOFLAGS));
        MessageConsumer consumer = Jobs.open(session);
        consumer.receive();
        if (closesConsumer) {
            consumer.close();
        }
        assertDoesNotThrow(() -> session.getXAResource().end(xid, XAResource.TMSUCCESS));
        return new Branch(session.getXAResource(), xid);
    }

    private Session newSession() throws JMSException {
        return world.session(Session.AUTO_ACKNOWLEDGE, NO_PREFETCH);
    }

    private void killWorker() {
        world.network().kill(worker, false);
        pass(100);
    }

    /** Cuts the worker off for longer than a new consumer waits. */
    private void freezeWorker() {
        worker.pause(VirtualScheduler.ms(FREEZE_MS));
        world.cutOff(worker, 0);
        pass(100);
    }

    private void cutOffWorker() {
        world.cutOff(worker, 1_000);
        pass(100);
    }

    /** Opens a consumer, and checks whether that takes longer than some round trips, in simulated time. */
    private MessageConsumer open(Session session, String selector, boolean waits) throws JMSException {
        long startMs = world.scheduler().nowMs();
        MessageConsumer consumer = open(session, selector);
        assertEquals(waits, world.scheduler().nowMs() - startMs > 300, "whether the opening has waited");
        return consumer;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeginWithTheMessageOfItsPredecessor(boolean wasClosed) {
        run(() -> {
            holdFirstJob(null, wasClosed);
            killWorker();

            assertEquals("0#2", describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "number < 2, number < 2,           , true",
        "number < 2,           ,           , true",
        "          , number < 2,           , true",
        "number < 2, number = 2,           , false",
        "          ,           , ''        , false",
        "number < 2,           , ''        , false",
        "number < 2, number < 2, number < 2, false",
        "number < 2,           , number < 2, false",
        "          , number < 2, number < 2, false",
        "number < 2, number < 2, number = 2, true",
        "          ,           , number = 2, true"
    })
    void shouldWaitForMessagesThatItCouldGetAndNoCompetitorCan(
            String lost, String opened, String competitor, boolean waits) {
        run(() -> {
            holdFirstJob(lost, false);
            if (competitor != null) {
                open(newSession(), competitor);
            }
            killWorker();

            open(newSession(), opened, waits);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGoOnWaitingAfterItsOwnReconnect(boolean isBrokerRestarted) {
        run(() -> {
            holdFirstJob();
            Session session = newSession();
            killWorker();
            Coroutine.start(world.process(), "fault", () -> {
                pass(500);
                if (isBrokerRestarted) {
                    world.restartBroker();
                } else {
                    world.cutOff(world.process(), 0);
                }
            });

            assertEquals("0#2", describe(Jobs.open(session).receive(100)));
        });
    }

    @Test
    void shouldNotWaitForAClientThatHoldsNothing() {
        run(() -> {
            holdFirstJob();
            inWorker(holding::commit);
            killWorker();

            assertEquals("1#1", describe(open(newSession(), null, false).receiveNoWait()));
        });
    }

    @Test
    void shouldWaitForAClientThatHoldsOnlyAGroup() {
        run(() -> {
            world.set(Jobs.NAME, "stickyGroups", true);
            world.fill(Jobs.NAME, 2);
            inWorker(() -> Jobs.open(world.connection(worker, NO_PREFETCH).createSession())
                    .receive());
            pass(500);
            killWorker();

            assertEquals("1#1", describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @Test
    void shouldWaitOnEveryShard() {
        run(() -> {
            Jobs.spreadOverShards(world);
            Jobs.send(world, 20, 20);
            inWorker(() -> {
                Jobs.open(world.connection(worker, "").createSession(Session.SESSION_TRANSACTED));
                pass(500);
            });
            killWorker();

            assertEquals(20, drain(Jobs.open(world, "")).size());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeginWithTheMessageOfAnUnpreparedBranch(boolean closesConsumer) {
        run(() -> {
            Jobs.send(world, 3, 0);
            inWorker(() -> receiveInBranch(world.xaConnection(worker, NO_PREFETCH), closesConsumer));
            pass(500);
            killWorker();

            assertEquals("0#2", describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @Test
    void shouldLetAReconnectingClientCommitItsBranch() {
        run(() -> {
            Jobs.send(world, 3, 0);
            List<Branch> branches = new ArrayList<>();
            inWorker(() -> branches.add(receiveInBranch(world.xaConnection(worker, NO_PREFETCH), true)));
            pass(500);
            Session session = newSession();
            cutOffWorker();

            assertEquals("1#1", describe(open(session, null, true).receiveNoWait()));

            inWorker(() -> assertDoesNotThrow(branches.getFirst()::commit));
        });
    }

    @Test
    void shouldNotWaitForAPreparedBranch() {
        run(() -> {
            Jobs.send(world, 3, 0);
            inWorker(() -> {
                Branch branch = receiveInBranch(world.xaConnection(worker, NO_PREFETCH), false);
                assertDoesNotThrow(() -> branch.resource().prepare(branch.xid()));
            });
            killWorker();

            assertEquals("1#1", describe(open(newSession(), null, false).receiveNoWait()));
        });
    }

    @Test
    void shouldBeginWithTheMessageOfASharedNonDurableSubscription() {
        run(() -> {
            Session session = newSession();
            inWorker(() -> {
                Session own = world.connection(worker, "").createSession(Session.SESSION_TRANSACTED);
                own.createSharedConsumer(own.createTopic("news"), "shared");
            });
            session.createProducer(session.createTopic("news")).send(session.createTextMessage("kept"));
            pass(500);
            killWorker();

            MessageConsumer consumer = session.createSharedConsumer(session.createTopic("news"), "shared");

            assertEquals("kept#2", describe(consumer.receiveNoWait()));
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetAGatewaysConsumerBeginWithTheMessageOfItsPredecessor(GatewayProtocol protocol) {
        run(() -> {
            holdFirstJob();
            killWorker();

            DeliveryFixture.GatewayClient gateway = world.connect(protocol);
            Queue<ProtocolClient.Delivery> deliveries = gateway.wire().newDeliveryQueue();
            gateway.client().subscribe("/queue/" + Jobs.NAME, null, ProtocolClient.AckMode.INDIVIDUAL, 10);
            gateway.wire().await(() -> !deliveries.isEmpty());

            assertEquals("0", deliveries.peek().properties().get("number").toString());
        });
    }

    @Test
    void shouldNotRedeliverAnAcknowledgedMessageToAClientThatPollsWithANewConnection() {
        run(() -> {
            Jobs.send(world, 2, 0);
            inWorker(() -> {
                holding = world.connection(worker, NO_PREFETCH).createSession(Session.DUPS_OK_ACKNOWLEDGE);
                assertEquals("0#1", describe(Jobs.open(holding).receive()));
            });
            worker.pause(VirtualScheduler.ms(3_000));
            world.cutOff(worker, 0);
            pass(1_000);

            MessageConsumer consumer = Jobs.open(newSession());
            assertEquals("1#1", describe(consumer.receiveNoWait()));

            inWorker(holding::close);
            assertNull(consumer.receive(10_000));
        });
    }

    @Test
    void shouldEndALongGracePeriodForTheWholeClient() {
        run(LONG_GRACE_MS, () -> {
            holdFirstJob();
            world.fill("other", 1);
            inWorker(() -> holding.createConsumer(holding.createQueue("other")).receive());
            Session session = newSession();
            MessageConsumer competitor = session.createConsumer(session.createQueue("other"));
            freezeWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
            assertEquals("0#2", describe(competitor.receiveNoWait()));

            inWorker(() -> assertThrows(TransactionRolledBackException.class, holding::commit));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotEndALongGracePeriodIfItLeavesWhileItWaits(boolean isKilled) {
        run(LONG_GRACE_MS, () -> {
            holdFirstJob();
            SimulatedProcess successor = new SimulatedProcess(world.scheduler());
            List<Session> sessions = new ArrayList<>();
            freezeWorker();
            Coroutine opening = Coroutine.start(successor, "main", () -> {
                sessions.add(world.connection(successor, "").createSession());
                assertThrows(JMSException.class, () -> Jobs.open(sessions.getFirst()));
            });
            pass(1_000);
            assertFalse(opening.isOver());

            if (isKilled) {
                world.network().kill(successor, false);
            } else {
                Coroutine.start(successor, "closer", sessions.getFirst()::close);
                Coroutine.await(opening::isOver);
            }
            pass(10_000);

            assertEquals(1, world.admin().queue(Jobs.NAME).inFlight());
            inWorker(holding::commit);
        });
    }

    @Test
    void shouldNotEndALongGracePeriodAfterARestart() {
        run(LONG_GRACE_MS, () -> {
            holdFirstJob();
            worker.pause(VirtualScheduler.ms(FREEZE_MS));
            world.restartBroker();

            MessageConsumer consumer = open(newSession(), null, true);
            assertNull(consumer.receiveNoWait());

            assertEquals("1#1", describe(consumer.receive()));
            inWorker(holding::commit);
        });
    }

    @Test
    void shouldWaitUntilAClientHasResumedAfterARestart() {
        run(() -> {
            holdFirstJob();
            worker.pause(VirtualScheduler.ms(3_000));
            world.restartBroker();

            assertEquals("1#1", describe(open(newSession(), null, true).receiveNoWait()));

            inWorker(holding::commit);
        });
    }

    @Test
    void shouldNotTellAResumedConsumerThatTheQueueIsEmptyAfterARestart() {
        run(() -> {
            holdFirstJob();
            Session session = newSession();
            MessageConsumer consumer = Jobs.open(session);
            worker.pause(VirtualScheduler.ms(3_000));
            world.restartBroker();
            // This returns once the client has resumed.
            session.createTemporaryQueue();

            assertEquals("1#1", describe(consumer.receiveNoWait()));
        });
    }
}
