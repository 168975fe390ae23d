package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.SimulatedStream;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Guards the bytes that short-lived consumers and rollbacks fetch, and the guarantees that saving them must not touch.
 */
class PrefetchTrafficTest {
    private static final int BACKLOG = 200;
    private static final int PADDING = 1024;
    private static final String FIXED = "&prefetchMessages=1000";

    private final DeliveryFixture world = new DeliveryFixture();
    private final List<SimulatedSocket> sockets = new ArrayList<>();

    @AfterEach
    void stop() {
        world.close();
    }

    private void send(Session session, Destination target, int count, String group) throws JMSException {
        MessageProducer producer = session.createProducer(target);
        for (int number = 0; number < count; number++) {
            Message job = session.createTextMessage(Integer.toString(number));
            job.setStringProperty("padding", "x".repeat(PADDING));
            if (group != null) {
                job.setStringProperty("JMSXGroupID", group);
            }
            producer.send(job);
            if (number % 20 == 19) {
                session.commit();
            }
        }
    }

    /** Fills the queue, and begins to count the traffic of new sockets. */
    private void fill(int count, String group) throws JMSException {
        Session session = transacted("");
        send(session, session.createQueue(Jobs.NAME), count, group);
        world.network().onConnected(sockets::add);
    }

    private Session transacted(String options) throws JMSException {
        return world.session(Session.SESSION_TRANSACTED, options);
    }

    /** The traffic of both directions, in units of a message with its frames. */
    private long traffic() {
        pass(100);
        long bytes = 0;
        for (SimulatedSocket socket : sockets) {
            bytes += socket.toClient().arrivedLength() + socket.toBroker().arrivedLength();
        }
        return bytes / (PADDING + 200);
    }

    private void assertTrafficAtMost(long messages) {
        long traffic = traffic();
        assertTrue(traffic <= messages, "traffic=" + traffic + " limit=" + messages);
    }

    private long inFlight() throws JMSException {
        pass(100);
        return world.count("queue://" + Jobs.NAME, "inFlight");
    }

    private static void receive(MessageConsumer consumer, int from, int to, int count) throws JMSException {
        for (int number = from; number < to; number++) {
            assertEquals(number + "#" + count, describe(consumer.receive()));
        }
    }

    @Test
    void shouldFetchOneMessageForAConsumerThatTakesOne() {
        world.run(() -> {
            fill(BACKLOG, null);
            Session session = transacted("");

            for (int number = 0; number < 20; number++) {
                try (MessageConsumer consumer = Jobs.open(session)) {
                    receive(consumer, number, number + 1, 1);
                    session.commit();
                }
            }

            assertTrafficAtMost(30);
        });
    }

    @Test
    @Extended
    void shouldStartSlowlyIfAConsumerTakesMoreThanItsPredecessors() {
        world.run(() -> {
            fill(40, null);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            for (int number = 0; number < 3; number++) {
                try (MessageConsumer consumer = Jobs.open(session)) {
                    consumer.receive();
                }
            }
            MessageConsumer consumer = Jobs.open(session);
            consumer.receive();

            assertNotNull(consumer.receive(1));

            assertEquals(3, inFlight());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", FIXED})
    void shouldNotFetchPrefetchedMessagesAgainAfterARollback(String options) {
        world.run(() -> {
            fill(BACKLOG, null);
            Session session = transacted(options);
            MessageConsumer consumer = Jobs.open(session);

            for (int number = 0; number < BACKLOG; number += 10) {
                receive(consumer, number, number + 2, 1);
                session.rollback();
                receive(consumer, number, number + 2, 2);
                receive(consumer, number + 2, number + 10, 1);
                session.commit();
            }

            assertTrafficAtMost(options.isEmpty() ? 290 : 350);
            assertEquals(1, sockets.size());
        });
    }

    @Test
    @Extended
    void shouldGrowToTheWholeWindow() {
        world.run(() -> {
            fill(1_400, null);
            MessageConsumer consumer = Jobs.open(transacted("&prefetchBytes=2000000"));
            int taken = 0;

            for (int delivered : new int[] {1, 5, 21, 85, 341}) {
                assertEquals(delivered, inFlight());
                receive(consumer, taken, delivered + 1, 1);
                taken = delivered + 1;
            }

            assertEquals(1_000, inFlight());
        });
    }

    @Test
    @Extended
    void shouldApplyAFixedWindowAtOnce() {
        world.run(() -> {
            fill(BACKLOG, null);

            Jobs.open(world, FIXED);

            assertEquals(BACKLOG, inFlight());
        });
    }

    @Test
    @Extended
    void shouldSendABurstAtOnceToAConsumerThatFoundNoBacklog() {
        world.run(() -> {
            Jobs.open(world, "");

            fill(BACKLOG, null);

            assertEquals(BACKLOG, inFlight());
        });
    }

    /** A round trip takes 2 ms. */
    @ParameterizedTest
    @ValueSource(longs = {-1, 1})
    @Extended
    void shouldNotReportAnEmptyQueueBetweenRations(long timeoutMs) {
        world.run(() -> {
            fill(40, null);
            MessageConsumer consumer = Jobs.open(world, "");
            pass(100);

            for (int number = 0; number < 40; number++) {
                assertNotNull(consumer.receive(timeoutMs), "number=" + number);
            }
        });
    }

    @Test
    @Extended
    void shouldKeepItsPrecedenceOverAConsumerThatJoins() {
        world.run(() -> {
            fill(40, null);
            MessageConsumer first = Jobs.open(world, "&consumerPriority=1");

            assertNull(Jobs.open(world, "").receive(100));

            receive(first, 0, 40, 1);
        });
    }

    @Test
    @Extended
    void shouldKeepTheGroupThatItWorksOnWhenAConsumerJoins() {
        world.run(() -> {
            fill(40, "group");
            receive(Jobs.open(world, ""), 0, 1, 1);

            assertNull(Jobs.open(world, "").receive(100));
        });
    }

    @Test
    @Extended
    void shouldKeepAGroupBehindItsDelayedMessage() {
        world.run(() -> {
            world.set(Jobs.NAME, "maxRedeliveryDelayMs", 1_000);
            world.set(Jobs.NAME, "redeliveryDelayMs", 1_000);
            fill(BACKLOG, "group");
            Session session = world.session(Session.CLIENT_ACKNOWLEDGE, FIXED);
            MessageConsumer consumer = Jobs.open(session);
            receive(consumer, 0, 1, 1);

            session.recover();

            assertNull(consumer.receive(200));
            receive(consumer, 0, 1, 2);
            receive(consumer, 1, BACKLOG, 1);
            assertTrafficAtMost(BACKLOG + 20);
        });
    }

    @Test
    @Extended
    void shouldNotDeliverCachedMessagesThatACompetitorHasTaken() {
        world.run(() -> {
            fill(BACKLOG, null);
            Connection connection = world.connection(world.process(), FIXED);
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = Jobs.open(session);
            receive(consumer, 0, 1, 1);
            connection.stop();
            session.rollback();
            MessageConsumer competitor = Jobs.open(world, "&prefetchMessages=0");
            receive(competitor, 0, 1, 2);
            receive(competitor, 1, 10, 1);

            connection.start();

            assertEquals(Jobs.unflagged(10, BACKLOG), drain(consumer));
            assertTrafficAtMost(BACKLOG + 30);
        });
    }

    @Test
    @Extended
    void shouldCloseAConsumerWhileCachedMessagesAreBeingDelivered() {
        world.run(() -> {
            fill(BACKLOG, null);
            Session session = transacted(FIXED);
            MessageConsumer consumer = Jobs.open(session);
            receive(consumer, 0, 1, 1);
            session.rollback();
            consumer.receiveNoWait();
            session.rollback();
            pass(1);

            consumer.close();

            assertEquals(BACKLOG, drain(Jobs.open(session)).size());
            assertEquals(1, sockets.size());
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100, 1_500, 3_000})
    @Extended
    void shouldKeepTheOrderIfTheSocketBreaksDuringARollback(long afterBytes) {
        world.run(() -> {
            fill(BACKLOG, null);
            Session session = transacted(FIXED);
            MessageConsumer consumer = Jobs.open(session);
            receive(consumer, 0, 1, 1);
            pass(100);
            SimulatedStream toClient = sockets.getFirst().toClient();
            toClient.breakOffAfter(afterBytes, () -> toClient.reset(0));

            session.rollback();

            receive(consumer, 0, 1, 2);
            receive(consumer, 1, BACKLOG, 1);
            assertEquals(2, sockets.size());
        });
    }

    @Test
    @Extended
    void shouldFetchLittleFromEachShard() {
        world.run(() -> {
            Jobs.spreadOverShards(world);
            fill(BACKLOG, null);
            MessageConsumer consumer = Jobs.open(world, "");

            assertNotNull(consumer.receive());

            assertTrafficAtMost(10);
            assertEquals(BACKLOG - 1, drain(consumer).size());
        });
    }

    @Test
    @Extended
    void shouldNotFetchMessagesAgainAfterAnXaRollback() {
        world.run(() -> {
            fill(BACKLOG, null);
            XASession session = world.xaSession();
            XAResource resource = session.getXAResource();
            MessageConsumer consumer = Jobs.open(session);

            for (int number = 0; number < BACKLOG; number += 10) {
                Xid failed = xid(number);
                resource.start(failed, XAResource.TMNOFLAGS);
                receive(consumer, number, number + 1, 1);
                resource.end(failed, XAResource.TMSUCCESS);
                resource.rollback(failed);
                Xid next = xid(number + 1);
                resource.start(next, XAResource.TMNOFLAGS);
                receive(consumer, number, number + 1, 2);
                receive(consumer, number + 1, number + 10, 1);
                resource.end(next, XAResource.TMSUCCESS);
                resource.commit(next, true);
            }

            assertTrafficAtMost(290);
        });
    }

    private static Xid xid(int number) {
        return BranchXid.of(number, "traffic".getBytes(StandardCharsets.UTF_8), new byte[] {1});
    }
}
