package org.example;

import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransaction;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.IdTable;
import io.epona.jms.check.TransactionChecker.Outcome;
import jakarta.jms.JMSException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Stores an order in a database and sends a message about it: both happen, or neither, wherever the program dies. */
public final class CheckedOrderSample {
    public static final IdTable TRANSACTIONS = new IdTable("transactions");

    private static int lastStep;

    /** Arguments: broker, database, order, and the step after which to exit. */
    public static void main(String... arguments) throws JMSException, SQLException {
        lastStep = Integer.parseInt(arguments[3]);
        String order = arguments[2];
        CheckSettings settings = CheckSettings.of(arguments[0], "orders").askingAfter(1);
        try (CheckedTransactions transactions = CheckedTransactions.open(settings, id -> outcome(arguments[1], id));
                Connection database = DriverManager.getConnection(arguments[1])) {
            database.setAutoCommit(false);

            CheckedTransaction messages = transactions.prepare(
                    order,
                    session -> session.createProducer(session.createQueue("orders"))
                            .send(session.createTextMessage(order)));
            endStep(1);
            if (!TRANSACTIONS.add(database, order)) {
                database.rollback();
                messages.rollBack();
                return;
            }
            insert(database, order);
            endStep(2);
            database.commit();
            endStep(3);
            messages.commit();
            endStep(4);
        }
    }

    /** The answer that any process of the group gives to the broker's check. */
    public static Outcome outcome(String url, String id) throws SQLException {
        try (Connection database = DriverManager.getConnection(url)) {
            return TRANSACTIONS.outcome(database, id);
        }
    }

    private static void insert(Connection database, String order) throws SQLException {
        try (PreparedStatement insert = database.prepareStatement("INSERT INTO orders VALUES (?)")) {
            insert.setString(1, order);
            insert.executeUpdate();
        }
    }

    private static void endStep(int step) {
        if (step == lastStep) {
            Runtime.getRuntime().halt(step);
        }
    }
}
