package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.LATEST_MS;
import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.TIMEOUT_MS;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.SimulatedSocket;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The acknowledgement timeout for the JMS client, on a simulated clock. */
class SimulatedAckTimeoutTest {
    private static final Xid XID = BranchXid.of(1, new byte[] {1}, new byte[] {1});
    private static final List<String> REDELIVERED = List.of("0#2", "1#1", "2#1");

    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    private static void assertTimedOut(String code, JMSException e) {
        assertEquals(code, e.getErrorCode());
        assertTrue(e.getMessage().contains("EPONA-4006"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldPassTheGroupOnInOrderAndFailTheLateAcknowledgement(int mode) {
        world.run(() -> {
            world.fill(QUEUE, 3);
            MessageConsumer hung = consumer(world.session(mode, ""));
            Message held = hung.receive();
            MessageConsumer other = world.competitor();

            assertNull(other.receive(TIMEOUT_MS - 100));
            pass(LATEST_MS - TIMEOUT_MS);

            assertEquals(REDELIVERED, drain(other));
            assertTimedOut("EPONA-4006", assertThrows(JMSException.class, held::acknowledge));
            assertEquals(List.of(), drain(hung));
            assertEquals(1, world.timeouts());
            other.close();
            world.fill(QUEUE, 1);
            hung.receive().acknowledge();
            assertEquals(0, world.admin().queue(QUEUE).messages());
        });
    }

    @Test
    void shouldReportAnIndividualTimeoutOnlyForItsOwnMessage() {
        world.run(() -> {
            world.fill(QUEUE, 1);
            JMSContext context = world.context(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            JMSConsumer hung = context.createConsumer(context.createQueue(QUEUE));
            Message held = hung.receive();
            pass(LATEST_MS);
            assertEquals("0#2", describe(hung.receive()));

            assertTimedOut("EPONA-4006", assertThrows(JMSException.class, held::acknowledge));

            context.acknowledge();
            assertEquals(0, world.admin().queue(QUEUE).messages());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetATimelyCommitWaitForAPausedDestination(boolean isCrossShard) {
        world.run(() -> {
            world.fill("out", 1);
            if (isCrossShard) {
                world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
                world.admin().shards().move("queue://out", List.of(1), false, MoveOptions.DEFAULT);
            }
            world.fill(QUEUE, 1);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            session.createProducer(session.createQueue("out"))
                    .send(consumer(session).receive());
            world.pauseProducers("out", 2 * TIMEOUT_MS);

            session.commit();

            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
    void shouldNotCountTheTimeInWhichASendIsBlocked(int mode) {
        world.run(() -> {
            world.fill("out", 1);
            world.fill(QUEUE, 1);
            Session session = world.session(mode, "");
            Message input = consumer(session).receive();
            MessageProducer producer = session.createProducer(session.createQueue("out"));
            world.pauseProducers("out", 2 * TIMEOUT_MS);

            // More than the session's credit, for which a transacted send waits.
            for (int i = 0; i < 40; i++) {
                producer.send(session.createTextMessage("x".repeat(100_000)));
            }
            pass(TIMEOUT_MS / 2);
            if (session.getTransacted()) {
                session.commit();
            } else {
                input.acknowledge();
            }

            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(0, world.timeouts());
        });
    }

    @Test
    void shouldLetATimelyPrepareWaitForAPausedDestination() {
        world.run(() -> {
            world.fill("out", 1);
            world.fill(QUEUE, 1);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            xa.start(XID, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("out"))
                    .send(consumer(session).receive());
            xa.end(XID, XAResource.TMSUCCESS);
            world.pauseProducers("out", 2 * TIMEOUT_MS);

            assertEquals(XAResource.XA_OK, xa.prepare(XID));
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @CsvSource({"orders,false", "orders,true", "out,false", "out,true"})
    void shouldLetATimelyPrepareWaitForAnotherShard(String onSecondShard, boolean isOnePhase) {
        world.run(() -> {
            world.admin().createQueue("out");
            world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
            world.admin().shards().move("queue://" + onSecondShard, List.of(1), false, MoveOptions.DEFAULT);
            world.set(QUEUE, "ackTimeoutMs", TIMEOUT_MS / 2);
            world.fill(QUEUE, 1);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            xa.start(XID, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("out"))
                    .send(consumer(session).receive());
            xa.end(XID, XAResource.TMSUCCESS);
            world.pauseProducers("out", LATEST_MS);

            if (!isOnePhase) {
                assertEquals(XAResource.XA_OK, xa.prepare(XID));
            }
            xa.commit(XID, isOnePhase);

            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(1, world.admin().queue("out").messages());
        });
    }

    @Test
    void shouldServeEveryShardAgainAfterAPauseBetweenCallsOfReceiveBody() {
        world.run(() -> {
            world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
            world.admin().shards().move("queue://" + QUEUE, List.of(0, 1), false, MoveOptions.DEFAULT);
            JMSContext context = world.context(Session.AUTO_ACKNOWLEDGE);
            for (int i = 0; i < 40; i++) {
                context.createProducer().setProperty("JMSXGroupID", "g" + i).send(context.createQueue(QUEUE), "text");
            }
            JMSConsumer consumer = context.createConsumer(context.createQueue(QUEUE));
            pass(LATEST_MS);
            assertEquals(0, world.admin().queue(QUEUE).inFlight());

            for (int i = 0; i < 4; i++) {
                assertEquals("text", consumer.receiveBody(String.class));
                pass(100);
            }

            assertEquals(36, world.admin().queue(QUEUE).inFlight());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackALateCommitWithItsSends(boolean isCrossShard) {
        world.run(() -> {
            if (isCrossShard) {
                world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
                world.admin().shards().move("queue://out", List.of(1), false, MoveOptions.DEFAULT);
            }
            world.fill(QUEUE, 1);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer hung = consumer(session);
            Message held = hung.receive();
            session.createProducer(session.createQueue("out")).send(held);
            pass(LATEST_MS);
            session.createProducer(session.createQueue("out")).send(held);

            assertTimedOut("EPONA-4001", assertThrows(TransactionRolledBackException.class, session::commit));

            Message again = hung.receive();
            assertEquals("0#2", describe(again));
            session.createProducer(session.createQueue("out")).send(again);
            session.commit();
            assertEquals(1, world.admin().queue("out").messages());
            assertEquals(0, world.admin().queue(QUEUE).messages());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void shouldLogAHungListenerAndNotGiveItWhatItHadPrefetched(int mode) {
        List<String> lines = new CopyOnWriteArrayList<>();
        try (SimulationLog log = new SimulationLog(Level.WARN, lines::add)) {
            world.run(() -> {
                world.fill(QUEUE, 3);
                List<String> heard = new ArrayList<>();
                consumer(world.session(mode, "")).setMessageListener(message -> {
                    heard.add(describe(message));
                    pass(heard.size() == 2 ? 3 * TIMEOUT_MS : 0);
                });
                pass(100);
                MessageConsumer other = world.competitor();
                pass(LATEST_MS);

                assertEquals(List.of("1#2", "2#1"), drain(other));
                other.close();
                pass(3 * TIMEOUT_MS);
                assertEquals(List.of("0#1", "1#1"), heard);
                world.fill(QUEUE, 1);
                pass(100);
                assertEquals(List.of("0#1", "1#1", "0#1"), heard);
            });
            assertEquals(List.of(), log.takeErrors());
        }
        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains("EPONA-4006")), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains("queue://orders messages=1")), lines::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void shouldLeaveSlowListenersWithDeepPrefetchBuffersAlone(int mode) {
        world.run(() -> {
            Session session = world.session(mode, "");
            List<String> queues = List.of(QUEUE, "second", "third");
            List<String> heard = new ArrayList<>();
            List<MessageConsumer> consumers = new ArrayList<>();
            for (String queue : queues) {
                world.set(queue, "ackTimeoutMs", TIMEOUT_MS);
                world.fill(queue, 5);
                consumers.add(session.createConsumer(session.createQueue(queue)));
            }
            pass(100);
            for (MessageConsumer consumer : consumers) {
                consumer.setMessageListener(message -> {
                    heard.add(describe(message));
                    pass(TIMEOUT_MS - 1);
                });
            }
            pass(16 * TIMEOUT_MS);

            // The listeners have kept their turns.
            assertEquals(IntStream.range(0, 15).mapToObj(i -> i / 3 + "#1").toList(), heard);
            assertEquals(0, world.timeouts());
        });
    }

    @Test
    void shouldNotCountTheTimeInThePrefetchBuffer() {
        world.run(() -> {
            world.set(QUEUE, "maxDeliveries", 1);
            world.fill(QUEUE, 6);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer slow = consumer(session);
            for (int i = 0; i < 6; i++) {
                // Some of these pauses return the prefetched messages. A receive must find them again, however short it
                // is.
                pass((i + 1) * TIMEOUT_MS / 2);
                assertEquals(i + "#1", describe(slow.receive(1)));
                pass(TIMEOUT_MS - 1);
                session.commit();
            }
            assertEquals(0, world.timeouts());
        });
    }

    @Test
    void shouldDeadLetterOnlyTheMessageThatHangsItsConsumer() {
        world.run(() -> {
            world.admin().setQueueProperties(QUEUE, false, Map.of("maxDeliveries", "2", "deadLetterQueue", "dead"));
            world.fill(QUEUE, 3);
            MessageConsumer hung = consumer(world.session(Session.CLIENT_ACKNOWLEDGE, ""));
            for (int attempt = 1; attempt <= 2; attempt++) {
                assertEquals("0#" + attempt, describe(hung.receive()));
                pass(LATEST_MS);
            }

            assertEquals(List.of("1#1", "2#1"), drain(world.competitor()));
            assertEquals(1, world.admin().queue("dead").messages());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPassAnExclusiveQueueOn(boolean restarts) {
        world.run(() -> {
            world.set(QUEUE, "exclusive", true);
            world.fill(QUEUE, 3);
            consumer(world.session(Session.CLIENT_ACKNOWLEDGE, "")).receive();
            pass(LATEST_MS);
            if (restarts) {
                world.restartBroker();
                pass(LATEST_MS);
            }

            assertEquals(REDELIVERED, drain(world.competitor()));
        });
    }

    @Test
    void shouldReturnThePrefetchedMessagesOfAConsumerThatStopsReceiving() {
        world.run(() -> {
            world.fill(QUEUE, 3);
            MessageConsumer idle = world.competitor();
            idle.receive();
            MessageConsumer other = world.competitor();
            pass(LATEST_MS);

            assertEquals(List.of("1#1", "2#1"), drain(other));
            assertEquals(List.of(), drain(idle));
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTimeOutASharedSubscription(boolean isDurable) {
        world.run(() -> {
            world.admin().setTopicProperties("prices", true, Map.of("ackTimeoutMs", Long.toString(TIMEOUT_MS)));
            Session session = world.session(Session.CLIENT_ACKNOWLEDGE, "");
            MessageConsumer hung = share(session, isDurable);
            MessageConsumer exempt = session.createConsumer(session.createTopic("prices"));
            session.createProducer(session.createTopic("prices")).send(session.createTextMessage("0"));
            hung.receive();
            exempt.receive();
            MessageConsumer other = share(world.session(Session.AUTO_ACKNOWLEDGE, ""), isDurable);
            pass(LATEST_MS);

            assertEquals(List.of("0#2"), drain(other));
            assertEquals(1, world.count("topic://prices", "ackTimeouts"));
        });
    }

    private static MessageConsumer share(Session session, boolean isDurable) throws JMSException {
        return isDurable
                ? session.createSharedDurableConsumer(session.createTopic("prices"), "all")
                : session.createSharedConsumer(session.createTopic("prices"), "all");
    }

    @Test
    void shouldFollowAChangeOfTheProperty() {
        world.run(() -> {
            world.fill(QUEUE, 3);
            consumer(world.session(Session.CLIENT_ACKNOWLEDGE, "")).receive();
            pass(TIMEOUT_MS / 2);
            world.set(QUEUE, "ackTimeoutMs", 0);
            pass(10 * TIMEOUT_MS);
            assertEquals(0, world.timeouts());

            world.set(QUEUE, "ackTimeoutMs", TIMEOUT_MS);
            pass(LATEST_MS);

            assertEquals(REDELIVERED, drain(world.competitor()));
        });
    }

    @Test
    void shouldTimeOutAfterARestartAndStayTimedOutAfterAnother() {
        world.run(() -> {
            world.fill(QUEUE, 3);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            consumer(session).receive();
            world.restartBroker();
            pass(2 * LATEST_MS);
            assertEquals(REDELIVERED, drain(world.competitor()));

            world.restartBroker();

            assertTimedOut("EPONA-4001", assertThrows(TransactionRolledBackException.class, session::commit));
        });
    }

    @Test
    void shouldCountTheAttemptIfTheSocketIsLostWithTheReportOfTheTimeout() {
        world.run(() -> {
            world.fill(QUEUE, 3);
            Message held =
                    consumer(world.session(Session.CLIENT_ACKNOWLEDGE, "")).receive();
            pass(TIMEOUT_MS - 100);
            List<SimulatedSocket> sockets = world.sockets();
            sockets.forEach(socket -> socket.toBroker().breakOff());
            pass(LATEST_MS - TIMEOUT_MS + 100);
            sockets.forEach(socket -> socket.toClient().reset(0));
            pass(2_000);

            assertEquals(REDELIVERED, drain(world.competitor()));
            assertTimedOut("EPONA-4006", assertThrows(JMSException.class, held::acknowledge));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackAnUnpreparedBranch(boolean hasEnded) {
        world.run(() -> {
            world.fill(QUEUE, 3);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            MessageConsumer hung = consumer(session);
            xa.start(XID, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("out")).send(hung.receive());
            if (hasEnded) {
                xa.end(XID, XAResource.TMSUCCESS);
            }
            MessageConsumer other = world.competitor();
            pass(LATEST_MS);

            assertEquals(REDELIVERED, drain(other));
            XAException e = assertThrows(XAException.class, () -> {
                if (!hasEnded) {
                    xa.end(XID, XAResource.TMSUCCESS);
                }
                xa.prepare(XID);
            });
            assertEquals(hasEnded ? XAException.XA_RBTIMEOUT : XAException.XA_RBROLLBACK, e.errorCode);
            assertEquals(0, world.admin().queue("out").messages());
            assertEquals(1, world.timeouts());
        });
    }

    @Test
    void shouldExemptAPreparedBranch() {
        world.run(() -> {
            world.fill(QUEUE, 1);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            xa.start(XID, XAResource.TMNOFLAGS);
            consumer(session).receive();
            xa.end(XID, XAResource.TMSUCCESS);
            xa.prepare(XID);

            assertNull(world.competitor().receive(10 * TIMEOUT_MS));
            xa.commit(XID, false);
            assertEquals(0, world.admin().queue(QUEUE).messages());
        });
    }
}
