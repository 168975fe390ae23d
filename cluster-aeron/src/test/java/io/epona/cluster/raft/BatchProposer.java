package io.epona.cluster.raft;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.ResyncPinnedJournal;
import io.epona.cluster.node.ClusterNode;
import io.epona.journal.JournalOpenException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Stands in for the broker while a node's journal is open: proposes random batches, and checks those that are
 * committed.
 */
final class BatchProposer implements Agreement.Member {
    private static final int MAX_UNCONFIRMED = 64;
    private static final int BULK_ENTRIES = 32;
    private static final long FSYNC_NS = TimeUnit.MILLISECONDS.toNanos(150);

    /** A batch begins with this many zeros, so that a resync reads it as one without a running hash. */
    private static final int HEADER_LENGTH = 40;

    final SimulatedJournal journal;
    private final SimulatedCluster cluster;
    private final int id;
    private final ClusterNode node;
    private final Random random;
    private int journalCount;
    private long syncDueNs = Long.MAX_VALUE;
    private Throwable failure;

    /** Of the term that it leads; null otherwise. */
    private BatchId lastProposed;

    private long lastConfirmedSequence;

    BatchProposer(SimulatedCluster cluster, int id, ClusterNode node, Random random)
            throws IOException, JournalOpenException {
        this.cluster = cluster;
        this.id = id;
        this.node = node;
        this.random = random;
        journal = new SimulatedJournal(node.journal());
        journalCount = cluster.invariants().countUpTo(journal.head().logPosition());
    }

    int journalCount() {
        return journalCount;
    }

    boolean isLeader() {
        return lastProposed != null;
    }

    boolean hasAllConfirmed() {
        return isLeader() && lastConfirmedSequence > 0 && lastConfirmedSequence == lastProposed.sequence();
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Most batches fit one datagram, some need several, and a few are two Raft entries. */
    void proposeAtRandom() {
        if (hasAllConfirmed() && journal.head().logPosition() < cluster.bulkEnd()) {
            propose(BULK_ENTRIES);
        } else if (lastProposed.sequence() - lastConfirmedSequence < MAX_UNCONFIRMED) {
            propose(random.nextInt(100) == 0 ? 1 : 0);
        }
    }

    void propose(int fullEntries) {
        int blocks = 2 + random.nextInt(random.nextInt(7) == 0 ? 200 : 20);
        // With its header the last entry then ends at a frame boundary, so that the stamp does.
        int lastLength = blocks * RaftInvariants.STAMP_LENGTH + 8;
        byte[] batch = new byte[fullEntries * PendingRaftProposals.MAX_CONTENT + lastLength];
        random.nextBytes(batch);
        Arrays.fill(batch, 0, HEADER_LENGTH, (byte) 0);
        lastProposed = new BatchId(lastProposed.term(), lastProposed.sequence() + 1);
        node.propose(lastProposed, batch);
    }

    @Override
    public void onTerm(long term, boolean isLeader) {
        lastProposed = isLeader ? new BatchId(term, 0) : null;
        if (isLeader) {
            cluster.releases().onLeading(id);
        }
        lastConfirmedSequence = 0;
    }

    @Override
    public void onBatch(BatchId batchId, DirectBuffer batch, int offset, int length, long logPosition) {
        byte[] content = new byte[length];
        batch.getBytes(offset, content);
        byte[] stamp = Arrays.copyOfRange(content, length - RaftInvariants.STAMP_LENGTH, length);
        RaftInvariants.Batch applied = new RaftInvariants.Batch(batchId, logPosition, Arrays.hashCode(content), stamp);
        int count = cluster.invariants().onApplied(id, journalCount, applied);
        if (count > journalCount) {
            journal.append(batchId, logPosition);
        }
        journalCount = count;
        lastConfirmedSequence = batchId.sequence();
    }

    @Override
    public void onSnapshot(long logPosition) {
        requestSync(logPosition);
    }

    @Override
    public void requestSync(long snapshot) {
        syncDueNs = Math.min(syncDueNs, cluster.nowNs() + FSYNC_NS);
    }

    @Override
    public long syncedLogPosition() {
        if (cluster.nowNs() >= syncDueNs) {
            syncDueNs = Long.MAX_VALUE;
            journal.sync();
        }
        return journal.syncedLogPosition();
    }

    @Override
    public ResyncPinnedJournal pinJournal() throws IOException {
        return journal.pin();
    }

    @Override
    public LastCommittedJournalBatch head() {
        return journal.head();
    }

    @Override
    public long scrubRate() {
        return Long.MAX_VALUE;
    }

    @Override
    public int activeEffectsVersion() {
        return cluster.releases().activeVersion;
    }

    @Override
    public void onCommonEffectsVersion(int version) {
        // Only the activation of the floor is simulated.
    }

    @Override
    public void onDeposed() {
        lastProposed = null;
    }

    @Override
    public void onLeft() {
        journal.sync();
    }

    @Override
    public void onFailed(Throwable cause) {
        failure = cause;
    }
}
