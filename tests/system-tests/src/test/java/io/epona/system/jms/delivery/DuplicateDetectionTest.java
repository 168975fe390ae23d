package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.server.cli.CliResult;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Duplicate detection by an application's id. The model-based test crosses it with crashes and the other features. */
@Extended
class DuplicateDetectionTest extends JmsTest {
    private static final String ID = "JMS_Epona_DuplicateId";
    private static final Queue QUEUE = new EponaQueue("invoices");
    private static final int TRANSACTION_MEMORY = 64 * 1024;
    /** So many messages exceed the memory of a transaction. */
    private static final int LARGE = 1_000;

    private static final int HEAP_BUDGET = 1024 * 1024;
    private static final int ID_LIMIT = HEAP_BUDGET / 4 / 85;

    private int heapBudget = HEAP_BUDGET;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .journal(journal -> journal.segmentLength(256 * 1024))
                .durability(Durability.OS)
                .resumeGraceMs(0)
                .budgets(Budgets.ofProcess().withHeap(heapBudget))
                .limits(Limits.defaults().withTransaction(TRANSACTION_MEMORY));
    }

    private JMSContext context(int mode) {
        return new EponaConnectionFactory(uri()).createContext(mode);
    }

    private static void send(JMSContext context, Destination destination, IntStream ids) {
        ids.forEach(id -> context.createProducer().setProperty(ID, id).send(destination, Integer.toString(id)));
    }

    private void send(IntStream ids) {
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, QUEUE, ids);
        }
    }

    /** Sends a marker after the messages, and receives up to it. */
    private List<Integer> drain(Destination destination, Destination source) throws JMSException {
        try (JMSContext context = context(JMSContext.CLIENT_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(source);
            context.createProducer().send(destination, "-1");
            List<Integer> ids = new ArrayList<>();
            while (ids.isEmpty() || ids.getLast() >= 0) {
                Message message = consumer.receive(TIMEOUT_MS);
                assertNotNull(message, "after " + ids);
                ids.add(Integer.valueOf(message.getBody(String.class)));
            }
            context.acknowledge();
            return ids.subList(0, ids.size() - 1);
        }
    }

    private void assertQueued(IntStream ids) throws JMSException {
        assertEquals(ids.boxed().toList(), drain(QUEUE, QUEUE));
    }

    private void set(String key, Object value) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties(QUEUE.getQueueName(), true, Map.of(key, value.toString()));
        }
    }

    private long status(String name) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            return (Long) BrokerStatusSnapshot.status(admin).get(name);
        }
    }

    @Test
    void shouldDropARepeatOfAConsumedMessageAfterARestart() throws Exception {
        send(IntStream.of(1, 2, 1));
        assertQueued(IntStream.of(1, 2));
        assertEquals(1, status("duplicatesDropped"));

        restartBroker();
        send(IntStream.of(2, 3, 1));

        assertQueued(IntStream.of(3));
    }

    @Test
    void shouldCompareIdsAsTextAndIgnoreEmptyOnes() throws Exception {
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, QUEUE, IntStream.of(7));
            context.createProducer().setProperty(ID, "7").send(QUEUE, "8");
            context.createProducer().setProperty(ID, "").send(QUEUE, "9").send(QUEUE, "10");
            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .setProperty(ID, 7)
                    .send(QUEUE, "11");
            context.createProducer().send(QUEUE, "12");
        }

        assertQueued(IntStream.of(7, 9, 10, 12));
    }

    @Test
    void shouldKeepAPersistentRepeatOfANonPersistentMessage() throws Exception {
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .setProperty(ID, 1)
                    .send(QUEUE, "1")
                    .send(QUEUE, "2");
            send(context, QUEUE, IntStream.of(1, 1));
        }
        assertEquals(2, status("duplicatesDropped"));

        restartBroker();
        send(IntStream.of(1));

        assertQueued(IntStream.of(1));
    }

    @Test
    void shouldReadTheIdFromTheDestinationsOwnProperty() throws Exception {
        set("duplicateIdKey", "_AMQ_DUPL_ID");

        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer()
                    .setProperty("_AMQ_DUPL_ID", "a")
                    .send(QUEUE, "1")
                    .send(QUEUE, "2");
            send(context, QUEUE, IntStream.of(3, 3));
        }

        assertQueued(IntStream.of(1, 3, 3));
    }

    @Test
    void shouldRememberExactlyItsWindowAfterCompaction() throws Exception {
        int window = 600;
        set("duplicateWindow", window);
        send(IntStream.range(0, LARGE));
        assertQueued(IntStream.range(0, LARGE));
        churnUntilTheLogIsReplaced();
        restartBroker();

        send(IntStream.range(LARGE - window, LARGE));
        send(IntStream.of(LARGE - window - 1));

        assertQueued(IntStream.of(LARGE - window - 1));
    }

    /** A follower, like a recovery without a checkpoint, has seen the ids from before the window was emptied. */
    @Test
    void shouldRememberTheIdsOfAWindowThatWasEmptiedBeforeACheckpoint() throws Exception {
        send(IntStream.range(0, 256));
        set("duplicateWindow", 0);
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            // Enough for a checkpoint.
            context.createProducer().send(new EponaQueue("ballast"), new byte[2 * 1024 * 1024]);
        }
        restartBroker();
        set("duplicateWindow", 10);
        send(IntStream.of(256));
        stopBroker();
        Files.delete(directory.resolve("journal/checkpoint.epc"));
        startBroker();

        send(IntStream.of(256, 257));

        assertQueued(IntStream.rangeClosed(0, 257));
    }

    private void churnUntilTheLogIsReplaced() throws JMSException {
        Queue churn = new EponaQueue("churn");
        byte[] body = new byte[32 * 1024];
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(churn);
            for (long sent = 0; sent < 2 * status("journalBytes"); sent += body.length) {
                context.createProducer().send(churn, body);
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, LARGE})
    void shouldDropTheDuplicatesOfATransactionAtItsCommit(int count) throws Exception {
        try (JMSContext context = context(JMSContext.SESSION_TRANSACTED)) {
            send(context, QUEUE, IntStream.range(0, count));
            context.rollback();
            send(context, QUEUE, IntStream.range(0, count));
            send(context, QUEUE, IntStream.of(1));
            send(IntStream.of(0));
            context.commit();
        }
        restartBroker();
        send(IntStream.rangeClosed(0, count));

        assertQueued(IntStream.rangeClosed(0, count));
    }

    @Test
    void shouldKeepTheDuplicatesOfALargeTransactionOutOfTheHistory() throws Exception {
        Destination topic = new EponaTopic("news");
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                JMSContext context = context(JMSContext.SESSION_TRANSACTED)) {
            admin.setTopicProperties("news", true, Map.of("retentionMs", "1h"));
            send(context, topic, IntStream.range(0, 2 * LARGE).map(i -> i / 2));
            context.commit();
        }
        restartBroker();

        assertEquals(IntStream.range(0, LARGE).boxed().toList(), drain(topic, new EponaTopic("news?from=start")));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, LARGE})
    void shouldCheckABranchThatWasPreparedBeforeARestart(int count) throws Exception {
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(context, QUEUE, IntStream.range(0, count));
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
        }
        restartBroker();
        send(IntStream.of(0, 1));

        try (XAJMSContext context = new EponaXAConnectionFactory(uri()).createXAContext()) {
            context.getXAResource().commit(xid, false);
        }
        send(IntStream.of(count - 1));

        assertQueued(IntStream.range(0, count));
    }

    private Map<String, Object> row(String destination) throws JMSException {
        Map<String, Object> found = new HashMap<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.forEachRow("destinations", destination, found::putAll);
        }
        return found;
    }

    private int effectiveWindow(String destination) throws JMSException {
        return Math.toIntExact((Long) row(destination).get("effectiveDuplicateWindow"));
    }

    /** The topic has no subscription, so only the ids stay. */
    private void commitIds(String topic, int count) {
        try (JMSContext context = context(JMSContext.SESSION_TRANSACTED)) {
            send(context, new EponaTopic(topic), IntStream.range(0, count));
            context.commit();
        }
    }

    /** A topic that got the ids from 0 on must drop exactly those that its effective window names. */
    private void assertWindowAsShown(String topic, int count) throws JMSException {
        int oldest = count - effectiveWindow("topic://" + topic);
        long dropped = status("duplicatesDropped");
        try (JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, new EponaTopic(topic), IntStream.of(oldest, count - 1));
            assertEquals(dropped + 2, status("duplicatesDropped"));
            send(context, new EponaTopic(topic), IntStream.of(oldest - 1));
            assertEquals(dropped + 2, status("duplicatesDropped"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldShortenAWindowOnlyBeyondTheLimit(int excess) throws Exception {
        commitIds("busy", ID_LIMIT + excess);

        assertEquals(excess > 0 ? ID_LIMIT - ID_LIMIT / 64 : 20_000, effectiveWindow("topic://busy"));
    }

    @Test
    void shouldKeepAcceptingIdsAndSpareAQuietQueue() throws Exception {
        send(IntStream.range(0, 20));
        for (int i = 0; i < 20; i++) {
            commitIds("busy" + i, LARGE);
        }
        int shortened = effectiveWindow("topic://busy0");

        restartBroker();
        send(IntStream.rangeClosed(0, 19));

        assertQueued(IntStream.range(0, 20));
        assertEquals(20_000, effectiveWindow("queue://invoices"));
        assertEquals(shortened, effectiveWindow("topic://busy0"));
        assertEquals(ID_LIMIT / 20.0, shortened, ID_LIMIT / 20.0 / 20);
        assertWindowAsShown("busy0", LARGE);
    }

    @Test
    void shouldCutTheLongestWindowAtAStartWithASmallerHeap() throws Exception {
        heapBudget = 16 * HEAP_BUDGET;
        restartBroker();
        send(IntStream.range(0, 20));
        commitIds("busy", 15_000);

        heapBudget = HEAP_BUDGET;
        restartBroker();
        send(IntStream.rangeClosed(0, 20));

        assertQueued(IntStream.rangeClosed(0, 20));
        assertTrue(effectiveWindow("topic://busy") < ID_LIMIT);
        assertWindowAsShown("busy", 15_000);
    }

    @Test
    void shouldShowTheEffectiveWindowInJsonOnly() throws Exception {
        commitIds("busy", ID_LIMIT + 1);

        CliResult json = CliResult.run("", "destinations", "stats", "topic://busy", "--json", "--url", uri());
        CliResult text = CliResult.run("", "destinations", "stats", "topic://busy", "--url", uri());

        int kept = ID_LIMIT - ID_LIMIT / 64;
        String fields = "\"duplicateIds\":" + kept + ",\"duplicateWindow\":20000,\"effectiveDuplicateWindow\":" + kept;
        assertTrue(json.out().getFirst().contains(fields), json::toString);
        assertFalse(text.out().getFirst().contains("uplicate"), text::toString);
    }
}
