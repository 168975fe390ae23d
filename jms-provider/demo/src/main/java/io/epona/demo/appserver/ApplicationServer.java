package io.epona.demo.appserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An application server process with Epona's resource adapter and the sample application. It writes only to its own
 * directory, and listens only on loopback. Confined to one thread, except for killing its process.
 */
public interface ApplicationServer {
    /**
     * Detects the kind of server by its scripts.
     *
     * @param home where the server was unpacked
     * @param directory an empty directory for everything that the server writes
     */
    static ApplicationServer of(Path home, Path directory, int brokerPort) throws IOException {
        Path scripts = home.resolve("bin");
        if (Files.exists(scripts.resolve("asadmin"))) {
            return new GlassFishServer(home, directory, brokerPort);
        }
        return Files.exists(scripts.resolve("jboss-cli.sh"))
                ? new WildFlyServer(home, directory)
                : new OpenLibertyServer(home, directory);
    }

    /** The JDK that it runs on: that of this process, unless the system property {@code epona.server.java} names another. */
    static String javaHome() {
        return System.getProperty("epona.server.java", System.getProperty("java.home"));
    }

    /** Configures the server, and deploys the adapter and the application. */
    void prepare(ApplicationServerDemoSettings settings) throws IOException, InterruptedException;

    /** Adds another archive to deploy; call it before {@link #prepare}. */
    void add(Path archive) throws IOException;

    /**
     * Starts or restarts the server, and returns when the application runs.
     *
     * @param options additional JVM options
     */
    void start(String brokerUri, List<String> options) throws IOException, InterruptedException;

    /** Whether the server's recovery completes all in-doubt transactions in an H2 database. */
    boolean recoversDatabase();

    /** Ends it with SIGKILL, if it runs. */
    default void kill() throws InterruptedException {
        process().kill();
    }

    /** Its process, which may have been started several times. */
    ApplicationServerProcess process();

    /** The sample application's database. */
    OrdersDatabase database();
}
