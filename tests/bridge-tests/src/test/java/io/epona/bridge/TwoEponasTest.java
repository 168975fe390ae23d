package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.provider.FaultyProvider;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.XidFormat;
import io.epona.testing.Extended;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.message.JmsMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bridge between two embedded brokers. */
@Extended
class TwoEponasTest {
    private static final int SMALLEST_MESSAGE_LIMIT = 64 * 1024;

    @TempDir
    private Path directory;

    private final List<Bridge> bridges = new ArrayList<>();
    private EponaBroker east;
    private EponaBroker west;

    @BeforeEach
    void start() throws Exception {
        east = broker("east", Limits.defaults());
        west = broker("west", Limits.defaults().withMessageSize(SMALLEST_MESSAGE_LIMIT));
    }

    private EponaBroker broker(String name, Limits limits) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .journal(journal -> journal.segmentLength(1024 * 1024))
                .port(0)
                .amqpPort(0)
                .limits(limits)
                .start();
    }

    @AfterEach
    void stop() {
        bridges.forEach(Bridge::stop);
        east.close();
        west.close();
    }

    private static Provider provider(EponaBroker broker) {
        return Providers.of(new ProviderSettings(broker.uri(), null, null, List.of(), Map.of(), null, false));
    }

    private static ConnectionFactory factory(EponaBroker broker) {
        return new EponaConnectionFactory(broker.uri());
    }

    private FlowStatus bridge(Provider from, Provider to, String ends, String selector) throws Exception {
        Flow flow = new Flow(
                new FlowSettings(from, to, null, null, selector, 3, Long.MAX_VALUE, false, false),
                FlowEnds.parse(ends));
        bridges.add(Bridge.start(List.of(flow)));
        return flow.status();
    }

    private static void await(Callable<Boolean> condition, FlowStatus status) throws Exception {
        Await.until(condition, Await.TIMEOUT_MS, status.problem()::toString);
    }

    @ParameterizedTest
    @CsvSource({"true,prepare", "false,prepare", "true,commit", "false,commit", "true,end", "false,end"})
    void shouldDeliverOnceIfAnXaCallFailsBeforeOrAfterItTakesEffect(boolean isAtSource, String method)
            throws Exception {
        Numbers.send(factory(east), "orders", 0, 12);
        FaultyProvider faulty = new FaultyProvider(provider(isAtSource ? east : west), method);

        FlowStatus status = bridge(
                isAtSource ? faulty : provider(east), isAtSource ? provider(west) : faulty, "queue://orders", null);

        await(faulty::isHealed, status);
        Numbers.send(factory(east), "orders", 12, 13);
        Numbers.assertReceived(factory(west), "orders", 13, status.problem()::toString);
    }

    @Test
    void shouldRecoverTheBranchesOfAnEarlierBridge() throws Exception {
        Numbers.send(factory(east), "orders", 0, 12);
        FaultyProvider source = new FaultyProvider(provider(east), "commit", XidFormat.LEGACY_BRIDGE);
        FaultyProvider target = new FaultyProvider(provider(west), "commit", XidFormat.LEGACY_BRIDGE);

        FlowStatus status = bridge(source, target, "queue://orders", null);

        Numbers.assertReceived(factory(west), "orders", 12, status.problem()::toString);
    }

    @Test
    void shouldHoldItsBatchWhileTheTargetRejectsIt() throws Exception {
        try (EponaAdmin source = EponaAdmin.connect(east.uri());
                EponaAdmin target = EponaAdmin.connect(west.uri())) {
            source.setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
            target.setQueueProperties("orders", true, Map.of("maxMessages", "3", "atLimit", "refuse"));
            Numbers.send(factory(east), "orders", 0, 9);
            FlowStatus status = bridge(provider(east), provider(west), "queue://orders", null);

            await(() -> status.failures() >= 3, status);
            assertTrue(status.problem().orElseThrow().startsWith("target: "));
            target.setQueueProperties("orders", false, Map.of("maxMessages", "100"));

            Numbers.assertReceived(factory(west), "orders", 9, status.problem()::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"refuse", "dropOldest"})
    void shouldMoveWhatPrecedesAMessageThatItCannotParkAndResumeOnceItCan(String atLimit) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext()) {
            admin.setQueueProperties("PARKED.orders", true, Map.of("maxMessages", "1", "atLimit", atLimit));
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "2"));
            Numbers.send(factory(east), "PARKED.orders", 0, 1);
            Numbers.send(factory(east), "orders", 0, 2);
            context.createProducer().send(context.createQueue("orders"), new byte[2 * SMALLEST_MESSAGE_LIMIT]);
            Numbers.send(factory(east), "orders", 2, 4);

            FlowStatus status = bridge(provider(east), provider(west), "queue://orders", null);

            await(() -> status.problem().orElse("").startsWith("halted"), status);
            assertEquals(2, status.moved());
            assertEquals(3, admin.queue("orders").messages());

            admin.setQueueProperties("PARKED.orders", false, Map.of("maxMessages", "2", "atLimit", "refuse"));

            Numbers.assertReceived(factory(west), "orders", 4, status.problem()::toString);
            assertEquals(2, admin.queue("PARKED.orders").messages());
        }
    }

    @Test
    void shouldRetryABatchOneByOneIfTheParkingQueueHasFilledSinceItsCheck() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties("PARKED.orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "3"));
            FlowStatus status = bridge(provider(east), provider(west), "queue://orders", null);
            await(() -> status.problem().isEmpty(), status);
            Numbers.send(factory(east), "PARKED.orders", 0, 1);
            Queue orders = context.createQueue("orders");
            context.createProducer()
                    .send(orders, "0")
                    .send(orders, "1")
                    .send(orders, new byte[2 * SMALLEST_MESSAGE_LIMIT]);
            context.commit();

            await(() -> status.haltReason().isPresent(), status);

            Numbers.assertReceived(factory(west), "orders", 2, status.problem()::toString);
            assertEquals(1, admin.queue("orders").messages());
        }
    }

    /** Its source passes the check of the parking queue, and then fails to park any body above 100 bytes. */
    private FlowSettings failingToPark() {
        Provider real = provider(east);
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals("changeProperties")) {
                throw new JMSException("rejected");
            }
            return method.invoke(real, arguments);
        };
        Provider source = (Provider)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Provider.class}, handler);
        return new FlowSettings(source, provider(west), null, null, null, 3, 100, false, false);
    }

    @Test
    void shouldIsolateAMessageThatItCannotParkAlthoughRedeliveriesAreDelayed() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties(
                    "orders",
                    true,
                    Map.of(
                            "maxDeliveries",
                            "4",
                            "redeliveryDelayMs",
                            "1500",
                            "redeliveryBackoff",
                            "1",
                            "redeliveryJitter",
                            "0"));
            Flow flow = new Flow(failingToPark(), FlowEnds.parse("queue://orders"));
            bridges.add(Bridge.start(List.of(flow)));
            FlowStatus status = flow.status();
            await(() -> status.problem().isEmpty(), status);
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "0").send(orders, "1").send(orders, new byte[200]);
            context.commit();

            await(() -> status.haltReason().isPresent() || admin.queue("orders").messages() == 0, status);

            assertEquals(2, status.moved());
            assertEquals(1, admin.queue("orders").messages());
        }
    }

    @Test
    void shouldNotCallAMigrationCompleteIfTheSourceHasDeadLetteredWhatItCouldNotPark() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext()) {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "2"));
            context.createProducer().send(context.createQueue("orders"), new byte[200]);
        }
        Numbers.send(factory(east), "orders", 0, 2);
        FlowSettings settings = failingToPark();
        Migration migration = new Migration(settings, List.of(new Flow(settings, FlowEnds.parse("queue://orders"))));

        migration.run(Duration.ofMillis(Await.TIMEOUT_MS), () -> {});

        Balance balance = migration.finish().getFirst();
        assertEquals(List.of(2L, 1L), List.of(balance.moved(), balance.gone()));
        assertFalse(balance.isComplete());
    }

    @Test
    void shouldParkAReturningMessageThatTheTargetWouldDropByItsOwnId() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(west.uri());
                JMSContext context = factory(east).createContext()) {
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "orderId"));
            context.createProducer().setProperty("orderId", 7).send(context.createQueue("orders"), "1");
            Numbers.send(factory(east), "orders", 0, 1);

            for (EponaBroker from : List.of(east, west, east)) {
                FlowStatus status =
                        bridge(provider(from), provider(from == east ? west : east), "queue://orders", null);
                await(() -> status.moved() + status.parked() == 2, status);
                bridges.removeFirst().stop();
                assertEquals(admin.queue("orders").messages(), from == east ? status.moved() : 0);
            }

            admin.setQueueProperties("orders", false, Map.of("duplicateWindow", "0"));
            bridge(provider(east), provider(west), "queue://PARKED.orders=queue://orders", null);
            Numbers.assertReceived(factory(west), "orders", 2, () -> "");
        }
    }

    @Test
    void shouldParkAMessageThatComesBack() throws Exception {
        Numbers.send(factory(east), "orders", 0, 1);
        FlowStatus there = bridge(provider(east), provider(west), "queue://orders", null);
        FlowStatus back = bridge(provider(west), provider(east), "queue://orders", null);

        Numbers.assertReceived(factory(east), "PARKED.orders", 1, there.problem()::toString);
        await(() -> there.moved() == 1 && back.moved() == 1 && there.parked() == 1, there);
    }

    @Test
    void shouldMoveABacklogBackAndForthWithOneBridgeAtATime() throws Exception {
        Numbers.send(factory(east), "orders", 0, 5);

        for (EponaBroker from : List.of(east, west, east)) {
            FlowStatus status = bridge(provider(from), provider(from == east ? west : east), "queue://orders", null);
            await(() -> status.moved() + status.parked() == 5, status);
            bridges.removeFirst().stop();
            assertEquals(0, status.parked());
        }

        Numbers.assertReceived(factory(west), "orders", 5, () -> "");
    }

    @Test
    void shouldNotEchoAMessageToTheTopicThatItCameFrom() throws Exception {
        FlowStatus there = bridge(provider(east), provider(west), "topic://news", null);
        FlowStatus back = bridge(provider(west), provider(east), "topic://news", null);
        await(() -> there.problem().isEmpty() && back.problem().isEmpty(), there);

        try (JMSContext context = factory(east).createContext()) {
            context.createProducer().send(context.createTopic("news"), "0");
        }

        await(() -> back.parked() == 1, back);
        assertEquals(0, back.moved());
    }

    @Test
    void shouldMoveAnAmqpAnnotationAndParkAllOfAMessageWithAPropertyThatJmsDoesNotSee() throws Exception {
        try (JMSContext amqp = Origin.amqpFactory(east.amqpPort()).createContext();
                JMSContext jms = factory(west).createContext()) {
            JmsMessage annotated = (JmsMessage) amqp.createTextMessage("moved");
            annotated.getFacade().setTracingAnnotation("x-trace", "7");
            annotated.setStringProperty("x-tenant", "a");
            JmsMessage nested = (JmsMessage) amqp.createTextMessage("parked");
            nested.getFacade().setProperty("route", List.of("a", "b"));
            nested.setStringProperty("x-tenant", "b");
            amqp.createProducer().send(amqp.createQueue("orders"), annotated).send(amqp.createQueue("orders"), nested);

            FlowStatus status = bridge(provider(east), provider(west), "queue://orders", null);

            await(() -> status.moved() == 1 && status.parked() == 1, status);
            Message moved = jms.createConsumer(jms.createQueue("orders")).receive(Await.TIMEOUT_MS);
            assertEquals("7", moved.getStringProperty("JMS_AMQP_MA_x-trace"));
            assertEquals("a", moved.getStringProperty("x-tenant"));
            JmsMessage parked = (JmsMessage)
                    amqp.createConsumer(amqp.createQueue("PARKED.orders")).receive(Await.TIMEOUT_MS);
            assertEquals("parked", parked.getBody(String.class));
            assertEquals(List.of("a", "b"), parked.getFacade().getProperty("route"));
        }
    }

    @Test
    void shouldJoinATopicInBothDirections() throws Exception {
        FlowStatus there = bridge(provider(east), provider(west), "topic://news", "EponaBridgePath IS NULL");
        FlowStatus back = bridge(provider(west), provider(east), "topic://news", "EponaBridgePath IS NULL");
        await(() -> there.problem().isEmpty() && back.problem().isEmpty(), there);
        try (JMSContext inEast = factory(east).createContext();
                JMSContext inWest = factory(west).createContext()) {
            JMSConsumer eastern = inEast.createConsumer(inEast.createTopic("news"));
            JMSConsumer western = inWest.createConsumer(inWest.createTopic("news"));

            inEast.createProducer().send(inEast.createTopic("news"), "1");
            assertEquals("1", western.receiveBody(String.class, Await.TIMEOUT_MS));
            inWest.createProducer().send(inWest.createTopic("news"), "2");

            assertEquals("1", eastern.receiveBody(String.class, Await.TIMEOUT_MS));
            assertEquals("2", eastern.receiveBody(String.class, Await.TIMEOUT_MS));
        }
    }

    @Test
    void shouldParkAMessageAboveTheTargetsLimitAndLeaveADelayedOne() throws Exception {
        Numbers.send(factory(east), "orders", 0, 1);
        try (JMSContext context = factory(east).createContext()) {
            Queue orders = context.createQueue("orders");
            context.createProducer()
                    .send(orders, new byte[2 * SMALLEST_MESSAGE_LIMIT])
                    .setDeliveryDelay(TimeUnit.HOURS.toMillis(1))
                    .send(orders, "later");
        }
        Numbers.send(factory(east), "orders", 1, 2);

        Migrate.run(List.of("--from", east.uri(), "--to", west.uri()), "queue://#")
                .expect(
                        4,
                        "queue://orders queue://orders 2 1 1\nbalance: source=queue://orders found=4 moved=2 parked=1 left=1\n");

        Numbers.assertReceived(factory(west), "orders", 2, () -> "");
    }

    @Test
    void shouldPredictThatAMessageIsTooLongAndKeepItsIdWhenItIsRetried() throws Exception {
        List<String> both = List.of("--from", east.uri(), "--to", west.uri());
        try (JMSContext context = factory(east).createContext()) {
            Message sent = context.createTextMessage("x".repeat(2 * SMALLEST_MESSAGE_LIMIT));
            context.createProducer().send(context.createQueue("long"), sent);
            Migrate.run(both, "--dry-run", "queue://long").expect(4, "too long for the target");
            Migrate.run(both, "queue://long").expect(4, " 0 1 0");

            Migrate.run(List.of("--from", east.uri(), "--to", east.uri()), "queue://PARKED.long=queue://retried")
                    .expect(0, " 1 0 0");

            Message retried =
                    context.createConsumer(context.createQueue("retried")).receive(Await.TIMEOUT_MS);
            assertEquals(sent.getJMSMessageID(), retried.getStringProperty("EponaBridgeMessageID"));
            assertEquals(sent.getJMSTimestamp(), retried.getObjectProperty("EponaBridgeTimestamp"));
            assertFalse(retried.propertyExists("EponaBridgeParkReason"));
        }
    }

    @Test
    void shouldCreateNoMisspelledQueueInADryRun() throws Exception {
        Migrate.run(List.of("--from", east.uri(), "--to", west.uri()), "--dry-run", "queue://lnog")
                .expect(0, "check the name");

        for (String uri : List.of(east.uri(), west.uri())) {
            try (EponaAdmin admin = EponaAdmin.connect(uri)) {
                assertEquals(List.of(), admin.destinations("lnog"));
            }
        }
    }

    @Test
    void shouldLetASecondBridgeWaitAsAStandbyAndThenContinue() throws Exception {
        FlowStatus first = bridge(provider(east), provider(west), "queue://orders", null);
        Numbers.send(factory(east), "orders", 0, 5);
        await(() -> first.moved() == 5, first);
        FlowStatus standby = bridge(provider(east), provider(west), "queue://orders", null);
        await(() -> standby.failures() > 0, standby);

        bridges.getFirst().stop();
        Numbers.send(factory(east), "orders", 5, 10);

        Numbers.assertReceived(factory(west), "orders", 10, standby.problem()::toString);
        await(() -> standby.moved() == 5, standby);
    }

    @Test
    void shouldCountAMessageOnceWhileAnotherConsumerHoldsIt() throws Exception {
        Numbers.send(factory(east), "orders", 0, 1);
        try (JMSContext context = factory(east).createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            assertEquals(
                    "0",
                    context.createConsumer(context.createQueue("orders")).receiveBody(String.class, Await.TIMEOUT_MS));

            Migrate.run(List.of("--from", east.uri(), "--to", west.uri()), "--dry-run", "queue://orders")
                    .expect(0, " 1 0 0");
        }
    }

    @Test
    void shouldRejectBadArgumentsAndMoveNothing() throws Exception {
        Numbers.send(factory(east), "orders", 0, 1);
        List<String> both = List.of("--from", east.uri(), "--to", west.uri());
        List<String> source = List.of("--from", east.uri(), "queue://orders");

        Migrate.run(both, "orders").expect(2, "queue://name");
        Migrate.run(both, "topic://news").expect(2, "only queues");
        Migrate.run(both, "queue://none.*").expect(2, "no queue of the source matches");
        Migrate.run(both, "queue://orders.*=queue://all").expect(2, "wildcards");
        Migrate.run(both, "queue://orders=queue://a", "queue://orders=queue://b")
                .expect(2, "two targets");
        Migrate.run(both, "queue://orders", "--batch-size", "10001").expect(2, "1..10000");
        Migrate.run(both, "queue://orders", "--selector", "color =").expect(1, "selector");
        Migrate.run(source).expect(2, "--to or --to-jndi");
        Migrate.run(source, "--to", east.uri() + "?prefetchMessages=1").expect(2, "are the same");
        Migrate.run(source, "--to", "amqp://127.0.0.1").expect(2, "needs its class path");
        Migrate.run(source, "--to", Peer.url(1), "--to-classpath", directory.toString())
                .expect(2, "has no client");
        Migrate.run(source, "--to", "epona://127.0.0.1:" + Ports.next() + "?connectTimeoutMs=100")
                .expect(1, "cannot connect to the target");

        Numbers.assertReceived(factory(east), "orders", 1, () -> "");
    }
}
