package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessagesHandled;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.GroupHash;
import io.epona.protocol.shard.ShardRule;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters return to a queue that has left the shard where they arose. */
class CrossShardRetrySimulationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int COUNT = 24;

    /** Dead-letters messages of several groups, priorities and sizes on shard 0, and then moves their queue. */
    static void failAndMove(SimulatedShards shards, EponaAdmin admin, Integer... to) throws JMSException {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "DLQ.orders"));
        Connection connection = shards.connect();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(ORDERS);
        for (int i = 0; i < COUNT; i++) {
            Message message = session.createTextMessage(bodyOf(i));
            message.setIntProperty("index", i);
            message.setIntProperty("JMS_Epona_DuplicateId", i);
            message.setStringProperty("JMSXGroupID", "g" + i % 8);
            session.createProducer(ORDERS).send(message, DeliveryMode.PERSISTENT, i % 2, 0);
            session.commit();
            assertNotNull(consumer.receive(10_000));
            session.rollback();
        }
        connection.close();
        admin.shards().move("queue://orders", List.of(to), false, MoveOptions.DEFAULT);
        assertEquals(COUNT, admin.queue("DLQ.orders").messages());
    }

    private static String bodyOf(int index) {
        return "x".repeat(index == 9 ? 300_000 : index);
    }

    static long retry(EponaAdmin admin, String selector, long limit) throws JMSException {
        return admin.move("DLQ.orders", "orders", selector, limit, _ -> {}).count();
    }

    static void assertRetriedOnceInOrder(SimulatedShards shards) throws JMSException {
        MessageConsumer consumer = shards.connect().createSession().createConsumer(ORDERS);
        List<Integer> received = new ArrayList<>();
        for (Message next = consumer.receive(5_000); next != null; next = consumer.receive(5_000)) {
            received.add(next.getIntProperty("index"));
            assertEquals(bodyOf(next.getIntProperty("index")), next.getBody(String.class));
            assertEquals(ORDERS, next.getJMSDestination());
        }
        Collector<Integer, ?, Map<Integer, List<Integer>>> byGroup = Collectors.groupingBy(index -> index % 8);
        assertEquals(
                IntStream.range(0, COUNT).boxed().collect(byGroup),
                received.stream().collect(byGroup));
    }

    @Test
    void shouldMoveTheSelectedMessagesToTheShardsOfTheirGroups() {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                failAndMove(shards, admin, 0, 1, 2);

                assertEquals(8, retry(admin, "index < 8", EponaAdmin.NO_LIMIT));
                assertEquals(11, retry(admin, "", 11));
                assertEquals(COUNT - 19, retry(admin, "", EponaAdmin.NO_LIMIT));

                ShardRule rule = ShardRule.onFirstShard("queue://orders").moveTo(0b111, false);
                long[] expected = new long[3];
                for (int i = 0; i < COUNT; i++) {
                    expected[rule.targetOf(ShardRule.slotOfGroup(GroupHash.of("g" + i % 8)))]++;
                }
                List<ShardStatus.Shard> found = admin.shards().status().shards();
                assertArrayEquals(
                        expected,
                        found.stream().mapToLong(ShardStatus.Shard::messages).toArray());
                assertRetriedOnceInOrder(shards);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dropOldest", "deadLetter"})
    void shouldStopWhereTheOtherShardWouldEvict(String atLimit) {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                failAndMove(shards, admin, 1);
                admin.setQueueProperties("orders", false, Map.of("maxMessages", "5", "atLimit", atLimit));

                JMSException stop = assertThrows(JMSException.class, () -> retry(admin, "", EponaAdmin.NO_LIMIT));

                assertEquals(
                        "EPONA-2004 target would evict messages at its limit: target=queue://orders maxMessages=5"
                                + " atLimit=" + atLimit + " shard=1 moved=5 remaining=" + (COUNT - 5),
                        stop.getMessage());
                admin.setQueueProperties("orders", false, Map.of("maxMessages", "" + COUNT));
                assertEquals(COUNT - 5, retry(admin, "", EponaAdmin.NO_LIMIT));
                assertRetriedOnceInOrder(shards);
            });
        }
    }

    @Test
    void shouldCountAndLimitMessagesThatAreReadFromTheDisk() {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
                admin.shards().move("queue://orders", List.of(1), false, MoveOptions.DEFAULT);
                Session session = shards.connect().createSession();
                for (int i = 0; i < 200; i++) {
                    session.createProducer(new EponaQueue("parked")).send(session.createTextMessage("x".repeat(4_000)));
                }

                long count = admin.move("parked", "orders", "", 50, _ -> {}).count();

                assertEquals(50, admin.queue("orders").messages());
                assertEquals(50, count);
            });
        }
    }

    /** The large message ends a step in the middle of the queue, on whichever shard its group is. */
    @Extended
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldKeepEachGroupInOrderIfTheQueueMovesDuringTheRetry(int to) {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                failAndMove(shards, admin, 1, 2);
                AtomicBoolean hasMoved = new AtomicBoolean();
                Executable move = () -> admin.shards().move("queue://orders", List.of(to), false, MoveOptions.DEFAULT);

                admin.move("DLQ.orders", "orders", "", EponaAdmin.NO_LIMIT, _ -> {
                    long arrived = assertDoesNotThrow(() -> shards.adminOf(to).queue("orders"))
                            .messages();
                    if (arrived > 0 && !hasMoved.getAndSet(true)) {
                        assertDoesNotThrow(move);
                    }
                });

                assertTrue(hasMoved.get());
                assertRetriedOnceInOrder(shards);
            });
        }
    }

    @Full
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldMoveEachMessageOnceWheneverAShardLosesPower(int shard) {
        for (int operation = 1; operation <= 10; operation++) {
            int count = operation;
            try (SimulatedShards shards = new SimulatedShards(false)) {
                SimulatedBroker broker = shards.broker(shard);
                shards.run(admin -> failAndMove(shards, admin, 1));
                Coroutine restart = shards.start(_ -> {
                    Coroutine.await(() -> !broker.isRunning());
                    broker.start();
                });
                shards.run(admin -> {
                    broker.crashAtDiskOperation(count, () -> broker.stop(SimulatedBroker.Stop.POWER_LOSS));
                    retry(admin, "", EponaAdmin.NO_LIMIT);

                    assertRetriedOnceInOrder(shards);
                    assertEquals(0, admin.queue("DLQ.orders").messages());
                    assertTrue(restart.isOver(), "shard has not crashed");
                });
            }
        }
    }

    @Extended
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void shouldKeepTheLimitWheneverTheSourceLosesPower(int operation) {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            SimulatedBroker broker = shards.broker(0);
            shards.run(admin -> failAndMove(shards, admin, 1));
            shards.start(_ -> {
                Coroutine.await(() -> !broker.isRunning());
                broker.start();
            });
            shards.run(admin -> {
                broker.crashAtDiskOperation(operation, () -> broker.stop(SimulatedBroker.Stop.POWER_LOSS));
                try {
                    assertEquals(3, retry(admin, "", 3));
                } catch (JMSException e) {
                    assertEquals("EPONA-4003", e.getErrorCode());
                }

                long moved = admin.queue("orders").messages();
                assertTrue(moved <= 3, "moved=" + moved);
                assertEquals(COUNT - moved, admin.queue("DLQ.orders").messages());
                retry(admin, "", EponaAdmin.NO_LIMIT);
                assertRetriedOnceInOrder(shards);
            });
        }
    }

    @Extended
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFinishTheTransferOfACommandThatHasDied(boolean hasSupervisors) {
        try (SimulatedShards shards = new SimulatedShards(hasSupervisors)) {
            shards.run(admin -> {
                failAndMove(shards, admin, 1);
                LongConsumer dying = _ -> {
                    throw new CancellationException();
                };
                assertThrows(CancellationException.class, () -> admin.move("DLQ.orders", "orders", "", 2, dying));
                Coroutine.delay(VirtualScheduler.ms(3_000));

                assertEquals(hasSupervisors ? 2 : 0, admin.queue("orders").messages());
                assertEquals(COUNT - 2, retry(admin, "", EponaAdmin.NO_LIMIT));
                assertRetriedOnceInOrder(shards);
            });
        }
    }

    @Extended
    @Test
    void shouldKeepTheMessagesThatAFullShardRefuses() {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                failAndMove(shards, admin, 1);
                shards.broker(1).setDiskSize(2 * 1024 * 1024);
                Session session = shards.connect().createSession();
                assertThrows(JMSException.class, () -> {
                    while (true) {
                        session.createProducer(ORDERS).send(session.createTextMessage("x".repeat(8_000)));
                    }
                });

                JMSException refusal = assertThrows(JMSException.class, () -> retry(admin, "", EponaAdmin.NO_LIMIT));

                assertTrue(refusal.getMessage().contains("disk is full"), refusal.getMessage());
                MessagesHandled moved = admin.purge("orders", "index >= 0", COUNT, _ -> {});
                MessagesHandled left = admin.purge("DLQ.orders", "", COUNT, _ -> {});
                assertEquals(new MessagesHandled(COUNT - moved.count(), 0), left);
            });
        }
    }
}
