package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the recovery from a lost majority sees of a node, and what it then gets from it. */
@Full
class NodeInspectionTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private int leader;
    private int first;
    private int second;

    @BeforeEach
    void startNodes() {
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

    private NodeInspection inspect(int node) throws IOException {
        return NodeInspection.readAll(cluster.data(node)).getFirst();
    }

    private static void replace(Path target, Path source) throws IOException {
        NodeDataDirectories.delete(target);
        LocalCluster.copy(source, target);
    }

    @Test
    void shouldShowWhatDetachAddsToALaggingJournal() throws Exception {
        Path journal = cluster.data(first).resolve("journal");
        assertEquals(cluster.view(first).clusterId(), inspect(first).clusterId(), "while it runs");
        cluster.stop(first);
        BatchId before = inspect(first).committed();
        LocalCluster.copy(journal, directory.resolve("journal"));
        cluster.start(first);
        cluster.send("second");
        cluster.awaitHealthy();
        BatchId confirmed = cluster.node(first).batchId();
        cluster.stop(first);
        replace(journal, directory.resolve("journal"));

        NodeInspection found = inspect(first);

        assertEquals(before, found.committed());
        assertTrue(found.last().compareTo(confirmed) >= 0 && found.problems().isEmpty(), found::toString);
        assertEquals(
                found.last(),
                NodeToStandaloneConverter.run(cluster.data(first)).head().batchId());
        assertEquals(List.of("the-first", "second"), LocalCluster.browseAlone(cluster.data(first)));
    }

    /** The former leader alone has "forgotten", and the others have a later term, and a longer log. */
    private void forgetACommittedMessage() throws IOException {
        cluster.stop(second, first);
        LocalCluster.copy(cluster.data(first), directory.resolve("backup"));
        cluster.start(first);
        cluster.send("forgotten", "forgotten too");
        cluster.stop(leader, first);
        replace(cluster.data(first), directory.resolve("backup"));
        Files.delete(cluster.data(first).resolve("cluster/node"));
        // The former leader may have been elected again meanwhile, and its term must not be used twice.
        RaftVoteFile.raise(
                cluster.settings(first).directory(),
                RaftVoteFile.read(cluster.settings(leader).directory()));
        cluster.start(first, second);
        cluster.send("later".repeat(1_000), "latest");
        cluster.awaitHealthy();
    }

    @Test
    void shouldNotApplyARaftLogThatWasTruncatedBelowTheJournal() throws Exception {
        forgetACommittedMessage();
        cluster.stop(first, second);
        replace(cluster.data(leader).resolve("cluster"), cluster.data(first).resolve("cluster"));

        NodeInspection found = inspect(leader);
        NodeToStandaloneConverter.Result result = NodeToStandaloneConverter.run(cluster.data(leader));

        assertEquals(List.of(), found.raftLog());
        assertTrue(result.problem().startsWith("Raft log does not continue the journal"), result::toString);
        assertEquals(List.of(result.problem()), found.problems());
        assertEquals(
                List.of("the-first", "forgotten", "forgotten too"), LocalCluster.browseAlone(cluster.data(leader)));
    }

    @Test
    void shouldShowAndDetachTheFilesThatADivergedNodeHasKept() throws Exception {
        forgetACommittedMessage();
        BatchId kept = inspect(leader).committed();
        cluster.start(leader);
        cluster.await(() -> cluster.view(leader).self().alarm().contains("diverged-"), "alarm");
        cluster.awaitHealthy();
        cluster.stop(leader);

        NodeInspection diverged = NodeInspection.readAll(cluster.data(leader)).get(1);

        assertEquals(kept, diverged.committed());
        NodeToStandaloneConverter.run(diverged.directory());
        assertEquals(
                List.of("the-first", "forgotten", "forgotten too"), LocalCluster.browseAlone(diverged.directory()));
    }

    @Test
    void shouldReadPastDamageInTheJournalAndReportIt() throws Exception {
        cluster.send("second");
        cluster.awaitHealthy();
        cluster.stop(first);
        BatchId committed = inspect(first).committed();
        LocalCluster.Spot.find(cluster.data(first).resolve("journal"), "the-first")
                .flipBit();

        NodeInspection found = inspect(first);

        assertEquals(committed, found.committed());
        assertFalse(found.problems().isEmpty());
    }
}
