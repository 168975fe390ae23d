package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.membership.ClusterJoinCoordinator;
import io.epona.cluster.membership.LifecycleRunner;
import io.epona.cluster.membership.NodeLifecycle;
import io.epona.cluster.membership.NodeState;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeJoinState.Phase;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.journal.disk.DurableFileOperations;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's admission checks before it joins, with the state of its peers scripted by the test. */
class ClusterJoinCoordinatorTest {
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<PeerStatusPoller> pollers = new ArrayList<>();
    private List<ClusterMember> members;

    @TempDir
    private Path directory;

    @BeforeEach
    void findPorts() throws IOException {
        members = LoopbackMembers.create(3);
    }

    @AfterEach
    void closePorts() {
        CloseHelper.closeAll(pollers);
        CloseHelper.closeAll(opened);
    }

    private NodeSettings settings(int node) {
        return new ClusterSettings(
                        node,
                        members,
                        directory.resolve("node" + node + "/cluster"),
                        ClusterSettings.MIN_LOG_LENGTH,
                        1_000)
                .forNode();
    }

    private ClusterJoinCoordinator admit(int node) throws IOException {
        return admit(node, Integer.MAX_VALUE);
    }

    private ClusterJoinCoordinator admit(int node, int maxRounds) throws IOException {
        return admit(node, maxRounds, new DurableFileOperations());
    }

    /** Stops the node if it still waits after so many rounds. */
    private ClusterJoinCoordinator admit(int node, int maxRounds, DurableFileOperations operations) throws IOException {
        NodeSettings settings = settings(node);
        NodeDataDirectories files = new NodeDataDirectories(
                node, settings.directory(), directory.resolve("node" + node + "/journal"), operations);
        files.open();
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings);
        PeerStatusPoller peers = new PeerStatusPoller(settings, sockets);
        pollers.add(peers);
        NodeDiskBudget budget = new NodeDiskBudget(settings.logLength(), 1 << 20);
        LifecycleRunner runner = new LifecycleRunner();
        NodeLifecycle lifecycle = new NodeLifecycle(runner);
        AtomicInteger rounds = new AtomicInteger();
        lifecycle.listen(state -> rounds.addAndGet(state == NodeState.WAITING ? 1 : 0));
        ClusterJoinCoordinator coordinator = new ClusterJoinCoordinator(
                lifecycle, settings, budget, files, peers, new ClusterNodeCounters(), () -> rounds.get() >= maxRounds);
        runner.admit(coordinator);
        return coordinator;
    }

    /** Starts a fake peer that reports this state and has no files to serve. */
    private void open(int node, NodeJoinState state) throws IOException {
        opened.add(new ScriptedPeer(settings(node), state, () -> BootstrapStatus.Stage.COPYING).listen());
    }

    private NodeJoinState state(int node, Phase phase) {
        return new NodeJoinState(node, settings(0).describe(), phase, 0, 1, 0, 0);
    }

    private String refusal(int node) {
        return assertThrows(IOException.class, () -> admit(node)).getMessage();
    }

    @Test
    void shouldBootstrapTogetherWithAllOtherNodes() throws IOException {
        open(1, state(1, Phase.READY));
        open(2, state(2, Phase.READY));

        admit(0);

        assertEquals("0", Files.readString(directory.resolve("node0/cluster/node")));
    }

    @Test
    void shouldNotStartAnEmptyClusterAfterItHasBegunToCopyAJournal() throws IOException {
        open(1, state(1, Phase.READY));
        open(2, state(2, Phase.READY));
        Files.createDirectories(directory.resolve("node0/journal.seed"));

        assertThrows(IOException.class, () -> admit(0, 3));

        assertFalse(Files.exists(directory.resolve("node0/cluster/node")));
    }

    @Test
    void shouldInstallABootstrapAfterACrashAtEachStep() throws Exception {
        Path data = directory.toRealPath().resolve("node0");
        Path origin = directory.resolve("node1/journal");
        EponaBroker.builder()
                .dataDirectory(origin.getParent())
                .port(0)
                .journal(journal -> journal.segmentLength(4 << 20))
                .start()
                .close();
        long journalId = ResyncJournalFile.journalId(origin);
        opened.add(new ScriptedPeer(
                        settings(1),
                        new NodeJoinState(1, settings(1).describe(), Phase.READY, journalId, -1, 0, 0),
                        () -> Files.exists(data.resolve("journal.seed/complete"))
                                ? BootstrapStatus.Stage.MEMBER
                                : BootstrapStatus.Stage.CLOSED)
                .listen());

        int step = 0;
        for (; crashesAt(step, data); step++) {
            ClusterJoinCoordinator restarted = assertDoesNotThrow(() -> admit(0, 200), "step=" + step);

            assertEquals(
                    BootstrapStatus.Stage.MEMBER, restarted.bootstrapStatus().stage(), "step=" + step);
            assertEquals(journalId, restarted.state(false).journalId(), "step=" + step);
            for (BootstrapFile file : BootstrapFile.list(origin)) {
                assertEquals(
                        -1,
                        Files.mismatch(origin.resolve(file.name()), data.resolve("journal/" + file.name())),
                        "step=" + step);
            }
            assertFalse(Files.exists(data.resolve("journal.seed")), "step=" + step);
            CloseHelper.closeAll(pollers);
            NodeDataDirectories.delete(data);
        }
        assertTrue(step > 10, "steps=" + step);
    }

    /** Each step ends with the sync of a directory. Returns false if node 0 is admitted in fewer steps. */
    private boolean crashesAt(int step, Path data) throws IOException {
        AtomicInteger steps = new AtomicInteger();
        DurableFileOperations crashing = new DurableFileOperations(synced -> {
            if (synced.toRealPath().startsWith(data) && steps.getAndIncrement() == step) {
                throw new CancellationException("crash");
            }
        });
        try {
            admit(0, Integer.MAX_VALUE, crashing);
            return false;
        } catch (CancellationException _) {
            return true;
        }
    }

    @Test
    void shouldStartWithoutPeersIfItHasExistingState() throws IOException {
        Path cluster = Files.createDirectories(directory.resolve("node0/cluster"));
        Files.writeString(cluster.resolve("node"), "0");

        admit(0);

        Files.writeString(cluster.resolve("node"), "2");
        assertTrue(refusal(0).contains("cluster.node=0 filesOf=2"));
    }

    @Test
    void shouldRefuseToJoinAMemberBelowTheFloor() throws IOException {
        Path cluster = Files.createDirectories(directory.resolve("node0/cluster"));
        Files.writeString(cluster.resolve("node"), "0");
        NodeJoinState leader = state(1, Phase.LEADS);
        int floor = EffectsSchemaVersions.FLOOR;
        PeerRequestServer old =
                new ScriptedPeer(settings(1), leader, () -> BootstrapStatus.Stage.MEMBER, floor - 1).listen();
        try (old) {
            assertDemandsAFullStop();
        }

        opened.add(new ScriptedPeer(settings(1), leader, () -> BootstrapStatus.Stage.MEMBER, floor).listen());
        admit(0);
    }

    /** The first releases respond to every request that they do not know with their state. */
    @Test
    void shouldRefuseToJoinAMemberThatReportsNoVersion() throws Exception {
        try (ServerSocket old = new ServerSocket(members.get(1).port(), 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Void> response = new FutureTask<>(() -> {
                try (Socket caller = old.accept()) {
                    caller.getInputStream().readNBytes(Integer.BYTES + 2);
                    state(1, Phase.LEADS).write(new DataOutputStream(caller.getOutputStream()));
                }
                return null;
            });
            new Thread(response).start();

            assertDemandsAFullStop();
            response.get(1, TimeUnit.MINUTES);
        }
        assertFalse(Files.exists(directory.resolve("node0/cluster/node")));
    }

    private void assertDemandsAFullStop() {
        String refusal = assertThrows(IOException.class, () -> admit(0, 3)).getMessage();
        assertTrue(
                refusal.contains("stop all nodes first")
                        && refusal.endsWith(settings(1).own().text()),
                refusal);
    }

    @Test
    void shouldRejectInconsistentMemberLists() throws IOException {
        open(1, new NodeJoinState(1, "0,localhost:7670,a:7671,a:7672,a:7673,a:7674", Phase.FOLLOWS, 0, 0, 0, 0));
        String refusal = refusal(0);
        assertTrue(refusal.startsWith("nodes differ in cluster.members"));
        assertTrue(refusal.contains(" there=a:7670 "), refusal);
    }

    @Test
    void shouldWaitAndRecordTheListThatALeaderWithoutARecordServesWith() throws IOException {
        members = LoopbackMembers.create(5);
        NodeSettings former = settings(0);
        open(1, state(1, Phase.LEADS));
        Path cluster = Files.createDirectories(directory.resolve("node0/cluster"));
        Files.writeString(cluster.resolve("node"), "0");
        members = members.subList(0, 3);

        assertWaits();

        assertTrue(Files.readString(cluster.resolve("members")).startsWith("history=" + former.memberList() + "\n"));
    }

    @Test
    void shouldWaitAndRecordNothingIfOneFollowerHasAnotherList() throws IOException {
        members = LoopbackMembers.create(5);
        open(1, state(1, Phase.FOLLOWS));
        Path cluster = Files.createDirectories(directory.resolve("node0/cluster"));
        Files.writeString(cluster.resolve("node"), "0");
        members = members.subList(0, 3);

        assertWaits();

        assertFalse(Files.exists(cluster.resolve("members")));
    }

    private void assertWaits() {
        IOException stopped = assertThrows(IOException.class, () -> admit(0, 1));
        assertEquals("node was stopped while it waited for the others", stopped.getMessage());
    }

    @Test
    void shouldRejectADuplicateNodeId() throws IOException {
        open(1, state(0, Phase.FOLLOWS));
        assertTrue(refusal(0).startsWith("two nodes have one number"));
        open(2, state(2, Phase.NEW));
        String taken = assertThrows(IOException.class, () -> open(2, state(2, Phase.NEW)))
                .getMessage();
        assertTrue(taken.startsWith("cannot listen for other nodes, does this one run already?"), taken);
    }

    @Test
    void shouldWaitAndCountNoMemberTwiceWhileANameLeadsToAnotherNode() throws IOException {
        members = members.stream()
                .map(member -> new ClusterMember("localhost", member.port()))
                .toList();
        open(1, state(2, Phase.READY));
        open(2, state(2, Phase.READY));

        assertWaits();

        List<NodeStatusReport> reports = pollers.getFirst().poll(NodeStatusReport.Query.NONE);
        assertEquals(List.of(2), reports.stream().map(NodeStatusReport::node).toList());
    }

    @Test
    void shouldSurviveConnectionsFromNonMembers() throws IOException {
        open(1, state(1, Phase.LEADS));
        for (byte[] sent :
                List.of(new byte[0], "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII))) {
            try (Socket caller =
                    new Socket(InetAddress.getLoopbackAddress(), members.get(1).port())) {
                new DataOutputStream(caller.getOutputStream()).write(sent);
                caller.shutdownOutput();
                assertEquals(-1, new DataInputStream(caller.getInputStream()).read());
            }
        }
        assertEquals(
                Optional.of(EffectsSchemaVersions.SUPPORTED),
                PeerConnection.format(settings(1).own()).map(NodeFormatVersions::supported));
    }
}
