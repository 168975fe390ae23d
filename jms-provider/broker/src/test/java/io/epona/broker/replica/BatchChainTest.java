package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SegmentJournal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower applies only batches that continue its journal. */
class BatchChainTest {
    private static final long CLUSTER = 77;
    private static final int TYPE = 999;

    @TempDir
    private Path directory;

    private static ReplicationBatchEncoder.Content batch(long clusterId, long previousHash, String... records) {
        ReplicationBatchEncoder batch = new ReplicationBatchEncoder();
        for (String text : records) {
            batch.add(
                    TYPE,
                    ReplicationBatchHeader.SINCE_VERSION,
                    true,
                    wrap(text.getBytes(StandardCharsets.UTF_8)),
                    0,
                    text.length());
        }
        return batch.take(0, BatchId.START, clusterId, previousHash);
    }

    private static NioBuffer wrap(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return buffer;
    }

    /** Opens the journal for each batch, so that its head comes from the disk. */
    private LastCommittedJournalBatch apply(long sequence, ReplicationBatchEncoder.Content batch)
            throws JournalOpenException {
        try (OfflineReplicationApplier replica = new OfflineReplicationApplier(directory)) {
            replica.apply(new BatchId(0, sequence), wrap(batch.bytes()), batch.bytes().length, sequence);
            return replica.head();
        }
    }

    private NodeResyncReason rejection(long sequence, ReplicationBatchEncoder.Content batch) {
        return assertThrows(NodeResyncRequiredException.class, () -> apply(sequence, batch))
                .reason();
    }

    @Test
    void shouldRejectABatchOfAnotherHistoryOrCluster() throws Exception {
        apply(1, batch(0, 0, "before the format is active"));
        long hash = apply(2, batch(CLUSTER, 0, "a")).hash();

        assertEquals(
                NodeResyncReason.DIVERGED,
                rejection(3, batch(CLUSTER, batch(CLUSTER, 0, "b").link().hash(), "c")));
        assertEquals(NodeResyncReason.DIVERGED, rejection(3, batch(CLUSTER + 1, hash, "c")));
        assertEquals(NodeResyncReason.DIVERGED, rejection(3, batch(0, 0, "c")));
        assertEquals(CLUSTER, apply(3, batch(CLUSTER, hash, "c")).clusterId());
    }

    @Test
    void shouldKeepItsJournalIdBesideSegmentsThatACrashLeftWithoutAHeader() throws Exception {
        apply(1, batch(CLUSTER, 0, "a"));
        long id = ResyncJournalFile.journalId(directory);

        for (int file = 1; file < 10; file++) {
            Files.write(directory.resolve(file + "000000000000000.epj"), new byte[18]);
            assertEquals(id, ResyncJournalFile.journalId(directory));
        }
    }

    @Test
    void shouldRejectADamagedBatch() {
        ReplicationBatchEncoder.Content batch = batch(CLUSTER, 0, "a");
        batch.bytes()[batch.bytes().length - 1] ^= 1;

        assertEquals(NodeResyncReason.RAFT_STATE_LOST, rejection(1, batch));
    }

    @Test
    void shouldDistinguishATornBatchFromRecordsOfAnotherWriter() throws Exception {
        long hash = apply(1, batch(CLUSTER, 0, "a")).hash();
        DurabilityListener deaf = new DurabilityListener() {
            @Override
            public void onDurable(long position) {}

            @Override
            public void onFailed(Throwable cause) {}
        };
        try (SegmentJournal journal =
                SegmentJournal.open(JournalConfig.builder(directory).build(), view -> {}, deaf)) {
            journal.claim(TYPE, ReplicationBatchHeader.SINCE_VERSION, 1).putByte(journal.claimOffset(), (byte) 'b');
            journal.commit(true);
        }

        assertEquals(NodeResyncReason.DIVERGED, rejection(2, batch(CLUSTER, hash, "x", "c")));
        assertEquals(new BatchId(0, 2), apply(2, batch(CLUSTER, hash, "b", "c")).batchId());
    }
}
