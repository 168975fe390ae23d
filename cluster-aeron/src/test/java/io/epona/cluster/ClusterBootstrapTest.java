package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.jms.EponaConnectionFactory;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single broker grows into a cluster, as its node 0. */
@Full
class ClusterBootstrapTest {
    private static final String FIRST_SEGMENT = SegmentHeader.fileName(0);

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private EponaBroker single;

    @BeforeEach
    void startBroker() throws Exception {
        cluster = new LocalCluster(directory);
        cluster.setBrokerSettings(broker -> broker.resumeGraceMs(60_000));
        single = cluster.broker(0).start();
    }

    @AfterEach
    void stopAll() {
        single.close();
        cluster.close();
    }

    @Test
    void shouldGrowUnderLoadOverTlsAndCopyNoFinishedSegmentTwice() throws Exception {
        cluster.setNetwork(
                new NetworkSettings(0, "", EncryptedClusterTest.certificate(directory, "nodes", "ip:127.0.0.1"), true));
        // Little data, since TLS is slow without the optimizing compiler.
        cluster.sendBulk(5, true);
        AtomicBoolean isGrown = new AtomicBoolean();
        FutureTask<List<String>> load = new FutureTask<>(() -> forwardUntil(isGrown));
        new Thread(load, "load").start();
        try {
            cluster.start(1, 2);
            seed(_ -> {});
            Path copied =
                    Files.createLink(directory.resolve("copied"), bootstrapOf(1).resolve("files/" + FIRST_SEGMENT));
            cluster.stop(1);
            cluster.start(1);
            single.close();
            cluster.start(0);
            cluster.await(() -> cluster.view(1).healthyCount() == 3, "the cluster has started");
            assertTrue(Files.isSameFile(copied, cluster.data(1).resolve("journal/" + FIRST_SEGMENT)));
            assertTrue(Files.exists(cluster.data(1).resolve("journal/" + CheckpointFormat.FILE)));
        } finally {
            isGrown.set(true);
        }
        assertOnTheNewNodes(load.get(2, TimeUnit.MINUTES));
        assertFalse(Files.exists(bootstrapOf(1)));
        assertTrue(refusal(0).contains("directory of a cluster node already"));
    }

    /** Sends each text to one queue, and moves it to another in a transaction, all on one connection. */
    private List<String> forwardUntil(AtomicBoolean isDone) {
        List<String> sent = new ArrayList<>();
        try (JMSContext context =
                new EponaConnectionFactory(cluster.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("in"));
            while (!isDone.get()) {
                String text = "message " + sent.size();
                context.createProducer().send(context.createQueue("in"), text);
                context.commit();
                context.createProducer().send(context.createQueue("kept"), consumer.receiveBody(String.class, 60_000));
                context.commit();
                sent.add(text);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            }
        }
        return sent;
    }

    @Test
    void shouldNotStartFromACompleteCopyThatTheBrokerHasOutdated() throws Exception {
        cluster.send("before");
        cluster.sendBulk(6, false);
        single.close();
        Path obstacle = Files.createDirectories(bootstrapOf(2).resolve("draft.tmp"));
        cluster.start(0, 1, 2);
        cluster.await(() -> Files.exists(bootstrapOf(1).resolve("complete")), "one node has all");
        cluster.stop(0);

        single = cluster.broker(0).start();
        cluster.send("between");
        cluster.sendBulk(24, false);
        single.close();
        Files.delete(obstacle);
        cluster.start(0);
        cluster.awaitHealthy();
        cluster.stop(1);
        assertEquals(List.of("before", "between"), cluster.browse());
        NodeToStandaloneConverter.run(cluster.data(1));
        assertEquals(List.of("before", "between"), LocalCluster.browseAlone(cluster.data(1)));
    }

    @Test
    void shouldCompleteTheGrowthIfAllStopRightAfterTheOriginBecameAMember() throws Exception {
        stopAllOnceTheOriginIsAMember();
        LocalCluster.copy(bootstrapOf(1), bootstrapOf(2));

        cluster.start(0, 1, 2);
        assertOnTheNewNodes(List.of("before"));
    }

    @Test
    void shouldResyncANodeThatLosesItsCopyBeforeTheFirstElection() throws Exception {
        stopAllOnceTheOriginIsAMember();
        cluster.start(0, 1);
        cluster.await(() -> Files.exists(cluster.data(1).resolve("cluster/node")), "the copy is installed");
        cluster.stop(0, 1);

        cluster.start(0, 1, 2);
        cluster.awaitHealthy();
        cluster.stop(2);
        NodeToStandaloneConverter.run(cluster.data(2));
        assertEquals(List.of("before"), LocalCluster.browseAlone(cluster.data(2)));
    }

    /** Node 1 has its copy, and node 2 nothing. */
    private void stopAllOnceTheOriginIsAMember() throws IOException {
        cluster.send("before");
        single.close();
        Files.createDirectories(bootstrapOf(2).resolve("draft.tmp"));
        cluster.start(0, 1, 2);
        cluster.await(() -> Files.exists(bootstrapOf(1).resolve("complete")), "one node has all");
        cluster.stop(0, 1, 2);
        NodeDataDirectories.delete(bootstrapOf(2));
        new NodeDataDirectories(
                        0, cluster.settings(0).directory(), cluster.data(0).resolve("journal"))
                .claimForNewCluster();
    }

    @Test
    void shouldReportDamageWhileTheBrokerStillServes() throws Exception {
        cluster.send("damaged");
        cluster.sendBulk(6, true);
        LocalCluster.Spot spot = LocalCluster.Spot.find(cluster.data(0).resolve("journal"), "damaged");
        spot.flipBit();
        cluster.start(1, 2);

        assertThrows(
                InterruptedIOException.class,
                () -> seed(line -> {
                    if (line.contains("journal is damaged") && line.contains(FIRST_SEGMENT)) {
                        Thread.currentThread().interrupt();
                    }
                }));

        spot.flipBit();
        seed(_ -> {});
        cluster.send("after");
        assertTrue(cluster.browse().contains("after"));
    }

    @Test
    void shouldWaitUntilTheUdpPortsWork() throws Exception {
        int port = cluster.settings(2).forNode().own().logPort();
        DatagramSocket taken = new DatagramSocket(port, InetAddress.getLoopbackAddress());
        try {
            cluster.start(1, 2);

            seed(line -> {
                if (line.startsWith("node 2 fails the network check") && line.contains("port=" + port)) {
                    taken.close();
                }
            });

            assertTrue(taken.isClosed());
        } finally {
            taken.close();
        }
    }

    @Test
    void shouldRefuseADirectoryWithoutAJournalAndANodeWithOne() throws Exception {
        assertTrue(refusal(2).startsWith("no journal here"));
        cluster.broker(1).start().close();
        cluster.start(1);
        assertTrue(refusal(0).startsWith("another node has data of its own"));
    }

    private void assertOnTheNewNodes(List<String> texts) throws JMSException {
        cluster.awaitHealthy();
        cluster.stop(0);
        assertEquals(texts, cluster.browse());
    }

    private Path bootstrapOf(int node) {
        return cluster.data(node).resolve("journal.seed");
    }

    private void seed(Consumer<String> progress) throws IOException {
        new AeronAgreement(cluster.settings(0)).seed(cluster.data(0).resolve("journal"), progress);
    }

    private String refusal(int node) {
        return assertThrows(
                        IOException.class,
                        () -> new AeronAgreement(cluster.settings(node))
                                .seed(cluster.data(node).resolve("journal"), _ -> {}))
                .getMessage();
    }
}
