package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A receive finds the broker's messages whatever its timeout is. A round trip takes 2 ms of virtual time. */
class PollingTest {
    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    static Stream<String> windows() {
        return Stream.of("", "&prefetchMessages=2", "&prefetchMessages=1", "&prefetchMessages=0");
    }

    private static void receiveAll(MessageConsumer consumer, int count) throws JMSException {
        for (int number = 0; number < count; number++) {
            assertNotNull(consumer.receive(1), "number=" + number);
        }
        assertNull(consumer.receive(1));
    }

    @ParameterizedTest
    @MethodSource("windows")
    void shouldFindMessagesWithANewConsumerAndAfterARollback(String options) {
        world.run(() -> {
            Jobs.send(world, 5, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, options);
            MessageConsumer consumer = Jobs.open(session);
            receiveAll(consumer, 5);

            session.rollback();

            receiveAll(consumer, 5);
        });
    }

    @Test
    void shouldFindMessagesWithAConsumerForEachOnASlowLink() {
        world.run(() -> {
            Jobs.send(world, 5, 0);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            world.slowDown(2_000);

            for (int number = 0; number < 5; number++) {
                try (MessageConsumer consumer = Jobs.open(session)) {
                    assertNotNull(consumer.receive(1), "number=" + number);
                }
            }
        });
    }

    @ParameterizedTest
    @MethodSource("windows")
    void shouldFindMessagesOnAllShards(String options) {
        world.run(() -> {
            Jobs.spreadOverShards(world);
            Jobs.send(world, 20, 20);

            receiveAll(Jobs.open(world, options), 20);
        });
    }

    @Test
    void shouldFindMessagesAfterAReconnect() {
        world.run(() -> {
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer consumer = Jobs.open(session);
            assertNull(consumer.receive(1));
            world.sockets().forEach(socket -> socket.toClient().stall(VirtualScheduler.ms(1_000)));
            List<SimulatedSocket> stalled = List.copyOf(world.sockets());
            Session sending = world.session(Session.AUTO_ACKNOWLEDGE, "");
            sending.createProducer(sending.createQueue(Jobs.NAME)).send(sending.createTextMessage("x".repeat(20_000)));
            world.slowDown(10_000);

            stalled.forEach(socket -> socket.toClient().reset(0));
            pass(1_500);

            receiveAll(consumer, 1);
        });
    }

    @Test
    void shouldFindWhatAnIdleCompetitorHasPrefetched() {
        world.run(() -> {
            Jobs.open(world, "");
            pass(100);
            MessageConsumer consumer = Jobs.open(world, "");
            assertNull(consumer.receive(1));

            // The consumers take turns, so the competitor gets some of these.
            for (int number = 0; number < 4; number++) {
                Jobs.send(world, number, 1, 0);
                pass(500);

                receiveAll(consumer, 1);
            }
        });
    }

    @Test
    void shouldFindMessagesAfterARecall() {
        world.run(() -> {
            Jobs.send(world, 10, 0);
            MessageConsumer consumer = Jobs.open(world, "");
            pass(500);
            assertNotNull(Jobs.open(world, "").receive(1));
            pass(500);

            receiveAll(consumer, 9);
        });
    }

    /** The competitor's stale message makes the broker ask for the demand whenever it does not know it. */
    @ParameterizedTest
    @ValueSource(strings = {"", "&prefetchMessages=1"})
    void shouldSendNothingWhilePollingIdly(String options) {
        world.run(() -> {
            Jobs.send(world, 1, 0);
            Jobs.open(world, "");
            List<SimulatedSocket> sockets = new ArrayList<>();
            world.network().onConnected(sockets::add);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, options);
            MessageConsumer consumer = session.createConsumer(session.createQueue(Jobs.NAME), "number < 0");
            pollInVain(consumer, 50);
            long before = sockets.getFirst().toBroker().arrivedLength();

            pollInVain(consumer, 200);

            long sent = sockets.getFirst().toBroker().arrivedLength() - before;
            assertTrue(sent <= 32, "more than a heartbeat: sent=" + sent);
        });
    }

    private static void pollInVain(MessageConsumer consumer, int count) throws JMSException {
        for (int i = 0; i < count; i++) {
            assertNull(consumer.receive(1));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 1})
    void shouldFindABurstWhileOtherSubscribersFillTheSocket(long timeoutMs) {
        world.run(() -> {
            Connection connection = world.connection(world.process(), "");
            List<MessageConsumer> subscribers = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                Session session = connection.createSession();
                subscribers.add(0, session.createConsumer(session.createTopic("burst")));
            }
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            for (int i = 0; i < 20; i++) {
                session.createProducer(session.createTopic("burst")).send(session.createTextMessage("x".repeat(4_000)));
            }

            session.commit();
            // A timed receive is at most a second late, so the socket's buffers must drain within that time.
            world.slowDown(timeoutMs < 0 ? 1_000_000 : 4_000_000);

            for (MessageConsumer subscriber : subscribers) {
                assertNotNull(subscriber.receive(timeoutMs), "subscriber=" + subscribers.indexOf(subscriber));
            }
        });
    }

    private void silenceSockets(long durationMs) {
        world.sockets().forEach(socket -> socket.toClient().stall(VirtualScheduler.ms(durationMs)));
    }

    private void assertElapsedBelow(long limitMs, long startNs) {
        long elapsedNs = world.scheduler().nowNs() - startNs;
        assertTrue(elapsedNs < VirtualScheduler.ms(limitMs), "elapsedNs=" + elapsedNs);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "true, &prefetchMessages=1"})
    void shouldReturnAtMostASecondLateFromSilentBrokers(boolean isSharded, String options) {
        world.run(() -> {
            if (isSharded) {
                Jobs.spreadOverShards(world);
            }
            MessageConsumer consumer = Jobs.open(world, options);
            Jobs.send(world, 20, 20);
            for (int number = 0; number < 20; number++) {
                assertNotNull(consumer.receive(1_000));
            }
            silenceSockets(20_000);
            long firstNs = world.scheduler().nowNs();

            for (int i = 0; i < 10; i++) {
                long startNs = world.scheduler().nowNs();
                assertNull(consumer.receive(1_000));
                assertElapsedBelow(2_100, startNs);
            }

            assertElapsedBelow(12_100, firstNs);
            pass(10_000);
            Jobs.send(world, 20, 20);
            pass(100);
            receiveAll(consumer, 20);
        });
    }

    @ParameterizedTest
    @MethodSource("windows")
    void shouldReturnAtMostASecondLateFromAStalledDiskBesideOtherTraffic(String options) {
        world.run(() -> {
            Connection connection = world.connection(world.process(), options);
            Session other = connection.createSession();
            MessageConsumer busy = other.createConsumer(other.createQueue("empty"));
            Session session = connection.createSession();
            world.admin().createQueue(Jobs.NAME);
            pass(100);
            world.broker().stallDisk(VirtualScheduler.ms(10_000));
            MessageConsumer consumer = Jobs.open(session);
            Coroutine.start(world.process(), "other traffic", () -> {
                for (int i = 0; i < 100; i++) {
                    busy.receiveNoWait();
                    pass(100);
                }
            });

            for (int i = 0; i < 3; i++) {
                long startNs = world.scheduler().nowNs();
                assertNull(consumer.receive(100));
                assertElapsedBelow(1_200, startNs);
            }

            pass(10_000);
            Jobs.send(world, 5, 0);
            pass(100);
            receiveAll(consumer, 5);
        });
    }

    @Test
    void shouldEndThePollOfATimedReceiveOnAnInterrupt() {
        world.run(() -> {
            MessageConsumer consumer = Jobs.open(world, "");
            silenceSockets(3_000);
            long startNs = world.scheduler().nowNs();
            world.scheduler().after(VirtualScheduler.ms(200), Coroutine.current()::interruptCall);

            assertThrows(JMSException.class, () -> consumer.receive(100));

            assertTrue(Thread.interrupted());
            assertElapsedBelow(300, startNs);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndThePollOfATimedReceiveOnAClose(boolean closesSession) {
        world.run(() -> {
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer consumer = Jobs.open(session);
            silenceSockets(3_000);
            long startNs = world.scheduler().nowNs();
            Coroutine closer = Coroutine.start(world.process(), "closer", () -> {
                pass(200);
                (closesSession ? session : consumer).close();
            });

            assertNull(consumer.receive(100));

            assertElapsedBelow(300, startNs);
            Coroutine.await(closer::isOver);
        });
    }
}
