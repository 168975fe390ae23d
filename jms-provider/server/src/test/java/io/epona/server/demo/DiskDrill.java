package io.epona.server.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.ClusterStatus;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.server.jvm.QuickJvm;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** A cluster whose nodes have small disks, in a process that may mount some: see {@link ClusterMachineSystemTest}. */
final class DiskDrill {
    private static final long MIB = 1 << 20;
    private static final String DISK_LENGTH = "400m";
    /** Too little for a node that keeps as short a log as there may be, which wants 64 MiB. */
    private static final long LEFT = 40 * MIB;

    private static final long LIMIT_MS = 60_000;
    private static final long HEARD_MS = 1_000;

    private final BrokerCluster cluster;

    private DiskDrill(BrokerCluster cluster) {
        this.cluster = cluster;
    }

    /** @param arguments the directory for the nodes' data */
    public static void main(String... arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        Isolated.execute(List.of("ip", "link", "set", "lo", "up"));
        Path settings = Files.writeString(directory.resolve("epona.conf"), "cluster.logLength=67108864\n");
        List<String> options = List.of("--config", settings.toString(), "--segment-length", "1048576");
        try (BrokerCluster cluster =
                new BrokerCluster(EponaCli.class.getName(), directory, options, QuickJvm.options())) {
            for (int node = 0; node < BrokerCluster.NODES; node++) {
                Path data = Files.createDirectory(cluster.directory(node));
                Isolated.execute(
                        List.of("mount", "-t", "tmpfs", "-o", "size=" + DISK_LENGTH, "epona", data.toString()));
            }
            cluster.start();
            new DiskDrill(cluster).run(new EponaConnectionFactory(cluster.uri()));
        }
    }

    private Path ballast(int node) {
        return cluster.directory(node).resolve("ballast");
    }

    private void fill(int node) throws IOException {
        long length = Files.getFileStore(cluster.directory(node)).getUsableSpace() - LEFT;
        Files.write(ballast(node), new byte[Math.toIntExact(length)]);
    }

    private void run(EponaConnectionFactory factory) throws Exception {
        FaultDrill drill = new FaultDrill(factory);
        int full = (cluster.leader() + 1) % BrokerCluster.NODES;
        drill.run("disk of a node full that follows", outage -> {
            fill(full);
            outage.brokerRestarted(System.nanoTime());
        });
        free(full);
        assertToldOnce(full, "disk is full, node stands aside");
        assertToldOnce(full, "disk has room again, node comes back");
        drill.run("disk of the leader full", outage -> {
            long startNs = System.nanoTime();
            int leader = cluster.leader();
            fill(leader);
            outage.brokerRestarted(System.nanoTime());
            cluster.awaitServing(startNs);
            Files.delete(ballast(leader));
        });
        awaitAll();
        refuse(factory);
    }

    /** Waits for that: a node looks at its disk once a second. */
    private void assertToldOnce(int node, String words) throws InterruptedException {
        Waiting.await(() -> cluster.node(node).output().stream().anyMatch(line -> line.contains(words)), LIMIT_MS);
        List<String> output = cluster.node(node).output();
        assertEquals(
                1, output.stream().filter(line -> line.contains(words)).count(), () -> words + ": output=" + output);
    }

    private void free(int node) throws IOException, InterruptedException {
        Files.delete(ballast(node));
        awaitAll();
    }

    private void awaitAll() throws InterruptedException {
        AtomicReference<Object> last = new AtomicReference<>();
        assertTrue(
                Waiting.await(
                        () -> {
                            try {
                                ClusterStatus status =
                                        ClusterStatus.read(cluster.directory(cluster.leader()), Duration.ofSeconds(5));
                                last.set(status);
                                return status.isOfLeader()
                                        && status.members().stream()
                                                .allMatch(member -> member.number() == status.node()
                                                        || member.silentMs() < HEARD_MS);
                            } catch (IOException e) {
                                last.set(e);
                                return false;
                            }
                        },
                        LIMIT_MS),
                () -> "not all nodes are back: " + last);
    }

    /** Two of three have no room: what is there can be consumed, which makes some, and nothing more comes in. */
    private void refuse(EponaConnectionFactory factory) throws Exception {
        int leader = cluster.leader();
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue("disk"), "before");
            for (int node = 0; node < BrokerCluster.NODES; node++) {
                if (node != leader) {
                    fill(node);
                }
            }
            AtomicReference<String> refusal = new AtomicReference<>("");
            Waiting.await(() -> isRefused(context, refusal), LIMIT_MS);
            assertTrue(refusal.get().contains("too few nodes have room: full=localhost"), refusal.get());
            assertEquals(
                    "before",
                    context.createConsumer(context.createQueue("disk")).receiveBody(String.class, LIMIT_MS));
            for (int node = 0; node < BrokerCluster.NODES; node++) {
                if (node != leader) {
                    Files.delete(ballast(node));
                }
            }
            assertTrue(Waiting.await(() -> !isRefused(context, refusal), LIMIT_MS), refusal.get());
        }
    }

    private static boolean isRefused(JMSContext context, AtomicReference<String> refusal) {
        try {
            context.createProducer().send(context.createQueue("more"), "more");
            return false;
        } catch (JMSRuntimeException e) {
            refusal.set(e.getMessage());
            return true;
        }
    }
}
