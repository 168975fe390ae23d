package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new consumer ends the grace period of a disconnected one, unless a live consumer competes with that. */
class RestartedConsumerTest {
    private static final String NO_PREFETCH = "&prefetchMessages=0";

    private final DeliveryFixture world = new DeliveryFixture();
    private final SimulatedProcess worker = new SimulatedProcess(world.scheduler());

    private Connection connection;
    private Session holding;

    @AfterEach
    void stop() {
        world.close();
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
    private static Branch receiveInBranch(
            XAConnection connection, String queue, String selector, boolean closesConsumer) throws JMSException {
        XASession session = connection.createXASession();
        Xid xid = BranchXid.of(1, queue.getBytes(StandardCharsets.UTF_8), new byte[] {1});
        assertDoesNotThrow(() -> session.getXAResource().start(xid, XAResource.TMNOFLAGS));
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue), selector);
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

    private void cutOffWorker() {
        world.cutOff(worker, 1_000);
        pass(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeginAtOnceWithTheMessageOfItsPredecessor(boolean wasClosed) {
        world.run(() -> {
            holdFirstJob(null, wasClosed);
            killWorker();

            assertEquals("0#2", describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @Test
    void shouldBeginAtOnceBesideAConsumerWithAnotherSelector() {
        world.run(() -> {
            holdFirstJob("number < 2", false);
            open(newSession(), "number >= 2");
            killWorker();

            assertEquals("0#2", describe(open(newSession(), "number < 2").receiveNoWait()));
        });
    }

    @Test
    void shouldBeginAtOnceAndKeepASubscriberOfTheSameSession() {
        world.run(() -> {
            holdFirstJob();
            List<MessageConsumer> subscribers = new ArrayList<>();
            inWorker(() -> subscribers.add(holding.createConsumer(holding.createTopic("news"))));
            Session session = newSession();
            cutOffWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
            session.createProducer(session.createTopic("news")).send(session.createTextMessage("kept"));

            inWorker(() -> {
                assertThrows(TransactionRolledBackException.class, holding::commit);
                assertEquals("kept#1", describe(subscribers.get(0).receive(10_000)));
                holding.commit();
            });
        });
    }

    @Test
    void shouldNotRollBackTheWorkOnAnotherQueue() {
        world.run(() -> {
            holdFirstJob();
            world.fill("other", 1);
            List<Session> others = new ArrayList<>();
            inWorker(() -> {
                Session other = connection.createSession(Session.SESSION_TRANSACTED);
                other.createConsumer(other.createQueue("other")).receive();
                others.add(other);
            });
            Session session = newSession();
            MessageConsumer competitor = session.createConsumer(session.createQueue("other"));
            cutOffWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));

            assertNull(competitor.receive(200));
            inWorker(others.get(0)::commit);
        });
    }

    @Test
    void shouldBeginAtOnceOnEveryShard() {
        world.run(() -> {
            Jobs.spreadOverShards(world);
            Jobs.send(world, 20, 20);
            inWorker(() -> {
                Jobs.open(world.connection(worker, "").createSession(Session.SESSION_TRANSACTED));
                pass(500);
            });
            killWorker();

            MessageConsumer consumer = Jobs.open(world, "");
            pass(500);

            assertEquals(20, drain(consumer).size());
        });
    }

    @Test
    void shouldBeginAtOnceWithTheMessageOfAnUnpreparedBranch() {
        world.run(() -> {
            Jobs.send(world, 3, 0);
            inWorker(() -> receiveInBranch(world.xaConnection(worker, NO_PREFETCH), Jobs.NAME, null, true));
            pass(500);
            killWorker();

            assertEquals("0#2", describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldRollBackOnlyTheBranchThatHoldsItsMessages(boolean closesConsumers, boolean isBrokerRestarted) {
        world.run(() -> {
            Jobs.send(world, 3, 0);
            world.fill("other", 1);
            List<Branch> branches = new ArrayList<>();
            inWorker(() -> {
                XAConnection shared = world.xaConnection(worker, NO_PREFETCH);
                branches.add(receiveInBranch(shared, Jobs.NAME, null, closesConsumers));
                branches.add(receiveInBranch(shared, "other", null, closesConsumers));
            });
            pass(500);
            Session session = newSession();
            MessageConsumer competitor = session.createConsumer(session.createQueue("other"));
            cutOffWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
            assertNull(competitor.receive(200));
            if (isBrokerRestarted) {
                world.restartBroker();
            }

            inWorker(() -> {
                XAException failure = assertThrows(XAException.class, branches.get(0)::commit);
                assertTrue(failure.errorCode >= XAException.XA_RBBASE, "code=" + failure.errorCode);
                assertDoesNotThrow(branches.get(1)::commit);
            });
            assertNull(competitor.receive(200));
        });
    }

    @Test
    void shouldKeepASharedNonDurableSubscriptionForAReconnectingClient() {
        world.run(() -> {
            List<MessageConsumer> consumers = new ArrayList<>();
            inWorker(() -> {
                Session own = world.connection(worker, NO_PREFETCH).createSession();
                consumers.add(own.createSharedConsumer(own.createTopic("news"), "shared"));
            });
            Session session = newSession();
            session.createProducer(session.createTopic("news")).send(session.createTextMessage("kept"));
            cutOffWorker();

            session.createSharedConsumer(session.createTopic("news"), "shared").close();

            inWorker(() -> assertEquals("kept#1", describe(consumers.get(0).receive(10_000))));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackAPredecessorThatWasOnlyReconnecting(boolean isBrokerRestarted) {
        world.run(() -> {
            holdFirstJob();
            Session session = world.session(Session.SESSION_TRANSACTED, NO_PREFETCH);
            cutOffWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
            session.commit();
            if (isBrokerRestarted) {
                world.restartBroker();
            }

            inWorker(() -> assertThrows(TransactionRolledBackException.class, holding::commit));
        });
    }

    @Test
    void shouldLeaveAReconnectingPredecessorWhatOnlyItCanReceive() {
        world.run(() -> {
            holdFirstJob();
            List<Destination> destinations = new ArrayList<>();
            List<MessageConsumer> consumers = new ArrayList<>();
            inWorker(() -> {
                Session other = connection.createSession();
                destinations.addAll(List.of(other.createTemporaryQueue(), other.createTopic("news")));
                for (Destination destination : destinations) {
                    consumers.add(other.createConsumer(destination));
                }
            });
            Session session = newSession();
            cutOffWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
            for (Destination destination : destinations) {
                session.createProducer(destination).send(session.createTextMessage("kept"));
            }

            for (MessageConsumer consumer : consumers) {
                inWorker(() -> assertEquals("kept#1", describe(consumer.receive(10_000))));
            }
        });
    }

    @Test
    void shouldNotRollBackOneOfSeveralCompetitors() {
        world.run(() -> {
            holdFirstJob();
            Session session = newSession();
            Jobs.open(newSession());
            cutOffWorker();

            assertEquals("1#1", describe(Jobs.open(session).receiveNoWait()));

            inWorker(holding::commit);
        });
    }

    @Test
    void shouldNotRollBackForACompetitorThatOpensAConsumerForEachMessage() {
        world.run(() -> {
            holdFirstJob();
            Jobs.send(world, 3, 5, 0);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");

            for (int number = 1; number < 8; number++) {
                if (number == 5) {
                    cutOffWorker();
                }
                try (MessageConsumer competitor = Jobs.open(session)) {
                    assertEquals(number + "#1", describe(competitor.receive()));
                }
            }

            inWorker(holding::commit);
        });
    }

    @Test
    void shouldNotRollBackForACompetitorWhoseLastPollFoundNothing() {
        world.run(() -> {
            Session session = newSession();
            try (MessageConsumer competitor = Jobs.open(session)) {
                assertNull(competitor.receiveNoWait());
            }
            holdFirstJob();
            pass(2_000);
            cutOffWorker();

            assertEquals("1#1", describe(Jobs.open(session).receiveNoWait()));

            inWorker(holding::commit);
        });
    }

    @ParameterizedTest
    @CsvSource({"jobs, 6000", "other, 0"})
    void shouldBeginAtOnceUnlessItHasPolledTheSameQueueWithinTheGracePeriod(String polled, long pauseMs) {
        world.run(() -> {
            holdFirstJob();
            Session session = newSession();
            session.createConsumer(session.createQueue(polled)).close();
            pass(pauseMs);
            killWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRedeliverAnAcknowledgedMessageToTheFirstClientThatReturnsFromAnOutage(boolean isBrokerRestarted) {
        world.run(() -> {
            Jobs.send(world, 2, 0);
            Session session = newSession();
            if (isBrokerRestarted) {
                world.restartBroker();
            }
            inWorker(() -> {
                holding = world.connection(worker, NO_PREFETCH).createSession(Session.DUPS_OK_ACKNOWLEDGE);
                assertEquals("0#1", describe(Jobs.open(holding).receive()));
            });
            worker.pause(VirtualScheduler.ms(3_000));
            world.cutOff(worker, 0);
            if (!isBrokerRestarted) {
                world.cutOff(world.process(), 0);
            }
            pass(1_000);

            MessageConsumer consumer = Jobs.open(session);
            assertEquals("1#1", describe(consumer.receiveNoWait()));

            inWorker(holding::close);
            assertNull(consumer.receive(10_000));
        });
    }

    @Test
    void shouldBeginAtOnceIfItsOwnReconnectIsLongerAgoThanTheGracePeriod() {
        world.run(() -> {
            Session session = newSession();
            world.cutOff(world.process(), 0);
            pass(6_000);
            holdFirstJob();
            killWorker();

            assertEquals("0#2", describe(Jobs.open(session).receiveNoWait()));
        });
    }

    @Test
    void shouldNotRollBackAConsumerWithAnotherSelector() {
        world.run(() -> {
            holdFirstJob("number < 2", false);
            Session session = newSession();
            cutOffWorker();

            assertEquals("2#1", describe(open(session, "number = 2").receiveNoWait()));

            inWorker(holding::commit);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRollBackABranchWithAnotherSelector(boolean closesConsumer) {
        world.run(() -> {
            Jobs.send(world, 3, 0);
            List<Branch> branches = new ArrayList<>();
            inWorker(() -> branches.add(
                    receiveInBranch(world.xaConnection(worker, NO_PREFETCH), Jobs.NAME, "number < 2", closesConsumer)));
            pass(500);
            Session session = newSession();
            cutOffWorker();

            assertEquals("2#1", describe(open(session, "number = 2").receiveNoWait()));

            inWorker(() -> assertDoesNotThrow(branches.get(0)::commit));
        });
    }

    @Test
    void shouldNotRollBackAClientThatResumesAfterARestart() {
        world.run(() -> {
            holdFirstJob();
            worker.pause(VirtualScheduler.ms(3_000));
            world.restartBroker();

            assertEquals("1#1", describe(Jobs.open(newSession()).receive()));

            inWorker(holding::commit);
        });
    }
}
