package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static io.epona.system.simulation.world.VirtualScheduler.ms;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSocket;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
}
