package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.LATEST_MS;
import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.TIMEOUT_MS;
import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the failure of an application uses up a delivery, and only once. */
class RedeliveryCountTest {
    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    enum Forwarder {
        TRANSACTED,
        OTHER_SESSION,
        XA,
        XA_AND_OTHER_SESSION
    }

    private static Xid xid(int number) {
        return BranchXid.of(1, Integer.toString(number).getBytes(StandardCharsets.UTF_8), new byte[] {1});
    }

    private void fillTarget() throws JMSException {
        world.set(Jobs.NAME, "maxDeliveries", 2);
        world.admin().setQueueProperties("out", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
    }

    private void forward(Forwarder kind, Runnable onAttempt) throws JMSException {
        Session session =
                world.session(kind == Forwarder.TRANSACTED ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE, "");
        MessageProducer out = session.createProducer(session.createQueue("out"));
        switch (kind) {
            case TRANSACTED ->
                Jobs.open(session).setMessageListener(Jobs.listener((_, job) -> {
                    onAttempt.run();
                    out.send(job);
                    session.commit();
                }));
            case OTHER_SESSION ->
                Jobs.open(world, "").setMessageListener(Jobs.listener((_, job) -> {
                    onAttempt.run();
                    out.send(job);
                }));
            default -> {
                XASession xa = world.xaSession();
                MessageProducer target = kind == Forwarder.XA ? xa.createProducer(out.getDestination()) : out;
                Coroutine.start(world.process(), "forwarder", () -> forwardInBranches(xa, target, onAttempt));
            }
        }
    }

    private static void forwardInBranches(XASession session, MessageProducer out, Runnable onAttempt)
            throws JMSException, XAException {
        XAResource xa = session.getXAResource();
        MessageConsumer in = Jobs.open(session);
        for (int i = 0; i < 1_000; i++) {
            xa.start(xid(i), XAResource.TMNOFLAGS);
            try {
                out.send(in.receive());
                xa.end(xid(i), XAResource.TMSUCCESS);
                xa.commit(xid(i), true);
            } catch (JMSException _) {
                xa.end(xid(i), i % 2 == 0 ? XAResource.TMFAIL : XAResource.TMSUCCESS);
                xa.rollback(xid(i));
            } catch (XAException e) {
                assertTrue(e.errorCode >= XAException.XA_RBBASE, e.toString());
                xa.rollback(xid(i));
            }
            onAttempt.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldBackOffAndKeepTheOrderWhileTheTargetIsFull(Forwarder kind) {
        world.run(() -> {
            fillTarget();
            Jobs.send(world, 4, 0);
            AtomicInteger attempts = new AtomicInteger();
            forward(kind, attempts::incrementAndGet);
            pass(12_000);
            world.set("out", "maxMessages", 0);
            Jobs.awaitEmpty(world);

            assertEquals(List.of(0, 1, 2, 3), Jobs.takeAll(world, "out"));
            assertTrue(attempts.get() > 8 && attempts.get() < 20, "attempts=" + attempts);
        });
    }

    @Extended
    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterAMessageThatAlwaysExceedsALimitOfRoutes(Forwarder kind) {
        world.run(() -> {
            world.set(Jobs.NAME, "maxDeliveries", 2);
            for (int from = 0; from <= 1_000; from += 200) {
                List<String> targets = IntStream.range(from, from + 200)
                        .mapToObj(i -> "queue://q" + i)
                        .toList();
                world.set("out", "route.from" + from, "copy " + String.join(", ", targets));
            }
            JMSException e = assertThrows(JMSException.class, () -> world.fill("out", 1));
            assertEquals("EPONA-2004", e.getErrorCode());

            Jobs.send(world, 1, 0);
            AtomicInteger attempts = new AtomicInteger();
            forward(kind, attempts::incrementAndGet);
            pass(5_000);

            assertEquals(2, attempts.get());
            assertEquals(1, world.admin().queue(Jobs.DEAD).messages());
        });
    }

    @Extended
    @ParameterizedTest
    @EnumSource
    void shouldNotCountWhileTheDiskIsFull(Forwarder kind) {
        world.run(() -> {
            world.set(Jobs.NAME, "maxDeliveries", 2);
            world.set("out", "maxMessages", 0);
            Jobs.send(world, 4, 0);
            world.broker().setDiskFull(true);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageProducer filler = session.createProducer(session.createQueue("filler"));
            for (int length : List.of(10_000, 1)) {
                assertThrows(ResourceAllocationException.class, () -> {
                    for (int i = 0; i < 1_000; i++) {
                        filler.send(session.createTextMessage("x".repeat(length)));
                    }
                });
                pass(5_000);
            }
            AtomicInteger attempts = new AtomicInteger();
            forward(kind, attempts::incrementAndGet);
            pass(12_000);
            assertEquals(0, world.admin().queue("out").messages());

            world.broker().setDiskFull(false);
            Jobs.awaitEmpty(world);
            assertEquals(List.of(0, 1, 2, 3), Jobs.takeAll(world, "out"));
            assertTrue(attempts.get() > 8 && attempts.get() < 20, "attempts=" + attempts);
        });
    }

    @Test
    void shouldLetOthersPassAMessageThatStaysBlockedAndStillDeadLetterAFailure() {
        world.run(() -> {
            fillTarget();
            Jobs.send(world, 5, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            Jobs.open(session).setMessageListener(Jobs.listener((number, job) -> {
                session.createProducer(session.createQueue(number < 3 ? "out" : "healthy"))
                        .send(job);
                if (number == 3) {
                    session.rollback();
                } else {
                    session.commit();
                }
            }));
            pass(30_000);

            assertEquals(List.of(4), Jobs.takeAll(world, "healthy"));
            assertEquals(List.of(3), Jobs.takeAll(world, Jobs.DEAD));
            assertEquals(2, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, true"})
    void shouldLeaveAFlaggedMessageAllItsAttempts(boolean isMoved, boolean isRestarted) {
        world.run(() -> {
            fillTarget();
            world.fill("out", 1);
            Jobs.send(world, 1, 0);
            try (Session session = world.session(Session.SESSION_TRANSACTED, "")) {
                Jobs.open(session).receive();
                assertThrows(JMSException.class, () -> world.fill("out", 1));
                session.rollback();
            }
            pass(1_500);
            if (isMoved) {
                world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
                for (int shard : List.of(1, 0)) {
                    world.admin().shards().move("queue://" + Jobs.NAME, List.of(shard), false, MoveOptions.DEFAULT);
                }
            }
            if (isRestarted) {
                world.restartBroker();
            }

            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = Jobs.open(session);
            for (String expected : List.of("0#2", "0#3")) {
                assertEquals(expected, describe(consumer.receive(10_000)));
                session.rollback();
            }

            assertEquals(List.of(0), Jobs.takeAll(world, Jobs.DEAD));
        });
    }

    @Test
    void shouldStopTheTimeoutOnlyWhileTheThreadWaitsOnAnotherConnection() {
        world.run(() -> {
            world.fill("out", 1);
            world.fill(QUEUE, 1);
            DeliveryFixture.consumer(world.session(Session.CLIENT_ACKNOWLEDGE, ""))
                    .receive();
            world.pauseProducers("out", 2 * TIMEOUT_MS);
            world.fill("out", 1);
            pass(TIMEOUT_MS - 100);
            assertEquals(0, world.timeouts());

            pass(LATEST_MS - TIMEOUT_MS);
            assertEquals(1, world.timeouts());
        });
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void shouldStopTheTimeoutOfABranchOnlyWhileItsThreadWaits(boolean isSuspended, boolean isResumed) {
        world.run(() -> {
            world.fill("out", 1);
            world.fill(QUEUE, 1);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            xa.start(xid(0), XAResource.TMNOFLAGS);
            try (MessageConsumer consumer = DeliveryFixture.consumer(session)) {
                consumer.receive();
            }
            xa.end(xid(0), isSuspended ? XAResource.TMSUSPEND : XAResource.TMSUCCESS);
            if (isResumed) {
                xa.start(xid(0), XAResource.TMRESUME);
            }
            pass(TIMEOUT_MS - 100);
            world.pauseProducers("out", 2 * TIMEOUT_MS);
            world.fill("out", 1);
            assertEquals(0, world.timeouts());

            pass(LATEST_MS - TIMEOUT_MS);
            assertEquals(1, world.timeouts());
        });
    }

    @Test
    void shouldCountARollbackThatBeginsDuringAnOutage() {
        world.run(() -> {
            Jobs.send(world, 1, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = Jobs.open(session);
            for (int count = 1; count <= 3; count++) {
                assertEquals("0#" + count, describe(consumer.receive()));
                pass(1_500);
                world.restartBroker();
                session.rollback();
            }
        });
    }

    /** The broker executes the next request, and the client repeats it on a new socket. */
    private void loseResponse(boolean isRestarted) {
        List<SimulatedSocket> sockets = world.sockets();
        sockets.forEach(socket -> socket.toClient().breakOff());
        Coroutine.start(world.process(), "fault", () -> {
            pass(1_500);
            if (isRestarted) {
                world.restartBroker();
            }
            sockets.forEach(socket -> socket.toClient().reset(0));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountARepeatedRollbackOnce(boolean isRestarted) {
        world.run(() -> {
            Jobs.send(world, 1, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = Jobs.open(session);
            for (int count = 1; count <= 4; count++) {
                assertEquals("0#" + count, describe(consumer.receive()));
                loseResponse(isRestarted);
                session.rollback();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldCountARepeatedRollbackOfABranchOnce(boolean isFailed, boolean isRestarted) {
        world.run(() -> {
            Jobs.send(world, 1, 0);
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            MessageConsumer consumer = Jobs.open(session);
            for (int count = 1; count <= 4; count++) {
                xa.start(xid(count), XAResource.TMNOFLAGS);
                assertEquals("0#" + count, describe(consumer.receive()));
                if (isFailed) {
                    loseResponse(isRestarted);
                    xa.end(xid(count), XAResource.TMFAIL);
                } else {
                    xa.end(xid(count), XAResource.TMSUCCESS);
                    loseResponse(isRestarted);
                }
                xa.rollback(xid(count));
            }
        });
    }

    @Test
    void shouldNotCountWhileAnotherBrokerIsUnreachable() {
        world.run(() -> {
            world.set(Jobs.NAME, "maxDeliveries", 2);
            Connection target = world.connectTo(world.secondAddress() + "?resumeTimeoutMs=1000");
            Jobs.open(world, "").setMessageListener(Jobs.listener((_, job) -> {
                try (Session session = target.createSession()) {
                    session.createProducer(session.createQueue("out")).send(job);
                }
            }));
            world.stopSecondBroker();

            Jobs.send(world, 3, 0);
            pass(60_000);

            assertEquals(3, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @Test
    void shouldForgetTheBackpressureOfAThreadThatRollsBackWhatAnotherReceives() {
        world.run(() -> {
            fillTarget();
            world.fill("out", 1);
            assertThrows(JMSException.class, () -> world.fill("out", 1));
            Jobs.send(world, 1, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = Jobs.open(session);

            for (int i = 0; i < 2; i++) {
                Coroutine.start(world.process(), "receiver", consumer::receive);
                pass(1_000);
                session.rollback();
            }

            assertEquals(0, world.admin().queue(Jobs.NAME).messages());
        });
    }
}
