package io.epona.broker.replica;

import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.journal.CheckpointReader;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/** Applies batches to the journal of a stopped node, without a broker. Not thread-safe. */
public final class OfflineReplicationApplier implements AutoCloseable {
    private final ReplicationProgress progress;
    private final SegmentJournal journal;
    private final FollowerJournal follower;

    /** Locks the journal and reads all of it. */
    public OfflineReplicationApplier(Path directory) throws JournalOpenException {
        this(directory, _ -> {});
    }

    private OfflineReplicationApplier(Path directory, JournalRecoveryHandler handler) throws JournalOpenException {
        progress = new ReplicationProgress(handler, new ReplicationBatchIndex(Integer.MAX_VALUE));
        JournalConfig config = JournalConfig.builder(directory).build();
        journal = SegmentJournal.open(config, progress, new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // Closing waits for the disk.
            }

            @Override
            public void onFailed(Throwable cause) {
                // The next write or the close throws.
            }
        });
        follower = new FollowerJournal(
                directory,
                journal,
                _ -> {},
                progress,
                new ClusterClock(SystemEpochClock.INSTANCE, System::nanoTime, () -> PeerClocks.NONE));
    }

    public LastCommittedJournalBatch head() {
        return progress.head();
    }

    /**
     * Appends a batch unless the journal has it.
     *
     * @throws NodeResyncRequiredException if it does not continue the journal
     */
    public void apply(BatchId batchId, DirectBuffer batch, int length, long logPosition) {
        follower.onBatch(batchId, batch, 0, length, logPosition);
    }

    /** Makes all of the journal the initial state of a new cluster, whose terms and positions start at zero. */
    public void restartHistory() {
        progress.complete(new JournalEffectSink(journal), LastCommittedJournalBatch.START);
    }

    /** Does {@link #restartHistory()} on a closed journal, of which it reads only what follows the checkpoint. */
    public static void restartHistory(Path directory) throws JournalOpenException {
        JournalRecoveryHandler fromCheckpoint = new JournalRecoveryHandler() {
            @Override
            public boolean onCheckpoint(CheckpointReader reader) {
                return true;
            }

            @Override
            public void onRecord(JournalRecordView view) {
                // Only the end of the log is needed.
            }
        };
        try (OfflineReplicationApplier replica = new OfflineReplicationApplier(directory, fromCheckpoint)) {
            replica.restartHistory();
        }
    }

    @Override
    public void close() {
        journal.close();
    }
}
