package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three in-process nodes that replicate through a {@link InMemoryConsensus}. Not thread-safe. */
final class InMemoryNodes implements AutoCloseable {
    static final int COUNT = 3;

    private final Path directory;
    private final InMemoryConsensus cluster;
    private final UnaryOperator<BrokerBuilder> settings;
    private final List<Integer> ports = new ArrayList<>();
    private final List<BrokerNode> nodes = new ArrayList<>();

    /**
     * Starts all nodes. There is no leader until one is elected.
     *
     * @param settings common to all nodes
     */
    InMemoryNodes(Path directory, InMemoryConsensus cluster, UnaryOperator<BrokerBuilder> settings) throws IOException {
        this.directory = directory;
        this.cluster = cluster;
        this.settings = settings;
        for (int node = 0; node < COUNT; node++) {
            ports.add(Ports.next());
            nodes.add(null);
            start(node);
        }
    }

    /** Restarts a stopped node. */
    void start(int node) {
        BrokerBuilder own = settings.apply(EponaBroker.builder())
                .dataDirectory(directory(node))
                .port(ports.get(node));
        nodes.set(node, BrokerNode.start(own, cluster.node(node), _ -> {}));
    }

    BrokerNode node(int node) {
        return nodes.get(node);
    }

    int port(int node) {
        return ports.get(node);
    }

    /** The URI at which clients find the current leader. */
    String uri() {
        return ports.stream().map(port -> "localhost:" + port).collect(Collectors.joining(",", "epona://", ""));
    }

    Path directory(int node) {
        return directory.resolve("node" + node);
    }

    Path journal(int node) {
        return directory(node).resolve("journal");
    }

    long journalLength(int node) throws IOException {
        try (Stream<Path> files = Files.list(journal(node))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** Elects a node and waits until it is the leader. */
    void elect(int node) {
        cluster.elect(node);
        await(() -> nodes.get(node).serving().isPresent(), "node serves: " + node);
    }

    void awaitSame() {
        await(() -> nodes.stream().map(BrokerNode::batchId).distinct().count() == 1, "all nodes have the same");
    }

    /**
     * Stops all nodes at the same batch. The term ends first, since a leader goes on compacting while its followers
     * stop.
     */
    void closeAtSameBatch() {
        awaitSame();
        cluster.elect(InMemoryConsensus.NOBODY);
        await(() -> nodes.stream().allMatch(node -> node.serving().isEmpty()), "no node serves");
        awaitSame();
        close();
    }

    static void await(BooleanSupplier condition, String what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(60), what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Override
    public void close() {
        nodes.forEach(BrokerNode::close);
    }
}
