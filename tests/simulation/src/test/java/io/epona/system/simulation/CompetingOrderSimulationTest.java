package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.protocol.Durability;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Consumers with growing windows join a busy queue or shared subscription, and stall for seconds. None closes or rolls
 * back, so a group must be in order across all of them. Each must receive other messages in order too, except after a
 * recall.
 */
class CompetingOrderSimulationTest {
    private static final int SEED_COUNT = 12;

    @TestFactory
    Stream<DynamicTest> shouldKeepTheOrderWhileConsumersJoinAndStall() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(3, SEED_COUNT)), seed -> new Trial(seed).check());
    }

    private static final class Trial {
        private static final int MESSAGE_COUNT = 1_500;
        private static final int CONSUMER_COUNT = 3;
        private static final String NAME = "orders";

        private final Random random;
        private final VirtualScheduler scheduler;
        private final SimulatedNetwork network;
        private final NetworkPath path;
        private final SimulatedProcess process;
        private final Scenario scenario =
                new Scenario(Set.of(Feature.NO_LOGINS), Set.of(), Durability.FSYNC, 1_000, 5_000, 0);
        private final boolean isTopic;
        /** 0 if the messages have no groups. */
        private final int groupCount;

        private final BitSet received = new BitSet();
        private final Map<String, Integer> latestOfGroup = new HashMap<>();

        private int recallCount;

        Trial(long seed) {
            random = new Random(seed);
            scheduler = new VirtualScheduler(random);
            network = new SimulatedNetwork(scheduler);
            path = new NetworkPath(scheduler, VirtualScheduler.ms(2), 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S);
            process = new SimulatedProcess(scheduler);
            groupCount = random.nextInt(3) == 0 ? 2 + random.nextInt(40) : 0;
            isTopic = random.nextInt(3) == 0;
            network.onRecall(() -> recallCount++);
        }

        void check() {
            try {
                new SimulatedBroker(
                                scheduler,
                                network,
                                Scenario.port(0),
                                scenario.drawCoreSettings(random),
                                scenario.drawJournalConfig(random),
                                0,
                                false)
                        .start();
                Coroutine.start(process, "producer", this::produce);
                scheduler.runUntil(() -> received.cardinality() == MESSAGE_COUNT, TimeUnit.MINUTES.toNanos(5));
                assertEquals(MESSAGE_COUNT, received.cardinality());
            } finally {
                scheduler.close();
            }
        }

        private Session connect(int sessionMode) throws JMSException {
            Connection connection = new EponaConnectionFactory(
                            scenario.uri(0, "&prefetchMessages=4&maxPrefetchMessages=64"))
                    .with(SimulatedRuntimes.on(new SimulatedClientPlatform(process, network, path)))
                    .createConnection();
            connection.start();
            return connection.createSession(sessionMode);
        }

        private void produce() throws JMSException {
            Session session = connect(Session.SESSION_TRANSACTED);
            Destination destination = isTopic ? session.createTopic(NAME) : session.createQueue(NAME);
            if (isTopic) {
                session.createSharedDurableConsumer((Topic) destination, NAME).close();
            }
            MessageProducer producer = session.createProducer(destination);
            for (int number = 0; number < MESSAGE_COUNT; number++) {
                Message message = session.createMessage();
                message.setIntProperty("number", number);
                if (groupCount > 0) {
                    message.setStringProperty("JMSXGroupID", "g" + random.nextInt(groupCount));
                }
                producer.send(message);
                if (number % 100 == 99) {
                    session.commit();
                }
            }
            for (int i = 0; i < CONSUMER_COUNT; i++) {
                String selector = i > 0 && random.nextInt(3) == 0 ? drawSelector() : null;
                Coroutine.start(process, "consumer" + i, () -> consume(selector));
                Coroutine.delay(VirtualScheduler.ms(random.nextInt(2_000)));
            }
        }

        /** A selector that splits a group would let its later messages overtake. */
        private String drawSelector() {
            return groupCount > 0 ? "JMSXGroupID <> 'g0'" : "number > " + random.nextInt(MESSAGE_COUNT);
        }

        private void consume(String selector) throws JMSException {
            Session session = connect(Session.AUTO_ACKNOWLEDGE);
            MessageConsumer consumer = isTopic
                    ? session.createSharedDurableConsumer(session.createTopic(NAME), NAME)
                    : session.createConsumer(session.createQueue(NAME), selector);
            int latest = -1;
            int reversals = 0;
            while (received.cardinality() < MESSAGE_COUNT) {
                Message message = consumer.receive();
                int number = message.getIntProperty("number");
                assertFalse(received.get(number) || message.getJMSRedelivered(), "redelivered: number=" + number);
                received.set(number);
                String group = message.getStringProperty("JMSXGroupID");
                int previous = group == null ? latest : latestOfGroup.getOrDefault(group, -1);
                // A recall returns two ranges: what the client has, and what is on its way.
                assertTrue(
                        number > previous || group == null && ++reversals <= 2 * recallCount,
                        "out of order: number=" + number + " previous=" + previous);
                latest = number;
                latestOfGroup.put(group, number);
                if (random.nextInt(200) == 0) {
                    Coroutine.delay(VirtualScheduler.ms(random.nextInt(5_000)));
                }
            }
        }
    }
}
