package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.epona.broker.effects.BatchAgreedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.OfflineReplicationPreview;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.broker.replica.ResyncPinnedJournal;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SegmentJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.MutableDirectBuffer;

/**
 * Real journal files that hold only the commit records. Appends stay in memory until they are synced or the process
 * ends.
 */
final class SimulatedJournal {
    static final int SEGMENT_LENGTH = 64 * 1024;

    private final Path directory;
    private final List<LastCommittedJournalBatch> unsynced = new ArrayList<>();
    private LastCommittedJournalBatch synced;
    private long end;

    /** Recovers or creates the files. */
    SimulatedJournal(Path directory) throws IOException, JournalOpenException {
        this.directory = directory;
        write(List.of());
        synced = new OfflineReplicationPreview(directory).head();
    }

    LastCommittedJournalBatch head() {
        return unsynced.isEmpty() ? synced : unsynced.getLast();
    }

    long syncedLogPosition() {
        return synced.logPosition();
    }

    void append(BatchId batchId, long logPosition) {
        unsynced.add(new LastCommittedJournalBatch(batchId, logPosition, SimulatedMachine.CLUSTER_ID, 0));
    }

    /** Keeps a random prefix of the unsynced batches, and returns whether any was lost. */
    boolean losePower(Random random) {
        int lostCount = random.nextInt(unsynced.size() + 1);
        unsynced.subList(unsynced.size() - lostCount, unsynced.size()).clear();
        return lostCount > 0;
    }

    void sync() {
        if (!unsynced.isEmpty()) {
            synced = head();
            unsynced.clear();
            assertDoesNotThrow(() -> write(List.of(synced)));
        }
    }

    ResyncPinnedJournal pin() throws IOException {
        sync();
        return new ResyncPinnedJournal(ResyncJournalFile.ofJournal(directory, end), () -> true);
    }

    /** The journal is closed between two writes, so that none of its threads runs beside the simulation. */
    private void write(List<LastCommittedJournalBatch> batches) throws JournalOpenException {
        JournalConfig config = JournalConfig.builder(directory)
                .segmentLength(SEGMENT_LENGTH)
                .writeBufferLength(SEGMENT_LENGTH)
                .hotTailLength(0)
                .build();
        SegmentJournal journal = SegmentJournal.open(config, _ -> {}, new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // Closing waits for the disk.
            }

            @Override
            public void onFailed(Throwable cause) {
                // The close throws.
            }
        });
        try (journal) {
            for (LastCommittedJournalBatch batch : batches) {
                MutableDirectBuffer buffer = journal.claim(
                        BatchAgreedEncoder.TEMPLATE_ID,
                        BatchAgreedEncoder.SCHEMA_VERSION,
                        MessageHeaderEncoder.ENCODED_LENGTH + BatchAgreedEncoder.BLOCK_LENGTH);
                new BatchAgreedEncoder()
                        .wrapAndApplyHeader(buffer, journal.claimOffset(), new MessageHeaderEncoder())
                        .term(batch.batchId().term())
                        .sequence(batch.batchId().sequence())
                        .logPosition(batch.logPosition())
                        .clusterId(batch.clusterId())
                        .hash(batch.hash());
                journal.commit(true);
            }
        }
        end = journal.durablePosition();
    }
}
