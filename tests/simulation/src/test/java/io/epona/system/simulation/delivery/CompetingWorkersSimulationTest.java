package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.Paused;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Workers of all kinds share fast and slow jobs, while sockets are lost, the broker restarts, the queue is paused and a
 * competitor crashes. Each job must be finished once and in the order of its group, and each worker must still be
 * served afterwards.
 */
class CompetingWorkersSimulationTest {
    private static final int JOB_COUNT = 120;
    private static final int GROUP_COUNT = 9;

    private enum Style {
        LISTENER,
        LAZY_LISTENER,
        POLLING,
        BATCH,
        XA
    }

    @TestFactory
    Stream<DynamicTest> shouldFinishEachJobOnceAndKeepServingEachWorker() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, 30)), seed -> {
            try (DeliveryFixture world = new DeliveryFixture(seed)) {
                world.run(new Trial(world)::check);
            }
        });
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final List<Integer> done = new ArrayList<>();
        private final List<Integer> unflagged = new ArrayList<>();
        private final List<String> workers = new ArrayList<>();
        private final Map<String, Integer> owners = new HashMap<>();
        private final Set<Integer> served = new TreeSet<>();
        private final boolean hasGroups;
        private final boolean hasPriorities;
        private int branchCount;

        Trial(DeliveryFixture world) {
            this.world = world;
            random = world.scheduler().random();
            hasGroups = random.nextBoolean();
            hasPriorities = random.nextBoolean();
        }

        void check() throws JMSException {
            world.set(Jobs.NAME, "maxDeliveries", 100);
            world.set(Jobs.NAME, "stickyGroups", random.nextInt(4) == 0);
            if (random.nextInt(3) == 0) {
                Jobs.spreadOverShards(world);
            }
            Session sending = world.session(Session.AUTO_ACKNOWLEDGE, "");
            for (int number = 0; number < JOB_COUNT; number++) {
                send(sending, number);
                if (number % 30 == 29) {
                    startWorker(workers.size());
                    disturb();
                    disturb();
                }
            }
            await(() -> done.size() >= JOB_COUNT);
            assertEquals(
                    IntStream.range(0, JOB_COUNT).boxed().toList(),
                    done.stream().sorted().toList());
            for (int i = 0; i < GROUP_COUNT && hasGroups; i++) {
                int group = i;
                List<Integer> order =
                        done.stream().filter(job -> job % GROUP_COUNT == group).toList();
                assertEquals(order.stream().sorted().toList(), order, "workers=" + workers);
            }
            // Each of these jobs blocks its worker.
            for (int i = 0; i < workers.size(); i++) {
                send(sending, JOB_COUNT);
            }
            await(() -> served.size() == workers.size());
            assertEquals(JOB_COUNT, done.size());
            assertEquals(List.of(), unflagged, "jobs without JMS_Epona_FirstInGroup");
        }

        private void await(BooleanSupplier condition) {
            for (int i = 0; i < 1_200 && !condition.getAsBoolean(); i++) {
                pass(100);
            }
            assertTrue(condition.getAsBoolean(), "workers=" + workers + " served=" + served + " done=" + done.size());
        }

        private void send(Session session, int number) throws JMSException {
            Message job = session.createTextMessage(random.nextInt(100) == 0 ? "x".repeat(200_000) : "");
            job.setIntProperty("number", number);
            if (hasGroups && number < JOB_COUNT) {
                job.setStringProperty("JMSXGroupID", "g" + number % GROUP_COUNT);
            }
            MessageProducer producer = session.createProducer(session.createQueue(Jobs.NAME));
            producer.send(job, DeliveryMode.PERSISTENT, hasPriorities ? number % GROUP_COUNT : 4, 0);
        }

        private void disturb() throws JMSException {
            pass(random.nextInt(100));
            switch (random.nextInt(10)) {
                case 0, 1, 2 ->
                    world.sockets().forEach(socket -> socket.toClient().reset(0));
                case 3 -> world.restartBroker();
                case 4 -> {
                    // The admin client has to reconnect to all shards first.
                    pass(2_000);
                    world.admin().pauseQueue(Jobs.NAME, Paused.RECEIVERS, "test");
                    pass(random.nextInt(300));
                    world.admin().resumeQueue(Jobs.NAME);
                }
                case 5 -> {
                    Coroutine.await(world.broker()::isServing);
                    SimulatedProcess crashing = new SimulatedProcess(world.scheduler());
                    List<Connection> connected = new ArrayList<>();
                    Coroutine.start(crashing, "main", () -> {
                        connected.add(world.connection(crashing, ""));
                        Jobs.open(connected.getFirst().createSession(Session.CLIENT_ACKNOWLEDGE))
                                .receive(100);
                        world.network().kill(crashing, false);
                    });
                    // A first connect is not retried, so the next fault must not come before it.
                    Coroutine.await(() -> !connected.isEmpty());
                }
                default -> pass(1);
            }
        }

        private void startWorker(int worker) throws JMSException {
            Style style = Style.values()[random.nextInt(Style.values().length)];
            String options =
                    "&prefetchMessages=" + List.of(0, 1, 5, 1_000, 1_000).get(random.nextInt(5));
            Session session = switch (style) {
                case LISTENER -> world.session(Session.AUTO_ACKNOWLEDGE, options);
                case LAZY_LISTENER -> world.session(Session.DUPS_OK_ACKNOWLEDGE, options);
                case POLLING, BATCH -> world.session(Session.SESSION_TRANSACTED, options);
                case XA -> world.xaSession();
            };
            disturb();
            String selector = random.nextInt(4) == 0 ? "number >= 0" : null;
            MessageConsumer consumer = session.createConsumer(session.createQueue(Jobs.NAME), selector);
            workers.add(style + options);
            if (style == Style.LISTENER || style == Style.LAZY_LISTENER) {
                consumer.setMessageListener(Jobs.listener((_, job) -> done.addAll(work(worker, job))));
            } else {
                Coroutine.start(world.process(), "worker" + worker, () -> {
                    while (true) {
                        runTransaction(worker, style, session, consumer);
                    }
                });
            }
        }

        private void runTransaction(int worker, Style style, Session session, MessageConsumer consumer)
                throws JMSException, XAException {
            XAResource xa = style == Style.XA ? ((XASession) session).getXAResource() : null;
            Xid xid = BranchXid.of(++branchCount, new byte[] {1}, new byte[] {1});
            if (xa != null) {
                xa.start(xid, XAResource.TMNOFLAGS);
            }
            List<Integer> numbers = new ArrayList<>();
            for (int left = style == Style.BATCH ? 4 : 1; left > 0; left--) {
                numbers.addAll(work(worker, style == Style.POLLING ? consumer.receiveNoWait() : consumer.receive(200)));
            }
            boolean commits = random.nextInt(10) > 0;
            // A competitor can get the next job of a group before the commit returns.
            done.addAll(commits ? numbers : List.of());
            if (xa != null) {
                xa.end(xid, XAResource.TMSUCCESS);
                if (commits) {
                    xa.commit(xid, true);
                } else {
                    xa.rollback(xid);
                }
            } else if (commits) {
                session.commit();
            } else {
                session.rollback();
            }
        }

        /** Returns the number of the job, unless there is none. */
        private List<Integer> work(int worker, Message job) throws JMSException {
            pass(job == null || random.nextInt(4) == 0 ? random.nextInt(400) : random.nextInt(5));
            if (job == null) {
                return List.of();
            }
            int number = job.getIntProperty("number");
            String group = job.getStringProperty("JMSXGroupID");
            boolean isFirst = job.propertyExists("JMS_Epona_FirstInGroup");
            if (group != null && !Objects.equals(owners.put(group, worker), worker) && !isFirst) {
                unflagged.add(number);
            }
            if (number == JOB_COUNT) {
                served.add(worker);
                pass(600_000);
            }
            return List.of(number);
        }
    }
}
