package io.epona.cluster;

import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.OfflineReplicationApplier;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.journal.JournalOpenException;
import io.epona.journal.disk.DurableFileOperations;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.SystemEpochClock;

/** Converts the data directory of a stopped node into that of a single broker, which may also start a new cluster. */
public final class NodeToStandaloneConverter {
    private NodeToStandaloneConverter() {}

    /**
     * The result of a conversion.
     *
     * @param appliedBatches that the Raft log had and the journal lacked
     * @param problem why the Raft log could not be applied to its end; empty if it could
     * @param raftLog where the node's former Raft log is now, which nothing needs any more
     */
    public record Result(LastCommittedJournalBatch head, int appliedBatches, String problem, Path raftLog) {}

    /**
     * Applies the rest of the node's Raft log to its journal, committed or not: the node cannot know which entries the
     * others have confirmed to clients. A log that does not continue the journal is left out. Blocks while it reads the
     * journal.
     *
     * @throws IOException if it is no node's directory, the node is running, or the journal cannot be opened
     * @throws IllegalStateException if this JVM lacks {@link AeronAgreement#JVM_FLAGS}
     */
    public static Result run(Path data) throws IOException {
        AeronAgreement.requireJvmFlags();
        Path cluster = data.resolve("cluster");
        Path journal = data.resolve("journal");
        if (!ResyncJournalFile.isOfClusterNode(data)
                || ResyncJournalFile.journalId(journal) == ResyncJournalFile.NO_JOURNAL) {
            throw new IOException("this is no directory of a cluster node with a journal: directory=" + data);
        }
        Closeable lock = NodeDataDirectories.lock(cluster);
        try (lock) {
            // The node's number plays no part in the draft.
            NodeDataDirectories files = new NodeDataDirectories(0, cluster, journal);
            if (files.isBeingReplaced()) {
                throw new IOException("node has stopped while a resync replaced its files; start and stop it once,"
                        + " which needs no other node: directory=" + data);
            }
            Path moved = data.resolve("cluster-detached-" + SystemEpochClock.INSTANCE.time());
            Result result;
            try (OfflineReplicationApplier replica = new OfflineReplicationApplier(journal)) {
                RaftTailReplay tail = new RaftTailReplay(replica.head(), replica::apply);
                String problem = tail.run(cluster);
                long count = tail.ranges().stream().mapToLong(BatchRange::count).sum();
                result = new Result(replica.head(), Math.toIntExact(count), problem, moved);
            } catch (JournalOpenException e) {
                throw new IOException(e.getMessage(), e);
            }
            files.deleteDraft();
            new DurableFileOperations().rename(cluster, moved);
            return result;
        }
    }
}
