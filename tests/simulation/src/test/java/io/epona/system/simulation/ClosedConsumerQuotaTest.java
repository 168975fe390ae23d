package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.users.QuotaRules;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A resume of a transaction that has more closed consumers than the quota allows open ones. */
class ClosedConsumerQuotaTest {
    private static final int LIMIT = 5;
    private static final int CLOSED_COUNT = 30;
    private static final int GRACE_MS = 1_000;

    private final DeliveryFixture world = new DeliveryFixture(1, false, GRACE_MS);

    @AfterEach
    void close() {
        world.close();
    }

    /** Receives as a {@code JmsTemplate} does, from a broker that no longer admits every resume. */
    private Session receiveAll() throws JMSException {
        world.fill(DeliveryFixture.QUEUE, CLOSED_COUNT);
        QuotaRules quotas = QuotaRules.parse(List.of("* consumers=" + LIMIT), "quotas");
        world.broker().changeUsers(Accounts.LOGINS.users(false).withQuotas(quotas));
        pass(TimeUnit.MINUTES.toMillis(6));
        Connection connection = world.factory().createConnection(Login.APPLICATION.user(), Login.PASSWORD);
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        for (int i = 0; i < CLOSED_COUNT; i++) {
            try (MessageConsumer consumer = consumer(session)) {
                assertNotNull(consumer.receive(1_000));
            }
        }
        return session;
    }

    private void loseConnection() {
        world.cutOff(world.process(), 3 * GRACE_MS);
        pass(3 * GRACE_MS);
    }

    private static void assertQuotaIsUnused(Session session) throws JMSException {
        for (int i = 0; i < LIMIT; i++) {
            consumer(session);
        }
        assertThrows(ResourceAllocationException.class, () -> consumer(session));
    }

    @Test
    void shouldResumeAndEndTheTransaction() {
        world.run(() -> {
            Session session = receiveAll();

            loseConnection();

            int expectedCount = 0;
            try {
                session.commit();
            } catch (TransactionRolledBackException _) {
                expectedCount = CLOSED_COUNT;
            }
            try (MessageConsumer consumer = consumer(session)) {
                assertEquals(expectedCount, drain(consumer).size());
            }
            session.commit();
            assertQuotaIsUnused(session);
        });
    }

    @Test
    void shouldResumeAgainAfterARollback() {
        world.run(() -> {
            Session session = receiveAll();
            loseConnection();
            session.rollback();

            loseConnection();

            try (MessageConsumer consumer = consumer(session)) {
                assertEquals(CLOSED_COUNT, drain(consumer).size());
            }
            assertQuotaIsUnused(session);
        });
    }
}
