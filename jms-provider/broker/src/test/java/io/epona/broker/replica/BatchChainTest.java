package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.storage.effect.RecordPrefix;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SegmentJournal;
import io.epona.journal.SimulatedStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower applies only batches that continue its journal. */
class BatchChainTest {
    private static final long CLUSTER = 77;
    private static final int TYPE = 999;
    private static final DurabilityListener DEAF = new DurabilityListener() {
        @Override
        public void onDurable(long position) {}

        @Override
        public void onFailed(Throwable cause) {}
    };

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

    /** A batch as the versions before 8 have written it, without its first record. */
    private static ReplicationBatchEncoder.Content unlinked(String record) {
        byte[] linked = batch(CLUSTER, 0, record).bytes();
        int linkLength = RecordPrefix.LENGTH + ReplicationBatchHeader.LENGTH;
        byte[] bytes = Arrays.copyOfRange(linked, linkLength, linked.length);
        System.arraycopy(linked, 0, bytes, 0, ReplicationBatchEncoder.HEADER_LENGTH);
        return new ReplicationBatchEncoder.Content(bytes, null);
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
        apply(1, unlinked("of version 7"));
        long hash = apply(2, batch(CLUSTER, 0, "a")).hash();

        assertEquals(
                NodeResyncReason.DIVERGED,
                rejection(3, batch(CLUSTER, batch(CLUSTER, 0, "b").link().hash(), "c")));
        assertEquals(NodeResyncReason.DIVERGED, rejection(3, batch(CLUSTER + 1, hash, "c")));
        assertEquals(NodeResyncReason.DIVERGED, rejection(3, unlinked("c")));
        assertEquals(CLUSTER, apply(3, batch(CLUSTER, hash, "c")).clusterId());
    }

    /** A node that stored an id which its successor discards could never join again. */
    @Test
    void shouldHaveAClusterIdOnlyOnceTheFirstLeadersBatchIsCommitted() throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(() -> 0, () -> 0);
        JournalConfig config =
                JournalConfig.builder(directory).segmentLength(64 * 1024).build();
        Journal leader = cluster.takeOver(new SimulatedStore(config, () -> 0, () -> {}), _ -> {}, DEAF);
        leader.claim(TYPE, ReplicationBatchHeader.SINCE_VERSION, 1).putByte(leader.claimOffset(), (byte) 'a');
        leader.commit(true);

        leader.flush(DurabilityLevel.FSYNC);
        assertEquals(0, leader.clusterId());

        // The first call confirms the batch, and the second applies it.
        cluster.commitNext();
        cluster.commitNext();
        assertNotEquals(0, leader.clusterId());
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
        try (SegmentJournal journal =
                SegmentJournal.open(JournalConfig.builder(directory).build(), _ -> {}, DEAF)) {
            journal.claim(TYPE, ReplicationBatchHeader.SINCE_VERSION, 1).putByte(journal.claimOffset(), (byte) 'b');
            journal.commit(true);
        }

        assertEquals(NodeResyncReason.DIVERGED, rejection(2, batch(CLUSTER, hash, "x", "c")));
        assertEquals(new BatchId(0, 2), apply(2, batch(CLUSTER, hash, "b", "c")).batchId());
    }
}
