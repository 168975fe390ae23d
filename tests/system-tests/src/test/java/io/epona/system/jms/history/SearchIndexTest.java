package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.system.jms.SmallSegmentsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Searches find the same with an index as without. */
@Extended
class SearchIndexTest extends SmallSegmentsTest {
    private static final int COUNT = 4_000;
    private static final int CUSTOMERS = 1_000;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(30);

    private EponaAdmin admin;
    private Connection connection;
    private Session session;
    private Queue orders;

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession(Session.SESSION_TRANSACTED);
        orders = session.createQueue("orders");
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    private void send() throws JMSException {
        try (MessageProducer producer = session.createProducer(orders)) {
            for (int i = 0; i < COUNT; i++) {
                Message message = session.createTextMessage("order " + i);
                message.setIntProperty("customer", i % CUSTOMERS);
                message.setJMSCorrelationID("C-" + i);
                producer.send(message);
                if (i % CUSTOMERS == 0) {
                    session.commit();
                }
            }
        }
        session.commit();
    }

    private Set<String> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("journal"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .map(name -> name.substring(0, name.length() - suffix.length()))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** The newest segment and the preallocated next one have no index. */
    private void awaitIndexes() throws IOException {
        long startNs = System.nanoTime();
        while (files(".epx").size() < files(".epj").size() - 2) {
            assertTrue(System.nanoTime() - startNs < DEADLINE_NS, "indexes=" + files(".epx") + " of=" + files(".epj"));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private List<String> find(String selector) throws JMSException {
        List<String> found = new ArrayList<>();
        admin.forEachRow(
                "pastMessages",
                "queue://orders 0 0 " + selector,
                row -> found.add(row.get("correlationId") + " " + row.get("state")));
        return found;
    }

    @Test
    void shouldFindQueuedAndConsumedMessages() throws Exception {
        admin.setQueueProperties(
                "orders", true, Map.of("indexedProperties", "customer, region", "retentionMs", "3600000"));
        send();
        awaitIndexes();

        List<String> ofCustomer = List.of("C-17 waiting", "C-1017 waiting", "C-2017 waiting", "C-3017 waiting");
        assertEquals(ofCustomer, find("customer = 17"));
        assertEquals(ofCustomer, find("(customer = '17' OR customer = 17) AND JMSPriority = 4"));
        assertEquals(List.of("C-1017 waiting"), find("customer = 17 AND JMSCorrelationID = 'C-1017'"));
        assertEquals(List.of(), find("customer = 17 AND JMSCorrelationID = 'C-18'"));
        try (QueueBrowser browser = session.createBrowser(orders, "customer = 17")) {
            Enumeration<?> messages = browser.getEnumeration();
            for (String each : ofCustomer) {
                assertEquals(each, ((Message) messages.nextElement()).getJMSCorrelationID() + " waiting");
            }
            assertFalse(messages.hasMoreElements());
        }
        admin.purge("orders", "customer = 17", COUNT, _ -> {});
        assertEquals(List.of("C-17 gone", "C-1017 gone", "C-2017 gone", "C-3017 gone"), find("customer = 17"));

        Replay replay = Replay.ofQueue("orders", Instant.ofEpochMilli(nowMs() - 600_000))
                .selecting("customer = 17");
        long replayed = admin.replay(replay, _ -> {});
        assertEquals(ofCustomer.size(), replayed);
    }

    private static List<String> drain(MessageConsumer consumer, int count) throws JMSException {
        List<String> ids = new ArrayList<>();
        while (ids.size() < count) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, ids::toString);
            ids.add(message.getJMSCorrelationID());
        }
        assertNull(consumer.receiveNoWait());
        return ids;
    }

    @Test
    void shouldSelectAmongOldAndNewMessages() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("indexedProperties", "customer"));
        send();
        awaitIndexes();
        List<String> ofCustomer = List.of("C-517", "C-1517", "C-2517", "C-3517");

        try (MessageConsumer consumer = session.createConsumer(orders, "customer = 517")) {
            assertEquals(ofCustomer, drain(consumer, ofCustomer.size()));
            session.rollback();
            assertEquals(ofCustomer, drain(consumer, ofCustomer.size()));
            send();
            assertEquals(ofCustomer, drain(consumer, ofCustomer.size()));
        }
    }

    @Test
    void shouldSelectAmongRelocatedMessages() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("indexedProperties", "customer"));
        admin.createQueue("elsewhere");
        send();
        awaitDrops(session);
        awaitIndexes();

        assertEquals(
                4,
                admin.move("orders", "elsewhere", "customer = 516", COUNT, _ -> {})
                        .count());
        try (MessageConsumer consumer = session.createConsumer(orders, "customer = 516 OR customer = 517")) {
            assertEquals(List.of("C-517", "C-1517", "C-2517", "C-3517"), drain(consumer, 4));
        }
    }

    @Test
    void shouldFindRelocatedMessages() throws Exception {
        send();
        awaitReclaim(session);
        awaitDrops(session);

        assertEquals(List.of("C-17 waiting"), find("JMSCorrelationID = 'C-17'"));
        awaitIndexes();
        assertEquals(List.of("C-17 waiting"), find("JMSCorrelationID = 'C-17'"));
        assertEquals(COUNT, find("").size());
        String[] id = new String[1];
        admin.forEachRow(
                "pastMessages",
                "* 0 0 JMSCorrelationID = 'C-17'",
                row -> id[0] = row.get("messageId").toString());
        assertTrue(EponaJms.isStored(connection, id[0]));
    }

    @Test
    void shouldRejectAnInvalidName() {
        for (String names : List.of("order-id", "JMSType", "a,,b", "1st")) {
            JMSException e = assertThrows(
                    JMSException.class,
                    () -> admin.setQueueProperties("orders", true, Map.of("indexedProperties", names)));
            assertTrue(e.getMessage().contains("allowed=comma-separated property names"), e.getMessage());
        }
    }
}
