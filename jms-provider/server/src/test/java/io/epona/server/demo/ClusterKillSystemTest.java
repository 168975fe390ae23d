package io.epona.server.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.server.jvm.QuickJvm;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in processes of their own: whatever happens to a minority of them, or to all, applications see a pause. */
class ClusterKillSystemTest {
    private static final List<String> SMALL_SEGMENTS = List.of("--segment-length", "262144");
    private static final int KEPT = 20;
    private static final boolean IS_SOAK = Integer.getInteger("epona.killRounds") != null;
    /** After such a pause Aeron ends by itself, and is started again. */
    private static final long AGREEMENT_LIMIT_MS = 12_000;

    private static final long RESUME_LIMIT_MS = 60_000;

    @TempDir
    private Path directory;

    private BrokerCluster cluster;
    private EponaConnectionFactory factory;
    private FaultDrill drill;

    @BeforeEach
    void startNodes() throws IOException, InterruptedException {
        cluster = new BrokerCluster(EponaCli.class.getName(), directory, SMALL_SEGMENTS, QuickJvm.options());
        cluster.start();
        factory = new EponaConnectionFactory(cluster.uri());
        drill = new FaultDrill(factory);
    }

    @AfterEach
    void endNodes() {
        cluster.close();
    }

    @Test
    void shouldKeepEveryPromiseWhateverHappensToItsNodes() throws Exception {
        try (JMSContext context = factory.createContext()) {
            IntStream.range(0, KEPT)
                    .forEach(i -> context.createProducer().send(context.createQueue("kept"), "kept " + i));
        }
        drill.run("leader killed", this::killLeader);
        try (ReleasedClient released = new ReleasedClient(directory)) {
            new FaultDrill(released.factory(cluster.uri()))
                    .run("leader killed, clients of the first release", this::killLeader);
        }
        drill.run("node killed that follows", this::killFollower);
        drill.run("leader paused", this::pauseLeader);
        if (IS_SOAK) {
            drill.run("leader paused until its agreement ends", this::pauseLeaderLong);
        }
        drill.run("leader told to stop", this::stopLeader);
        drill.run("all killed", this::killAll);

        for (int node = 0; node < BrokerCluster.NODES; node++) {
            cluster.node(node).terminate();
        }
        for (int node = 0; node < BrokerCluster.NODES; node++) {
            assertEquals(IntStream.range(0, KEPT).mapToObj(i -> "kept " + i).toList(), readAlone(node), "node " + node);
        }
    }

    private void killLeader(Outage outage) throws IOException, InterruptedException {
        cluster.kill();
        outage.brokerRestarted(System.nanoTime());
        cluster.revive();
    }

    private void killFollower(Outage outage) throws IOException {
        int node = (cluster.leader() + 1) % BrokerCluster.NODES;
        cluster.node(node).kill();
        outage.brokerRestarted(System.nanoTime());
        cluster.start(node);
    }

    private void pauseLeader(Outage outage) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        BrokerProcess leader = cluster.node(cluster.leader());
        signal("STOP", leader);
        outage.brokerRestarted(System.nanoTime());
        cluster.awaitServing(startNs);
        signal("CONT", leader);
    }

    private void pauseLeaderLong(Outage outage) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        BrokerProcess leader = cluster.node(cluster.leader());
        signal("STOP", leader);
        outage.brokerRestarted(System.nanoTime());
        cluster.awaitServing(startNs);
        Waiting.await(() -> false, AGREEMENT_LIMIT_MS);
        signal("CONT", leader);
    }

    private static void signal(String name, BrokerProcess process) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor());
    }

    private void stopLeader(Outage outage) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        int leader = cluster.leader();
        assertEquals(
                0,
                cluster.node(leader).terminate().orElse(-1),
                () -> "not in good order: " + cluster.node(leader).output());
        outage.brokerRestarted(System.nanoTime());
        cluster.awaitServing(startNs);
        cluster.start(leader);
    }

    private void killAll(Outage outage) throws IOException, InterruptedException {
        for (int node = 0; node < BrokerCluster.NODES; node++) {
            cluster.node(node).kill();
        }
        long startNs = System.nanoTime();
        outage.brokerRestarted(startNs);
        for (int node = BrokerCluster.NODES - 1; node >= 0; node--) {
            cluster.start(node);
        }
        cluster.awaitServing(startNs);
    }

    /** What a broker finds that is started without the others on the files of a node. */
    private List<String> readAlone(int node) throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(cluster.directory(node))
                        .port(0)
                        .resumeGraceMs(0)
                        .start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("kept"));
            List<String> texts = new ArrayList<>();
            for (int i = 0; i < KEPT; i++) {
                texts.add(consumer.receiveBody(String.class, RESUME_LIMIT_MS));
            }
            return texts;
        }
    }
}
