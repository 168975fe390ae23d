package io.epona.cluster.membership;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.OfflineReplicationPreview;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.JournalIntegrityCheck;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncDraft;
import io.epona.cluster.log.CommittedBatchSearch;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.journal.JournalOpenException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of one attempt to resync from one source. They block, and run one after another. */
final class ResyncCopy implements FileCopier.Source<String>, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ResyncCopy.class);

    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final ResyncDraft draft;
    private final PeerStatusPoller peers;
    private final int source;
    private final MemberEndpoints member;
    private PeerConnection connection;

    /** The files that the source has pinned; empty until it has listed them. */
    private Optional<PeerConnection.PinnedFiles> pinned = Optional.empty();

    private long logEnd;

    /** A copy that is complete but damaged. */
    static final class DamagedCopyException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedCopyException(String message, Throwable cause) {
            super("copy fails its verification: " + message, cause);
        }
    }

    ResyncCopy(NodeSettings settings, NodeDataDirectories directory, PeerStatusPoller peers, int source) {
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.source = source;
        member = settings.members().get(source);
        draft = new ResyncDraft(directory);
    }

    ResyncDraft draft() {
        return draft;
    }

    int source() {
        return source;
    }

    long logEnd() {
        return logEnd;
    }

    /** The bytes that remain to be copied; empty if the source has not listed its files. */
    OptionalLong remainingAfter(long copied) {
        return pinned.stream().mapToLong(files -> files.length() - copied).findFirst();
    }

    @Override
    public List<String> list() throws IOException {
        connection = peers.connect(member);
        pinned = Optional.of(connection.pin());
        return pinned.get().names();
    }

    @Override
    public boolean fetch(String name, Path copy, PeerConnection.CopyProgress progress) throws IOException {
        connection.fetchPinned(name, copy, progress);
        return true;
    }

    /** Releases the source's files. */
    @Override
    public void finish() throws IOException {
        connection.release();
        logEnd = pinned.orElseThrow().logEnd();
        close();
    }

    RaftLogExtent verify() throws IOException {
        draft.sync();
        try {
            JournalIntegrityCheck.run(directory.journalDraft(), _ -> {});
            settings.membership().carryOverTo(directory.clusterDraft());
            RaftLogExtent copied = new RaftLogStartupRepair(directory.clusterDraft()).verify();
            if (copied.end() != logEnd) {
                throw new DamagedCopyException(
                        "Raft log ends early: end=" + copied.end() + " expected=" + logEnd, null);
            }
            return copied;
        } catch (NodeResyncRequiredException e) {
            throw new DamagedCopyException(e.getMessage(), e);
        }
    }

    /**
     * Replaces the node's journal and cluster directories with the verified copy.
     *
     * @param leastVote the node will not vote in this term and earlier ones
     * @param hasOwnVote whether the node's vote file can be trusted
     */
    void install(long leastVote, boolean hasOwnVote) throws IOException {
        long ownVote = hasOwnVote ? RaftVoteFile.read(settings.directory()) : RaftVoteFile.NONE;
        RaftVoteFile.raise(directory.clusterDraft(), Math.max(leastVote, ownVote));
        keepDivergedFiles();
        directory.acceptDraft();
        settings.membership().load();
    }

    /**
     * Declares the node diverged, which keeps its old files, if the copy lacks an entry that they hold as committed.
     * Comparing terms would miss that if a quorum has forgotten a term and reused its number.
     */
    private void keepDivergedFiles() throws IOException {
        if (ResyncJournalFile.journalId(directory.journal()) == ResyncJournalFile.NO_JOURNAL) {
            return;
        }
        OfflineReplicationPreview journal;
        try {
            journal = new OfflineReplicationPreview(directory.journal());
        } catch (IOException | JournalOpenException e) {
            LOGGER.info("old journal cannot be compared with the copy: cause={}", e.getMessage());
            return;
        }
        if (CommittedBatchSearch.isMissing(journal, directory.clusterDraft())) {
            directory.requireResync(new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has committed batches that the copy lacks: lastBatch="
                            + journal.head().batchId()));
        }
    }

    /**
     * Cleans up after a failed attempt, and finishes a replacement of the directories that has stopped halfway. The
     * draft is deleted if it fills the disk, even if the caller wants to keep it.
     */
    void abort(IOException cause, boolean keepsDraft) throws IOException {
        close();
        directory.open();
        if (!keepsDraft || directory.usableSpace() < NodeDiskBudget.FLOOR) {
            directory.deleteDraft();
        }
        if (cause instanceof DamagedCopyException) {
            requestScrub();
        }
    }

    private void requestScrub() {
        try (PeerConnection call = peers.connect(member)) {
            call.request(PeerRequestServer.ASK_SCRUB).read();
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member.text(), e.getMessage());
        }
    }

    /** Lets the source release its files. */
    @Override
    public void close() {
        CloseHelper.close(connection);
        connection = null;
    }
}
