package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.protocol.Durability;
import io.epona.system.simulation.gateway.ClientWire;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedGateways;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The delivery rate, with the real client, broker and gateways on a simulated clock and network. */
class SimulatedDeliveryRateTest {
    private static final String QUEUE = "orders";
    private static final int HEARTBEAT_MS = 10_000;
    private static final int COLORS = 3;

    private final Random random = new Random(Seeds.any());
    private final VirtualScheduler scheduler = new VirtualScheduler(random);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final NetworkPath path =
            new NetworkPath(scheduler, 100_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S);
    private final SimulatedProcess process = new SimulatedProcess(scheduler);
    private final Scenario scenario =
            new Scenario(Set.of(Feature.NO_LOGINS), Set.of(), Durability.FSYNC, HEARTBEAT_MS, 500, 0);
    private SimulatedBroker broker;
    private EponaAdmin admin;

    @BeforeEach
    void startBroker() {
        broker = new SimulatedBroker(
                scheduler,
                network,
                Scenario.port(0),
                scenario.drawCoreSettings(random),
                scenario.drawJournalConfig(random),
                0,
                false);
        broker.host(new SimulatedGateways(
                scheduler,
                network,
                new TreeMap<>(Map.of("stomp", GatewayProtocol.STOMP.port(0), "amqp", GatewayProtocol.AMQP.port(0))),
                ProductionConditions.HEAP_BUDGET,
                Scenario.MESSAGE_SIZE_LIMIT));
        broker.start();
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @ParameterizedTest
    @CsvSource({"0.5, 1", "0.5, 4", "30, 1", "30, 4", "700, 1", "700, 4"})
    void shouldDeliverSteadilyHoweverManyConsumersThereAre(double rate, int consumerCount) {
        run(() -> {
            setRate(rate);
            send(300, false);
            List<Long> times = new ArrayList<>();
            for (int i = 0; i < consumerCount; i++) {
                open("").setMessageListener(_ -> times.add(scheduler.nowNs()));
            }
            Coroutine.await(() -> times.size() == 300);

            // The listeners see each message a moment after the broker has sent it.
            double jitterS = 0.03;
            for (int from = 0; from < times.size(); from++) {
                for (int to = from; to < times.size(); to++) {
                    double seconds = (times.get(to) - times.get(from)) / 1e9;
                    assertTrue(to - from <= rate * (seconds + 0.05 + jitterS), "too fast: " + from + ".." + to);
                    assertTrue(to - from >= rate * (seconds - 0.05 - jitterS), "too slow: " + from + ".." + to);
                }
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShareTheRateEquallyWhateverThePrefetchAndSelectors(boolean hasSelectors) {
        run(() -> {
            setRate(10);
            send(600, false);
            int[] counts = new int[COLORS];
            for (int i = 0; i < COLORS; i++) {
                int color = i;
                Session session = connect(
                                "&prefetchMessages=" + List.of(0, 1, 1_000).get(i))
                        .createSession();
                session.createConsumer(session.createQueue(QUEUE), hasSelectors ? "color = " + color : null)
                        .setMessageListener(_ -> counts[color]++);
            }
            pause(15_000);

            for (int count : counts) {
                assertEquals(50, count, 2);
            }
        });
    }

    @Test
    void shouldKeepTheRateAndTheOrderOfGroups() {
        run(() -> {
            setRate(10);
            send(90, true);
            List<List<Integer>> byGroup = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            for (int i = 0; i < 2; i++) {
                open("").setMessageListener(
                                message -> byGroup.get(number(message) % COLORS).add(number(message)));
            }
            pause(5_000);
            assertEquals(50, byGroup.stream().mapToInt(List::size).sum(), 2);
            pause(5_000);

            for (List<Integer> numbers : byGroup) {
                assertEquals(30, numbers.size());
                assertEquals(numbers.stream().sorted().distinct().toList(), numbers);
            }
        });
    }

    @Test
    void shouldGiveTheRateToTheConsumerWithTheHighestPriority() {
        run(() -> {
            setRate(10);
            int[] counts = new int[2];
            open("").setMessageListener(_ -> counts[0]++);
            open("&consumerPriority=5").setMessageListener(_ -> counts[1]++);
            send(100, false);
            pause(5_000);

            assertEquals(0, counts[0]);
            assertEquals(50, counts[1], 2);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldShareTheRateWithTheClientOfAGateway(GatewayProtocol protocol) {
        run(() -> {
            setRate(10);
            send(200, false);
            ClientWire wire =
                    new ClientWire(network.connect(path, process, protocol.port(0)), scheduler, ClientWire.FOREVER_NS);
            ProtocolClient client = protocol.newClient(wire, random, false);
            client.open(null, 0);
            Queue<ProtocolClient.Delivery> deliveries = wire.newDeliveryQueue();
            client.subscribe("/queue/" + QUEUE, null, ProtocolClient.AckMode.INDIVIDUAL, 100);
            int[] count = new int[1];
            open("").setMessageListener(_ -> count[0]++);

            wire.await(() -> false, VirtualScheduler.ms(10_000));

            assertEquals(50, deliveries.size(), 2);
            assertEquals(50, count[0], 2);
        });
    }

    @Test
    void shouldApplyANewRateAtOnce() {
        run(() -> {
            setRate(0.001);
            send(1_000, false);
            int[] count = new int[1];
            open("").setMessageListener(_ -> count[0]++);
            pause(2_000);
            assertEquals(1, count[0]);

            setRate(100);
            pause(2_000);
            assertEquals(200, count[0], 5);

            setRate(0);
            pause(500);
            assertEquals(1_000, count[0]);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "40, 10"})
    void shouldLetAStalledConsumerPrefetchLittle(double rate, int limit) {
        run(() -> {
            setRate(rate);
            send(100, false);
            open("");
            pause(20_000);

            assertEquals(limit, admin.queue(QUEUE).inFlight());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetStalledConsumersPrefetchLittleTogether(boolean isExclusive) {
        run(() -> {
            setRate(400);
            admin.setQueueProperties(QUEUE, false, Map.of("exclusive", Boolean.toString(isExclusive)));
            List<MessageConsumer> consumers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                consumers.add(open(""));
            }
            send(1_000, false);
            pause(5_000);
            // The first ones had requested more while they had fewer competitors.
            for (MessageConsumer consumer : consumers.subList(0, isExclusive ? 1 : 2)) {
                receive(consumer, 100);
            }
            pause(5_000);

            long inFlight = admin.queue(QUEUE).inFlight();
            // The broker has recalled the messages of those that had stalled while another one waited.
            // That one may just have used up its ration.
            assertTrue((inFlight > 50 || !isExclusive) && inFlight <= 100, "inFlight=" + inFlight);
            for (MessageConsumer consumer : consumers.subList(0, isExclusive ? 1 : 4)) {
                receive(consumer, 1);
            }
        });
    }

    @Test
    void shouldNotCountAMessageThatWasReturnedUnseen() {
        run(() -> {
            setRate(0.001);
            send(2, false);
            MessageConsumer closed = open("");
            pause(100);
            assertEquals(1, admin.queue(QUEUE).inFlight());
            MessageConsumer next = open("");

            closed.close();

            assertEquals(0, number(next.receive(100)));
            assertNull(next.receive(100));
        });
    }

    @Test
    void shouldCountAMessageWhoseConsumerClosesWithoutCommitting() {
        run(() -> {
            setRate(0.001);
            send(2, false);
            try (Connection connection = connect("")) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                receive(session.createConsumer(session.createQueue(QUEUE)), 1);
            }

            assertNull(open("").receive(60_000));
        });
    }

    @Test
    void shouldShrinkAndRestoreTheWindowOfAnOpenConsumer() {
        run(() -> {
            send(200, false);
            MessageConsumer consumer = open("&prefetchMessages=50");
            pause(100);
            setRate(40);
            // The consumer grants a second window before the limit reaches it.
            receive(consumer, 100);
            pause(20_000);
            assertTrue(admin.queue(QUEUE).inFlight() <= 10);

            setRate(0);
            receive(consumer, 20);
            pause(1_000);
            assertTrue(admin.queue(QUEUE).inFlight() > 25);
        });
    }

    @Test
    void shouldSpendNothingOnAConnectionThatIsNotStarted() {
        run(() -> {
            setRate(10);
            send(100, false);
            Session session = factory("").createConnection().createSession();
            session.createConsumer(session.createQueue(QUEUE));
            pause(5_000);

            assertEquals(0, admin.queue(QUEUE).inFlight());
            assertFalse(isThrottled());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1_000})
    void shouldAnswerReceiveNoWaitWithoutWaitingForTheRate(int prefetch) {
        run(() -> {
            setRate(0.1);
            send(3, false);
            MessageConsumer consumer = open("&prefetchMessages=" + prefetch);

            for (int i = 0; i < 3; i++) {
                assertEquals(i, number(consumer.receiveNoWait()));
                assertNull(consumer.receiveNoWait());
                pause(10_100);
            }
        });
    }

    @Test
    void shouldCountRedeliveries() {
        run(() -> {
            setRate(10);
            send(1, false);
            Session session = connect("").createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
            int count = 0;
            for (long endNs = scheduler.nowNs() + VirtualScheduler.ms(3_000); scheduler.nowNs() < endNs; count++) {
                assertNotNull(consumer.receive());
                session.rollback();
            }

            assertEquals(31, count, 2);
        });
    }

    @Test
    void shouldFillATransactionThatIsLargerThanTheWindow() {
        run(() -> {
            setRate(5);
            send(40, true);
            Session session = connect("").createSession(Session.SESSION_TRANSACTED);
            receive(session.createConsumer(session.createQueue(QUEUE)), 40);
            session.commit();

            assertEquals(0, admin.queue(QUEUE).messages());
        });
    }

    @Test
    void shouldGiveEachSubscriptionTheRateAndNotSlowThePublisherDown() {
        run(() -> {
            admin.setTopicProperties("prices", true, Map.of("deliveryRate", "100"));
            int[] counts = new int[2];
            for (int i = 0; i < counts.length; i++) {
                int own = i;
                Session session = connect("").createSession();
                session.createConsumer(session.createTopic("prices")).setMessageListener(_ -> counts[own]++);
            }
            Session session = connect("").createSession();
            MessageProducer publisher = session.createProducer(session.createTopic("prices"));
            publisher.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (int i = 0; i < 1_000; i++) {
                publisher.send(session.createTextMessage("x".repeat(200)));
                pause(2);
            }
            assertTrue(counts[0] < 300, "the publisher was slowed down to the rate");
            assertTrue(isThrottled("topic://prices"));

            int[] before = counts.clone();
            pause(2_000);
            assertEquals(200, counts[0] - before[0], 3);
            assertEquals(200, counts[1] - before[1], 3);
            Coroutine.await(() -> counts[0] == 1_000 && counts[1] == 1_000);
        });
    }

    @Test
    void shouldNotLimitBrowsingAndMoving() {
        run(() -> {
            setRate(0.001);
            send(100, false);
            Session session = connect("").createSession();
            Enumeration<?> browsed =
                    session.createBrowser(session.createQueue(QUEUE)).getEnumeration();

            assertEquals(100, Collections.list(browsed).size());
            admin.createQueue("other");
            admin.move(QUEUE, "other", "", EponaAdmin.NO_LIMIT, _ -> {});
            assertEquals(100, admin.queue("other").messages());
        });
    }

    @Test
    void shouldKeepTheRateAndTheWindowOverARestart() {
        run(() -> {
            setRate(40);
            send(500, false);
            MessageConsumer consumer = open("");
            receive(consumer, 20);
            broker.stop(SimulatedBroker.Stop.KILL);
            scheduler.after(VirtualScheduler.ms(500), broker::start);
            pause(30_000);
            assertTrue(admin.queue(QUEUE).inFlight() <= 10);

            long startNs = scheduler.nowNs();
            receive(consumer, 200);
            assertEquals(4.8, (scheduler.nowNs() - startNs) / 1e9, 0.25);
        });
    }

    @Test
    void shouldReportThrottlingOnlyWhileAConsumerWaitsForAMessage() {
        run(() -> {
            setRate(0.001);
            MessageConsumer consumer = open("");
            send(1, false);
            receive(consumer, 1);
            assertFalse(isThrottled());

            send(1, false);
            pause(100);
            assertTrue(isThrottled());

            consumer.close();
            assertFalse(isThrottled());
        });
    }

    @Test
    void shouldNotWakeTheBrokerWhileItWaitsForTheRate() {
        run(() -> {
            setRate(0.001);
            open("").setMessageListener(_ -> {});
            long idleCount = eventsInAMinute();
            send(10, false);

            assertEquals(idleCount, eventsInAMinute(), 100);
            assertTrue(isThrottled());
        });
    }

    private long eventsInAMinute() {
        pause(10_000);
        long before = scheduler.eventCount();
        pause(60_000);
        return scheduler.eventCount() - before;
    }

    private void run(Coroutine.Body script) {
        Coroutine thread = Coroutine.start(process, "client", () -> {
            admin = SimulatedAdmins.connect(
                    scenario.uri(0, ""), scenario.accounts().credentials(Login.OPERATOR), platform());
            script.run();
        });
        assertTrue(scheduler.runUntil(thread::isOver, TimeUnit.HOURS.toNanos(1)), "client does not end");
    }

    private static void pause(long ms) {
        Coroutine.delay(VirtualScheduler.ms(ms));
    }

    private void setRate(double rate) throws JMSException {
        admin.setQueueProperties(QUEUE, true, Map.of("deliveryRate", Double.toString(rate)));
    }

    private boolean isThrottled() throws JMSException {
        return isThrottled("queue://" + QUEUE);
    }

    private boolean isThrottled(String destination) throws JMSException {
        List<Object> values = new ArrayList<>();
        admin.forEachRow("destinations", destination, row -> values.add(row.get("throttled")));
        return (Boolean) values.getFirst();
    }

    private SimulatedClientPlatform platform() {
        return new SimulatedClientPlatform(process, network, path);
    }

    private EponaConnectionFactory factory(String options) {
        return new EponaConnectionFactory(scenario.uri(0, options)).with(SimulatedRuntimes.on(platform()));
    }

    private Connection connect(String options) throws JMSException {
        Connection connection = factory(options).createConnection();
        connection.start();
        return connection;
    }

    private MessageConsumer open(String options) throws JMSException {
        Session session = connect(options).createSession();
        return session.createConsumer(session.createQueue(QUEUE));
    }

    private void send(int count, boolean hasGroups) throws JMSException {
        try (Connection connection = connect("")) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
            for (int i = 0; i < count; i++) {
                Message message = session.createTextMessage(Integer.toString(i));
                message.setIntProperty("color", i % COLORS);
                if (hasGroups) {
                    message.setStringProperty("JMSXGroupID", "g" + i % COLORS);
                }
                producer.send(message);
                if (i % 100 == 99) {
                    session.commit();
                }
            }
            session.commit();
        }
    }

    private static void receive(MessageConsumer consumer, int count) throws JMSException {
        for (int i = 0; i < count; i++) {
            assertNotNull(consumer.receive());
        }
    }

    private static int number(Message message) {
        try {
            return Integer.parseInt(message.getBody(String.class));
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
