package io.epona.jms.check;

import io.epona.jms.check.TransactionChecker.Outcome;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;

/**
 * A table of ids in the application's database, for producers and consumers. A producer inserts a transaction's id
 * within that transaction, so that a {@link TransactionChecker} can find its outcome. A consumer inserts each message's
 * id within the transaction that processes it, and skips duplicates.
 *
 * <p>Thread-safe; the caller owns the JDBC connections. Works with H2, PostgreSQL and other databases that support
 * {@code INSERT ... SELECT ... WHERE NOT EXISTS}.
 */
public final class IdTable {
    private static final String COMMITTED = "C";
    private static final String ROLLED_BACK = "R";

    private final String name;

    /**
     * Refers to the table of this name.
     *
     * @throws IllegalArgumentException if the name has characters other than letters, digits, underscores and dots
     */
    public IdTable(String name) {
        if (!name.matches("[A-Za-z_][A-Za-z0-9_.]*")) {
            throw new IllegalArgumentException("invalid table name: name=" + name);
        }
        this.name = name;
    }

    /** Creates the table if it is missing. */
    public void create(Connection database) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS " + name
                    + " (id VARCHAR(255) PRIMARY KEY, state CHAR(1) NOT NULL, since TIMESTAMP NOT NULL)");
        }
    }

    /**
     * Inserts an id within the connection's transaction, without committing or rolling back.
     *
     * @return false if the id exists: the message is a duplicate, or a check has declared the transaction rolled back;
     *     the caller must then do no further work in this transaction
     * @throws SQLException also if a concurrent transaction is inserting the id; then roll this one back
     */
    public boolean add(Connection database, String id) throws SQLException {
        return add(database, id, COMMITTED);
    }

    private boolean add(Connection database, String id, String state) throws SQLException {
        String insert =
                "INSERT INTO " + name + " (id, state, since) SELECT CAST(? AS VARCHAR(255)), CAST(? AS CHAR(1)),"
                        + " CURRENT_TIMESTAMP WHERE NOT EXISTS (SELECT 1 FROM " + name + " WHERE id = ?)";
        try (PreparedStatement statement = database.prepareStatement(insert)) {
            statement.setString(1, id);
            statement.setString(2, state);
            statement.setString(3, id);
            return statement.executeUpdate() == 1;
        }
    }

    /**
     * Returns the outcome of the transaction that was to insert an id. If the id is absent, this inserts it as rolled
     * back, so that the transaction can no longer commit.
     *
     * @param database a separate connection in auto-commit mode
     * @throws SQLException also if the transaction is still open; retry later
     */
    public Outcome outcome(Connection database, String id) throws SQLException {
        if (add(database, id, ROLLED_BACK)) {
            return Outcome.ROLLED_BACK;
        }
        try (PreparedStatement statement = database.prepareStatement("SELECT state FROM " + name + " WHERE id = ?")) {
            statement.setString(1, id);
            try (ResultSet rows = statement.executeQuery()) {
                if (!rows.next()) {
                    // The row was there a moment ago, and has been removed.
                    return Outcome.UNKNOWN;
                }
                return COMMITTED.equals(rows.getString(1)) ? Outcome.COMMITTED : Outcome.ROLLED_BACK;
            }
        }
    }

    /** Removes old ids. Keep them for longer than a message can be redelivered or a transaction be checked. */
    public int removeBefore(Connection database, Instant time) throws SQLException {
        try (PreparedStatement statement = database.prepareStatement("DELETE FROM " + name + " WHERE since < ?")) {
            statement.setTimestamp(1, Timestamp.from(time));
            return statement.executeUpdate();
        }
    }
}
