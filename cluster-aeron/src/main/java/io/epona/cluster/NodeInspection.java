package io.epona.cluster;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.OfflineReplicationPreview;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.peer.RunningMembers;
import io.epona.files.FileStatus;
import io.epona.journal.JournalOpenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The batches in one set of a node's files, by which an operator chooses the survivor of a lost majority.
 *
 * @param directory that has the {@code journal} and the {@code cluster} directory
 * @param clusterId 0 if the journal has none
 * @param committed the journal's last batch; a quorum has confirmed it and all before it
 * @param raftLog the later batches that {@link NodeToStandaloneConverter} would apply, which may or may not be
 *     committed
 * @param problems damage, or why the Raft log does not continue the journal
 */
public record NodeInspection(
        Path directory, long clusterId, BatchId committed, List<BatchRange> raftLog, List<String> problems) {
    /** The journal's last batch after a conversion. */
    public BatchId last() {
        return raftLog.isEmpty() ? committed : raftLog.getLast().last();
    }

    /**
     * Reads a node's current files, and then each set that it has kept after a divergence. Changes nothing, so the node
     * may run; the result is then already out of date. Blocks while it reads the journals.
     *
     * @throws IOException if it is no node's directory
     * @throws IllegalStateException if this JVM lacks {@link AeronAgreement#JVM_FLAGS}
     */
    public static List<NodeInspection> readAll(Path data) throws IOException {
        AeronAgreement.requireJvmFlags();
        List<NodeInspection> all = new ArrayList<>();
        if (ResyncJournalFile.isOfClusterNode(data)) {
            all.add(read(data));
        }
        for (Path diverged : NodeDataDirectories.diverged(data)) {
            all.add(read(diverged));
        }
        if (all.isEmpty()) {
            throw new IOException("this is no directory of a cluster node with data: directory=" + data);
        }
        return all;
    }

    /**
     * Whether a directory has neither a node's files nor a single broker's journal, as after a detach.
     *
     * @throws IOException if it is unreadable
     */
    public static boolean hasNoData(Path data) throws IOException {
        if (!FileStatus.exists(data)) {
            return true;
        } else if (ResyncJournalFile.isOfClusterNode(data)
                || !NodeDataDirectories.diverged(data).isEmpty()) {
            return false;
        }
        try (Stream<Path> files = Files.list(data.resolve("journal"))) {
            return files.findAny().isEmpty();
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /** The number of members that a node's files record; 0 if they have no readable list. */
    public static int memberCount(Path data) {
        try {
            return RunningMembers.members(data.resolve("cluster")).size();
        } catch (IOException _) {
            // Damage there must not keep the batches from being inspected.
            return 0;
        }
    }

    private static NodeInspection read(Path directory) throws IOException {
        Path journal = directory.resolve("journal");
        if (ResyncJournalFile.journalId(journal) == ResyncJournalFile.NO_JOURNAL) {
            return unreadable(directory, "there is no journal");
        }
        OfflineReplicationPreview preview;
        try {
            preview = new OfflineReplicationPreview(journal);
        } catch (JournalOpenException e) {
            return unreadable(directory, e.getMessage());
        }
        LastCommittedJournalBatch head = preview.head();
        RaftTailReplay tail = new RaftTailReplay(head, preview::apply);
        List<String> problems = Stream.of(preview.damage(), tail.run(directory.resolve("cluster")))
                .filter(problem -> !problem.isEmpty())
                .toList();
        return new NodeInspection(directory, preview.head().clusterId(), head.batchId(), tail.ranges(), problems);
    }

    private static NodeInspection unreadable(Path directory, String problem) {
        return new NodeInspection(directory, 0, BatchId.START, List.of(), List.of(problem));
    }
}
