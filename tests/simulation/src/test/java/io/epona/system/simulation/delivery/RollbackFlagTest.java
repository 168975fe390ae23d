package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker.Stop;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A message that a client returns just before the broker fails keeps its flag, although that client resumes. */
class RollbackFlagTest {
    private DeliveryFixture world;

    private enum Return {
        ROLLBACK,
        RECOVER,
        SESSION_CLOSE,
        ACK_TIMEOUT,
        XA_FAIL,
        XA_ROLLBACK
    }

    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFlagIfTheLeaderIsKilledBeforeItReplicates(Return way) {
        check(way, Stop.KILL);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFlagOverAPowerLoss(Return way) {
        check(way, Stop.POWER_LOSS);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFlagWhatIsReturnedWhileTheBrokerIsDown(Return way) {
        world = new DeliveryFixture();
        world.run(() -> {
            XAConnection connection = world.xaConnection("&prefetchMessages=0");
            Coroutine.Body giveBack = receive(connection, way);
            world.broker().stop(Stop.GRACEFUL);
            pass(100);

            Coroutine.start(world.process(), "worker", giveBack);

            assertFlaggedAfterRestart(connection);
        });
    }

    @Test
    void shouldNotConfirmAFirstRollbackBeforeItsDeadLetterIsDurable() {
        world = new DeliveryFixture(Seeds.any(), true);
        world.run(() -> {
            world.set(QUEUE, "maxDeliveries", 1);
            Coroutine.Body rollback = receive(world.xaConnection("&prefetchMessages=0"), Return.ROLLBACK);
            pass(1_000);
            world.broker().stallDisk(VirtualScheduler.ms(150));
            Coroutine.start(world.process(), "worker", rollback);
            pass(50);
            world.restartBroker();
            Message again = world.competitor().receive(60_000);
            assertTrue(again == null || again.getJMSRedelivered());
        });
    }

    @Test
    void shouldNotDelayARollbackForTheFlagOfAnotherSession() {
        world = new DeliveryFixture(Seeds.any(), true);
        world.run(() -> {
            Coroutine.Body rollback = receive(world.xaConnection("&prefetchMessages=0"), Return.ROLLBACK);
            Session sender = world.session(Session.SESSION_TRANSACTED, "");
            sender.createProducer(sender.createQueue(QUEUE)).send(sender.createMessage());
            pass(1_000);
            world.broker().stallDisk(VirtualScheduler.ms(2_000));
            Coroutine worker = Coroutine.start(world.process(), "worker", rollback);
            pass(50);
            sender.rollback();
            pass(50);
            assertFalse(worker.isOver());
        });
    }

    /** The response to the second rollback must not follow the deliveries that the first one has allowed. */
    @Test
    void shouldRedeliverAllAfterARollbackThatIsRepeatedOnASlowDisk() {
        world = new DeliveryFixture(Seeds.any(), true);
        world.run(() -> {
            world.fill(QUEUE, 3);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = consumer(session);
            assertNotNull(consumer.receive());
            world.fill("other", 1);
            pass(1_000);
            world.broker().setWriterDelay(VirtualScheduler.ms(80));
            for (int i = 0; i < 2; i++) {
                Coroutine worker = Coroutine.start(
                        world.process(), "worker", () -> assertThrows(JMSException.class, session::rollback));
                pass(5);
                worker.interruptCall();
                Session sender = world.session(Session.AUTO_ACKNOWLEDGE, "");
                Coroutine.start(
                        world.process(),
                        "sender",
                        () -> sender.createProducer(sender.createQueue("other")).send(sender.createMessage()));
                pass(5);
            }
            assertEquals("0#2", DeliveryFixture.describe(consumer.receive()));
            world.broker().setWriterDelay(0);
            pass(2_000);
            assertEquals(List.of("1#1", "2#1"), drain(consumer));
            session.commit();
            assertEquals(0, world.count("queue://" + QUEUE, "messages"));
        });
    }

    private void check(Return way, Stop how) {
        world = new DeliveryFixture(Seeds.any(), how == Stop.KILL);
        world.run(() -> {
            XAConnection connection = world.xaConnection("&prefetchMessages=0");
            Coroutine.Body giveBack = receive(connection, way);
            long waitMs = way == Return.ACK_TIMEOUT ? DeliveryFixture.LATEST_MS : 50;
            if (how == Stop.KILL) {
                world.broker().stallDisk(VirtualScheduler.ms(waitMs + 100));
            }

            Coroutine.start(world.process(), "worker", giveBack);
            pass(waitMs);
            world.sockets().forEach(socket -> socket.toClient().reset(0));
            world.broker().stop(how);

            assertFlaggedAfterRestart(connection);
        });
    }

    private void assertFlaggedAfterRestart(XAConnection connection) throws JMSException {
        pass(200);
        world.broker().start();
        pass(3_000);
        connection.close();
        assertTrue(world.competitor().receive(60_000).getJMSRedelivered());
    }

    private Coroutine.Body receive(XAConnection connection, Return way) throws Exception {
        world.fill(QUEUE, 1);
        // This consumer keeps the connection attached to the queue.
        consumer(connection.createSession(Session.AUTO_ACKNOWLEDGE));
        if (way == Return.XA_FAIL || way == Return.XA_ROLLBACK) {
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            Xid xid = new Branch(1, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8), new byte[1]);
            resource.start(xid, XAResource.TMNOFLAGS);
            assertNotNull(consumer(session).receive(1_000));
            return () -> {
                resource.end(xid, way == Return.XA_FAIL ? XAResource.TMFAIL : XAResource.TMSUCCESS);
                try {
                    resource.rollback(xid);
                } catch (XAException e) {
                    assertEquals(XAException.XAER_NOTA, e.errorCode);
                }
            };
        }
        Session session = connection.createSession(
                way == Return.RECOVER ? Session.CLIENT_ACKNOWLEDGE : Session.SESSION_TRANSACTED);
        assertNotNull(consumer(session).receive(1_000));
        return switch (way) {
            case ROLLBACK -> session::rollback;
            case RECOVER -> session::recover;
            case SESSION_CLOSE -> session::close;
            default -> () -> {};
        };
    }
}
