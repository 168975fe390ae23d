package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.MoveOptions;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With automatic acknowledgement, a group stays with the consumer that has received its message until that asks for the
 * next one, or closes.
 */
class KeptGroupSimulationTest {
    private static final int SEED_COUNT = 8;

    private enum Disruption {
        NONE,
        RECONNECT,
        RESTART,
        MOVE
    }

    private DeliveryFixture world;

    @AfterEach
    void stop() {
        if (world != null) {
            world.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> shouldNeverRunAGroupOnTwoWorkersAtOnce() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, SEED_COUNT)), seed -> new Trial(seed).check());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepOnlyTheLastGroupWithAnIdleConsumer(Disruption disruption) {
        run(() -> {
            Jobs.send(world, 2, 2);
            MessageConsumer idle = Jobs.open(world.session(Session.DUPS_OK_ACKNOWLEDGE, ""));
            idle.receive();
            idle.receive();
            MessageConsumer other = Jobs.open(world, "");
            pass(2_000);
            Jobs.send(world, 2, 2, 2);
            disrupt(world, disruption);
            Jobs.send(world, 4, 2, 2);
            pass(10_000);

            assertEquals(List.of(2, 4), numbers(drain(other)));
            List<String> rest = new ArrayList<>(drain(idle));
            rest.addAll(drain(other));
            assertEquals(List.of(3, 5), numbers(rest));
        });
    }

    /** As a cached {@code JmsTemplate} does, which has a consumer for each selector. */
    @Test
    void shouldLetASessionReceiveAGroupThroughSeveralOpenConsumers() {
        run(() -> {
            Jobs.send(world, 3, 1);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");

            for (int number = 0; number < 3; number++) {
                MessageConsumer consumer = session.createConsumer(session.createQueue(Jobs.NAME), "number = " + number);
                assertEquals(number + "#1", describe(consumer.receive(1_000)));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"receive", "receive through another consumer", "listen", "close"})
    void shouldPassTheGroupOnOnceItsConsumerHasFinished(String sign) {
        run(() -> {
            Jobs.send(world, 1, 1);
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer first = session.createConsumer(session.createQueue(Jobs.NAME), "number = 0");
            first.receive();
            Jobs.send(world, 1, 1, 1);
            MessageConsumer other = Jobs.open(world, "");
            assertNull(session.createConsumer(session.createQueue("replies")).receiveNoWait());
            assertNull(other.receive(1_000));

            switch (sign) {
                case "receive through another consumer" ->
                    assertNull(session.createConsumer(session.createQueue(Jobs.NAME), "number < 0")
                            .receiveNoWait());
                case "receive" -> assertNull(first.receiveNoWait());
                case "listen" -> first.setMessageListener(_ -> {});
                default -> first.close();
            }

            assertEquals("1#1", describe(other.receive(1_000)));
        });
    }

    @Test
    void shouldPassTheGroupOfACrashedConsumerOnWithoutItsMessage() {
        run(() -> {
            Jobs.send(world, 1, 1);
            SimulatedProcess crashing = new SimulatedProcess(world.scheduler());
            Coroutine.start(
                    crashing,
                    "worker",
                    () -> Jobs.open(world.connection(crashing, "").createSession())
                            .receive());
            pass(1_000);
            MessageConsumer other = Jobs.open(world, "");
            crashing.pause(TimeUnit.HOURS.toNanos(1));
            world.cutOff(crashing, 1);
            pass(100);
            Jobs.send(world, 1, 1, 1);

            assertEquals(List.of(1), numbers(List.of(describe(other.receive(20_000)))));
        });
    }

    @Test
    void shouldLetANewConsumerWaitForALostOneThatOnlyKeepsAGroup() {
        run(() -> {
            Jobs.send(world, 1, 1);
            SimulatedProcess crashing = new SimulatedProcess(world.scheduler());
            Coroutine.start(
                    crashing,
                    "worker",
                    () -> Jobs.open(world.connection(crashing, "").createSession())
                            .receive());
            pass(1_000);
            crashing.pause(TimeUnit.HOURS.toNanos(1));
            world.cutOff(crashing, 1);
            pass(100);
            Jobs.send(world, 1, 1, 1);

            assertEquals(List.of(1), numbers(drain(Jobs.open(world, ""))));
        });
    }

    @Test
    void shouldTakeTheGroupFromAHungConsumerAtTheAcknowledgementTimeout() {
        run(() -> {
            world.set(Jobs.NAME, "ackTimeoutMs", DeliveryFixture.TIMEOUT_MS);
            Jobs.send(world, 2, 1);
            Jobs.open(world, "").receive();
            MessageConsumer other = Jobs.open(world, "");

            assertNull(other.receive(DeliveryFixture.TIMEOUT_MS / 2));
            assertEquals("1#1", describe(other.receive(DeliveryFixture.LATEST_MS)));
        });
    }

    @Test
    void shouldLeaveAnExclusiveQueueWithItsWorkingConsumerIfTheSpareResumesFirst() {
        run(() -> {
            world.set(Jobs.NAME, "exclusive", true);
            Connection connection = world.connection(world.process(), "");
            Session resumedFirst = connection.createSession();
            MessageConsumer active = Jobs.open(connection.createSession());
            MessageConsumer spare = Jobs.open(resumedFirst);
            Jobs.send(world, 1, 0);
            active.receive();
            pass(2_000);

            disrupt(world, Disruption.RESTART);
            Jobs.send(world, 1, 1, 0);

            assertNull(spare.receive(1_000));
            assertEquals(List.of("1#1"), drain(active));
        });
    }

    private void run(Coroutine.Body script) {
        world = new DeliveryFixture();
        world.run(script);
    }

    private static List<Integer> numbers(List<String> descriptions) {
        return descriptions.stream()
                .map(text -> Integer.valueOf(text.split("#")[0]))
                .toList();
    }

    private static void disrupt(DeliveryFixture world, Disruption disruption) throws JMSException {
        if (disruption == Disruption.RECONNECT) {
            world.cutOff(world.process(), 300);
        } else if (disruption == Disruption.RESTART) {
            world.restartBroker();
        } else if (disruption == Disruption.MOVE) {
            world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
            world.admin().shards().move("queue://" + Jobs.NAME, List.of(1), false, MoveOptions.DEFAULT);
        }
        pass(1_000);
    }

    /** Workers join, close their consumers and stall, while jobs arrive and the broker is disrupted. */
    private static final class Trial {
        private static final int JOB_COUNT = 300;
        private static final int BATCH_COUNT = 30;

        private final Random random;
        private final DeliveryFixture world;
        private final int groupCount;
        private final BitSet busyGroups = new BitSet();
        private final int[] doneByGroup;
        private int doneCount;

        Trial(long seed) {
            random = new Random(seed);
            groupCount = 1 + random.nextInt(8);
            doneByGroup = new int[groupCount];
            world = new DeliveryFixture(seed, random.nextInt(3) == 0);
        }

        void check() {
            try (world) {
                world.run(this::produce);
            }
        }

        private void produce() throws JMSException {
            int movingAt = random.nextInt(2 * JOB_COUNT / BATCH_COUNT) * BATCH_COUNT;
            for (int first = 0; first < JOB_COUNT; first += BATCH_COUNT) {
                Jobs.send(world, first, BATCH_COUNT, groupCount);
                if (first == 0 || random.nextInt(3) == 0) {
                    Coroutine.start(world.process(), "worker" + first, this::work);
                }
                pass(100 + random.nextInt(2_000));
                disrupt(world, first == movingAt ? Disruption.MOVE : Disruption.values()[random.nextInt(3)]);
            }
            Coroutine.await(() -> doneCount == JOB_COUNT);
        }

        private void work() throws JMSException {
            String prefetch = List.of("", "", "&prefetchMessages=0", "&prefetchMessages=1", "&prefetchMessages=4")
                    .get(random.nextInt(5));
            JMSContext context = world.factoryOf(world.factory().getUrl() + prefetch)
                    .createContext(random.nextBoolean() ? Session.AUTO_ACKNOWLEDGE : Session.DUPS_OK_ACKNOWLEDGE);
            while (doneCount < JOB_COUNT) {
                try (JMSConsumer consumer = context.createConsumer(context.createQueue(Jobs.NAME))) {
                    for (int left = 1 + random.nextInt(100); left > 0; left--) {
                        process(receive(consumer));
                    }
                }
            }
        }

        private String receive(JMSConsumer consumer) throws JMSException {
            if (random.nextInt(3) == 0) {
                return consumer.receiveBody(String.class, 1_000);
            }
            Message job = random.nextInt(4) == 0 ? consumer.receiveNoWait() : consumer.receive(1_000);
            return job == null ? null : job.getBody(String.class);
        }

        private void process(String job) {
            if (job == null) {
                return;
            }
            int number = Integer.parseInt(job);
            int group = number % groupCount;
            assertFalse(busyGroups.get(group), "group is in work elsewhere: number=" + number);
            assertTrue(number / groupCount == doneByGroup[group], "out of order: number=" + number);
            busyGroups.set(group);
            pass(random.nextInt(10) == 0 ? random.nextInt(3_000) : random.nextInt(30));
            busyGroups.clear(group);
            doneByGroup[group]++;
            doneCount++;
        }
    }
}
