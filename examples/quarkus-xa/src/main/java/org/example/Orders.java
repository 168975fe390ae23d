package org.example;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Changes the database and the queue in one XA transaction: both commit, or neither. */
@ApplicationScoped
@Transactional(rollbackOn = Exception.class)
public class Orders {
    @Inject
    ConnectionFactory connections;

    @Inject
    DataSource database;

    /** Stores an order and sends it. An ID that is taken rolls back the send. */
    public void place(String id, String item) throws SQLException {
        try (JMSContext context = connections.createContext()) {
            context.createProducer().setJMSCorrelationID(id).send(context.createQueue("orders"), item);
        }
        update("INSERT INTO orders (id) VALUES (?)", id);
    }

    /** Receives the next order and marks it as shipped. Returns its item, or null if none arrives in time. */
    public String shipNext(long timeoutMs) throws SQLException, JMSException {
        try (JMSContext context = connections.createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            Message order = consumer.receive(timeoutMs);
            if (order == null) {
                return null;
            }
            update("UPDATE orders SET shipped = TRUE WHERE id = ?", order.getJMSCorrelationID());
            return order.getBody(String.class);
        }
    }

    public boolean isShipped(String id) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement query =
                        connection.prepareStatement("SELECT 1 FROM orders WHERE id = ? AND shipped")) {
            query.setString(1, id);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }

    private void update(String sql, String id) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, id);
            statement.executeUpdate();
        }
    }
}
