package io.epona.harness;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A temporary PostgreSQL server on a free loopback port, with prepared transactions enabled. It uses the programs of
 * Debian's package {@code postgresql}, or else those on the {@code PATH}. The caller's module supplies the JDBC driver.
 */
public final class PostgresServer implements Closeable {
    public static final String DATABASE = "postgres";
    public static final String USER = "shop";
    public static final String PASSWORD = "database-password";

    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
    private static final long TIMEOUT_MS = 120_000;

    /** PostgreSQL refuses to run as root, so root runs it as {@code nobody}. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private final int port = Ports.next();
    private final Path directory;
    private ChildProcess process;

    /** Prepares the environment of the server's process. */
    @FunctionalInterface
    public interface Environment {
        /** Returns further variables. The server's user gets the files that this method creates in the directory. */
        Map<String, String> prepare(Path directory) throws IOException;
    }

    private PostgresServer() throws IOException {
        // The build's temporary directory may be out of another user's reach.
        directory = Files.createTempDirectory(
                Path.of(IS_ROOT ? "/tmp" : System.getProperty("java.io.tmpdir")), "epona-postgres-");
    }

    /**
     * Creates a database, and blocks until it accepts connections.
     *
     * @param settings further settings, such as {@code fsync=off}
     */
    public static PostgresServer start(String... settings) throws IOException, InterruptedException {
        return start(directory -> Map.of(), settings);
    }

    /** As {@link #start(String...)}, with further environment variables. */
    public static PostgresServer start(Environment environment, String... settings)
            throws IOException, InterruptedException {
        PostgresServer server = new PostgresServer();
        try {
            Map<String, String> variables = environment.prepare(server.directory);
            server.initialize(settings);
            server.run(variables);
            return server;
        } catch (IOException | InterruptedException e) {
            server.close();
            throw e;
        }
    }

    private void initialize(String... settings) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("password"), PASSWORD);
        if (IS_ROOT) {
            CommandResult.run("chown", "-R", "nobody", directory.toString()).requireSuccess();
        }
        String arguments = "-D data -N -E UTF8 --no-locale -A md5 --pwfile password -U " + USER;
        CommandResult.run(command(Map.of(), "initdb", arguments)).requireSuccess();
        List<String> lines = new ArrayList<>(List.of(
                "listen_addresses='127.0.0.1'",
                "port=" + port,
                "unix_socket_directories=''",
                "max_prepared_transactions=100"));
        lines.addAll(List.of(settings));
        Files.write(directory.resolve("data/postgresql.auto.conf"), lines);
    }

    private void run(Map<String, String> variables) throws IOException, InterruptedException {
        process = ChildProcess.start(command(variables, "postgres", "-D data"), directory.resolve("postgres.log"));
        if (process.out()
                .awaitLine(line -> line.contains("ready to accept connections"), TIMEOUT_MS)
                .isEmpty()) {
            throw new IOException("PostgreSQL did not start: output=" + log());
        }
    }

    private ProcessBuilder command(Map<String, String> variables, String program, String arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        // The variables take effect only after root's privileges are dropped.
        command.add("env");
        variables.forEach((name, value) -> command.add(name + "=" + value));
        command.add(find(program));
        command.addAll(List.of(arguments.split(" ")));
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    private static String find(String program) throws IOException {
        if (!Files.isDirectory(DEBIAN_VERSIONS)) {
            return program;
        }
        try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
            return versions.map(version -> version.resolve("bin").resolve(program))
                    .filter(Files::isExecutable)
                    .map(Path::toString)
                    .max(Comparator.naturalOrder())
                    .orElse(program);
        }
    }

    public long pid() {
        return process.pid();
    }

    public int port() {
        return port;
    }

    /** The JDBC URL, without credentials. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + DATABASE;
    }

    /** The server's output so far. */
    public String log() {
        return process.out().text();
    }

    /** The JDBC driver's jar on the class path, to copy into an application server. */
    public Path driverJar() throws SQLException {
        Class<?> driver = DriverManager.getDriver(url()).getClass();
        return Path.of(URI.create(
                driver.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** Runs a statement on a new connection, and returns the first column of its result, if it has one. */
    public List<String> execute(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url(), USER, PASSWORD);
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    /** Stops the server and deletes its files. */
    @Override
    public void close() throws IOException {
        try (ChildProcess stopped = process) {
            if (stopped != null && stopped.isAlive()) {
                // Unlike SIGKILL, an immediate shutdown frees the shared memory.
                stopped.signal("QUIT");
                stopped.awaitExit(TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while PostgreSQL stopped");
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
