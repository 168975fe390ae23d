package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static io.epona.system.simulation.world.VirtualScheduler.ms;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSocket;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A waiting call tells a silently dropped socket from a slow network or broker, with the default options. */
class SilentSocketTest {
    private static final String URI = "epona://127.0.0.1:" + Scenario.port(0);

    private Connection connection;
    private Session session;
    private SimulatedSocket socket;
    private int socketCount;
    private DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void close() {
        world.close();
    }

    private void connect(String options) throws JMSException {
        world.admin().close();
        connectBesideAdmin(options);
    }

    private void connectBesideAdmin(String options) throws JMSException {
        world.network().onConnected(connected -> {
            socket = connected;
            socketCount++;
        });
        connection = world.connectTo(URI + options);
        session = connection.createSession();
    }

    private static void send(Session session, String text) throws JMSException {
        session.createProducer(session.createQueue(QUEUE)).send(session.createTextMessage(text));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void shouldFinishASendOnANewSocket(boolean losesRequests, boolean losesResponses) {
        world.run(() -> {
            connect("");
            if (losesRequests) {
                socket.toBroker().breakOff();
            }
            if (losesResponses) {
                socket.toClient().breakOff();
            }
            long startNs = world.scheduler().nowNs();

            send(session, "once");

            assertTrue(world.scheduler().nowNs() - startNs < ms(6_000));
            assertEquals(List.of("once#1"), drain(consumer(session)));
        });
    }

    @Test
    void shouldKeepTheSocketWhileASendUploadsSlowly() {
        world.run(() -> {
            connect("");
            world.slowDown(4_000);
            send(session, "x".repeat(100_000));
            assertEquals(1, socketCount);
        });
    }

    @ParameterizedTest
    @CsvSource({"'', 4000", "?heartbeatMs=40000, 18000"})
    void shouldKeepTheSocketThroughAStallHoweverManyCallsWait(String options, long stallMs) {
        world.run(() -> {
            connect(options);
            sendConcurrently(1, () -> socket.toClient().stall(ms(stallMs)));
            assertEquals(1, socketCount);
        });
    }

    /** With the journal settings of some seeds, the large messages make the broker stop reading. */
    @ParameterizedTest
    @CsvSource({"1, 1", "200000, 1", "200000, 2", "200000, 3", "200000, 4"})
    void shouldKeepTheSocketWhileTheDiskStalls(int length, long seed) {
        world.close();
        world = new DeliveryFixture(seed);
        world.run(() -> {
            connect("");
            sendConcurrently(length, () -> world.broker().stallDisk(ms(20_000)));
            assertEquals(1, socketCount);
        });
    }

    private void sendConcurrently(int length, Runnable fault) throws JMSException {
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            sessions.add(connection.createSession());
        }
        fault.run();
        List<Coroutine> senders = sessions.stream()
                .map(each -> Coroutine.start(world.process(), "sender", () -> send(each, "x".repeat(length))))
                .toList();
        Coroutine.await(() -> senders.stream().allMatch(Coroutine::isOver));
    }

    @Test
    void shouldKeepTheSocketUnderBackpressure() {
        world.run(() -> {
            connectBesideAdmin("");
            world.pauseProducers(QUEUE, 20_000);
            send(session, "held");
            assertEquals(1, socketCount);
        });
    }

    @Test
    void shouldKeepTheSocketThroughAPauseOfTheClient() {
        world.run(() -> {
            connectBesideAdmin("");
            SimulatedSocket first = socket;
            world.pauseProducers(QUEUE, 20_000);
            world.scheduler().after(ms(1_200), () -> world.process().pause(ms(10_000)));
            send(session, "held");
            assertTrue(world.sockets().contains(first));
        });
    }

    @Test
    void shouldKeepASilentSocketWhileNoResponseIsDue() {
        world.run(() -> {
            connect("");
            send(session, "first");
            socket.toClient().stall(ms(20_000));
            pass(25_000);
            assertEquals(1, socketCount);
        });
    }

    @Test
    void shouldSendOnceThroughAPauseOfTheBroker() {
        world.run(() -> {
            connect("");
            world.broker().pause(ms(20_000));
            send(session, "once");
            assertEquals(List.of("once#1"), drain(consumer(session)));
        });
    }

    @Test
    void shouldCommitATransactionBeyondTheReplayBufferThroughAStall() {
        world.run(() -> {
            connect("?transactionReplayBytes=0");
            Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
            send(transacted, "large");
            socket.toBroker().stall(ms(20_000));
            world.broker().pause(ms(20_000));

            transacted.commit();

            assertNoticesADrop();
            assertEquals(List.of("large#1", "later#1"), drain(consumer(session)));
        });
    }

    private void assertNoticesADrop() throws JMSException {
        socket.toClient().breakOff();
        long startNs = world.scheduler().nowNs();
        send(session, "later");
        assertTrue(world.scheduler().nowNs() - startNs < ms(6_000));
    }

    @Test
    void shouldKeepALargeTransactionWhileAnotherConnectionWaitsOnItsSocket() {
        world.run(() -> {
            EponaConnectionFactory factory = world.factoryOf(URI + "?transactionReplayBytes=0");
            Session transacted = factory.createConnection().createSession(Session.SESSION_TRANSACTED);
            Session other = factory.createConnection().createSession();
            send(transacted, "large");
            world.broker().pause(ms(20_000));

            send(other, "other");
            transacted.commit();

            assertEquals(List.of("other#1", "large#1"), drain(world.competitor()));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepALargeXaBranchThroughAPauseOfTheBroker(boolean isEnding) {
        world.run(() -> {
            XAConnection xa = world.xaConnectionTo(URI + "?transactionReplayBytes=0");
            XASession branch = xa.createXASession();
            Session other = xa.createSession();
            Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
            branch.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(branch, "large");
            world.sockets().forEach(each -> each.toBroker().stall(ms(20_000)));
            world.broker().pause(ms(20_000));

            if (isEnding) {
                branch.getXAResource().end(xid, XAResource.TMSUCCESS);
            }
            send(other, "other");
            if (!isEnding) {
                branch.getXAResource().end(xid, XAResource.TMSUCCESS);
            }
            branch.getXAResource().commit(xid, true);

            assertEquals(List.of("other#1", "large#1"), drain(world.competitor()));
        });
    }

    @Test
    void shouldLoseNoNonPersistentMessageInAPauseOfTheBroker() {
        world.run(() -> {
            connect("");
            Session sending = connection.createSession();
            MessageProducer producer = sending.createProducer(sending.createQueue(QUEUE));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            producer.send(sending.createTextMessage("first"));
            socket.toBroker().stall(ms(21_000));
            world.broker().pause(ms(20_000));

            for (int i = 0; i < 100; i++) {
                producer.send(sending.createTextMessage("x".repeat(50_000)));
            }

            assertEquals(101, drain(consumer(session)).size());
            pass(30_000);
            assertNoticesADrop();
        });
    }

    @Test
    void shouldOutlastAPauseOfTheBrokerThatExceedsTheResumeTimeout() {
        world.run(() -> {
            connect("?resumeTimeoutMs=5000&resumeForever=0");
            world.broker().pause(ms(20_000));

            send(session, "once");

            assertEquals(List.of("once#1"), drain(consumer(session)));
        });
    }
}
