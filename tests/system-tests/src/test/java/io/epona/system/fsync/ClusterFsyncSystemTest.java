package io.epona.system.fsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.cluster.ClusterSettings;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.testing.Extended;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes confirm nothing until a quorum has synced it. All tests read one recording. */
@Extended
class ClusterFsyncSystemTest {
    private static final int NODE_COUNT = 3;
    private static final int QUORUM = 2;
    private static final int HEARTBEAT_TIMEOUT_MS = 3_000;
    private static final String RAFT_LOG_WRITER = "RaftLogWriter";

    private static Path root;
    private static FsyncHistory history;

    @BeforeAll
    static void recordCluster(@TempDir Path directory) throws Throwable {
        root = directory.toRealPath();
        List<String> options = new ArrayList<>(Jdk.jitOptions());
        options.addAll(AeronAgreement.JVM_FLAGS);
        CommandResult.run(new ProcessBuilder(
                        Jdk.javaCommand(options, ClusterFsyncSystemTest.class.getName(), List.of(root.toString()))))
                .requireSuccess();
        history = FsyncRecorder.read(root);
    }

    /** Runs the nodes and their client in one JVM, so that they share a clock. The tests' JVM lacks Aeron's flags. */
    public static void main(String[] arguments) throws Throwable {
        root = Path.of(arguments[0]);
        List<ClusterMember> members = Stream.generate(
                        () -> new ClusterMember("127.0.0.1", Ports.nextRange(ClusterMember.PORTS)))
                .limit(NODE_COUNT)
                .toList();
        List<BrokerNode> nodes = new ArrayList<>();
        StringJoiner uri = new StringJoiner(",", "epona://", "?connectTimeoutMs=120000");
        try (FsyncRecorder recorder = new FsyncRecorder()) {
            try {
                for (int node = 0; node < NODE_COUNT; node++) {
                    int port = Ports.next();
                    uri.add("127.0.0.1:" + port);
                    nodes.add(start(node, members, port));
                }
                new ConfirmedCalls(recorder).throughClient(uri.toString());
            } finally {
                nodes.parallelStream().forEach(BrokerNode::close);
            }
            recorder.save(root);
        }
    }

    private static BrokerNode start(int node, List<ClusterMember> members, int port) {
        ClusterSettings settings = new ClusterSettings(
                node, members, data(node).resolve("cluster"), ClusterSettings.MIN_LOG_LENGTH, HEARTBEAT_TIMEOUT_MS);
        BrokerBuilder broker = EponaBroker.builder()
                .dataDirectory(data(node))
                .port(port)
                .journal(config -> config.segmentLength(16 << 20));
        return BrokerNode.start(broker, new AeronAgreement(settings), _ -> {});
    }

    private static Path data(int node) {
        return root.resolve("node" + node);
    }

    private static boolean holdsOnQuorum(Predicate<Path> condition) {
        return IntStream.range(0, NODE_COUNT)
                        .mapToObj(ClusterFsyncSystemTest::data)
                        .filter(condition)
                        .count()
                >= QUORUM;
    }

    @Test
    void shouldSyncTheRaftLogBeforeEachKindOfConfirmation() {
        assertEquals(
                List.of(),
                history.callsWithout(
                        call -> holdsOnQuorum(data -> history.hasSyncedWrite(call, RAFT_LOG_WRITER, data))),
                "confirmed without the fsyncs of a quorum");
    }

    /** Besides the Raft log, recovery needs its list of terms, and the journal to which its entries apply. */
    @ParameterizedTest
    @ValueSource(strings = {RAFT_LOG_WRITER, "RecordingLog", "NextJournalSegmentPreparer"})
    void shouldSyncNewFilesAndTheirDirectoriesBeforeTheFirstConfirmation(String writer) {
        FsyncHistory.Call first = history.calls().getFirst();
        Predicate<FsyncHistory.Operation> isDurable = write -> history.isSynced(write, first)
                && history.unsyncedDirectories(first, write.path().getParent(), root)
                        .isEmpty();

        assertTrue(
                holdsOnQuorum(data -> history.writesOf(writer, data).anyMatch(isDurable)),
                () -> "file or directory is not synced: writer=" + writer + " synced="
                        + history.fsyncs().stream()
                                .map(fsync -> root.relativize(fsync.path()))
                                .distinct()
                                .toList());
    }
}
