package io.epona.system.simulation.idiom;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.Users;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guards the traffic and the round trips of a pool of workers on a backlog. All times are simulated. */
class PoolCostTest {
    private static final int WORKERS = 20;
    private static final String QUEUE = "jobs";
    private static final String BODY = "x".repeat(1024);

    /** A job that is delivered and acknowledged once, each in a frame of its own. */
    private static final int BYTES_PER_JOB = 1_220;

    private final List<SimulatedSocket> sockets = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private IdiomWorld world;
    private LongSupplier jobNs;
    private int doneCount;

    enum Start {
        /** The connection starts when all workers exist. */
        TOGETHER,
        ONE_BY_ONE,
        BEFORE_THE_JOBS
    }

    private final class Worker {
        private double idleSince = Double.NaN;

        /** The round trips that it has waited between its jobs. */
        private double waited;

        void work() {
            waited += Double.isNaN(idleSince) ? 0 : world.roundTrips() - idleSince;
            Coroutine.delay(jobNs.getAsLong());
            idleSince = world.roundTrips();
            doneCount++;
        }
    }

    @AfterEach
    void stop() {
        world.close();
    }

    @Test
    void shouldNotPassLongJobsAround() {
        shouldDeliverFewJobsTwice(Start.TOGETHER, true, 30, 300, 3_000, false);
    }

    @ParameterizedTest
    @CsvSource({
        "TOGETHER, true, 1, 200, 20, false",
        "TOGETHER, true, 30, 2000, 5, true",
        "TOGETHER, false, 30, 1000, 200, true",
        "TOGETHER, true, 1, 1000, 2000, true",
        "ONE_BY_ONE, true, 30, 2000, 20, false",
        "ONE_BY_ONE, true, 1, 4000, 2, true",
        "ONE_BY_ONE, false, 1, 1000, 20, true",
        "BEFORE_THE_JOBS, true, 1, 3000, 20, true"
    })
    @Extended
    void shouldDeliverFewJobsTwice(
            Start start, boolean isListening, int roundTripMs, int count, int meanJobMs, boolean isUneven) {
        Random random = new Random(Seeds.any());
        jobNs = () -> (long) (VirtualScheduler.ms(meanJobMs)
                * (isUneven ? random.nextExponential() : random.nextDouble(0.95, 1.05)));
        world = new IdiomWorld(roundTripMs, Users.none());
        world.run(() -> {
            startPool(start, isListening, count);

            Coroutine.await(() -> doneCount >= count);

            long bytes = sockets.stream()
                    .mapToLong(socket -> socket.toClient().arrivedLength()
                            + socket.toBroker().arrivedLength())
                    .sum();
            long percent = 100 * bytes / count / BYTES_PER_JOB;
            assertTrue(percent < 110, "traffic=" + percent + "%");
        });
    }

    @Test
    void shouldKeepListenersBusyFromTheirFirstJob() {
        jobNs = () -> VirtualScheduler.ms(20);
        world = new IdiomWorld(30, Users.none());
        world.run(() -> {
            startPool(Start.TOGETHER, true, 300);

            Coroutine.await(() -> doneCount >= 300);

            workers.forEach(worker -> assertEquals(0, worker.waited, 0.5));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "socket", "broker"})
    @Extended
    void shouldWaitForNoRoundTripOnceStartedWhateverHasFailed(String failure) {
        jobNs = () -> VirtualScheduler.ms(50);
        world = new IdiomWorld(30, Users.none());
        world.run(() -> {
            startPool(Start.TOGETHER, true, 1_200);
            pass(300);
            if (failure.equals("socket")) {
                sockets.forEach(socket -> socket.toClient().reset(0));
            } else if (failure.equals("broker")) {
                world.broker().stop(SimulatedBroker.Stop.KILL);
                world.after(500, world.broker()::start);
            }
            Coroutine.await(() -> doneCount >= 300);
            workers.forEach(worker -> worker.waited = 0);

            Coroutine.await(() -> doneCount >= 900);

            workers.forEach(worker -> assertEquals(0, worker.waited, 0.5));
        });
    }

    private void startPool(Start start, boolean isListening, int count) throws JMSException {
        Session sender = world.connection().createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = sender.createProducer(sender.createQueue(QUEUE));
        for (int i = 0; i < count; i++) {
            producer.send(sender.createTextMessage(BODY));
        }
        if (start != Start.BEFORE_THE_JOBS) {
            sender.commit();
        }
        world.network().onConnected(sockets::add);
        Connection connection = world.factory().createConnection();
        if (start != Start.TOGETHER) {
            connection.start();
        }
        for (int i = 0; i < WORKERS; i++) {
            startWorker(connection.createSession(), isListening);
        }
        connection.start();
        if (start == Start.BEFORE_THE_JOBS) {
            pass(100);
            sender.commit();
        }
    }

    private void startWorker(Session session, boolean isListening) throws JMSException {
        Worker worker = new Worker();
        workers.add(worker);
        MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
        if (isListening) {
            consumer.setMessageListener(_ -> worker.work());
        } else {
            Coroutine.start(Coroutine.current().process(), "worker", () -> {
                while (consumer.receive() != null) {
                    worker.work();
                }
            });
        }
    }
}
