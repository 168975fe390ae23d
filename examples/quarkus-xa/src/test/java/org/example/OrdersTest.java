package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.messaginghub.pooled.jms.JmsPoolConnection;

@QuarkusTest
class OrdersTest {
    private static final long TIMEOUT_MS = 30_000;

    @Inject
    Orders orders;

    @Inject
    ConnectionFactory connections;

    @Test
    void shouldShipAnOrderOf100Kb() throws Exception {
        String item = "0123456789".repeat(10_240);

        orders.place("large", item);

        assertEquals(item, orders.shipNext(TIMEOUT_MS));
        assertTrue(orders.isShipped("large"));
    }

    @Test
    void shouldRollBackTheSendWhenTheDatabaseRejectsTheOrder() throws Exception {
        orders.place("taken", "first");

        assertThrows(SQLException.class, () -> orders.place("taken", "rejected"));
        orders.place("free", "last");

        assertEquals("first", orders.shipNext(TIMEOUT_MS));
        assertEquals("last", orders.shipNext(TIMEOUT_MS));
    }

    @Test
    void shouldRedeliverAndUndoTheUpdateAfterARollback() throws Exception {
        orders.place("retried", "a saddle");

        QuarkusTransaction.begin();
        String received = orders.shipNext(TIMEOUT_MS);
        QuarkusTransaction.rollback();

        assertEquals("a saddle", received);
        assertFalse(orders.isShipped("retried"));
        assertEquals("a saddle", orders.shipNext(TIMEOUT_MS));
        assertTrue(orders.isShipped("retried"));
    }

    @Test
    void shouldReuseThePooledConnection() throws JMSException {
        assertSame(physicalConnection(), physicalConnection());
    }

    private Connection physicalConnection() throws JMSException {
        try (Connection connection = connections.createConnection()) {
            return ((JmsPoolConnection) connection).getConnection();
        }
    }
}
