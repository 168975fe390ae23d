package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.AeronAgreement;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.system.release.ReleasedData;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in processes of their own start on the directories of a past build's cluster. */
@Extended
class ClusterUpgradeSystemTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final int POLL_INTERVAL_MS = 50;

    @TempDir
    private Path directory;

    @Test
    void shouldActivateTheFloorWithAQuorumAndTheLatestVersionWithTheLastNode() throws Exception {
        ReleasedData.unpack("7c3f67c2-cluster", directory);
        Path settings = Files.writeString(directory.resolve("epona.conf"), """
                resumeGraceMs=0
                journal.segmentLength=65536
                destinations.indexed.indexedProperties=customer
                destinations.history.retentionBytes=1000000
                """);
        try (BrokerCluster cluster = new BrokerCluster(
                EponaCli.class.getName(), directory, List.of("--config", settings.toString()), QuickJvm.options())) {
            assertRefusesToJoinAnOldMember(cluster);

            long startNs = System.nanoTime();
            cluster.start(0);
            cluster.start(1);
            int leader = cluster.awaitServing(startNs);
            ReleasedData data = new ReleasedData(cluster.uri());
            data.assertScheduleIndexAndHistory();
            data.assertWhole();
            List<String> before = status(cluster.directory(leader));
            assertEquals("effects version " + EffectsSchemaVersions.FLOOR + " is active", before.getLast());
            assertTrue(before.get(before.size() - 2).endsWith("unknown"), before::toString);

            assertDetectsDuplicates(cluster.uri());

            cluster.start(2);

            awaitActivation(cluster.uri());
            String json = status(cluster.directory(leader), "--json").getFirst();
            assertTrue(json.contains("\"effectsVersion\":" + EffectsSchemaVersions.SUPPORTED), json);
            assertEquals(4, json.split("\"supportedEffectsVersion\":" + EffectsSchemaVersions.SUPPORTED).length, json);
        }
    }

    private static void assertRefusesToJoinAnOldMember(BrokerCluster cluster) throws Exception {
        Thread responder;
        try (ServerSocket old = new ServerSocket(cluster.member(2).port(), 0, InetAddress.getLoopbackAddress())) {
            responder = Thread.ofPlatform().start(() -> respondAsTheOldBuild(old));
            cluster.start(0);

            IOException exit = assertThrows(IOException.class, () -> cluster.awaitServing(System.nanoTime()));

            assertTrue(exit.getMessage().contains("stop all nodes first"), exit::getMessage);
            assertFalse(cluster.node(0).isAlive());
        }
        responder.join(TIMEOUT_MS);
    }

    /** That build responds to every request that it does not know with its state. */
    private static void respondAsTheOldBuild(ServerSocket old) {
        String members = "2,localhost:7670,localhost:7671,localhost:7672,localhost:7673,localhost:7674";
        while (!old.isClosed()) {
            try (Socket caller = old.accept()) {
                caller.getInputStream().readNBytes(Integer.BYTES + 2);
                new NodeJoinState(2, members, NodeJoinState.Phase.FOLLOWS, 0, -1, 0, 0)
                        .write(new DataOutputStream(caller.getOutputStream()));
            } catch (IOException _) {
                // The caller has hung up, or the port is closed.
            }
        }
    }

    /** That takes records which the old build lacks. */
    private static void assertDetectsDuplicates(String uri) {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            Queue queue = context.createQueue("ids");
            for (String id : List.of("a", "a", "b")) {
                context.createProducer()
                        .setProperty("JMS_Epona_DuplicateId", id)
                        .send(queue, id);
            }
            JMSConsumer consumer = context.createConsumer(queue);
            assertEquals("a", consumer.receiveBody(String.class, TIMEOUT_MS));
            assertEquals("b", consumer.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    private static void awaitActivation(String uri) throws JMSException, InterruptedException {
        AtomicLong version = new AtomicLong();
        long startNs = System.nanoTime();
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            do {
                assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS), "activation");
                admin.forEachRow("status", "", row -> version.set((Long) row.get("effectsVersion")));
            } while (!ConditionPoller.await(() -> version.get() == EffectsSchemaVersions.SUPPORTED, POLL_INTERVAL_MS));
        }
    }

    /** In a process of its own, since Aeron needs JVM flags. */
    private static List<String> status(Path data, String... options) throws IOException, InterruptedException {
        String[] arguments = Stream.concat(
                        Stream.of("cluster", "status", "--data", data.toString()), Stream.of(options))
                .toArray(String[]::new);
        List<String> flags = Stream.concat(AeronAgreement.JVM_FLAGS.stream(), QuickJvm.options().stream())
                .toList();
        try (CliProcess status = CliProcess.startJvm(flags, EponaCli.class.getName(), arguments)) {
            assertEquals(0, status.exitCode(), () -> status.out() + " " + status.err());
            return status.out();
        }
    }
}
