package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;

/** Real nodes with brokers in this process, with the shortest Raft log. For one thread. */
final class LocalCluster implements AutoCloseable {
    static final int MIB = 1 << 20;

    private static final int MAX_NODES = 5;
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(90);

    private final Path directory;
    private final List<ClusterMember> addresses = LoopbackMembers.create(MAX_NODES);
    private final int[] ports =
            IntStream.range(0, MAX_NODES).map(_ -> Ports.next()).toArray();
    private final BrokerNode[] nodes = new BrokerNode[MAX_NODES];
    private final AeronAgreement[] agreements = new AeronAgreement[MAX_NODES];
    private final AtomicLongArray clocksAheadMs = new AtomicLongArray(MAX_NODES);
    private final AtomicIntegerArray usersHashes = new AtomicIntegerArray(MAX_NODES);
    private int size = 3;
    private UnaryOperator<BrokerBuilder> brokerSettings = UnaryOperator.identity();
    private NetworkSettings network = NetworkSettings.DEFAULT;
    private PreferredLeaders preferredLeaders = PreferredLeaders.NONE;

    LocalCluster(Path directory) {
        this.directory = directory;
    }

    /** Like the next method, affects only nodes started from now on. */
    void setSize(int members) {
        size = members;
    }

    void setNetwork(NetworkSettings settings) {
        network = settings;
    }

    void setPreferredLeaders(PreferredLeaders preferred) {
        preferredLeaders = preferred;
    }

    void setBrokerSettings(UnaryOperator<BrokerBuilder> settings) {
        brokerSettings = settings;
    }

    /** Also affects a running node. */
    void setClockAhead(int node, long aheadMs) {
        clocksAheadMs.set(node, aheadMs);
    }

    /** Gives a member other ports, for the nodes that start from now on. */
    void moveMember(int node) {
        addresses.set(node, LoopbackMembers.create(1).getFirst());
    }

    /**
     * Lets the machine that a member was moved from start again, with its former settings, and waits until it has read
     * its log.
     */
    Role roleOfFormerMachine(ClusterSettings former, Path data) {
        AeronAgreement agreement = new AeronAgreement(new ClusterSettings(
                former.node(),
                former.members(),
                data.resolve("cluster"),
                former.logLength(),
                former.heartbeatTimeoutMs()));
        BrokerNode machine =
                BrokerNode.start(EponaBroker.builder().dataDirectory(data).port(0), agreement, _ -> {});
        try (machine) {
            await(() -> agreement.view().orElseThrow().self().term() >= 0, "it has read its log");
            return agreement.view().orElseThrow().self().role();
        }
    }

    /** Also affects a running node. */
    void setUsersHash(int node, int hash) {
        usersHashes.set(node, hash);
    }

    int port(int node) {
        return ports[node];
    }

    Path data(int node) {
        return directory.resolve("node" + node);
    }

    ClusterSettings settings(int node) {
        return new ClusterSettings(
                node,
                addresses.subList(0, size),
                data(node).resolve("cluster"),
                ClusterSettings.MIN_LOG_LENGTH,
                1_000,
                network,
                preferredLeaders);
    }

    private static Map<String, Integer> settingHashes(int usersHash) {
        return Map.of("users", usersHash, ClusterView.Fitness.meaningPrefix("users") + usersHash, 0);
    }

    void start(int... numbers) {
        for (int node : numbers) {

            agreements[node] = new AeronAgreement(
                    settings(node),
                    () -> settingHashes(usersHashes.get(node)),
                    () -> SystemEpochClock.INSTANCE.time() + clocksAheadMs.get(node));
            nodes[node] = BrokerNode.start(broker(node), agreements[node], _ -> {});
        }
    }

    /** Started by itself, it is a single broker with the node's directory and port. */
    BrokerBuilder broker(int node) {
        return brokerSettings.apply(EponaBroker.builder()
                .dataDirectory(data(node))
                .port(ports[node])
                .resumeGraceMs(0)
                .scrubRate(0)
                .journal(journal -> journal.segmentLength(4 * MIB)));
    }

    void stop(int... numbers) {
        for (int node : numbers) {
            nodes[node].close();
            nodes[node] = null;
        }
    }

    BrokerNode node(int node) {
        return nodes[node];
    }

    AeronAgreement agreement(int node) {
        return agreements[node];
    }

    ClusterView view(int node) {
        return agreements[node].view().orElseThrow();
    }

    private IntStream running() {
        return IntStream.range(0, MAX_NODES).filter(node -> nodes[node] != null);
    }

    /** Waits until all running nodes are healthy and have the same batches; returns the leader. */
    int awaitHealthy() {
        await(
                () -> running().allMatch(node -> view(node).self().role().isHealthy())
                        && running().anyMatch(node -> nodes[node].serving().isPresent() && isLeader(node))
                        && running()
                                        .mapToObj(node -> nodes[node].batchId())
                                        .distinct()
                                        .count()
                                == 1,
                "all are healthy");
        return running().filter(this::isLeader).findFirst().orElseGet(this::awaitHealthy);
    }

    private boolean isLeader(int node) {
        return view(node).self().role() == Role.LEADER;
    }

    void await(BooleanSupplier condition, String what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - startNs < LIMIT_NS,
                    () -> what + ": "
                            + running()
                                    .mapToObj(node -> view(node).self() + " " + nodes[node].failure())
                                    .toList());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    String uri() {
        return IntStream.range(0, MAX_NODES)
                .filter(node -> node < size || nodes[node] != null)
                .mapToObj(node -> "127.0.0.1:" + ports[node])
                .collect(Collectors.joining(",", "epona://", "?connectTimeoutMs=60000"));
    }

    void send(String... texts) {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            for (String text : texts) {
                context.createProducer().send(context.createQueue("kept"), text);
            }
        }
    }

    /** Sends this many mebibytes to a separate queue, and consumes them unless they are to stay. */
    void sendBulk(int mebibytes, boolean isToStay) {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = isToStay ? null : context.createConsumer(context.createQueue("bulk"));
            for (int i = 0; i < mebibytes; i++) {
                context.createProducer().send(context.createQueue("bulk"), new byte[MIB]);
                assertTrue(isToStay || consumer.receive(TimeUnit.NANOSECONDS.toMillis(LIMIT_NS)) != null);
            }
        }
    }

    /** Browses the messages from {@link #send} on the leader. */
    List<String> browse() throws JMSException {
        return browse(uri());
    }

    static List<String> browse(String uri) throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            List<String> texts = new ArrayList<>();
            Enumeration<?> messages =
                    context.createBrowser(context.createQueue("kept")).getEnumeration();
            while (messages.hasMoreElements()) {
                texts.add(((TextMessage) messages.nextElement()).getText());
            }
            return texts;
        }
    }

    /** Browses the messages from {@link #send} with a standalone broker on the given directory. */
    static List<String> browseAlone(Path data) throws BrokerStartException, JMSException {
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(data).port(0).start()) {
            return browse(broker.uri());
        }
    }

    /** Leaves out temporary files, which a running node may rename at any moment. */
    static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        if (Files.isDirectory(from)) {
            try (Stream<Path> entries = Files.list(from)) {
                for (Path each : entries.filter(entry -> !entry.toString().endsWith(".tmp"))
                        .toList()) {
                    copy(each, to.resolve(each.getFileName().toString()));
                }
            }
        }
    }

    /** The file that contains a text, and the offset of that text. */
    record Spot(Path file, int offset) {
        static Spot find(Path directory, String text) throws IOException {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    int offset =
                            Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
                    if (offset >= 0) {
                        return new Spot(file, offset);
                    }
                }
            }
            throw new NoSuchFileException(directory + " has no " + text);
        }

        void flipBit() throws IOException {
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.seek(offset);
                int value = open.read();
                open.seek(offset);
                open.write(value ^ 1);
            }
        }
    }

    @Override
    public void close() {
        running().parallel().forEach(node -> nodes[node].close());
    }
}
