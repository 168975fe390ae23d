package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;
import static io.epona.server.site.ConfiguredSite.awaitProgress;
import static io.epona.server.site.ConfiguredSite.factory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.demo.LedgerLoad;
import io.epona.harness.Ports;
import io.epona.journal.segment.SegmentHeader;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One site is a cluster of three processes, and the other a broker in this JVM. */
@Timeout(480)
@Full
class ClusterSiteSystemTest {
    private static final String EMPTY_EXPORT = "{\"epona\":\"messages\",\"version\":1}";

    private final List<ConfiguredSite> nodes = new ArrayList<>();
    private ConfiguredSite broker;
    private String addresses;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker = new ConfiguredSite(directory, "broker");
        String members = Stream.generate(() -> "127.0.0.1:" + Ports.nextRange(5))
                .limit(3)
                .collect(Collectors.joining(","));
        for (int i = 0; i < 3; i++) {
            nodes.add(new ConfiguredSite(directory, "node" + i)
                    .set("cluster.members", members)
                    .set("cluster.node", i)
                    .set("cluster.logLength", "64MB")
                    .set("cluster.heartbeatTimeoutMs", "2s")
                    .set("site.partner", broker.address()));
            nodes.get(i).startProcess();
        }
        addresses = nodes.stream().map(ConfiguredSite::address).collect(Collectors.joining(","));
        broker.set("site.partner", addresses).set("site.standby", true).start();
        broker.awaitFollowing();
    }

    @AfterEach
    void stop() {
        broker.close();
        nodes.forEach(ConfiguredSite::close);
    }

    @Test
    void shouldFailOverInBothRolesAndThenBeFenced() throws Exception {
        long siteId = broker.status().state().siteId();
        try (LedgerLoad load = new LedgerLoad(factory(nodes.get(0), nodes.get(1), nodes.get(2), broker), "load.")) {
            awaitProgress(load);
            ConfiguredSite killed = killLeader();
            awaitProgress(load);
            killed.startProcess();
            switchTo(broker.address());
            awaitProgress(load);

            await(
                    () -> new SiteAdmin(SiteEndpoint.of(addresses), Duration.ofSeconds(90)).status(),
                    ConfiguredSite::isFollowing);
            killed = killLeader();
            awaitProgress(load);
            killed.startProcess();
            switchTo(addresses);
            awaitProgress(load);
            load.finish();
        }
        broker.awaitFollowing();
        assertEquals(siteId, broker.status().state().siteId());
        diverge();
        fenceTheCluster();
        for (ConfiguredSite node : nodes) {
            await(
                    () -> CliResult.run("", "site", "loss-report", node.data.toString()),
                    run -> run.exitCode() == 0 && run.toString().contains(" lost=2 redelivered=1 "));
        }
    }

    @Test
    void shouldReadTheRaftLogWithEveryToolAfterAPowerLoss(@TempDir Path out) throws Exception {
        broker.close();
        Path data = losePowerAfterSending(out);
        broker.start();
        await(() -> broker.command("promote --force"), run -> run.exitCode() == 0);
        Path copy = out.resolve("copy");

        assertOutcome(0, " lost=30 ", tool("site", "loss-report", data, "--new-site", broker.data));
        assertOutcome(0, "only in the Raft log", tool("journal", "verify", data));
        assertOutcome(0, "unsynced", tool("journal", "stats", data));
        assertOutcome(0, "order-29", tool("journal", "dump", data.resolve("journal")));
        assertOutcome(0, "\"messages\":30,", tool("journal", "export", data));
        assertOutcome(0, "", tool("journal", "repair", data, "--to", copy));
        assertOutcome(0, "\"messages\":30,", tool("journal", "export", copy));
        CliResult doctor = tool("doctor", "--data", data, "--json");
        assertTrue(doctor.toString().contains("\"journalMessages\":30"), doctor::toString);
        assertOutcome(1, "cluster node", CliResult.run(EMPTY_EXPORT, "journal", "import", data.toString()));

        damage(data.resolve("journal").resolve(SegmentHeader.fileName(0)), "EPONAJNL");
        assertOutcome(1, "\"messages\":30,", tool("journal", "export", data));
        Files.move(data.resolve("journal"), out.resolve("damaged"));
        copyFiles(out.resolve("synced"), data.resolve("journal"));
        damage(data.resolve("cluster/archive/0-0.rec"), "order-01");
        assertOutcome(4, "Raft log is damaged", tool("site", "loss-report", data, "--new-site", broker.data));
        assertOutcome(4, "\"messages\":1,\"complete\":false", tool("journal", "export", data));
        assertOutcome(4, "Raft log is damaged", tool("journal", "repair", data, "--to", out.resolve("partial")));
    }

    @Test
    void shouldRestoreFromTheRaftLogOfAStandbyAfterAPowerLoss(@TempDir Path out) throws Exception {
        switchTo(broker.address());
        Path data = losePowerAfterSending(out);

        assertOutcome(0, "", tool("restore", "--until", "latest", data, "--data", out.resolve("copy")));

        assertOutcome(0, "\"messages\":30,", tool("journal", "export", out.resolve("copy")));
    }

    /** Kills the cluster, and returns a node's directory whose journal has lost all writes of 30 confirmed messages. */
    private Path losePowerAfterSending(Path out) throws Exception {
        Path data = nodes.get(0).data;
        await(() -> tool("journal", "dump", data), run -> run.toString().contains("SiteMarked"));
        copyFiles(data.resolve("journal"), out.resolve("synced"));
        try (JMSContext context =
                factory(nodes.get(0), nodes.get(1), nodes.get(2), broker).createContext()) {
            Queue queue = context.createQueue("unsynced");
            for (int i = 0; i < 30; i++) {
                String id = "order-" + i / 10 + i % 10;
                context.createProducer().setJMSCorrelationID(id).send(queue, "x".repeat(i < 2 ? 1 : 160_000));
            }
        }
        await(() -> tool("journal", "export", data), run -> run.toString().contains("order-29"));
        nodes.forEach(ConfiguredSite::close);
        Files.move(data.resolve("journal"), out.resolve("cached"));
        copyFiles(out.resolve("synced"), data.resolve("journal"));
        return data;
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(from, "*.epj")) {
            for (Path segment : segments) {
                Files.copy(segment, to.resolve(segment.getFileName()));
            }
        }
    }

    private static void damage(Path file, String text) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[new String(content, StandardCharsets.ISO_8859_1).indexOf(text)]++;
        Files.write(file, content);
    }

    private static CliResult tool(Object... arguments) {
        return CliResult.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    /** The cluster consumes one message that the stopped broker has, and stores two more. */
    private void diverge() throws Exception {
        try (JMSContext context =
                factory(nodes.get(0), nodes.get(1), nodes.get(2)).createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("diverged");
            context.createProducer().send(queue, "again");
            context.commit();
            await(
                    () -> CliResult.run("", "journal", "export", broker.data.toString(), "--queue", "diverged"),
                    run -> run.toString().contains("\"body\":\"again\""));
            broker.close();
            assertEquals("again", context.createConsumer(queue).receiveBody(String.class, 90_000));
            context.createProducer().send(queue, "first").send(queue, "second");
            context.commit();
        }
    }

    /** The broker is promoted while neither site knows the other's address. */
    private void fenceTheCluster() throws Exception {
        int port = Ports.next();
        broker.set("site.port", port)
                .set("site.partner", "127.0.0.1:" + Ports.next())
                .start();
        await(
                () -> CliResult.run("", "site", "promote", "--force", "--site", "127.0.0.1:" + port),
                run -> run.exitCode() == 0);
        broker.close();
        broker.set("site.port", broker.sitePort).set("site.partner", addresses).start();

        await(() -> command("reseed", addresses), run -> run.toString().contains("a cluster cannot be seeded"));
        assertOutcome(4, "role=fenced serving=false", command("status", addresses));
        for (ConfiguredSite node : nodes) {
            assertThrows(
                    ConnectException.class,
                    () -> new Socket(InetAddress.getLoopbackAddress(), node.clientPort).close());
        }
    }

    private ConfiguredSite killLeader() throws Exception {
        ConfiguredSite leader = await(
                        () -> nodes.stream()
                                .filter(node -> !node.command("status --timeout 300")
                                        .out()
                                        .isEmpty())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        leader.close();
        return leader;
    }

    /**
     * As an operator does, repeats the command while the standby catches up, or after an election has interrupted it.
     */
    private static void switchTo(String site) throws Exception {
        await(() -> command("switchover", site), run -> run.exitCode() == 0);
    }

    private static CliResult command(String name, String site) {
        CliResult run = CliResult.run("", "site", name, "--site", site);
        System.out.println(name + ": " + run);
        return run;
    }
}
