package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.server.cli.CliResult;
import io.epona.system.jms.JmsTest;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.XAJMSContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes as the manual shows them. The model-based test crosses them with crashes and the other features. */
class RouteTest extends JmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    /** So many messages exceed the memory of a transaction. */
    private static final int LARGE = 1_000;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .durability(Durability.OS)
                .resumeGraceMs(0)
                .limits(Limits.defaults().withTransaction(64 * 1024));
    }

    private CliResult epona(String... arguments) {
        return CliResult.run(
                "",
                Stream.concat(Stream.of(arguments), Stream.of("--url", uri())).toArray(String[]::new));
    }

    private CliResult trySet(String name, String source, String... more) {
        return epona(Stream.concat(Stream.of("routes", "set", name, "--from", source), Stream.of(more))
                .toArray(String[]::new));
    }

    private void set(String name, String source, String... more) {
        CliResult run = trySet(name, source, more);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private static void assertRejected(int exitCode, String text, CliResult run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().toString().contains(text), run::toString);
    }

    private JMSContext context(int mode) {
        return new EponaConnectionFactory(uri() + "?foreignSyntax=allow").createContext(mode);
    }

    private static void send(JMSContext context, Destination destination, int... amounts) {
        for (int amount : amounts) {
            context.createProducer().setProperty("amount", amount).send(destination, "m" + amount);
        }
    }

    private void send(Destination destination, int... amounts) {
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, destination, amounts);
        }
    }

    private List<Message> browse(String queue) throws JMSException {
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            Enumeration<?> messages =
                    context.createBrowser(new EponaQueue(queue)).getEnumeration();
            return Collections.list(messages).stream().map(Message.class::cast).toList();
        }
    }

    private void assertQueued(String queue, int... amounts) throws JMSException {
        List<String> bodies = new ArrayList<>();
        for (Message message : browse(queue)) {
            bodies.add(message.getBody(String.class));
        }
        assertEquals(IntStream.of(amounts).mapToObj(amount -> "m" + amount).toList(), bodies, queue);
    }

    @Test
    void shouldCopyAndDivertBySelectorAfterARestart() throws Exception {
        set("audit", "queue://orders", "--to", "queue://audit");
        set(
                "large",
                "queue://orders",
                "--to",
                "queue://large orders, \"new\"",
                "--divert",
                "--selector",
                "amount > 100");
        restartBroker();

        send(ORDERS, 1, 500, 2);

        assertQueued("orders", 1, 2);
        assertQueued("audit", 1, 500, 2);
        assertQueued("large orders, \"new\"", 500);
    }

    @Test
    void shouldKeepEverythingButTheDestinationInACopy() throws Exception {
        set("audit", "queue://orders", "--to", "queue://audit");
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer()
                    .setPriority(7)
                    .setTimeToLive(600_000)
                    .setJMSCorrelationID("c")
                    .setJMSReplyTo(ORDERS)
                    .setProperty("region", "eu")
                    .send(ORDERS, "m1");
        }

        Message original = browse("orders").getFirst();
        Message copy = browse("audit").getFirst();
        assertEquals(new EponaQueue("audit"), copy.getJMSDestination());
        assertEquals("queue://orders", copy.getStringProperty("JMS_Epona_RoutedFrom"));
        assertNull(original.getStringProperty("JMS_Epona_RoutedFrom"));
        assertEquals(
                List.of(original.getJMSMessageID(), original.getJMSExpiration(), 7, "c", ORDERS, "eu"),
                List.of(
                        copy.getJMSMessageID(),
                        copy.getJMSExpiration(),
                        copy.getJMSPriority(),
                        copy.getJMSCorrelationID(),
                        copy.getJMSReplyTo(),
                        copy.getStringProperty("region")));

        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer()
                    .send(new EponaQueue("forwarded"), browse("audit").getFirst());
        }
        assertNull(browse("forwarded").getFirst().getStringProperty("JMS_Epona_RoutedFrom"));
        assertQueued("done");
        assertEquals(
                0, epona("messages", "move", "queue://audit", "queue://done").exitCode());
        List<String> trace = epona("messages", "trace", copy.getJMSMessageID()).out();
        assertTrue(
                trace.stream().anyMatch(line -> line.matches(".*routed.*queue://audit.*from=queue://orders.*")),
                trace::toString);
        assertTrue(trace.stream().anyMatch(line -> line.matches(".*moved.*queue://done.*")), trace::toString);
    }

    @Test
    void shouldFeedTheQueuesOfAVirtualTopicWhileTheyExist() throws Exception {
        Topic topic = new EponaTopic("VirtualTopic.orders");
        set("virtual", "topic://VirtualTopic.#", "--to", "queue://Consumer.*.{name}");
        send(topic, 1);
        assertQueued("Consumer.billing.VirtualTopic.orders");
        assertQueued("Consumer.billing.VirtualTopic.other");
        send(topic, 2);
        assertQueued("Consumer.shipping.VirtualTopic.orders");
        send(topic, 3);

        assertQueued("Consumer.billing.VirtualTopic.orders", 2, 3);
        assertQueued("Consumer.shipping.VirtualTopic.orders", 3);
        assertQueued("Consumer.billing.VirtualTopic.other");
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.deleteQueue("Consumer.shipping.VirtualTopic.orders", true);
            send(topic, 4);
            assertNull(admin.queue("Consumer.shipping.VirtualTopic.orders"));
        }
    }

    @Test
    void shouldKeepAMessageWhoseDivertMatchesNoQueue() throws Exception {
        set("workers", "queue://orders", "--to", "queue://workers.*", "--divert");
        send(ORDERS, 1);
        assertQueued("workers.a");
        send(ORDERS, 2);

        assertQueued("orders", 1);
        assertQueued("workers.a", 2);
    }

    @Test
    void shouldStoreOneCopyInADestinationThatSeveralRoutesLeadTo() throws Exception {
        set("both", "queue://orders", "--to", "topic://events", "--to", "queue://audit");
        set("all", "topic://#", "--to", "queue://audit", "--to", "queue://events");

        send(ORDERS, 1);

        assertQueued("audit", 1);
        assertQueued("events", 1);
    }

    @Test
    void shouldStoreNoCopyWhileOneTargetRejects() throws Exception {
        set("both", "queue://orders", "--to", "queue://audit", "--to", "queue://small");
        assertEquals(
                0,
                epona("destinations", "create", "queue://small", "--set", "maxMessages=1", "--set", "atLimit=refuse")
                        .exitCode());
        send(ORDERS, 1);

        JMSRuntimeException rejection = assertThrows(JMSRuntimeException.class, () -> send(ORDERS, 2));

        assertTrue(rejection.getMessage().contains("queue://small"), rejection.getMessage());
        assertQueued("orders", 1);
        assertQueued("audit", 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, LARGE})
    void shouldCommitTheCopiesOfABranchThatWasPreparedBeforeARestart(int count) throws Exception {
        int[] amounts = IntStream.range(0, count).toArray();
        set("audit", "queue://orders", "--to", "queue://audit");
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(context, ORDERS, amounts);
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
        }
        assertEquals(
                0,
                epona("routes", "delete", "audit", "--from", "queue://orders").exitCode());
        restartBroker();
        assertQueued("audit");

        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().commit(xid, false);
        }
        send(ORDERS, -1);

        assertQueued("audit", amounts);
        assertEquals(count + 1, browse("orders").size());
    }

    @Test
    void shouldDropRepeatsButNotEqualIdsFromAnotherSource() throws Exception {
        set("audit", "queue://orders", "--to", "queue://audit");
        set("audit", "queue://bills", "--to", "queue://audit");
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer()
                    .setProperty("JMS_Epona_DuplicateId", 7)
                    .send(ORDERS, "m1")
                    .send(ORDERS, "m2")
                    .send(new EponaQueue("bills"), "m3");
        }

        assertQueued("orders", 1);
        assertQueued("audit", 1, 3);
    }

    /** The other queues check no ids. */
    private void checkIdsOnlyAt(String checking, String... others) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties(checking, true, Map.of("duplicateWindow", "20000"));
            for (String queue : others) {
                admin.setQueueProperties(queue, true, Map.of("duplicateWindow", "0"));
            }
        }
    }

    /** Sends the messages 1, 2, 3, 4 and so on with the ids 0, 0, 1, 1 and so on. */
    private static void sendEachIdTwice(JMSProducer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.setProperty("JMS_Epona_DuplicateId", i / 2).send(ORDERS, "m" + (i + 1));
        }
    }

    private static int[] odd(int count) {
        return IntStream.range(0, count / 2).map(i -> 2 * i + 1).toArray();
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void shouldKeepARepeatThatTheSourceDropsFromItsTargets(int mode) throws Exception {
        checkIdsOnlyAt("orders", "audit");
        set("audit", "queue://orders", "--to", "queue://audit");
        try (JMSContext context = context(mode)) {
            sendEachIdTwice(context.createProducer().setDisableMessageID(true).setDisableMessageTimestamp(true), 4);
            if (context.getTransacted()) {
                context.commit();
            }
        }

        assertQueued("orders", 1, 3);
        assertQueued("audit", 1, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, LARGE})
    void shouldKeepARepeatFromTheTargetsOfABranchThatWasPreparedBeforeARestart(int count) throws Exception {
        checkIdsOnlyAt("orders", "audit");
        set("audit", "queue://orders", "--to", "queue://audit");
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            sendEachIdTwice(context.createProducer(), count);
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
        }
        restartBroker();
        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().commit(xid, false);
        }
        restartBroker();

        assertQueued("audit", odd(count));
    }

    @Test
    void shouldKeepARepeatOnlyFromTheTargetsBehindTheDestinationThatDropsIt() throws Exception {
        checkIdsOnlyAt("billing", "orders", "behind", "beside", "both");
        set("one", "queue://orders", "--to", "queue://billing", "--to", "queue://beside");
        set("two", "queue://billing", "--to", "queue://behind", "--to", "queue://both");
        set("three", "queue://beside", "--to", "queue://both");
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            sendEachIdTwice(context.createProducer(), 2);
        }

        assertQueued("behind", 1);
        assertQueued("beside", 1, 2);
        assertQueued("both", 1, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void shouldKeepARepeatFromATargetOfRoutesOfUnequalLength(int mode) throws Exception {
        checkIdsOnlyAt("near", "orders", "between", "both");
        set("one", "queue://orders", "--to", "queue://near", "--to", "queue://between");
        set("two", "queue://near", "--to", "queue://both");
        set("three", "queue://between", "--to", "queue://far");
        set("four", "queue://far", "--to", "queue://both");

        try (JMSContext context = context(mode)) {
            sendEachIdTwice(context.createProducer(), 2);
            if (context.getTransacted()) {
                context.commit();
            }
        }

        assertQueued("between", 1, 2);
        assertQueued("far", 1);
        assertQueued("both", 1);
    }

    @Test
    void shouldStoreAnEqualIdFromAnotherSourceThatFollowsARepeat() throws Exception {
        checkIdsOnlyAt("billing", "orders");
        set("one", "queue://orders", "--to", "queue://billing");
        set("two", "queue://billing", "--to", "queue://audit");
        set("three", "queue://refunds", "--to", "queue://audit", "--divert");
        try (JMSContext context = context(JMSContext.SESSION_TRANSACTED)) {
            JMSProducer producer =
                    context.createProducer().setDisableMessageID(true).setDisableMessageTimestamp(true);
            sendEachIdTwice(producer, 2);
            producer.send(new EponaQueue("refunds"), "m3");
            context.commit();
        }

        assertQueued("audit", 1, 3);
    }

    @Test
    void shouldStoreAForwardedCopyThatFollowsARepeat() throws Exception {
        set("audit", "queue://orders", "--to", "queue://audit");
        try (JMSContext context = context(JMSContext.SESSION_TRANSACTED)) {
            sendEachIdTwice(context.createProducer(), 2);
            context.createProducer()
                    .setProperty("JMS_Epona_DuplicateId", 0)
                    .setProperty("JMS_Epona_RoutedFrom", "queue://orders")
                    .send(new EponaQueue("archive"), "m1");
            context.commit();
        }

        assertQueued("archive", 1);
    }

    @Test
    void shouldRejectASendBeyondTheLimitsOfFanOut() throws Exception {
        set("workers", "queue://orders", "--to", "queue://workers.*");
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            for (int i = 0; i < 1_000; i++) {
                admin.createQueue("workers." + i);
            }
            JMSProducer unjournaled = context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .send(ORDERS, "m1");
            JMSRuntimeException tooLarge =
                    assertThrows(JMSRuntimeException.class, () -> unjournaled.send(ORDERS, new byte[68_000]));
            admin.createQueue("workers.more");
            JMSRuntimeException tooMany = assertThrows(JMSRuntimeException.class, () -> send(context, ORDERS, 2));

            assertTrue(tooLarge.getMessage().contains("limit=67108864"), tooLarge.getMessage());
            assertTrue(tooMany.getMessage().contains("limit=1000"), tooMany.getMessage());
        }
        assertQueued("orders", 1);
        assertQueued("workers.999", 1);
    }

    @Test
    void shouldRejectCyclesAndInvalidRoutesWithoutChangingAnything() {
        set("one", "queue://a", "--to", "topic://b.eu");
        set("two", "topic://b.*", "--to", "queue://c", "--selector", "amount > 1");

        assertRejected(
                1,
                "cycle: routes=[queue://c route.back, queue://a route.one, topic://b.* route.two]",
                trySet("back", "queue://c", "--to", "queue://a"));
        assertRejected(1, "cycle", trySet("self", "queue://c", "--to", "queue://*"));
        assertRejected(1, "cycle", trySet("grow", "topic://x.#", "--to", "topic://x.{name}"));
        assertRejected(1, "key=route.bad", trySet("bad", "queue://c", "--to", "queue://d", "--selector", "amount >"));
        assertRejected(1, "name of a route", trySet("a b", "queue://c", "--to", "queue://d"));
        assertRejected(1, "only a topic's route", trySet("name", "queue://c", "--to", "queue://d.{name}"));
        assertRejected(2, "only a target queue", trySet("topics", "queue://c", "--to", "topic://d.*"));
        assertRejected(2, "queue://name", trySet("bare", "queue://c", "--to", "d"));
        assertRejected(
                1, "copy or divert", epona("destinations", "set", "queue://a", "route.one=copy queue://d queue://e"));
        assertRejected(1, "no such route", epona("routes", "delete", "none", "--from", "queue://a"));
        assertEquals(
                List.of(
                        "{\"source\":\"queue://a\",\"route\":\"one\",\"action\":\"copy\",\"targets\":[\"topic://b.eu\"],\"selector\":\"\"}",
                        "{\"source\":\"topic://b.*\",\"route\":\"two\",\"action\":\"copy\",\"targets\":[\"queue://c\"],\"selector\":\"amount > 1\"}"),
                epona("routes", "list", "--json").out());
    }

    @Test
    void shouldLimitTheRoutesOfADestination() throws Exception {
        Map<String, String> routes =
                IntStream.range(0, 40).boxed().collect(Collectors.toMap(i -> "route." + i, _ -> "copy queue://audit"));
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties("orders", true, routes);
        }

        assertRejected(1, "limit=40", trySet("more", "queue://orders", "--to", "queue://audit"));
        assertEquals(41, epona("routes", "list").out().size());
    }

    @Test
    void shouldImportRoutesWithoutRoutingTheImportedMessagesAgain(@TempDir Path other) throws Exception {
        set("audit", "queue://orders", "--to", "queue://audit");
        send(ORDERS, 1);
        stopBroker();
        CliResult export = CliResult.run("", "journal", "export", directory.toString());
        assertEquals(0, export.exitCode(), export::toString);
        String lines = String.join("\n", export.out()) + "\n";
        directory = other.resolve("data");
        startBroker();

        CliResult imported = CliResult.run(lines, "journal", "import", "--url", uri());
        send(ORDERS, 2);

        assertEquals(0, imported.exitCode(), imported::toString);
        assertQueued("audit", 1, 2);
        assertRejected(
                1, "routes apply to the imported messages", CliResult.run(lines, "journal", "import", "--url", uri()));
    }
}
