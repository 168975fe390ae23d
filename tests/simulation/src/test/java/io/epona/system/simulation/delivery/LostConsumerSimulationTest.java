package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker.Stop;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.testing.AlsoExtended;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * A queue's only worker is closed, killed or cut off, also together with the broker, and another consumer opens at some
 * time afterwards. These invariants hold, with the default grace period and with a longer one:
 *
 * <ol>
 *   <li>The first poll of a new consumer finds a message, since the queue is never empty.
 *   <li>A successor continues where its predecessor has stopped.
 *   <li>A client that is away for less than five seconds loses nothing, whoever opens a consumer meanwhile.
 *   <li>An opening returns within five seconds of the loss, when the client is back, and at once after a proper close.
 * </ol>
 */
@AlsoExtended
class LostConsumerSimulationTest {
    private static final int ROUNDS = 12;
    private static final int JOB_COUNT = 200;
    private static final int MAX_WAIT_MS = 5_000;

    /** In simulated time: some round trips and fsyncs. */
    private static final int SLACK_MS = 300;

    /** The longest pause between two of a client's attempts to reconnect. */
    private static final int BACKOFF_MS = 1_500;

    private enum Fate {
        CLOSE,
        KILL,
        KILL_AND_CUT_SUCCESSOR,
        REBOOT,
        OUTAGE
    }

    @TestFactory
    Stream<DynamicTest> shouldCostADelayAndNeverADuplicate() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, 40)), seed -> {
            int graceMs = seed % 2 == 0 ? MAX_WAIT_MS : 20_000;
            try (DeliveryFixture world = new DeliveryFixture(seed, seed % 3 == 0, graceMs)) {
                world.run(new Trial(world, graceMs)::check);
            }
        });
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final int graceMs;
        private final List<Integer> done = new ArrayList<>();
        private final List<Fate> fates = new ArrayList<>();

        Trial(DeliveryFixture world, int graceMs) {
            this.world = world;
            this.graceMs = graceMs;
            random = world.scheduler().random();
        }

        void check() throws JMSException {
            world.set(Jobs.NAME, "maxDeliveries", 100);
            world.set(Jobs.NAME, "stickyGroups", random.nextInt(4) == 0);
            world.set(Jobs.NAME, "exclusive", random.nextInt(4) == 0);
            Jobs.send(world, JOB_COUNT, random.nextInt(3));
            Worker worker = new Worker();
            worker.openWithin(0);
            for (int round = 0; round < ROUNDS; round++) {
                worker.work();
                fates.add(Fate.values()[random.nextInt(Fate.values().length)]);
                worker = suffer(worker, fates.get(round));
            }
            worker.work();
            assertEquals(IntStream.range(0, done.size()).boxed().toList(), done, "fates=" + fates);
        }

        /** Returns the worker that goes on. */
        private Worker suffer(Worker worker, Fate fate) {
            int pauseMs = 50 + random.nextInt(MAX_WAIT_MS + 1_000);
            switch (fate) {
                case CLOSE -> worker.run(worker.connection::close);
                case KILL, KILL_AND_CUT_SUCCESSOR -> worker.kill();
                case REBOOT -> reboot(worker);
                case OUTAGE -> {
                    return surviveOutage(worker);
                }
                default -> throw new AssertionError(fate);
            }
            pass(fate == Fate.CLOSE ? 0 : pauseMs);
            Worker successor = new Worker();
            if (fate == Fate.KILL_AND_CUT_SUCCESSOR) {
                world.scheduler().after(random.nextLong(2_000_000_000L), () -> world.cutOff(successor.process, 0));
                successor.run(successor::open);
                pass(3_000 - Math.min(3_000, successor.openingMs));
            } else {
                successor.openWithin(fate == Fate.CLOSE ? 0 : MAX_WAIT_MS - pauseMs);
            }
            // No consumer shortens the grace period that follows a restart.
            pass(fate == Fate.REBOOT ? graceMs - MAX_WAIT_MS : 0);
            return successor;
        }

        private void reboot(Worker worker) {
            world.broker().stop(random.nextBoolean() ? Stop.KILL : Stop.GRACEFUL);
            worker.kill();
            world.broker().start();
            Coroutine.await(world.broker()::isServing);
        }

        /** The newcomer takes no job, so that those of the worker stay in order. */
        private Worker surviveOutage(Worker worker) {
            Worker newcomer = new Worker();
            int outageMs = random.nextInt(MAX_WAIT_MS - BACKOFF_MS);
            world.cutOff(worker.process, outageMs);
            pass(50 + random.nextInt(outageMs + 1));
            newcomer.run(newcomer.connection::stop);
            newcomer.openWithin(outageMs + BACKOFF_MS);
            worker.finish();
            newcomer.run(newcomer.connection::close);
            return worker;
        }

        /** A process with one consumer. */
        private final class Worker {
            private final SimulatedProcess process = new SimulatedProcess(world.scheduler());
            private Connection connection;
            private Session session;
            private MessageConsumer consumer;
            private Message inWork;
            private long openingMs;

            Worker() {
                int prefetch = List.of(0, 1, 10, 1_000).get(random.nextInt(4));
                int mode = random.nextBoolean() ? Session.SESSION_TRANSACTED : Session.CLIENT_ACKNOWLEDGE;
                run(() -> {
                    connection = world.connection(process, "&prefetchMessages=" + prefetch);
                    session = connection.createSession(mode);
                });
            }

            void run(Coroutine.Body step) {
                Coroutine.await(Coroutine.start(process, "main", step)::isOver);
            }

            void open() throws JMSException {
                long startMs = world.scheduler().nowMs();
                consumer = Jobs.open(session);
                openingMs = world.scheduler().nowMs() - startMs;
            }

            void openWithin(long limitMs) {
                run(this::open);
                assertTrue(
                        openingMs <= Math.max(0, limitMs) + SLACK_MS,
                        "openingMs=" + openingMs + " limitMs=" + limitMs + " fates=" + fates);
            }

            /** Finishes some jobs, and begins one more. */
            void work() {
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    begin();
                    finish();
                }
                begin();
            }

            private void begin() {
                run(() -> inWork = consumer.receiveNoWait());
                assertNotNull(inWork, "a poll has found the queue empty: fates=" + fates);
            }

            void finish() {
                run(() -> {
                    if (session.getTransacted()) {
                        session.commit();
                    } else {
                        inWork.acknowledge();
                    }
                    done.add(inWork.getIntProperty("number"));
                });
            }

            void kill() {
                world.network().kill(process, false);
            }
        }
    }
}
