package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * A worker with several threads forwards jobs to a target that is full at times, and loses its sockets. Some jobs
 * always crash it, and some always throw. Exactly those must be dead-lettered.
 */
class PoisonMessageSimulationTest {
    private static final int JOB_COUNT = 30;

    private enum Style {
        AUTO(Session.AUTO_ACKNOWLEDGE),
        DUPS_OK(Session.DUPS_OK_ACKNOWLEDGE),
        TRANSACTED(Session.SESSION_TRANSACTED),
        /** Processes each job as it arrives, and commits several together. */
        BATCH(Session.SESSION_TRANSACTED),
        /** Collects several jobs before it processes any. */
        COLLECTED_BATCH(Session.SESSION_TRANSACTED);

        private final int mode;

        Style(int mode) {
            this.mode = mode;
        }

        boolean isBatch() {
            return this == BATCH || this == COLLECTED_BATCH;
        }
    }

    @TestFactory
    Stream<DynamicTest> shouldDeadLetterThePoisonMessagesAndNoOthers() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(Style.values().length, 60)), PoisonMessageSimulationTest::run);
    }

    /** With this seed, the worker crashes twice while another thread commits a healthy job on several shards. */
    @Test
    void shouldNotCountACommitThatACrashInterrupts() {
        run(Seeds.fixed(599_417_752_322L));
    }

    private static void run(long seed) {
        try (DeliveryFixture world = new DeliveryFixture(seed)) {
            world.run(new Trial(world, Style.values()[Math.floorMod(seed, Style.values().length)])::check);
        }
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final Style style;
        private final int threadCount;
        private final Set<Integer> crashing = new TreeSet<>();
        private final Set<Integer> poison = new TreeSet<>();
        private SimulatedProcess worker;

        Trial(DeliveryFixture world, Style style) {
            this.world = world;
            this.random = world.scheduler().random();
            this.style = style;
            threadCount = 1 + random.nextInt(3);
            random.ints(2, 0, JOB_COUNT).forEach(crashing::add);
            poison.addAll(crashing);
            // The rollback of a batch is a failure of all its messages.
            random.ints(style.isBatch() ? 0 : 2, 0, JOB_COUNT).forEach(poison::add);
        }

        void check() throws JMSException {
            world.set(Jobs.NAME, "maxDeliveries", 4);
            world.set("out", "atLimit", "refuse");
            boolean isSharded = random.nextInt(3) > 0;
            if (isSharded) {
                Jobs.spreadOverShards(world);
            }
            Jobs.send(world, JOB_COUNT, random.nextBoolean() ? 0 : 7);
            while (world.admin().queue(Jobs.NAME).messages() > 0) {
                world.set("out", "maxMessages", random.nextInt(4) == 0 ? 1 : 0);
                if (worker == null || !worker.isAlive()) {
                    // The broker first waits for the lost worker to resume.
                    pass(7_000);
                    worker = new SimulatedProcess(world.scheduler());
                    Coroutine.start(worker, "main", this::startThreads);
                } else if (random.nextInt(4) == 0) {
                    world.network()
                            .socketsOf(worker)
                            .forEach(socket -> socket.toClient().reset(0));
                }
                pass(100 + random.nextInt(1_000));
            }

            String trial =
                    "style=" + style + " threads=" + threadCount + " crashing=" + crashing + " sharded=" + isSharded;
            assertEquals(
                    List.copyOf(poison),
                    Jobs.takeAll(world, Jobs.DEAD).stream().sorted().toList(),
                    trial);
            List<Integer> forwarded = Jobs.takeAll(world, "out");
            assertEquals(
                    JOB_COUNT - poison.size(),
                    style.mode == Session.SESSION_TRANSACTED
                            ? forwarded.size()
                            : Set.copyOf(forwarded).size(),
                    trial);
        }

        private void startThreads() throws JMSException {
            Connection connection = world.connection(worker, "");
            for (int i = 0; i < threadCount; i++) {
                Session session = connection.createSession(style.mode);
                MessageConsumer consumer = Jobs.open(session);
                if (session.getTransacted()) {
                    Coroutine.start(worker, "thread" + i, () -> {
                        while (true) {
                            runTransaction(session, consumer);
                        }
                    });
                } else {
                    consumer.setMessageListener(Jobs.listener((_, job) -> process(session, job)));
                }
            }
        }

        private void runTransaction(Session session, MessageConsumer consumer) throws JMSException {
            List<Message> collected = new ArrayList<>();
            try {
                for (int left = style.isBatch() ? 5 : 1; left > 0; left--) {
                    Message job = consumer.receive(500);
                    if (job == null) {
                        break;
                    } else if (style == Style.COLLECTED_BATCH) {
                        collected.add(job);
                    } else {
                        process(session, job);
                    }
                }
                for (Message job : collected) {
                    process(session, job);
                }
                session.commit();
            } catch (JMSException _) {
                session.rollback();
            }
        }

        private void process(Session session, Message job) throws JMSException {
            int number = job.getIntProperty("number");
            pass(random.nextInt(50));
            if (crashing.contains(number)) {
                world.network().kill(worker, false);
                pass(1);
            } else if (poison.contains(number)) {
                throw new JMSException("job has failed: number=" + number);
            }
            session.createProducer(session.createQueue("out")).send(job);
        }
    }
}
