package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.monitor.HealthFinding;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whatever fills the heap budget, the broker rejects more of it, stays drainable, and recovers once it is drained. */
@Extended
class HeapBudgetTest extends JmsTest {
    private static final int BUDGET = 96 * 1024;
    /** Every item takes at least one byte. */
    private static final int MORE_THAN_FITS = BUDGET;

    private static final long TIMEOUT_MS = 10_000;

    private long budget = BUDGET;
    private Connection connection;
    private Session session;
    private MessageProducer producer;

    /** Makes the broker hold one more item. */
    private interface Growth {
        void add(int index) throws Exception;
    }

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .durability(Durability.OS)
                .budgets(Budgets.ofProcess().withHeap(budget))
                // A paged backlog would need millions of messages to fill the budget.
                .queueCache(budget);
    }

    @BeforeEach
    void open() throws Exception {
        connection = connect();
        connection.start();
        session = connection.createSession();
        producer = session.createProducer(null);
    }

    @AfterEach
    void close() throws JMSException {
        connection.close();
    }

    /** Returns how many were accepted. */
    private static int fill(String code, Growth growth) {
        int[] count = {0};
        ResourceAllocationException rejection = assertThrows(ResourceAllocationException.class, () -> {
            for (; count[0] < MORE_THAN_FITS; count[0]++) {
                growth.add(count[0]);
            }
        });
        assertEquals(code, rejection.getErrorCode());
        assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
        return count[0];
    }

    private static int fill(Growth growth) {
        return fill("EPONA-2004", growth);
    }

    private int fillQueue() {
        return fill(i -> send("deep", i));
    }

    private void send(String queue, int index) throws JMSException {
        producer.send(session.createQueue(queue), session.createTextMessage("m" + index));
    }

    private void drain(String queue, int count) throws Exception {
        try (Connection other = connect()) {
            other.start();
            Session consuming = other.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = consuming.createConsumer(consuming.createQueue(queue));
            for (int i = 0; i < count; i++) {
                assertEquals("m" + i, consumer.receive(TIMEOUT_MS).getBody(String.class));
            }
            assertNull(consumer.receiveNoWait());
            consuming.commit();
        }
    }

    private Map<String, Object> status() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(vmUri())) {
            return BrokerStatusSnapshot.status(admin);
        }
    }

    private boolean isReported() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            return HealthFinding.in(BrokerStatusSnapshot.of(admin)).stream()
                    .anyMatch(finding ->
                            finding.subject().equals("heap") && finding.remedy().contains("limits.heap"));
        }
    }

    @Test
    void shouldRejectSendsUntilTheBacklogIsDrained() throws Exception {
        int count = fillQueue();
        assertTrue(isReported());
        assertEquals(1L, status().get("heapBudgetRejections"));

        drain("deep", count);

        assertFalse(isReported());
        send("deep", 0);
    }

    @Test
    void shouldBeDrainableAfterARestartWithLessThanItsDataNeeds() throws Exception {
        int count = fillQueue();
        connection.close();

        budget = BUDGET * 3 / 4;
        restartBroker();

        drain("deep", count);
    }

    @Test
    void shouldLoseNoNonPersistentMessageThatWasAccepted() throws Exception {
        int count = fillQueue();
        Session late = connection.createSession();
        MessageProducer sender = late.createProducer(late.createQueue("deep"));
        sender.setDeliveryMode(DeliveryMode.NON_PERSISTENT);

        assertEquals(0, fill(_ -> sender.send(late.createTextMessage("late"))));

        drain("deep", count);
    }

    @Test
    void shouldLetAConsumerForwardWhatItDrains() throws Exception {
        send("out", 0);
        drain("out", 1);
        int count = fillQueue();
        Session relay = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = relay.createConsumer(relay.createQueue("deep"));
        MessageProducer forwarder = relay.createProducer(relay.createQueue("out"));

        for (int i = 0; i < 10; i++) {
            forwarder.send(consumer.receive(TIMEOUT_MS));
            relay.commit();
        }

        assertTrue(count > 10);
        drain("out", 10);
    }

    @Test
    void shouldRejectNewDestinationsUntilOldOnesAreDeleted() throws Exception {
        int count = fill(i -> send("device." + i, 0));

        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            fill(i -> admin.createTopic("topic" + i));
            fill(i -> session.createConsumer(session.createTopic("wildcard" + i + ".*"))
                    .close());
            for (int i = 0; i < count / 2; i++) {
                admin.deleteQueue("device." + i, true);
            }
            admin.createTopic("again");
        }
        drain("device." + (count - 1), 1);
    }

    @Test
    void shouldRejectSchedulesThatDoNotFit() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            int count = fill(i -> admin.createSchedule(
                    new Schedule("s" + i, "0 3 1 1 *", ZoneOffset.UTC, "queue://jobs", "x".repeat(10_000))));

            assertTrue(count > 0 && count <= BUDGET / 20_000, "count=" + count);
        }
    }

    @Test
    void shouldRejectNewDurableSubscriptionsAndServeExistingOnes() throws Exception {
        fill(i -> session.createSharedDurableConsumer(session.createTopic("news"), "s" + i)
                .close());

        assertNotNull(session.createSharedDurableConsumer(session.createTopic("news"), "s0"));
    }

    @Test
    void shouldRollBackATransactionWhoseFanOutDoesNotFit() throws Exception {
        for (int i = 0; i < 30; i++) {
            session.createSharedDurableConsumer(session.createTopic("news"), "s" + i)
                    .close();
        }
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer sender = transacted.createProducer(transacted.createTopic("news"));
        for (int i = 0; i < 60; i++) {
            sender.send(transacted.createMessage());
        }

        TransactionRolledBackException rollback =
                assertThrows(TransactionRolledBackException.class, transacted::commit);

        assertTrue(rollback.getMessage().contains("heap budget"), rollback::getMessage);
        sender.send(transacted.createMessage());
        transacted.commit();
    }

    @Test
    void shouldRollBackAnOpenTransactionThatOutgrowsTheBudget() throws Exception {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer sender = transacted.createProducer(transacted.createQueue("deep"));
        for (int i = 0; i < BUDGET / 48; i++) {
            sender.send(transacted.createMessage());
        }

        assertThrows(TransactionRolledBackException.class, transacted::commit);

        send("deep", 0);
        drain("deep", 1);
    }

    @Test
    void shouldCountLastValueKeysAndRejectAKeyForABacklogThatIsTooDeep() throws Exception {
        int plainCount = fillQueue();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            Map<String, String> keyed = Map.of("lastValueKey", "key");
            assertThrows(ResourceAllocationException.class, () -> admin.setQueueProperties("deep", false, keyed));
            drain("deep", plainCount);
            admin.setQueueProperties("deep", false, keyed);
        }

        int keyedCount = fill(i -> sendKeyed("k".repeat(100) + i));

        assertTrue(keyedCount > 100 && keyedCount < plainCount / 4, "keyed=" + keyedCount + " plain=" + plainCount);
    }

    private void sendKeyed(String key) throws JMSException {
        jakarta.jms.Message message = session.createMessage();
        message.setStringProperty("key", key);
        producer.send(session.createQueue("deep"), message);
    }

    @Test
    void shouldRejectSessionsConsumersAndTemporaryQueuesUntilTheirConnectionCloses() throws Exception {
        Destination queue = session.createQueue("orders");
        List<Growth> growths = List.of(
                _ -> connection.createSession(),
                _ -> session.createConsumer(queue),
                _ -> session.createTemporaryQueue());
        for (Growth growth : growths) {
            assertTrue(fill(growth) > 20);
            close();
            open();
        }
    }

    @Test
    void shouldRejectConnectionsAndKeepAReserveForAdministrators() throws Exception {
        budget = 4 * BUDGET;
        restartBroker();
        List<Connection> connections = new ArrayList<>();
        try {
            fill("EPONA-1006", i -> {
                connections.add(new EponaConnectionFactory(uri()).createConnection());
                connections.get(i).start();
            });

            assertTrue((Long) status().get("heapBudgetUsedBytes") > budget);
        } finally {
            for (Connection each : connections) {
                each.close();
            }
        }
    }

    @Test
    void shouldRejectBranchesThatAreNeverCompleted() throws Exception {
        try (XAConnection xa = new EponaXAConnectionFactory(uri()).createXAConnection()) {
            XAResource resource = xa.createXASession().getXAResource();
            assertThrows(XAException.class, () -> {
                for (int i = 0; i < BUDGET / 1024; i++) {
                    resource.start(xid(i), XAResource.TMNOFLAGS);
                    resource.end(xid(i), XAResource.TMSUCCESS);
                }
                resource.prepare(xid(BUDGET / 1024 - 1));
            });

            resource.rollback(xid(0));
            resource.rollback(xid(1));
            resource.start(xid(0), XAResource.TMNOFLAGS);
            resource.end(xid(0), XAResource.TMSUCCESS);
            assertEquals(XAResource.XA_RDONLY, resource.prepare(xid(0)));
        }
    }

    /** The format id is this class's own: an uncompleted branch stays in the JVM, where another test would join it. */
    private static Xid xid(int index) {
        return BranchXid.of(0x48656170, new byte[] {(byte) index}, new byte[] {1});
    }
}
