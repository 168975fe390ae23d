package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.Paused;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The recall of prefetched messages. All times are those of the simulated clock. */
class PrefetchRecallTest {
    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 100"})
    void shouldKeepAllWorkersBusyThatJoinABacklog(int slowOneIn, int groupCount) {
        world.run(() -> {
            Jobs.send(world, 200, groupCount);
            List<String> done = new ArrayList<>();
            long[] workMs = {0};
            long startMs = world.scheduler().nowMs();
            Connection connection = world.connection(world.process(), "");
            for (int i = 0; i < 10; i++) {
                Jobs.open(connection.createSession()).setMessageListener(Jobs.listener((number, job) -> {
                    long jobMs = number % slowOneIn == 0 ? 200 : 10;
                    pass(jobMs);
                    workMs[0] += jobMs;
                    done.add(describe(job));
                }));
            }
            while (done.size() < 200) {
                pass(10);
            }

            long utilization = 100 * workMs[0] / (10 * (world.scheduler().nowMs() - startMs));
            assertTrue(utilization >= 75, "utilization=" + utilization);
            assertEquals(Set.copyOf(Jobs.unflagged(0, 200)), Set.copyOf(done));
        });
    }

    /** The transfer takes so long that a recall follows right behind it. */
    @ParameterizedTest
    @CsvSource({"false, '', 10000000", "true, '', 10000000", "false, &prefetchMessages=0, 300000"})
    void shouldLeaveASlowDeliveryToTheApplicationThatWaitsForIt(boolean isListening, String options, long bytesPerS) {
        world.run(() -> {
            List<Message> received = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                MessageConsumer consumer = Jobs.open(world.session(Session.AUTO_ACKNOWLEDGE, options));
                if (isListening) {
                    consumer.setMessageListener(received::add);
                } else {
                    Coroutine.start(world.process(), "receiver", () -> {
                        while (true) {
                            Optional.ofNullable(consumer.receive(200)).ifPresent(received::add);
                        }
                    });
                }
            }
            world.slowDown(bytesPerS);
            Session sender = world.session(Session.AUTO_ACKNOWLEDGE, "");

            for (int count = 1; count <= 5; count++) {
                sender.createProducer(sender.createQueue(Jobs.NAME))
                        .send(sender.createTextMessage("x".repeat(count * 60_000)));
                pass(20_000);
            }

            assertEquals(5, received.size());
            assertEquals(0, world.recallCount());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeTheMessagesOfAnIdleOrStoppedConsumerEvenForAPoll(boolean isStopped) {
        world.run(() -> {
            Jobs.send(world, 20, 0);
            Connection connection = world.connection(world.process(), "");
            MessageConsumer idle = Jobs.open(connection.createSession());
            idle.receive();
            if (isStopped) {
                connection.stop();
            }
            pass(100);
            MessageConsumer polling = Jobs.open(world, "");

            for (String expected : Jobs.unflagged(1, 10)) {
                assertEquals(expected, describe(polling.receiveNoWait()));
            }
            polling.close();
            connection.start();
            assertEquals(Jobs.unflagged(10, 20), drain(idle));
        });
    }

    @Test
    void shouldTakeTheMessagesBehindAHungListenerForAWorkerThatNeverWaits() {
        world.run(() -> {
            Jobs.send(world, 150, 0);
            Jobs.open(world, "&prefetchMessages=10").setMessageListener(_ -> pass(60_000));
            pass(100);
            List<Integer> done = new ArrayList<>();
            Jobs.open(world, "&prefetchMessages=10").setMessageListener(Jobs.listener((number, _) -> {
                done.add(number);
                pass(100);
            }));
            pass(10_000);

            assertTrue(done.contains(1) && !done.contains(0) && !done.contains(149), "done=" + done);
        });
    }

    @Test
    void shouldServeAnIncompleteBatchAndLeaveAnOpenBranchItsMessage() {
        world.run(() -> {
            Jobs.send(world, 10, 0);
            XASession session = world.xaSession();
            Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            Jobs.open(session).receive();

            assertEquals(Jobs.unflagged(1, 10), drain(Jobs.open(world.session(Session.SESSION_TRANSACTED, ""))));
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().commit(xid, true);
            assertEquals(9, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @Test
    void shouldKeepTheOrderOfEachConsumerOverABriefPause() {
        world.run(() -> {
            Jobs.open(world, "").setMessageListener(Jobs.listener((number, _) -> pass(number < 20 ? 5 : 0)));
            Jobs.open(world, "").setMessageListener(_ -> {});
            Jobs.send(world, 100, 0);
            Jobs.awaitEmpty(world);

            assertEquals(0, world.recallCount());
        });
    }

    @Test
    void shouldRecallNothingFromConsumersThatKeepUp() {
        world.run(() -> {
            for (int i = 0; i < 4; i++) {
                Jobs.open(world, "").setMessageListener(_ -> pass(50));
            }
            for (int i = 0; i < 20; i++) {
                Jobs.send(world, 2, 0);
                pass(60);
            }
            Jobs.awaitEmpty(world);

            assertEquals(0, world.recallCount());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclusive", "group", "sticky", "priority", "selector", "pause"})
    void shouldRecallNothingThatTheWaitingConsumerMayNotTake(String obstacle) {
        world.run(() -> {
            world.set(Jobs.NAME, "exclusive", obstacle.equals("exclusive"));
            world.set(Jobs.NAME, "stickyGroups", obstacle.equals("sticky"));
            Jobs.send(world, 10, Map.of("group", 1, "sticky", 5).getOrDefault(obstacle, 0));
            MessageConsumer holder = Jobs.open(world.session(
                    Session.CLIENT_ACKNOWLEDGE, obstacle.equals("priority") ? "&consumerPriority=1" : ""));
            holder.receive();
            if (obstacle.equals("pause")) {
                world.admin().pauseQueue(Jobs.NAME, Paused.RECEIVERS, "test");
            }
            Session other = world.session(Session.AUTO_ACKNOWLEDGE, "");

            assertNull(other.createConsumer(
                            other.createQueue(Jobs.NAME), obstacle.equals("selector") ? "number > 99" : null)
                    .receive(10_000));
            assertEquals(0, world.recallCount());
            assertEquals(Jobs.unflagged(1, 10), drain(holder));
        });
    }

    @Test
    void shouldRecallForASelectorAndKeepTheOrderOfTheRest() {
        world.run(() -> {
            Jobs.send(world, 10, 0);
            MessageConsumer holder = Jobs.open(world, "");
            holder.receive();
            Session other = world.session(Session.AUTO_ACKNOWLEDGE, "");

            assertEquals(
                    Jobs.unflagged(9, 10), drain(other.createConsumer(other.createQueue(Jobs.NAME), "number = 9")));
            assertEquals(Jobs.unflagged(1, 9), drain(holder));
        });
    }

    @Test
    void shouldKeepOnlyTheGroupWhoseAcknowledgedMessageMayBeInWork() {
        world.run(() -> {
            Jobs.send(world, 6, 2);
            MessageConsumer working = Jobs.open(world, "");
            working.receive();
            MessageConsumer other = Jobs.open(world, "");

            pass(1_000);
            assertEquals(List.of("1#1", "3#1", "5#1"), drain(other));
            assertNull(other.receive(400_000));
            List<String> rest = new ArrayList<>(drain(working));
            rest.addAll(drain(other));
            assertEquals(List.of("2#1", "4#1"), rest);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseAndMarkNothingIfTheReturnIsLostWithTheSocket(boolean isRestarted) {
        world.run(() -> {
            Jobs.send(world, 10, 0);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            Jobs.open(session).receive();
            pass(100);
            List<SimulatedSocket> sockets = world.sockets();
            sockets.forEach(socket -> socket.toBroker().breakOff());
            MessageConsumer other = Jobs.open(world, "");
            assertNull(other.receive(500));
            assertEquals(1, world.recallCount());
            sockets.forEach(socket -> socket.toClient().reset(0));
            if (isRestarted) {
                world.restartBroker();
            }
            pass(10_000);
            session.commit();

            assertEquals(Jobs.unflagged(1, 10), drain(other));
        });
    }

    /** The consumer either answers late, with or without messages to return, or resumes on a new socket. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void shouldDeliverNothingMoreUntilARecallIsAnswered(boolean isDropped, boolean isListening) {
        world.run(() -> {
            List<SimulatedSocket> sockets = new ArrayList<>();
            world.network().onConnected(sockets::add);
            MessageConsumer silent = Jobs.open(world, "");
            SimulatedSocket socket = sockets.getFirst();
            List<String> received = new ArrayList<>();
            if (isListening) {
                silent.setMessageListener(job -> received.add(describe(job)));
            }
            pass(100);
            if (isDropped) {
                socket.toClient().breakOff();
            } else {
                socket.toBroker().stall(VirtualScheduler.ms(2_000));
            }
            Jobs.send(world, 1, 0);
            MessageConsumer other = Jobs.open(world, "");
            assertNull(other.receive(300));

            Jobs.send(world, 1, 10, 0);

            assertEquals(Jobs.unflagged(1, 11), drain(other));
            other.close();
            Jobs.send(world, 11, 1, 0);
            if (isDropped) {
                socket.toClient().reset(0);
            }
            pass(3_000);
            assertEquals(List.of("0#1", "11#1"), isListening ? received : drain(silent));
        });
    }

    @Test
    void shouldStopSweepingWhileNothingChanges() {
        world.run(() -> {
            Jobs.send(world, 10, 0);
            Jobs.open(world, "");
            Jobs.open(world, "");
            pass(10_000);
            long before = world.scheduler().eventCount();
            pass(60_000);

            long events = world.scheduler().eventCount() - before;
            assertTrue(events < 3_000, "events=" + events);
        });
    }

    private record SlowBody() implements Serializable {
        private Object readResolve() {
            pass(500);
            return this;
        }
    }

    @Test
    void shouldNotPassAMessageBackAndForthWhileItsBodyIsDeserialized() {
        world.run(() -> {
            List<SlowBody> bodies = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                JMSContext context = world.context(Session.AUTO_ACKNOWLEDGE);
                JMSConsumer consumer = context.createConsumer(context.createQueue(Jobs.NAME));
                Coroutine.start(world.process(), "worker" + i, () -> bodies.add(consumer.receiveBody(SlowBody.class)));
            }
            JMSContext sending = world.context(Session.AUTO_ACKNOWLEDGE);

            sending.createProducer().send(sending.createQueue(Jobs.NAME), new SlowBody());
            pass(10_000);

            assertEquals(1, bodies.size(), "recalls=" + world.recallCount());
        });
    }

    @Test
    void shouldKeepTheFlagOfARecalledMessageThatStartsAClosedGroupAgain() {
        world.run(() -> {
            JMSContext sending = world.context(Session.AUTO_ACKNOWLEDGE);
            for (int sequence : new int[] {-1, 1}) {
                sending.createProducer()
                        .setProperty("JMSXGroupID", "group")
                        .setProperty("JMSXGroupSeq", sequence)
                        .send(sending.createQueue(Jobs.NAME), "grouped");
            }
            Jobs.send(world, 1, 0);
            MessageConsumer holder = Jobs.open(world.session(Session.CLIENT_ACKNOWLEDGE, ""));
            holder.receive();

            assertEquals("0#1", describe(Jobs.open(world, "").receive()));

            assertTrue(holder.receive().propertyExists("JMS_Epona_FirstInGroup"));
        });
    }
}
