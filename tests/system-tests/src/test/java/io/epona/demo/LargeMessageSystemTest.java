package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import io.epona.testing.Soak;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Messages of a raised limit, on brokers that have the least memory with which they start, and exit if they need more.
 *
 * <p>{@code -Depona.messageSize=n} sets the limit. The test's own heap must be 16 times that.
 */
@Full
class LargeMessageSystemTest {

    private static final int LIMIT = Integer.getInteger("epona.messageSize", 20 * 1024 * 1024);

    /** The least with which the limit is accepted, but not below what the default limit needs. */
    private static final long HEAP = Math.max(6L * LIMIT, 256L * 1024 * 1024);

    private static final int CLIENTS = 2;
    private static final int POLL_INTERVAL_MS = 100;
    private static final int ROUNDS = Soak.IS_ON ? 10 : 2;
    private static final long TIMEOUT_MS = 120_000;

    @TempDir
    private Path directory;

    private static List<String> flags() {
        List<String> flags = new ArrayList<>(QuickJvm.options());
        flags.addAll(List.of("-XX:+UseG1GC", "-Xmx" + HEAP, "-XX:+ExitOnOutOfMemoryError"));
        return flags;
    }

    private String settings() throws IOException {
        return Files.writeString(directory.resolve("epona.conf"), """
                        limits.messageSize=%d
                        resumeGraceMs=0
                        destinations.failing.maxDeliveries=1
                        """.formatted(LIMIT))
                .toString();
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private CliProcess run(String data) throws IOException {
        return CliProcess.startJvm(
                flags(), EponaCli.class.getName(), "run", "--config", settings(), "--data", at(data), "--port", "0");
    }

    private static void succeed(String... arguments) throws IOException, InterruptedException {
        try (CliProcess tool = CliProcess.startJvm(flags(), EponaCli.class.getName(), arguments)) {
            assertEquals(0, tool.exitCode(), () -> tool.err().toString());
        }
    }

    private static JMSContext connect(String uri, int mode) {
        return new EponaConnectionFactory(uri + "?requestTimeoutMs=" + TIMEOUT_MS + "&sendTimeoutMs=" + TIMEOUT_MS)
                .createContext(mode);
    }

    private static byte[] body(int id) {
        byte[] body = new byte[LIMIT - 1_000];
        new SplittableRandom(id).nextBytes(body);
        return body;
    }

    private static void send(String uri, String queue, int id) {
        try (JMSContext context = connect(uri, JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer().send(context.createQueue(queue), body(id));
        }
    }

    private static void assertHasOnly(String uri, String queue, int... ids) {
        try (JMSContext context = connect(uri, JMSContext.AUTO_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            for (int id : ids) {
                assertArrayEquals(consumer.receiveBody(byte[].class, TIMEOUT_MS), body(id));
            }
            assertNull(consumer.receiveNoWait());
        }
    }

    @Test
    void shouldCarryThemThroughACrashBackupRestoreExportAndImport() throws Exception {
        try (CliProcess broker = run("first")) {
            send(broker.awaitReady(), "failing", 1);
        }
        try (CliProcess broker = run("first")) {
            String uri = broker.awaitReady();
            try (JMSContext context = connect(uri, JMSContext.SESSION_TRANSACTED)) {
                assertNotNull(
                        context.createConsumer(context.createQueue("failing")).receive(TIMEOUT_MS));
                context.rollback();
            }
            String console = String.join(" ", broker.out()).replaceFirst(".*(http://\\S+/).*", "$1");
            try (InputStream page = URI.create(console + "api/messages?queue=DLQ.failing")
                    .toURL()
                    .openStream()) {
                String json = new String(page.readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(json.contains("\"bodyLength\":" + (LIMIT - 1_000) + ",\"body\":\"\""), json);
            }
            try (CliProcess small = CliProcess.startJvm(
                    List.of("-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError", "-Xmx" + LIMIT * 3L / 4),
                    EponaCli.class.getName(),
                    "messages",
                    "browse",
                    "queue://DLQ.failing",
                    "--url",
                    uri)) {
                assertEquals(1, small.exitCode());
                assertTrue(small.err().toString().contains("too little heap"), small.err()::toString);
            }
            succeed("backup", at("backup"), "--url", uri);
        }
        succeed("restore", at("backup"), "--data", at("restored"));
        succeed("journal", "export", at("restored"), "--file", at("export"));
        succeed("journal", "import", at("imported"), "--file", at("export"));
        try (CliProcess broker = run("imported")) {
            String uri = broker.awaitReady();
            succeed("journal", "import", "--url", uri, "--file", at("export"), "--messages-only");

            assertHasOnly(uri, "DLQ.failing", 1, 1);
        }
    }

    @Test
    void shouldStayWithinItsMemoryWhileClientsSendAndReceiveAtOnce() throws Exception {
        ExecutorService clients = Executors.newCachedThreadPool();
        try (CliProcess broker = run("data")) {
            String uri = broker.awaitReady();
            List<Future<?>> transfers = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                String queue = "q" + client;
                transfers.add(clients.submit(() -> {
                    for (int round = 0; round < ROUNDS; round++) {
                        send(uri, queue, round);
                        assertHasOnly(uri, queue, round);
                    }
                }));
            }
            for (Future<?> transfer : transfers) {
                transfer.get();
            }

            assertEquals(0, broker.terminate(), () -> broker.err().toString());
        } finally {
            clients.shutdownNow();
        }
    }

    @Test
    void shouldReplicateThemThroughAFailoverAndAResync() throws Exception {
        try (BrokerCluster cluster =
                new BrokerCluster(EponaCli.class.getName(), directory, List.of("--config", settings()), flags())) {
            cluster.start();
            awaitAllInStep(cluster.uri());
            send(cluster.uri(), "q", 1);

            int first = cluster.leader();
            long killedNs = System.nanoTime();
            cluster.node(first).kill();
            cluster.awaitServing(killedNs);
            Files.move(cluster.directory(first), directory.resolve("lost"));
            cluster.start(first);
            send(cluster.uri(), "q", 2);
            awaitAllInStep(cluster.uri());

            // The resynced node is now needed for a quorum.
            killedNs = System.nanoTime();
            cluster.node(cluster.leader()).kill();
            cluster.awaitServing(killedNs);
            assertHasOnly(cluster.uri(), "q", 1, 2);
        }
    }

    /** Waits until all nodes have the same log, and have activated the newest effects version. */
    private static void awaitAllInStep(String uri) throws JMSException, InterruptedException {
        long startNs = System.nanoTime();
        Set<String> states = new TreeSet<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            do {
                assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS), states::toString);
                states.clear();
                admin.forEachRow(
                        "cluster", "", row -> states.add(row.get("effectsVersion") + " " + row.get("logPosition")));
            } while (!ConditionPoller.await(
                    () -> states.size() == 1
                            && states.iterator().next().startsWith(EffectsSchemaVersions.SUPPORTED + " "),
                    POLL_INTERVAL_MS));
        }
    }
}
