package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.TransactionChecker;
import io.epona.jms.check.TransactionChecker.Outcome;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The broker repeats its inquiry about an undecided checked transaction until it is decided. */
class CheckedRetryTest extends XaTest {
    private static final String QUESTIONS = "CHECK.shop";

    private final AtomicInteger calls = new AtomicInteger();
    private EponaAdmin admin;

    @BeforeEach
    void connectAdmin() throws JMSException {
        admin = EponaAdmin.connect(uri());
    }

    @AfterEach
    void closeAdmin() throws JMSException {
        admin.close();
    }

    private CheckSettings settings() {
        return CheckSettings.of(uri(), "shop").askingAfter(0);
    }

    private static CheckedTransactions prepare(CheckSettings settings, TransactionChecker checker) throws JMSException {
        CheckedTransactions transactions = CheckedTransactions.open(settings, checker);
        transactions.prepare("1", session -> send(session, "orders", "order"));
        return transactions;
    }

    private void retryAtOnce() throws JMSException {
        admin.setQueueProperties(QUESTIONS, true, Map.of("redeliveryDelayMs", "0"));
    }

    private void awaitDelivery(CheckedTransactions transactions) throws Exception {
        try (transactions) {
            assertEquals(List.of("order"), drain("orders", 1));
        }
    }

    @Test
    void shouldBackOffWithDefaultSettingsEvenIfTheCheckerCreatedTheQueue() throws Exception {
        CheckedTransactions transactions = prepare(settings(), _ -> {
            if (calls.incrementAndGet() == 1) {
                throw new SQLException("database is away");
            }
            return Outcome.COMMITTED;
        });
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (admin.queue(QUESTIONS).delayed() == 0) {
            assertTrue(System.nanoTime() < deadlineNs, "the question must wait for its redelivery");
            TimeUnit.MILLISECONDS.sleep(5);
        }

        assertEquals(
                Map.of(
                        "maxDeliveries", "0",
                        "redeliveryDelayMs", "5000",
                        "redeliveryBackoff", "2",
                        "maxRedeliveryDelayMs", "3600000"),
                admin.queue(QUESTIONS).properties());
        admin.delayed(QUESTIONS).reschedule("", Instant.ofEpochMilli(nowMs()), EponaAdmin.NO_LIMIT, _ -> {});
        awaitDelivery(transactions);
    }

    @Test
    void shouldRetryBeyondTheDefaultDeliveryLimitAndTreatNullAsUnknown() throws Exception {
        retryAtOnce();

        awaitDelivery(prepare(settings(), _ -> calls.incrementAndGet() < 15 ? null : Outcome.COMMITTED));

        assertEquals(15, calls.get());
    }

    @Test
    void shouldKeepCheckingIfThereIsNoDeadLetterQueue() throws Exception {
        retryAtOnce();
        admin.setQueueProperties("orders", true, Map.of("deadLetterQueue", ""));

        awaitDelivery(prepare(
                settings().givingUpAfter(1, true),
                _ -> calls.incrementAndGet() < 3 ? Outcome.UNKNOWN : Outcome.COMMITTED));
    }

    @Test
    void shouldRetryALostCheck() throws Exception {
        prepare(settings(), null).close();
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            assertNotNull(session.createConsumer(session.createQueue(QUESTIONS)).receive(TIMEOUT_MS));
        }

        restartBroker();

        awaitDelivery(CheckedTransactions.open(settings(), _ -> Outcome.COMMITTED));
    }

    @Test
    void shouldPostponeACheckWhileItsQueueIsPaused() throws Exception {
        admin.createQueue(QUESTIONS);
        admin.pauseQueue(QUESTIONS, Paused.SENDERS, "maintenance");
        prepare(settings(), null).close();
        assertEquals(0, admin.queue(QUESTIONS).messages());

        admin.resumeQueue(QUESTIONS);

        awaitDelivery(CheckedTransactions.open(settings(), _ -> Outcome.COMMITTED));
    }
}
