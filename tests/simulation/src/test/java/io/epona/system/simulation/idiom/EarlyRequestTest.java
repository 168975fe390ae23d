package io.epona.system.simulation.idiom;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.Users;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.testing.Extended;
import jakarta.jms.DeliveryMode;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The calls that do not wait for the broker keep their exceptions, their effects on other clients, and their exactness.
 */
class EarlyRequestTest {
    private static final int ROUND_TRIP_MS = 100;

    private final IdiomWorld world = new IdiomWorld(ROUND_TRIP_MS, Users.none());

    @AfterEach
    void close() {
        world.close();
    }

    /** Takes the first three messages, after which the connection's consumers are short-lived. */
    private Session afterShortLivedConsumers(Queue queue, int mode) throws JMSException {
        return takeThree(world.session(mode), queue);
    }

    private static Session takeThree(Session session, Queue queue) throws JMSException {
        for (int i = 0; i < 3; i++) {
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                consumer.receive().acknowledge();
            }
        }
        return session;
    }

    private void restartAfterKill() {
        world.broker().stop(SimulatedBroker.Stop.KILL);
        world.broker().start();
    }

    private String nextForNeighbour(Queue queue) throws JMSException {
        return describe(world.neighbour().createConsumer(queue).receiveNoWait());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveTheNextMessageToOthersOnceACloseHasReturned(boolean isExclusive) {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            world.admin().setQueueProperties("q", true, Map.of("exclusive", Boolean.toString(isExclusive)));
            afterShortLivedConsumers(queue, Session.CLIENT_ACKNOWLEDGE);

            assertEquals("3#1", nextForNeighbour(queue));
        });
    }

    @Test
    void shouldHaveRemovedAnAcknowledgedMessageOnceItsConsumerHasClosed() {
        world.run(() -> {
            Queue queue = world.queue("q", 3);
            afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE);

            assertFalse(world.neighbour().createBrowser(queue).getEnumeration().hasMoreElements());
        });
    }

    @Test
    void shouldReturnTheMessageThatAShortLivedConsumerHasNotTaken() {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE)
                    .createConsumer(queue)
                    .close();

            assertEquals("3#1", nextForNeighbour(queue));
        });
    }

    @Test
    void shouldRequeueAnUnacknowledgedMessageBeforeItsSessionHasClosed() {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            try (Session session = afterShortLivedConsumers(queue, Session.CLIENT_ACKNOWLEDGE);
                    MessageConsumer consumer = session.createConsumer(queue)) {
                consumer.receive();
            }

            assertEquals("3#2", nextForNeighbour(queue));
        });
    }

    @Test
    void shouldHaveStoredUnconfirmedSendsOnceTheirSessionHasClosed() {
        world.run(() -> {
            Queue queue = world.queue("q", 0);
            try (Session session = world.session(Session.AUTO_ACKNOWLEDGE)) {
                pass(2 * ROUND_TRIP_MS);
                session.createProducer(queue).send(session.createTextMessage("0"), DeliveryMode.NON_PERSISTENT, 4, 0);
            }

            assertEquals("0#1", nextForNeighbour(queue));
        });
    }

    @Test
    void shouldPrefetchForAConsumerThatTurnsOutToBeLongLived() {
        world.run(() -> {
            Queue queue = world.queue("q", 40);
            MessageConsumer consumer =
                    afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE).createConsumer(queue);
            double before = world.roundTrips();

            for (int i = 3; i < 40; i++) {
                assertEquals(i + "#1", describe(consumer.receiveNoWait()));
            }

            assertTrue(world.roundTrips() - before < 10);
        });
    }

    @Test
    void shouldStillRejectAnInvalidConsumerAtOnce() {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            Session session = afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE);

            assertThrows(InvalidSelectorException.class, () -> session.createConsumer(queue, "a = = 1"));

            assertEquals("3#1", describe(session.createConsumer(queue).receive()));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE})
    void shouldNeitherRepeatNorMarkMessagesAfterACrashBetweenTwoConsumers(int mode) {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            afterShortLivedConsumers(queue, mode);
            pass(mode == Session.AUTO_ACKNOWLEDGE ? 0 : 2 * ROUND_TRIP_MS);

            restartAfterKill();

            pass(3_000);
            assertEquals(List.of("3#1", "4#1"), drain(world.neighbour().createConsumer(queue)));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000})
    void shouldRestartAfterTheDeletionOfAQueueWithALingeringAttachment(int pauseMs) {
        world.run(() -> {
            afterShortLivedConsumers(world.queue("q", 3), Session.CLIENT_ACKNOWLEDGE);
            pass(2 * ROUND_TRIP_MS);
            world.admin().deleteQueue("q", false);
            pass(pauseMs);

            world.broker().stop(SimulatedBroker.Stop.GRACEFUL);
            world.broker().start();

            assertEquals("0#1", nextForNeighbour(world.queue("q", 1)));
        });
    }

    @Test
    void shouldSendOnceWheneverTheBrokerCrashesAroundAnEarlySession() {
        world.run(() -> {
            Coroutine.Body send = Idioms.sessionPerSend(world, DeliveryMode.PERSISTENT);
            for (int i = 0; i < 10; i++) {
                world.after(i * ROUND_TRIP_MS / 4, this::restartAfterKill);
                send.run();
                send.run();
                pass(20_000);
            }

            assertEquals(20, world.admin().queue("q").messages());
        });
    }

    @Test
    void shouldCreateAndDeleteTemporaryQueuesVisiblyAcrossRestarts() {
        world.run(() -> {
            Session session = world.session(Session.AUTO_ACKNOWLEDGE);
            Session neighbour = world.neighbour();
            for (int i = 0; i < 12; i++) {
                TemporaryQueue queue = session.createTemporaryQueue();
                MessageProducer producer = neighbour.createProducer(neighbour.createQueue(queue.getQueueName()));
                producer.send(neighbour.createMessage());
                try (MessageConsumer consumer = session.createConsumer(queue)) {
                    assertNotNull(consumer.receiveNoWait());
                    assertThrows(JMSException.class, queue::delete);
                }
                if (i % 4 == 3) {
                    restartAfterKill();
                }
                queue.delete();
                assertThrows(InvalidDestinationException.class, () -> producer.send(neighbour.createMessage()));
                pass(i % 4 == 3 ? 20_000 : 0);
            }
        });
    }

    @Test
    void shouldNotMissTheBacklogWithAShortTimeoutAfterTheFirstMessage() {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            MessageConsumer consumer =
                    afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE).createConsumer(queue);
            consumer.receive();
            pass(2 * ROUND_TRIP_MS);

            assertEquals("4#1", describe(consumer.receive(1)));
        });
    }

    @Test
    void shouldServeAListenerBeyondItsFirstMessage() {
        world.run(() -> {
            Queue queue = world.queue("q", 6);
            List<String> received = new ArrayList<>();
            afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE)
                    .createConsumer(queue)
                    .setMessageListener(message -> received.add(describe(message)));
            pass(10 * ROUND_TRIP_MS);

            assertEquals(List.of("3#1", "4#1", "5#1"), received);
        });
    }

    @Test
    void shouldHaveMadeRoomInAFullQueueOnceACloseHasReturned() {
        world.run(() -> {
            Queue queue = world.queue("q", 5);
            world.admin().setQueueProperties("q", true, Map.of("maxMessages", "3", "atLimit", "refuse"));
            afterShortLivedConsumers(queue, Session.AUTO_ACKNOWLEDGE);

            assertDoesNotThrow(() -> world.queue("q", 1));
        });
    }

    @Extended
    @Test
    void shouldDeleteATemporaryQueueWhoseConsumerWasClosedBehindALargeMessage() {
        world.run(() -> {
            Session session = afterShortLivedConsumers(world.queue("q", 3), Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(null);
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (int i = 0; i < 4; i++) {
                TemporaryQueue queue = session.createTemporaryQueue();
                producer.send(queue, session.createMessage());
                try (MessageConsumer consumer = session.createConsumer(queue)) {
                    consumer.receive();
                    producer.send(session.createTopic("t"), session.createTextMessage("x".repeat(300_000)));
                    pass(i);
                }

                assertDoesNotThrow(queue::delete);
            }
        });
    }

    @Extended
    @Test
    void shouldKeepTheRedeliveredFlagIfAPowerLossFollowsARollback() {
        world.run(() -> {
            for (int i = 0; i < 6; i++) {
                Queue queue = world.queue("q" + i, 4);
                try (Session session = afterShortLivedConsumers(queue, Session.CLIENT_ACKNOWLEDGE);
                        MessageConsumer consumer = session.createConsumer(queue)) {
                    consumer.receive();
                }

                assertRedeliveredAfterPowerLoss(queue);
            }
        });
    }

    @Extended
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheRedeliveredFlagOfABranchThatIsRolledBackAroundAPowerLoss(boolean isBrokerDown) {
        world.run(() -> {
            XASession session = world.xaConnection().createXASession();
            XAResource resource = session.getXAResource();
            for (int i = 0; i < 6; i++) {
                Queue queue = world.queue("q" + i, 4);
                takeThree(session, queue);
                pass(2_000);
                Xid xid = BranchXid.of(i, new byte[] {1}, new byte[] {1});
                resource.start(xid, XAResource.TMNOFLAGS);
                try (MessageConsumer consumer = session.createConsumer(queue)) {
                    consumer.receive();
                }
                resource.end(xid, XAResource.TMSUCCESS);
                // The scan flushes the early end, and outlasts its response.
                resource.recover(XAResource.TMSTARTRSCAN);
                if (isBrokerDown) {
                    world.broker().stop(SimulatedBroker.Stop.KILL);
                    pass(ROUND_TRIP_MS);
                    world.after(1_000, world.broker()::start);
                }
                resource.rollback(xid);

                assertRedeliveredAfterPowerLoss(queue);
            }
        });
    }

    private void assertRedeliveredAfterPowerLoss(Queue queue) throws JMSException {
        world.broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        world.broker().start();
        try (Session neighbour = world.neighbour()) {
            assertTrue(neighbour.createConsumer(queue).receive().getJMSRedelivered());
        }
        pass(20_000);
    }
}
