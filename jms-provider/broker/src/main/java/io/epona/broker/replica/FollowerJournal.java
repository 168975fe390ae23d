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
    private final SegmentJournal journal;
    private final JournalRecoveryHandler handler;
    private final ReplicationProgress progress;
    private final ClusterClock clock;
    private final ReplicationBatchReader batch = new ReplicationBatchReader();
    private final JournalRecordView view = new JournalRecordView();
    private final UncommittedJournalTail tail;
    private final IncrementalJournalSync backgroundSync;
    private final ReplicationBatchFinder finder;

    /** @param clock receives the leader's timestamps */
    FollowerJournal(
            Path directory,
            SegmentJournal journal,
            JournalRecoveryHandler handler,
            ReplicationProgress progress,
            ClusterClock clock) {
        this.directory = directory;
        this.journal = journal;
        this.handler = handler;
        this.progress = progress;
        this.clock = clock;
        backgroundSync = new IncrementalJournalSync(journal);
        finder = new ReplicationBatchFinder(journal, progress);
        tail = new UncommittedJournalTail(journal, progress.tailStart());
    }

    SegmentJournal journal() {
        return journal;
    }

    ReplicationProgress progress() {
        return progress;
    }

    /** Requests an fsync and returns the position that it covers. */
    long sync() {
        journal.flush(DurabilityLevel.FSYNC);
        return journal.appendPosition();
    }

    /** Any thread, also after this node has become the leader. */
    ResyncPinnedJournal pin() throws IOException {
        return ResyncPinnedJournal.of(directory, journal);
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
            BatchId batchId, DirectBuffer buffer, int offset, int length, long logPosition) {
        if (!tail.isEmpty()) {
            batch.wrap(buffer, offset, length);
            tail.match(batch);
        }
        requireCommitted();
        batch.wrap(buffer, offset, length);
        return progress.head().followedBy(batchId, batch.readLink(), logPosition);
    }

    /**
     * Applies the next committed batch.
     *
     * @throws NodeResyncRequiredException if it does not continue this journal; then nothing of it is applied
     */
    void onBatch(BatchId batchId, DirectBuffer buffer, int offset, int length, long logPosition) {
        if (batchId.compareTo(progress.batchId()) <= 0) {
            // After a restart, batches that the journal already has are delivered again.
            return;
        }
        while (journal.isSaturated()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        LastCommittedJournalBatch lastCommitted = follow(batchId, buffer, offset, length, logPosition);
        clock.onLeaderTime(batch.timeMs());
        while (batch.next()) {
            // Check the version before storing the record, so that this release can still open the journal.
            UnsupportedJournalFormatException.check(batch.version());
            progress.onVersion(batch.version());
            if (batch.type() == ExpectedJournalStart.TYPE) {
                // The leader's positions mean nothing in this node's log.
                continue;
            }
            MutableDirectBuffer record = journal.claim(batch.type(), batch.version(), batch.length());
            record.putBytes(journal.claimOffset(), batch.buffer(), batch.offset(), batch.length());
            journal.read(journal.commit(batch.endsGroup()), view);
            handler.onRecord(view);
        }
        // The leader has already copied the live records of that range to the end of the log.
        long unneeded = endOf(batch.dropped());
        // An entry of version 6 has its own mark of the drop.
        if (unneeded >= 0 && progress.effectsVersion() >= ExpectedJournalStart.SINCE_VERSION) {
            ExpectedJournalStart.write(new JournalEffectSink(journal), unneeded);
        }
        progress.complete(new JournalEffectSink(journal), lastCommitted);
        journal.flush(DurabilityLevel.OS);
        backgroundSync.onBatch();
        journal.keepFilesFor(handler.keptPosition());
        if (unneeded >= 0) {
            journal.dropBefore(unneeded);
            handler.onLogStart(journal);
        }
    }

    /** A position up to which the leader has dropped the log with this batch; -1 if that is nothing new. */
    private long endOf(BatchId dropped) {
        long indexed = progress.batchIndex().takeUpTo(dropped);
        if (indexed < 0) {
            return finder.endUpTo(dropped);
        }
        finder.skipUpTo(dropped);
        return indexed;
    }
}
