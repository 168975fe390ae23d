package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the TLS programs of {@code amqp-node} through a restart of the broker. Their first address never responds. */
@Full
class NodeReconnectSystemTest {
    private static final long TIMEOUT_MS = 60_000;
    private static final List<String> FILES =
            List.of("package.json", "package-lock.json", "connect.js", "send.js", "work.js");

    private final int followerPort = Ports.next();
    private final int leaderPort = Ports.next();

    @TempDir
    private Path directory;

    @BeforeEach
    void install() throws Exception {
        assumeTrue(ExampleShell.succeeds("command -v node; command -v npm"), "Node.js is not installed");
        for (String file : FILES) {
            Files.copy(Path.of("amqp-node", file), directory.resolve(file));
        }
        Files.writeString(directory.resolve("users.txt"), "app " + Login.VERIFIER + " admin");
        assertTrue(ExampleShell.succeeds(
                "cd " + ExampleShell.quote(directory.toString()) + "; npm ci --prefer-offline --no-audit"));
    }

    @Test
    void shouldResendUnconfirmedOrdersAndStoreEachOnce() throws Exception {
        try (ChildProcess sender = node("send.js", "a", "b", "c")) {
            try (EponaBroker broker = startBroker()) {
                assertEquals(0, sender.awaitExit(TIMEOUT_MS).orElse(-1), sender.err()::text);
                setLimit(broker, "4");
            }
        }

        try (ChildProcess sender = node("send.js", "d", "e", "a")) {
            // The queue has room for d only, so the other two have no outcome when the broker stops.
            try (EponaBroker _ = startBroker()) {
                awaitLine(sender, "stored d");
            }
            try (EponaBroker broker = startBroker();
                    EponaAdmin admin = admin(broker)) {
                setLimit(broker, "10");

                assertEquals(0, sender.awaitExit(TIMEOUT_MS).orElse(-1), sender.err()::text);
                assertEquals(5, admin.queue("app.orders").messages());
            }
        }
    }

    @Test
    void shouldGoOnReceivingAfterARestart() throws Exception {
        try (ChildProcess worker = node("work.js")) {
            for (String order : List.of("before", "after")) {
                try (EponaBroker _ = startBroker();
                        ChildProcess _ = node("send.js", order)) {
                    awaitLine(worker, "shipped " + order);
                }
            }
        }
    }

    private EponaBroker startBroker() throws Exception {
        TlsFiles certificate = new TlsFiles(LoopbackTls.certificateAndKey(), null, null, null);
        return EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .users(directory.resolve("users.txt"))
                .tls(new ServerTls(certificate, ServerTls.ClientCertificates.NONE))
                .port(0)
                .amqpPort(leaderPort)
                .start();
    }

    private static EponaAdmin admin(EponaBroker broker) throws JMSException {
        return EponaAdmin.connect(LoopbackTls.secure(broker.uri()), "app", Login.PASSWORD);
    }

    private static void setLimit(EponaBroker broker, String messages) throws JMSException {
        try (EponaAdmin admin = admin(broker)) {
            admin.setQueueProperties("app.orders", false, Map.of("maxMessages", messages));
        }
    }

    private ChildProcess node(String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of("node"), Stream.of(arguments)).toList());
        builder.environment()
                .putAll(Map.ofEntries(
                        Map.entry("AMQP_NODES", "127.0.0.1:" + followerPort + ",127.0.0.1:" + leaderPort),
                        Map.entry("AMQP_TRUST", LoopbackTls.trust().toString()),
                        Map.entry("EPONA_USER", "app"),
                        Map.entry("EPONA_PASSWORD", Login.PASSWORD)));
        return ChildProcess.start(builder.directory(directory.toFile()));
    }

    private static void awaitLine(ChildProcess process, String line) throws InterruptedException {
        assertTrue(process.out().awaitLine(line::equals, TIMEOUT_MS).isPresent(), process.err()::text);
    }
}
