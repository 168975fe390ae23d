package io.epona.broker.replica;

import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.broker.storage.effect.UnsupportedJournalFormatException;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A follower: applies committed batches to its journal and to the memory of a broker that has not started yet. That
 * broker sees an unfinished recovery, so a failover only has to finish it, whatever the size of the backlog.
 */
final class FollowerJournal {
    private static final long PAUSE_NS = 1_000_000;

    private final Path directory;
    private final SegmentJournal files;
    private final JournalRecoveryHandler broker;
    private final ReplicationProgress progress;
    private final ClusterClock clock;
    private final ReplicationBatchReader batch = new ReplicationBatchReader();
    private final JournalRecordView view = new JournalRecordView();
    private final UncommittedJournalTail tail;
    private final IncrementalJournalSync backgroundSync;

    /** @param clock receives the leader's timestamps */
    FollowerJournal(
            Path directory,
            SegmentJournal files,
            JournalRecoveryHandler broker,
            ReplicationProgress progress,
            ClusterClock clock) {
        this.directory = directory;
        this.files = files;
        this.broker = broker;
        this.progress = progress;
        this.clock = clock;
        backgroundSync = new IncrementalJournalSync(files);
        tail = new UncommittedJournalTail(files, progress.tailStart());
    }

    SegmentJournal files() {
        return files;
    }

    ReplicationProgress progress() {
        return progress;
    }

    /** Requests an fsync and returns the position that it covers. */
    long sync() {
        files.flush(DurabilityLevel.FSYNC);
        return files.appendPosition();
    }

    /** Any thread, also after this node has become the leader. */
    ResyncPinnedJournal pin() throws IOException {
        return ResyncPinnedJournal.of(directory, files);
    }

    /**
     * This node is elected, so it has applied all that was committed.
     *
     * @throws NodeResyncRequiredException if its journal has more than that
     */
    void requireCommitted() {
        if (progress.isCheckpointForeign()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED, "journal was last used by a single broker");
        }
        tail.requireEmpty();
    }

    /** Checks that a batch continues this journal, and moves to its first effect. */
    private LastCommittedJournalBatch follow(
            Place batchId, DirectBuffer buffer, int offset, int length, long logPosition) {
        if (!tail.isEmpty()) {
            batch.wrap(buffer, offset, length);
            tail.match(batch);
        }
        requireCommitted();
        batch.wrap(buffer, offset, length);
        ReplicationBatchHeader link = batch.readLink();
        LastCommittedJournalBatch own = progress.head();
        boolean isContinued = link == null
                ? own.clusterId() == 0
                : link.previousHash() == own.hash() && (own.clusterId() == 0 || own.clusterId() == link.clusterId());
        if (!isContinued) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED,
                    "journal has another history than the leader's: lastBatch=" + own.batchId() + " nextBatch="
                            + batchId);
        }
        return new LastCommittedJournalBatch(
                batchId, logPosition, link == null ? 0 : link.clusterId(), link == null ? 0 : link.hash());
    }

    /**
     * Applies the next committed batch.
     *
     * @throws NodeResyncRequiredException if it does not continue this journal; then nothing of it is applied
     */
    void onBatch(Place batchId, DirectBuffer buffer, int offset, int length, long logPosition) {
        if (batchId.compareTo(progress.batchId()) <= 0) {
            // After a restart, batches that the journal already has are delivered again.
            return;
        }
        while (files.isSaturated()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        LastCommittedJournalBatch head = follow(batchId, buffer, offset, length, logPosition);
        clock.onLeaderTime(batch.timeMs());
        while (batch.next()) {
            // Before the record is stored, so that the journal stays one that this release opens.
            UnsupportedJournalFormatException.check(batch.version());
            progress.onVersion(batch.version());
            if (batch.type() == ExpectedJournalStart.TYPE) {
                // The leader's positions mean nothing in this node's log.
                continue;
            }
            MutableDirectBuffer record = files.claim(batch.type(), batch.version(), batch.length());
            record.putBytes(files.claimOffset(), batch.buffer(), batch.offset(), batch.length());
            files.read(files.commit(batch.endsGroup()), view);
            broker.onRecord(view);
        }
        // The leader has already copied the live records of that range to the end of the log.
        long unneeded = progress.marks().takeUpTo(batch.dropped());
        if (unneeded >= 0) {
            ExpectedJournalStart.write(files, progress.effectsVersion(), unneeded);
        }
        progress.complete(new JournalEffectSink(files), head);
        files.flush(DurabilityLevel.OS);
        backgroundSync.onBatch();
        if (unneeded >= 0) {
            files.dropBefore(unneeded);
        }
    }
}
