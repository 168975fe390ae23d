package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.server.BuildVersion;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.EponaCli;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands in a shell, against two processes with TLS, users and permissions that have the manual's
 * settings.
 */
@Timeout(480)
@Full
class StandbyRunbooksSystemTest {
    @TempDir
    private Path directory;

    private final Deque<ManualBlock> blocks = new ArrayDeque<>();
    private String exports = "";
    private HostCertificates certificates;
    private ConfiguredSite east;
    private ConfiguredSite west;

    @BeforeEach
    void prepare() throws Exception {
        blocks.addAll(ManualBlock.readSection("standby.md", "Setting up"));
        blocks.addAll(ManualBlock.readSection("standby.md", "Planned work"));
        certificates = new HostCertificates(Files.createDirectory(directory.resolve("certificates")));
        HttpBrokerFixture.addUser(directory.resolve("users.txt"), "ops", "ops");
        HttpBrokerFixture.addUser(directory.resolve("users.txt"), "shop", "shop");
        List<ManualBlock> emergency = ManualBlock.readAll("site-emergency.md");
        List<ManualBlock> drills = ManualBlock.readSection("site-emergency.md", "Drills and earlier states");
        emergency.removeAll(drills);
        // SiteJournalToolsTest runs these.
        emergency.removeAll(ManualBlock.readSection("site-emergency.md", "The loss report"));
        String rule = emergency.removeLast().text();
        blocks.addAll(drills);
        blocks.addAll(emergency);
        blocks.removeIf(output -> "text".equals(output.language()));
        Files.writeString(directory.resolve("rights.txt"), rule + "\nallow shop all queue://orders\n");
        Files.writeString(directory.resolve("site-password.txt"), "a password for the link");
        east = secured("east");
        west = secured("west");
    }

    private ConfiguredSite secured(String name) {
        return new ConfiguredSite(directory, name)
                .set("users", directory.resolve("users.txt"))
                .set("rights", directory.resolve("rights.txt"))
                .set("tls.certificate", certificates.localhost());
    }

    @AfterEach
    void stop() {
        east.close();
        west.close();
    }

    @Test
    void shouldSetUpSwitchOverPromoteAndReseed() throws Exception {
        try (EponaBroker alone = east.set("site.port", null).builder().start()) {
            assertEquals(east.clientPort, alone.port());
            send("before the standby");
        }
        shell(nextBlock()).requireSuccess();
        startWith(west, nextBlock());
        startWith(east.set("site.port", east.sitePort), nextBlock());
        String status = nextBlock();
        exports = status.lines().findFirst().orElseThrow();
        awaitSuccess(status, "role=standby");

        String toWest = nextBlock();
        String toEast = toWest.replace(west.address(), east.address());
        awaitSuccess(toWest, "outcome=switched");
        send("at the other site");
        awaitSuccess(toEast, "outcome=switched");
        west.process().awaitLog("switchover requested: user=ops", 1);
        east.process().awaitLog("switchover started: user=site", 1);

        drill();
        undoPurge();
        loseThePrimary();
        awaitSuccess(toEast, "outcome=switched");

        assertOrders("before the standby", "at the other site", "after the promotion", "not shipped");
        assertEquals(List.of(), List.copyOf(blocks));
        assertEquals(0, west.process().terminate());
        assertEquals(0, east.process().terminate());
    }

    private void drill() throws Exception {
        String port = Integer.toString(Ports.next());
        String certificate = certificates.localhost().toString();
        Files.writeString(
                directory.resolve("drill.properties"),
                nextBlock()
                        .replace("7767", port)
                        .replace("certificates/broker.pem", certificate)
                        .replaceAll("\\w+\\.txt", directory + "/$0"));
        shell(nextBlock()).requireSuccess();
        String run = nextBlock().replace("drill.properties", directory + "/drill.properties");
        String[] arguments = run.substring("epona ".length()).split(" ");
        try (CliProcess copy = CliProcess.startJvm(QuickJvm.options(), EponaCli.class.getName(), arguments)) {
            awaitSuccess(nextBlock().replace("7767", port), "before the standby");
            assertEquals(0, copy.terminate());
        }
        awaitSuccess("epona site status --user ops --site " + east.address(), "role=primary serving=true");
    }

    /** Other traffic first makes the primary drop the segment that has the purged messages. */
    private void undoPurge() throws Exception {
        exports = exports.replace("localhost", "localhost:" + east.clientPort);
        Instant before = InstantSource.system().instant();
        shell("epona messages purge queue://orders --user ops").requireSuccess();
        Path first = east.data.resolve("journal").resolve(SegmentHeader.fileName(0));
        try (JMSContext context = connect()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            await(
                    () -> {
                        context.createProducer().send(context.createQueue("orders"), new byte[400_000]);
                        return consumer.receiveBody(byte[].class, 60_000);
                    },
                    _ -> Files.notExists(first));
        }
        shell(nextBlock().replace("2026-12-19T10:00:00Z", before.toString())).requireSuccess();
    }

    private void loseThePrimary() throws Exception {
        await(
                () -> CliResult.run("", "journal", "export", west.data.toString()),
                run -> run.toString().contains("at the other site"));
        west.close();
        send("not shipped");
        east.close();
        west.startProcess();
        exports = nextBlock();
        String status = nextBlock();
        await(() -> shell(status), run -> run.exitCode() == 4 && run.output().contains("problem=unreachable"));
        awaitSuccess(nextBlock(), "markTime=");
        west.process().awaitLog("promotion forced: user=ops", 1);
        send("after the promotion");
        shell(nextBlock()).requireSuccess();
        String importLost = nextBlock();
        shell(importLost + "\n" + importLost).requireSuccess();
        east.startProcess();
        east.process().awaitLog("site is fenced", 1);
        awaitSuccess(nextBlock(), "formerRole=fenced");
        east.process().awaitLog("reseed started: user=ops", 1);
        awaitSuccess(nextBlock(), "role=standby");
    }

    private String nextBlock() {
        String text = blocks.remove()
                .text()
                .replace("/mnt/old-site/epona-data", east.data.toString())
                .replace("/var/lib/epona/epona-data", west.data.toString())
                .replace("/var/lib/epona", directory.toString())
                .replace("west.example.com:7667", "localhost:" + west.clientPort)
                .replace("east.example.com:7666", east.address())
                .replace("west.example.com:7666", west.address());
        assertFalse(text.contains("example.com"), text);
        return text;
    }

    private void startWith(ConfiguredSite site, String settings) throws Exception {
        settings.lines()
                .map(line -> line.split("="))
                .forEach(pair ->
                        site.set(pair[0], pair[1].matches(".*\\.(txt|pem)") ? directory.resolve(pair[1]) : pair[1]));
        site.startProcess();
        site.process().awaitLineFrom("Epona " + BuildVersion.text() + " site on port " + site.sitePort);
    }

    private void awaitSuccess(String script, String text) throws Exception {
        String output =
                await(() -> shell(script), result -> result.exitCode() == 0).output();
        assertTrue(output.contains(text), output);
    }

    private CommandResult shell(String script) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                "-ec",
                "java=(\"$@\"); epona() { \"${java[@]}\" \"$@\"; }\n" + exports + "\n" + script,
                "runbook"));
        command.addAll(Jdk.javaCommand(QuickJvm.options(), EponaCli.class.getName(), List.of()));
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("EPONA_PASSWORD", HttpBrokerFixture.PASSWORD);
        return CommandResult.run(builder);
    }

    private JMSContext connect() {
        return new EponaConnectionFactory("epona+tls://127.0.0.1:" + east.clientPort + ",127.0.0.1:" + west.clientPort
                        + "?connectTimeoutMs=90000&tlsTrust=" + certificates.trust())
                .createContext("shop", HttpBrokerFixture.PASSWORD);
    }

    private void send(String order) {
        try (JMSContext context = connect()) {
            context.createProducer().send(context.createQueue("orders"), order);
        }
    }

    private void assertOrders(String... orders) {
        try (JMSContext context = connect()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (String order : orders) {
                assertEquals(order, consumer.receiveBody(String.class, 60_000));
            }
            assertNull(consumer.receiveNoWait());
        }
    }
}
