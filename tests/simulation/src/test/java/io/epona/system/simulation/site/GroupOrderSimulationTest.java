package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.LoggerFactory;

/**
 * Competing consumers commit and roll back the messages of a few groups, through restarts, failovers, switchovers and
 * lost connections. A message may be received only after its predecessor has been consumed, or in one transaction with
 * it.
 */
class GroupOrderSimulationTest {
    private static final int SEED_COUNT = 10;

    @TestFactory
    Stream<DynamicTest> shouldKeepEachGroupInOrderThroughFaults() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, SEED_COUNT)), seed -> {
            Consumer<String> trace = Seeds.isReplay() ? LoggerFactory.getLogger("simulation")::warn : _ -> {};
            try (SimulationLog log = new SimulationLog(Level.WARN, trace);
                    SiteWorld world = new SiteWorld(seed)) {
                new Trial(world, trace).check();
                assertEquals(List.of(), log.takeErrors(), "logged");
            }
        });
    }

    /** @param order counts the deliveries of all consumers */
    private record Delivery(int number, int order) {}

    private static final class Trial {
        private static final int PORT = 7667;
        private static final int FAULT_COUNT = 12;
        private static final List<Integer> MODES =
                List.of(Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE);

        private final SiteWorld world;
        private final Random random;
        private final Consumer<String> trace;
        private final SiteOperator sites;
        private final List<SimulatedBroker> brokers;
        private final List<NetworkPath> consumerPaths = new ArrayList<>();

        /** A message's group is its number modulo this. */
        private final int groupCount;

        /** Whether consumers stay away beyond the grace period, which automatic acknowledgements do not survive. */
        private final boolean hasLongOutages;

        private final Map<Integer, Delivery> consumed = new HashMap<>();

        /** The first delivery of each group in each transaction. */
        private final List<Delivery> firstOfGroup = new ArrayList<>();

        private int deliveryCount;
        private int sentCount;
        private int settlementCount;
        private boolean isOver;

        Trial(SiteWorld world, Consumer<String> trace) {
            this.world = world;
            this.trace = line -> trace.accept(world.scheduler.nowMs() + " " + line);
            random = world.random;
            sites = new SiteOperator(
                    world.scheduler, (kind, details) -> this.trace.accept(kind + " " + details), _ -> {}, false);
            brokers = List.of(world.newBroker(PORT, random.nextBoolean()), world.newBroker(PORT + 2, false));
            groupCount = 1 + random.nextInt(3);
            hasLongOutages = random.nextInt(3) == 0;
        }

        void check() {
            sites.add(brokers.get(0), brokers.get(1));
            brokers.get(0).start();
            sites.startStandbys();
            sites.awaitReplication();
            Coroutine producer = world.start("producer", this::produce);
            for (int i = 0; i < 3; i++) {
                String name = "consumer" + i;
                int mode = MODES.get(random.nextInt(hasLongOutages ? 1 : 0, MODES.size()));
                world.start(name, () -> consume(name, mode));
            }
            for (int i = 0; i < FAULT_COUNT; i++) {
                int goal = consumed.size() + 5 + random.nextInt(20);
                world.await("consumers go on", () -> consumed.size() >= goal);
                int formerCount = settlementCount;
                world.scheduler.runUntil(() -> settlementCount > formerCount, VirtualScheduler.ms(50));
                injectFault();
            }
            isOver = true;
            world.join(producer);
            world.await("all are consumed", () -> consumed.size() == sentCount);
            for (Delivery delivery : firstOfGroup) {
                Delivery previous = consumed.get(delivery.number() - groupCount);
                assertTrue(
                        previous == null || previous.order() < delivery.order(),
                        () -> delivery + " has overtaken " + previous + " hasLongOutages=" + hasLongOutages);
            }
        }

        private void injectFault() {
            SimulatedBroker primary = brokers.get(brokers.getFirst().isServing() ? 0 : 1);
            int stallMs = random.nextInt(20);
            primary.stallDisk(VirtualScheduler.ms(stallMs));
            world.pass(random.nextInt(4));
            if (random.nextBoolean()) {
                long outageMs = hasLongOutages ? SiteWorld.GRACE_MS + 5_000 : random.nextInt(500);
                int consumer = random.nextInt(consumerPaths.size());
                trace.accept("partition consumer" + consumer + " ms=" + outageMs);
                consumerPaths.get(consumer).partition(VirtualScheduler.ms(outageMs));
            }
            if (random.nextInt(6) == 0) {
                sites.switchOver();
                return;
            }

            world.pass(random.nextInt(stallMs + 1));
            SimulatedBroker.Stop how = SimulatedBroker.Stop.values()[random.nextInt(3)];
            trace.accept("stop " + how);
            primary.stop(how);
            world.pass(random.nextInt(100));
            primary.start();
            world.await("primary serves", primary::isServing);
        }

        private NetworkPath newPath() {
            return new NetworkPath(
                    world.scheduler,
                    VirtualScheduler.ms(1 + random.nextInt(3)),
                    64 * 1024,
                    NetworkPath.FAST_BYTES_PER_S);
        }

        private Session connect(NetworkPath path, int mode) throws JMSException {
            Connection connection = new EponaConnectionFactory(SiteWorld.address(PORT, PORT + 1, PORT + 2)
                            + "?resumeTimeoutMs=0&requestTimeoutMs=0&sendTimeoutMs=0&heartbeatMs=1000&prefetchMessages="
                            + (1 << random.nextInt(6)))
                    .with(SimulatedRuntimes.on(new SimulatedClientPlatform(world.process, world.network, path)))
                    .createConnection();
            connection.start();
            return connection.createSession(mode);
        }

        private void produce() throws JMSException {
            Session session = connect(newPath(), Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue("orders"));
            int backlog = 1 << random.nextInt(6);
            while (!isOver) {
                for (int left = 1 + random.nextInt(4); left > 0; left--) {
                    Message message = session.createMessage();
                    message.setStringProperty("JMSXGroupID", "g" + sentCount % groupCount);
                    message.setIntProperty("number", sentCount++);
                    producer.send(message);
                }
                session.commit();
                Coroutine.await(() -> sentCount - consumed.size() < backlog);
            }
        }

        private void consume(String name, int mode) throws JMSException {
            NetworkPath path = newPath();
            consumerPaths.add(path);
            Session session = connect(path, mode);
            MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
            while (true) {
                List<Delivery> open = new ArrayList<>();
                int size = mode == Session.AUTO_ACKNOWLEDGE ? 1 : 1 + random.nextInt(6);
                Message first = consumer.receive();
                for (Message message = first;
                        message != null;
                        message = open.size() < size ? consumer.receive(20) : null) {
                    Delivery delivery = new Delivery(message.getIntProperty("number"), deliveryCount++);
                    trace.accept(name + " receives " + delivery + " mode=" + mode + " groups=" + groupCount);
                    if (open.stream().noneMatch(each -> each.number() == delivery.number() - groupCount)) {
                        firstOfGroup.add(delivery);
                    }
                    open.add(delivery);
                    Coroutine.delay(VirtualScheduler.ms(random.nextInt(3)));
                }
                if (mode == Session.AUTO_ACKNOWLEDGE || settle(name, session, first)) {
                    open.forEach(each -> assertNull(
                            consumed.put(each.number(), each),
                            () -> "consumed again: " + each + " hasLongOutages=" + hasLongOutages));
                }
            }
        }

        /** Returns whether the session has consumed its messages. */
        private boolean settle(String name, Session session, Message message) throws JMSException {
            settlementCount++;
            boolean isCommit = random.nextInt(3) > 0;
            trace.accept(name + (isCommit ? " commits" : " rolls back"));
            try {
                if (isCommit && session.getTransacted()) {
                    session.commit();
                } else if (isCommit) {
                    message.acknowledge();
                } else if (session.getTransacted()) {
                    session.rollback();
                } else {
                    session.recover();
                }
                return isCommit;
            } catch (JMSException e) {
                trace.accept(name + " fails: " + e.getMessage());
                assertTrue(
                        hasLongOutages && Set.of("EPONA-4001", "EPONA-4005").contains(e.getErrorCode()), e::toString);
                return false;
            }
        }
    }
}
