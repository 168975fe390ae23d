package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.LocalCluster.Spot;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose files are damaged, outdated or foreign. */
@Extended
class ResyncTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private int leader;
    private int first;
    private int second;

    @BeforeEach
    void startNodes() throws IOException {
        cluster = new LocalCluster(directory);
        cluster.start(0, 1, 2);
        cluster.send("the-first");
        cluster.await(
                () -> IntStream.range(0, 3).allMatch(node -> cluster.view(node).clusterId() != 0), "cluster id");
        leader = cluster.awaitHealthy();
        first = (leader + 1) % 3;
        second = (leader + 2) % 3;
    }

    @AfterEach
    void stopNodes() {
        cluster.close();
    }

    private long resyncs(int node) {
        return cluster.view(node).counters().resyncs();
    }

    private List<String> stopAndBrowseAlone(int node) throws Exception {
        cluster.stop(node);
        assertEquals("", NodeToStandaloneConverter.run(cluster.data(node)).problem());
        return LocalCluster.browseAlone(cluster.data(node));
    }

    @Test
    void shouldServeWithTwoNodesOfWhichOneIsBehindThePurgedLog() throws Exception {
        cluster.stop(first);
        cluster.sendBulk(90, false);
        cluster.send("missed");
        cluster.stop(second);

        cluster.start(first);
        cluster.send("last");

        cluster.awaitHealthy();
        assertEquals(1, resyncs(first));
        assertEquals(List.of("the-first", "missed", "last"), stopAndBrowseAlone(first));
    }

    @Test
    void shouldNotCopyCorruptDataAndRepairItsSource() throws Exception {
        cluster.sendBulk(9, true);
        cluster.awaitHealthy();
        Spot.find(cluster.data(second).resolve("journal"), "the-first").flipBit();
        cluster.stop(first);
        NodeDataDirectories.delete(cluster.data(first));

        cluster.start(first);

        cluster.await(() -> resyncs(first) == 1 && resyncs(second) == 1, "both have resynced");
        cluster.awaitHealthy();
        assertEquals(List.of("the-first"), stopAndBrowseAlone(first));
        assertEquals(List.of("the-first"), stopAndBrowseAlone(second));
    }

    @Test
    void shouldFailOverFromADamagedMessageWithOnlyOneOtherNode() throws Exception {
        cluster.stop(second);
        cluster.sendBulk(20, true);
        Spot.find(cluster.data(leader).resolve("journal"), "the-first").flipBit();

        cluster.await(() -> isBrowsed(List.of("the-first")), "the intact copy is served");

        assertEquals(1, resyncs(leader));
    }

    /** A browser fails when the leader changes. */
    private boolean isBrowsed(List<String> expected) {
        try {
            return cluster.browse().equals(expected);
        } catch (JMSException | JMSRuntimeException _) {
            return false;
        }
    }

    @Test
    void shouldNotLetARestoredCopyVote() throws Exception {
        cluster.stop(second, first);
        LocalCluster.copy(cluster.data(first), directory.resolve("backup"));
        cluster.start(first);
        cluster.send("after the backup");
        cluster.stop(leader, first);
        NodeDataDirectories.delete(cluster.data(first));
        Files.move(directory.resolve("backup"), cluster.data(first));

        cluster.start(first, second);
        cluster.await(() -> cluster.view(second).members().get(first).role() == Role.RESYNCING, "the copy waits");
        cluster.start(leader);

        cluster.awaitHealthy();
        assertEquals(List.of("the-first", "after the backup"), cluster.browse());
    }

    @Test
    void shouldStartFromCopiesOfAllDirectories() throws Exception {
        cluster.stop(second);
        cluster.send("second");
        cluster.stop(leader, first);
        for (int node = 0; node < 3; node++) {
            Path moved = Files.move(cluster.data(node), directory.resolve("old" + node));
            LocalCluster.copy(moved, cluster.data(node));
        }

        cluster.start(0, 1, 2);

        cluster.awaitHealthy();
        assertEquals(List.of("the-first", "second"), cluster.browse());
    }

    /**
     * No term tells the two histories apart, so the node that cannot follow asks the leader for its last entry. A
     * former leader knows only an earlier boundary, which both histories may have, so the quorum writes past its log.
     */
    @ParameterizedTest(name = "wasLeader={0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepCommittedDataOfATermThatTheQuorumHasUsedAgain(boolean wasLeader) throws Exception {
        String longText = "x".repeat(4096);
        String forgotten = wasLeader ? "forgotten, too" : longText;
        cluster.stop(second, first, leader);
        for (int node : List.of(leader, first)) {
            LocalCluster.copy(cluster.data(node), directory.resolve("backup" + node));
        }
        cluster.start(leader, first);
        cluster.send("forgotten", forgotten);
        int diverged = (cluster.awaitHealthy() == leader) == wasLeader ? leader : first;
        int restored = diverged == leader ? first : leader;
        awaitJournal(diverged);
        long term = awaitTerm(leader, first);
        cluster.stop(diverged, restored);
        NodeDataDirectories.delete(cluster.data(restored));
        Files.move(directory.resolve("backup" + restored), cluster.data(restored));
        Files.delete(cluster.data(restored).resolve("cluster/node"));
        startFromTerm(term, restored, second);
        cluster.send(wasLeader ? longText : "later");

        cluster.start(diverged);

        assertDiverged(diverged, List.of("the-first", "forgotten", forgotten));
    }

    /** As when a virtual machine is rolled back, which no file shows. */
    @Test
    void shouldKeepCommittedDataThatTheQuorumHasForgotten() throws Exception {
        // The leader keeps its quorum, and so its term: the test above has two histories that share one.
        cluster.stop(first);
        LocalCluster.copy(cluster.data(first), directory.resolve("backup"));
        cluster.start(first);
        cluster.awaitHealthy();
        cluster.stop(second);
        cluster.send("forgotten");
        awaitJournal(leader);
        long term = awaitTerm(leader, first);
        cluster.stop(leader, first);
        NodeDataDirectories.delete(cluster.data(first));
        Files.move(directory.resolve("backup"), cluster.data(first));
        Files.delete(cluster.data(first).resolve("cluster/node"));
        startFromTerm(term, first, second);
        cluster.send("later");

        cluster.start(leader);

        assertDiverged(leader, List.of("the-first", "forgotten"));
        assertEquals(List.of("the-first", "later"), stopAndBrowseAlone(leader));
    }

    /**
     * Restarts the nodes until they have reached a term. If the stopped node had needed an additional election, it
     * would otherwise have the most recent log, and win the next one.
     */
    private void startFromTerm(long term, int... nodes) {
        cluster.start(nodes);
        while (awaitTerm(nodes) < term) {
            cluster.stop(nodes);
            cluster.start(nodes);
        }
    }

    /** Waits until one of the nodes is the leader, and returns its term. */
    private long awaitTerm(int... nodes) {
        AtomicLong term = new AtomicLong(-1);
        cluster.await(
                () -> {
                    for (int node : nodes) {
                        ClusterView.Member member = cluster.view(node).members().get(node);
                        if (member.role() == ClusterView.Role.LEADER) {
                            term.set(member.term());
                        }
                    }
                    return term.get() >= 0;
                },
                "leader");
        return term.get();
    }

    /** A batch is confirmed before it is in the journal. */
    private void awaitJournal(int node) {
        cluster.await(
                () -> assertDoesNotThrow(() -> NodeInspection.readAll(cluster.data(node)))
                        .getFirst()
                        .raftLog()
                        .isEmpty(),
                "journal");
    }

    private void assertDiverged(int node, List<String> kept) throws Exception {
        int other = (node + 1) % 3;
        cluster.await(() -> cluster.view(other).members().get(node).alarm().contains("diverged-"), "alarm");
        cluster.awaitHealthy();
        Path files = Path.of(cluster.view(other).members().get(node).alarm());
        NodeDataDirectories.delete(files.resolve("cluster"));
        assertEquals(kept, LocalCluster.browseAlone(files));
    }

    @Test
    void shouldRejectAStandaloneBrokerAndDetectItsWrites() throws Exception {
        cluster.stop(first);
        String refusal = assertThrows(BrokerStartException.class, () -> LocalCluster.browseAlone(cluster.data(first)))
                .getMessage();
        assertTrue(refusal.contains("epona cluster detach"), refusal);
        Path hidden = Files.move(cluster.data(first).resolve("cluster"), directory.resolve("hidden"));
        try (EponaBroker alone = EponaBroker.builder()
                        .dataDirectory(cluster.data(first))
                        .port(0)
                        .start();
                JMSContext context = new EponaConnectionFactory(alone.uri()).createContext()) {
            context.createProducer().send(context.createQueue("kept"), "stray");
        }
        Files.move(hidden, cluster.data(first).resolve("cluster"));

        cluster.start(first);
        cluster.send("later");

        assertDiverged(first, List.of("the-first", "stray"));
        assertEquals(List.of("the-first", "later"), stopAndBrowseAlone(first));
    }

    @Test
    void shouldStopANodeWithTheDirectoryOfAnotherCluster() throws Exception {
        try (LocalCluster other = new LocalCluster(directory.resolve("other"))) {
            other.start(0, 1, 2);
            other.await(() -> other.view(first).clusterId() != 0, "cluster id");
        }
        cluster.stop(first);
        NodeDataDirectories.delete(cluster.data(first));
        Files.move(directory.resolve("other/node" + first), cluster.data(first));

        cluster.start(first);

        cluster.await(() -> cluster.node(first).failure().isPresent(), "it stops");
        assertTrue(cluster.node(first).failure().orElseThrow().getMessage().contains("belongs to another cluster"));
        assertEquals(List.of("the-first"), cluster.browse());
    }

    @Test
    void shouldTellADetachedSurvivorToKeepItsDataAndNameTheStaleNode() throws Exception {
        cluster.stop(first, second, leader);
        assertEquals(3, NodeInspection.memberCount(cluster.data(leader)));
        NodeToStandaloneConverter.run(cluster.data(leader));
        assertFalse(NodeInspection.hasNoData(cluster.data(leader)));

        cluster.start(first, leader);

        cluster.await(() -> cluster.node(leader).failure().isPresent(), "it stops");
        String message = cluster.node(leader).failure().orElseThrow().getMessage();
        assertTrue(message.contains("keep it") && message.endsWith("nodesWithClusterData=" + first), message);
    }
}
