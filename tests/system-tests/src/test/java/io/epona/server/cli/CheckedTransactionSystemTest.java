package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransaction;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.IdTable;
import io.epona.jms.check.TransactionChecker.Outcome;
import io.epona.protocol.BranchXid;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.example.CheckedOrderSample;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that belong to transactions of a database without XA. */
@Full
class CheckedTransactionSystemTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final IdTable RECEIVED = new IdTable("received");

    @TempDir
    Path directory;

    private EponaBroker broker;
    private final int port = Ports.next();

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .port(port)
                .start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private CheckSettings settings() {
        return CheckSettings.of(broker.uri(), "orders").askingAfter(0);
    }

    private static CheckedTransaction send(CheckedTransactions transactions, String id) throws JMSException {
        return transactions.prepare(
                id,
                session -> session.createProducer(session.createQueue("orders")).send(session.createTextMessage(id)));
    }

    private String receive(String queue, long timeoutMs) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            return timeoutMs == 0
                    ? consumer.receiveBodyNoWait(String.class)
                    : consumer.receiveBody(String.class, timeoutMs);
        }
    }

    /** 1. A program is killed after each of its steps. 2. The broker restarts. 3. Another process is asked. */
    @Test
    void shouldHaveNoMessageWithoutItsRowAndNoRowWithoutItsMessage() throws Exception {
        // Otherwise H2 forgets what it has committed in the last half second.
        String url = "jdbc:h2:file:" + directory.resolve("orders") + ";WRITE_DELAY=0";
        setPause();
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE orders (id VARCHAR(64) PRIMARY KEY)");
            CheckedOrderSample.TRANSACTIONS.create(database);
            RECEIVED.create(database);
        }
        for (int step = 1; step <= 4; step++) {
            try (CliProcess sample = CliProcess.startClient(
                    CheckedOrderSample.class.getName(), broker.uri(), url, "order " + step, String.valueOf(step))) {
                assertEquals(step, sample.exitCode(), () -> sample.err().toString());
            }
        }
        stop();
        start();
        Set<String> messages = new TreeSet<>();
        try (CheckedTransactions transactions =
                        CheckedTransactions.open(settings(), id -> CheckedOrderSample.outcome(url, id));
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            assertNotNull(transactions);
            messages.add(consumer.receiveBody(String.class, TIMEOUT_MS));
            messages.add(consumer.receiveBody(String.class, TIMEOUT_MS));
        }
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM orders")) {
            Set<String> orders = new TreeSet<>();
            while (rows.next()) {
                orders.add(rows.getString(1));
            }
            assertEquals(Set.of("order 3", "order 4"), orders);
            assertEquals(orders, messages);
            assertTrue(RECEIVED.add(database, "ID:1"));
            assertFalse(RECEIVED.add(database, "ID:1"), "a message takes effect once");
        }
        assertNull(receive("orders", 0));
    }

    @Test
    void shouldReportTheOutcomeThatAnOperatorChose() throws Exception {
        try (CheckedTransactions transactions =
                CheckedTransactions.open(settings().askingAfter(60), null)) {
            CheckedTransaction committed = send(transactions, "a");
            CheckedTransaction rolledBack = send(transactions, "b");
            decideAsOperator("commit", "a");
            decideAsOperator("rollback", "b");

            committed.commit();
            rolledBack.rollBack();
            assertEquals(
                    "EPONA-5003",
                    assertThrows(JMSException.class, committed::rollBack).getErrorCode());
            assertEquals(
                    "EPONA-4001",
                    assertThrows(JMSException.class, rolledBack::commit).getErrorCode());
        }
    }

    private void decideAsOperator(String verb, String id) {
        BranchXid xid = BranchXid.of(
                TransactionStatusCheckProtocol.formatId(60),
                id.getBytes(StandardCharsets.UTF_8),
                "orders".getBytes(StandardCharsets.UTF_8));
        CliResult.run("", "tx", verb, xid.toString(), "--url", broker.uri());
    }

    @Test
    void shouldApplyTheApplicationDecisionAtOnce() throws Exception {
        try (CheckedTransactions transactions =
                CheckedTransactions.open(settings().askingAfter(60), null)) {
            CheckedTransaction first = send(transactions, "a");
            CheckedTransaction second = send(transactions, "b");
            assertNull(receive("orders", 0), "prepared messages are invisible");
            second.commit();
            first.rollBack();
            second.commit();
            assertEquals("b", receive("orders", TIMEOUT_MS));
            assertNull(receive("orders", 0));
            assertThrows(JMSException.class, first::commit);
            assertThrows(
                    IllegalStateException.class,
                    () -> transactions.prepare("c", _ -> {
                        throw new IllegalStateException("nothing is sent");
                    }));
            transactions.prepare("d", _ -> {}).commit();
        }
    }

    /** 1. The checker does not know. 2. It fails. 3. It knows. */
    @Test
    void shouldRetryUntilTheOutcomeIsKnown() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        setPause();
        try (CheckedTransactions transactions = CheckedTransactions.open(settings(), _ -> {
            if (calls.incrementAndGet() == 2) {
                throw new IllegalStateException("database is away");
            }
            return calls.get() == 1 ? Outcome.UNKNOWN : Outcome.COMMITTED;
        })) {
            send(transactions, "a");
            assertEquals("a", receive("orders", TIMEOUT_MS));
            assertEquals(3, calls.get());
        }
    }

    @Test
    void shouldDeadLetterACheckThatStaysUnknown() throws Exception {
        setPause();
        try (CheckedTransactions transactions =
                CheckedTransactions.open(settings().givingUpAfter(2, true), _ -> Outcome.UNKNOWN)) {
            send(transactions, "a");
            try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext();
                    JMSConsumer consumer = context.createConsumer(context.createQueue("DLQ.orders"))) {
                Message message = consumer.receive(TIMEOUT_MS);
                assertEquals("a", message.getBody(String.class));
                assertEquals("undecided", message.getStringProperty("JMS_Epona_DeadLetterCause"));
                assertEquals("queue://orders", message.getStringProperty("JMS_Epona_OriginalDestination"));
            }
        }
        assertNull(receive("orders", 0));
    }

    /** Makes the broker retry checks immediately. */
    private void setPause() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.setQueueProperties("CHECK.orders", true, Map.of("redeliveryDelayMs", "0"));
        }
    }
}
