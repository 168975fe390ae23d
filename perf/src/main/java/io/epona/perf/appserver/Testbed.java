package io.epona.perf.appserver;

import io.epona.harness.PostgresServer;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.FsyncDelay;
import io.epona.perf.provider.LoopbackProxy;
import io.epona.perf.provider.MavenArtifactDownloader;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Collectors;

/**
 * Owns the benchmark's processes and files: one PostgreSQL, and a broker and a WildFly for each provider. A graceful
 * shutdown of this JVM closes it, too. Not thread-safe.
 */
public final class Testbed implements AutoCloseable {
    private static final String WILDFLY_VERSION = "39.0.1.Final";
    private static final String DRIVER_VERSION = "42.7.15";

    /** The default pool has four instances of a bean for each core, which may be fewer than its sessions. */
    private static final String COMMANDS = """
            set pool=/subsystem=ejb3/strict-max-bean-instance-pool=mdb-strict-max-pool
            $pool:undefine-attribute(name=derive-size)
            $pool:write-attribute(name=max-pool-size, value=20)
            /subsystem=ejb3:write-attribute(name=default-mdb-instance-pool, value=mdb-strict-max-pool)
            /subsystem=transactions:write-attribute(name=node-identifier, value=%s)
            set orders=/subsystem=datasources/xa-data-source=orders
            $orders:add(jndi-name="java:/jdbc/orders", driver-name=postgresql.jar, user-name=%s, password=%s, \
            xa-datasource-class=org.postgresql.xa.PGXADataSource)
            $orders/xa-datasource-properties=Url:add(value="jdbc:postgresql://127.0.0.1:${database.port:%s}/%s")
            """;

    private final Deque<AutoCloseable> owned = new ConcurrentLinkedDeque<>();
    private final List<Contender> contenders = new ArrayList<>();
    private final List<LoopbackProxy> brokerLinks = new ArrayList<>();
    private final FsyncDelay databaseFsyncs = new FsyncDelay();
    private final ApplicationArchive application;
    private final Path directory;
    private PostgresServer database;

    /** @param parent the parent of a new directory for brokers and servers */
    public Testbed(ApplicationArchive application, Path parent) throws IOException {
        this.application = application;
        directory = Files.createTempDirectory(Files.createDirectories(parent).toAbsolutePath(), "perf-appserver-");
        owned.push(() -> BenchmarkTarget.delete(directory));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "perf-testbed-end"));
    }

    /**
     * Starts all processes, without delays or proxies.
     *
     * @param wildFly an unpacked distribution, or null to download one
     * @param checkout a built checkout of Epona, or null for the one that contains the harness
     * @param uriOptions options for the connection URI of Epona's adapter
     */
    public void start(Path wildFly, Path checkout, List<String> uriOptions) throws Exception {
        List<AdapterSetup> setups = List.of(new EponaSetup(checkout, uriOptions), new ArtemisSetup());
        Path distribution = wildFly == null ? downloadWildFly() : wildFly.toAbsolutePath();
        if (!Files.exists(distribution.resolve("jboss-modules.jar"))) {
            throw new ProviderException("not an unpacked WildFly: directory=" + distribution);
        }
        database = own(PostgresServer.start(databaseFsyncs::prepare, "autovacuum=off", "checkpoint_timeout=1h"));
        FsyncDelay.requireLoaded("postgresql", database.pid());
        for (AdapterSetup setup : setups) {
            FsyncDelay fsyncs = new FsyncDelay();
            BenchmarkTarget broker = own(BenchmarkTarget.start(setup.broker(), directory, fsyncs, 0));
            Connection connection = own(broker.connector(false).connect());
            connection.start();
            WildFly server = own(new WildFly(distribution, directory.resolve("wildfly-" + broker.name())));
            Contender contender = new Contender(setup, broker, fsyncs, server, connection);
            startServer(contender);
            contenders.add(contender);
        }
    }

    private void startServer(Contender contender) throws IOException, InterruptedException, ProviderException {
        WildFly server = contender.server();
        AdapterSetup setup = contender.setup();
        String adapter = setup.install(server, contender.brokerAddress().getPort());
        String queues = application.queues().stream().map(setup::bind).collect(Collectors.joining());
        String common = COMMANDS.formatted(
                contender.broker().name(),
                PostgresServer.USER,
                PostgresServer.PASSWORD,
                database.port(),
                PostgresServer.DATABASE);
        server.configure(adapter + queues + common);
        Files.copy(downloadDriver(), server.deployments().resolve("postgresql.jar"));
        application.write(server.deployments().resolve("perf.war"));
        server.start();
        try (ApplicationClient client = contender.connectToApplication()) {
            client.post("create-table");
        } catch (IOException e) {
            throw new IOException(e.getMessage() + " serverLog=" + server.problems(), e);
        }
    }

    private static Path downloadWildFly() throws ProviderException {
        String name = "wildfly-" + WILDFLY_VERSION;
        List<String> archive = List.of("org.wildfly:wildfly-dist:" + WILDFLY_VERSION + ":zip");
        return new MavenArtifactDownloader(name, archive).unpacked().resolve(name);
    }

    private static Path downloadDriver() throws ProviderException {
        String name = "postgresql-" + DRIVER_VERSION;
        List<String> driver = List.of("org.postgresql:postgresql:" + DRIVER_VERSION);
        return new MavenArtifactDownloader(name, driver).files().getFirst().resolveSibling(name + ".jar");
    }

    ApplicationArchive application() {
        return application;
    }

    /** Epona's comes first. */
    List<Contender> contenders() {
        return contenders;
    }

    FsyncDelay databaseFsyncs() {
        return databaseFsyncs;
    }

    /** Describes the brokers for the result file. */
    public Map<String, Object> describe() {
        Map<String, Object> brokers = new LinkedHashMap<>();
        contenders.stream().map(Contender::broker).forEach(broker -> brokers.put(broker.name(), broker.describe()));
        return brokers;
    }

    /** Delays the fsyncs of all processes. */
    void delayDisks(long fsyncUs) {
        databaseFsyncs.setDelayUs(fsyncUs);
        for (Contender contender : contenders) {
            contender.brokerFsyncs().setDelayUs(fsyncUs);
            contender.server().fsyncs().setDelayUs(fsyncUs);
        }
    }

    /** Reloads the servers with a proxy in front of each broker and the database. Call this method at most once. */
    void delayNetwork(long roundTripNs) throws IOException, InterruptedException, ProviderException {
        InetSocketAddress databaseAddress = new InetSocketAddress("127.0.0.1", database.port());
        LoopbackProxy databaseLink = own(LoopbackProxy.delaying(databaseAddress, roundTripNs));
        for (Contender contender : contenders) {
            LoopbackProxy link = own(LoopbackProxy.delaying(contender.brokerAddress(), roundTripNs));
            brokerLinks.add(link);
            Map.Entry<String, String> broker = contender.setup().redirect(link.port());
            contender.server().reload(Map.ofEntries(broker, Map.entry("database.port", databaseLink.port())));
        }
    }

    /** Changes the round trip to the brokers alone, after {@link #delayNetwork}. */
    void setBrokerRoundTripNs(long roundTripNs) {
        brokerLinks.forEach(link -> link.setRoundTripNs(roundTripNs));
    }

    private <T extends AutoCloseable> T own(T resource) {
        owned.push(resource);
        return resource;
    }

    /** Closes everything in reverse order, and then throws the first failure. */
    @Override
    public synchronized void close() {
        List<Exception> failures = new ArrayList<>();
        while (!owned.isEmpty()) {
            try {
                owned.pop().close();
            } catch (Exception e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("cannot stop the servers: problems=" + failures, failures.getFirst());
        }
    }
}
