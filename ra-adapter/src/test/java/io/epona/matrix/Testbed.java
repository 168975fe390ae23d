package io.epona.matrix;

import io.epona.demo.DirectoryTreeOperations;
import io.epona.harness.PostgresServer;
import io.epona.sample.OrderBean;
import io.epona.testing.production.Login;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/**
 * A cluster, a PostgreSQL database, and an application server that runs the sample application. The server connects
 * with TLS, as a user who may only send and receive. Confined to the test's thread.
 */
public final class Testbed implements Closeable {
    /** Short, so that an outage can exceed it. */
    private static final int RESUME_TIMEOUT_MS = 10_000;

    private final Deque<Closeable> parts = new ArrayDeque<>();
    private SecureCluster cluster;
    private PostgresServer database;
    private InstalledServer server;

    Testbed() {}

    /** The sample application, which stores and answers each order in one transaction. */
    public static WebArchive sample() {
        return ShrinkWrap.create(WebArchive.class, "orders.war")
                .addClass(OrderBean.class)
                .addAsWebInfResource(EmptyAsset.INSTANCE, "beans.xml");
    }

    void start() throws Exception {
        Path logs = InstalledServer.emptyLogDirectory("matrix");
        Path directory = Files.createTempDirectory("epona-matrix-");
        parts.push(() -> DirectoryTreeOperations.delete(directory));
        // No test kills the database.
        database = PostgresServer.start("fsync=off");
        parts.push(database);
        parts.push(() -> Files.writeString(logs.resolve("postgres.log"), database.log()));
        database.execute("CREATE TABLE orders (id VARCHAR(40))");
        cluster = new SecureCluster(directory, logs);
        parts.push(cluster);
        cluster.startStoppedNodes();
        server = new InstalledServer(directory, logs, variables());
        parts.push(server);
        server.setUp(server.setupCommands());
        cluster.awaitLeader();
        server.start();
        server.awaitRecovery();
        server.deploy(sample());
    }

    private Map<String, String> variables() throws SQLException {
        return Map.of(
                "EPONA_URL",
                cluster.uri() + "&connectTimeoutMs=20000&resumeTimeoutMs=" + RESUME_TIMEOUT_MS,
                "EPONA_USER",
                Login.APPLICATION.user(),
                "EPONA_PASSWORD",
                Login.PASSWORD,
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                Integer.toString(database.port()),
                "PGDATABASE",
                PostgresServer.DATABASE,
                "PGUSER",
                PostgresServer.USER,
                "PGPASSWORD",
                PostgresServer.PASSWORD,
                "JDBC_DRIVER",
                database.driverJar().toString());
    }

    public SecureCluster cluster() {
        return cluster;
    }

    public PostgresServer database() {
        return database;
    }

    public InstalledServer server() {
        return server;
    }

    @Override
    public void close() throws IOException {
        if (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } finally {
                close();
            }
        }
    }
}
