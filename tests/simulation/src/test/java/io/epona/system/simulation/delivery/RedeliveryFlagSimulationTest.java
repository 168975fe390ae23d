package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.GatewayProtocol;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker.Stop;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Consumers work on a backlog, and are lost together with the broker. All that they have seen must come back flagged,
 * and little else.
 */
class RedeliveryFlagSimulationTest {
    private static final int BACKLOG = 1_500;
    private static final int PREFETCH = 10;
    /** The shortest lookahead, doubled once because a consumer has had to wait. */
    private static final int LOOKAHEAD = 256;

    private enum Shape {
        PLAIN,
        PRIORITIES,
        SELECTOR,
        GROUPS,
        DELAYED,
        SUBSCRIPTION,
        STOMP,
        AMQP
    }

    @TestFactory
    Stream<DynamicTest> shouldFlagAllThatWasSeenAndLittleMore() {
        int shapes = Shape.values().length;
        return SeedTests.of(Seeds.soakOr(Seeds.series(3, 4L * shapes)), seed -> {
            // The fourth kind of outage is a failover.
            int outage = Math.floorMod(seed + seed / shapes, 4);
            try (DeliveryFixture world = new DeliveryFixture(seed, outage == 3)) {
                Stop how = outage == 3 ? Stop.KILL : Stop.values()[outage];
                world.run(new Trial(world, Shape.values()[Math.floorMod(seed, shapes)], how)::check);
            }
        });
    }

    @Test
    void shouldNotAnswerAPollAsEmptyWhileTheHorizonWaitsForTheDisk() {
        try (DeliveryFixture world = new DeliveryFixture()) {
            world.run(() -> {
                new Trial(world, Shape.PLAIN, Stop.KILL).fill();
                MessageConsumer consumer = consumer(world.session(Session.CLIENT_ACKNOWLEDGE, "&prefetchMessages=0"));
                world.broker().stallDisk(VirtualScheduler.ms(2_000));
                for (int i = 0; i < LOOKAHEAD; i++) {
                    assertNotNull(consumer.receiveNoWait(), "message " + i);
                }
            });
        }
    }

    @Test
    void shouldDeliverABacklogWithFewFsyncs() {
        try (DeliveryFixture world = new DeliveryFixture()) {
            world.run(() -> {
                new Trial(world, Shape.PLAIN, Stop.KILL).fill();
                MessageConsumer consumer = consumer(world.session(Session.CLIENT_ACKNOWLEDGE, "&prefetchMessages=10"));
                pass(1_000);
                long before = world.broker().fsyncCount();
                assertEquals(BACKLOG, drain(consumer).size());
                long fsyncs = world.broker().fsyncCount() - before;
                assertTrue(fsyncs <= BACKLOG / 64, "fsyncs=" + fsyncs);
            });
        }
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final Shape shape;
        private final Stop how;
        private final Set<Integer> seen = new TreeSet<>();
        private final Set<Integer> omitted = new TreeSet<>();
        private final Set<Integer> needless = new TreeSet<>();

        Trial(DeliveryFixture world, Shape shape, Stop how) {
            this.world = world;
            this.random = world.scheduler().random();
            this.shape = shape;
            this.how = how;
        }

        void check() throws Exception {
            world.set(QUEUE, "ackTimeoutMs", 0);
            loseConsumer(true);
            if (random.nextBoolean()) {
                loseConsumer(false);
            }
            pass(shape == Shape.DELAYED ? 600_000 : 0);

            needless.clear();
            MessageConsumer last = open(world.session(Session.DUPS_OK_ACKNOWLEDGE, ""), null);
            for (Message next = last.receive(20_000); next != null; next = last.receive(20_000)) {
                note(next);
            }

            assertEquals(BACKLOG, seen.size());
            assertEquals(Set.of(), omitted, shape + " " + how + ": redelivered without a flag");
            if (how != Stop.GRACEFUL && shape == Shape.SELECTOR) {
                // After a crash, the messages that a selector has passed over count as possibly delivered.
                needless.removeIf(id -> id % 2 == 1);
            }
            int tolerated =
                    how == Stop.GRACEFUL ? PREFETCH : PREFETCH + LOOKAHEAD * (shape == Shape.PRIORITIES ? 2 : 1);
            assertTrue(
                    needless.size() <= tolerated, shape + " " + how + ": flagged but never seen: " + needless.size());
            assertTrue(
                    shape != Shape.DELAYED || needless.stream().allMatch(id -> id % 2 == 0), "flagged while delayed");
        }

        /** The first consumer is there before the backlog, and the second finds it. */
        private void loseConsumer(boolean isFirst) throws Exception {
            SimulatedProcess process = new SimulatedProcess(world.scheduler());
            Coroutine.Body step = shape == Shape.STOMP || shape == Shape.AMQP ? gatewayWorker() : worker(process);
            if (isFirst) {
                fill();
            }
            for (int i = random.nextInt(150); i >= 0; i--) {
                step.run();
            }
            // The consumer runs into the horizon, whose next record never reaches the disk.
            if (how != Stop.GRACEFUL) {
                world.broker().stallDisk(VirtualScheduler.ms(1_100));
            }
            Coroutine.start(process, "worker", () -> {
                for (int i = 0; i < 200; i++) {
                    step.run();
                }
            });
            pass(random.nextInt(1_000));
            world.network().kill(process, true);
            for (int restarts = 1 + random.nextInt(3); restarts > 0; restarts--) {
                world.broker().stop(how);
                pass(1_200);
                world.broker().start();
                pass(random.nextBoolean() ? 100 : 10_000);
            }
        }

        private Coroutine.Body worker(SimulatedProcess process) throws JMSException {
            int mode = random.nextBoolean() ? Session.DUPS_OK_ACKNOWLEDGE : Session.CLIENT_ACKNOWLEDGE;
            Session session =
                    world.connection(process, "&prefetchMessages=" + PREFETCH).createSession(mode);
            MessageConsumer consumer = open(session, shape == Shape.SELECTOR ? "even" : null);
            // One that never acknowledges holds ever more, and so has a longer lookahead.
            int[] left = {mode == Session.CLIENT_ACKNOWLEDGE ? LOOKAHEAD / 2 - PREFETCH : BACKLOG};
            return () -> {
                if (left[0]-- > 0) {
                    note(consumer.receive());
                }
            };
        }

        private Coroutine.Body gatewayWorker() throws IOException {
            DeliveryFixture.GatewayClient worker = world.connect(GatewayProtocol.valueOf(shape.name()));
            Queue<ProtocolClient.Delivery> deliveries = worker.wire().newDeliveryQueue();
            worker.client().subscribe("/queue/" + QUEUE, null, ProtocolClient.AckMode.INDIVIDUAL, PREFETCH);
            return () -> {
                worker.wire().await(() -> !deliveries.isEmpty());
                ProtocolClient.Delivery next = deliveries.remove();
                note(Integer.parseInt(next.properties().get("n").toString()), next.isRedelivered());
                worker.client().settle(next, next, true, null);
                worker.client().replenish();
            };
        }

        private MessageConsumer open(Session session, String selector) throws JMSException {
            return shape == Shape.SUBSCRIPTION
                    ? session.createSharedDurableConsumer(session.createTopic("prices"), "all")
                    : session.createConsumer(session.createQueue(QUEUE), selector);
        }

        void fill() throws JMSException {
            try (Session session = world.session(Session.SESSION_TRANSACTED, "")) {
                MessageProducer producer = session.createProducer(
                        shape == Shape.SUBSCRIPTION ? session.createTopic("prices") : session.createQueue(QUEUE));
                for (int id = 0; id < BACKLOG; id++) {
                    Message message = session.createBytesMessage();
                    message.setIntProperty("n", id);
                    message.setBooleanProperty("even", id % 2 == 0);
                    if (shape == Shape.GROUPS) {
                        message.setStringProperty("JMSXGroupID", "g" + id % 7);
                    }
                    producer.setPriority(shape == Shape.PRIORITIES && id % 5 == 0 ? 9 : 4);
                    producer.setDeliveryDelay(shape == Shape.DELAYED && id % 2 == 1 ? 600_000 : 0);
                    producer.send(message);
                    if (random.nextInt(500) == 0) {
                        session.commit();
                    }
                }
                session.commit();
            }
        }

        private void note(Message message) throws JMSException {
            note(message.getIntProperty("n"), message.getJMSRedelivered());
        }

        private void note(int id, boolean isFlagged) {
            boolean isNew = seen.add(id);
            if (isNew && isFlagged) {
                needless.add(id);
            } else if (!isNew && !isFlagged) {
                omitted.add(id);
            }
        }
    }
}
