package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.AlsoExtended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * An outage is a pause. A worker's threads each hold a batch of healthy jobs when a fault hits, and may roll it back
 * afterwards. Order, parallelism and round trips per job must then be as they were before.
 */
@AlsoExtended
class OutageSimulationTest {
    private static final int PHASE_JOBS = 240;
    private static final int POOL_SIZE = 6;
    private static final long JOB_MS = 50;
    private static final long BEYOND_GRACE_MS = 8_000;

    private enum Fault {
        SHORT_OUTAGE,
        LONG_OUTAGE,
        MANY_LONG_OUTAGES,
        BROKER_RESTART,
        KILL_AND_QUICK_RESTART,
        KILL_AND_LATE_RESTART,
        TWO_KILLS
    }

    @TestFactory
    Stream<DynamicTest> shouldKeepOrderParallelismAndRoundTrips() {
        int faultCount = Fault.values().length;
        return SeedTests.of(Seeds.soakOr(Seeds.series(faultCount, 4 * faultCount)), seed -> {
            try (DeliveryFixture world = new DeliveryFixture(seed)) {
                Fault fault = Fault.values()[Math.floorMod(seed, faultCount)];
                world.run(new Trial(world, fault, seed % 2 == 0 ? 1 : POOL_SIZE)::check);
            }
        });
    }

    /** The measurements of consecutive jobs. */
    private static final class Phase {
        private int jobCount;
        /** The calls of {@code receive} that had to wait for the broker. */
        private int roundTrips;

        private long firstNs;
        private long lastNs;

        void onJob(long askedNs, long receivedNs) {
            if (!isOver()) {
                firstNs = jobCount++ == 0 ? receivedNs : firstNs;
                lastNs = receivedNs;
                roundTrips += receivedNs - askedNs >= VirtualScheduler.ms(1) ? 1 : 0;
            }
        }

        /** The average number of busy threads, by the simulated clock. */
        double parallelism() {
            return (double) jobCount * VirtualScheduler.ms(JOB_MS) / (lastNs - firstNs);
        }

        boolean isOver() {
            return jobCount == PHASE_JOBS;
        }

        @Override
        public String toString() {
            return "roundTrips=" + roundTrips + " parallelism=" + parallelism();
        }
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final Fault fault;
        private final int threadCount;
        private final int batchSize;
        private final boolean rollsBack;
        private final String options;
        private final List<Integer> committed = new ArrayList<>();
        private SimulatedProcess worker;
        private Phase phase;
        private boolean isHeld;
        private int heldCount;

        Trial(DeliveryFixture world, Fault fault, int threadCount) {
            this.world = world;
            this.random = world.scheduler().random();
            this.fault = fault;
            this.threadCount = threadCount;
            batchSize = random.nextBoolean() ? 1 : 10;
            rollsBack = random.nextInt(4) > 0;
            options = List.of("", "", "&prefetchMessages=1", "&prefetchMessages=50")
                    .get(random.nextInt(4));
        }

        void check() throws JMSException {
            for (int first = 0; first < 5 * PHASE_JOBS; first += PHASE_JOBS) {
                Jobs.send(world, first, PHASE_JOBS, 0);
            }
            startWorker();
            Phase before = measure();
            inject();
            Phase after = measure();

            String trial = "fault=" + fault + " threads=" + threadCount + " batch=" + batchSize + " rollsBack="
                    + rollsBack + " options=" + options + " before: " + before + " after: " + after;
            assertEquals(committed.size(), Set.copyOf(committed).size(), trial);
            if (threadCount == 1) {
                assertEquals(IntStream.range(0, committed.size()).boxed().toList(), committed, trial);
            }
            assertTrue(after.parallelism() >= 0.9 * before.parallelism(), trial);
            // A rollback returns the prefetch, which then grows again.
            assertTrue(after.roundTrips <= before.roundTrips + 3 * threadCount, trial);
        }

        /** Runs a phase, and returns when every thread holds a batch. */
        private Phase measure() {
            phase = new Phase();
            isHeld = false;
            while (!phase.isOver()) {
                pass(JOB_MS);
            }
            isHeld = true;
            awaitHeld();
            return phase;
        }

        private void awaitHeld() {
            while (heldCount < threadCount) {
                pass(JOB_MS);
            }
        }

        private void inject() {
            switch (fault) {
                case SHORT_OUTAGE -> cutOff(1_000, 1);
                case LONG_OUTAGE -> cutOff(BEYOND_GRACE_MS, 1);
                case MANY_LONG_OUTAGES -> cutOff(BEYOND_GRACE_MS, 5);
                case BROKER_RESTART -> restartBroker();
                case KILL_AND_QUICK_RESTART -> kill(1_000, 1);
                case KILL_AND_LATE_RESTART -> kill(BEYOND_GRACE_MS, 1);
                case TWO_KILLS -> kill(BEYOND_GRACE_MS, 2);
                default -> throw new IllegalStateException("fault=" + fault);
            }
        }

        private void cutOff(long durationMs, int times) {
            for (int i = 0; i < times; i++) {
                world.cutOff(worker, durationMs);
                pass(durationMs + 20_000);
            }
        }

        private void restartBroker() {
            SimulatedBroker.Stop[] stops = SimulatedBroker.Stop.values();
            world.broker().stop(stops[random.nextInt(stops.length)]);
            pass(BEYOND_GRACE_MS);
            world.broker().start();
        }

        private void kill(long downMs, int times) {
            for (int i = 0; i < times; i++) {
                world.network().kill(worker, false);
                heldCount = 0;
                pass(downMs);
                startWorker();
                awaitHeld();
            }
        }

        private void startWorker() {
            worker = new SimulatedProcess(world.scheduler());
            Coroutine.start(worker, "main", () -> {
                Connection connection = world.connection(worker, options);
                for (int i = 0; i < threadCount; i++) {
                    Session session = connection.createSession(Session.SESSION_TRANSACTED);
                    Coroutine.start(worker, "thread" + i, () -> work(session, Jobs.open(session)));
                }
            });
        }

        private void work(Session session, MessageConsumer consumer) throws JMSException {
            while (true) {
                List<Integer> batch = new ArrayList<>();
                while (batch.size() < batchSize) {
                    long askedNs = world.scheduler().nowNs();
                    batch.add(consumer.receive().getIntProperty("number"));
                    phase.onJob(askedNs, world.scheduler().nowNs());
                    pass(JOB_MS);
                }
                if (hold() && rollsBack) {
                    session.rollback();
                } else {
                    session.commit();
                    committed.addAll(batch);
                }
            }
        }

        /** Waits for the next phase, and returns whether there was anything to wait for. */
        private boolean hold() {
            boolean wasHeld = isHeld;
            heldCount++;
            while (isHeld) {
                pass(JOB_MS);
            }
            heldCount--;
            return wasHeld;
        }
    }
}
