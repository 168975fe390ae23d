package io.epona.broker.replica;

import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.DiscardingCheckpointWriter;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalReads;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.SegmentJournal;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.timing.DurationHistogram;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.MutableDirectBuffer;

/**
 * The leader's journal. Records get their positions and are readable at once, as on a single broker, but they count as
 * durable only when committed by a quorum, and only committed records reach this node's files. Uncommitted records are
 * discarded when the leader is deposed.
 */
final class ReplicatingLeaderJournal implements Journal {
    private final SegmentJournal journal;
    private final ReplicationProgress progress;
    private final Agreement consensus;
    private final ClusterClock clock;
    private final DurabilityListener listener;
    private final Consumer<ReplicatingLeaderJournal> onClose;
    private final long term;
    private final LeadershipCheck leadership;
    private final IncrementalJournalSync backgroundSync;
    private final ClusterJournalSpace space;
    private final ReplicationBatchFinder finder;
    private final ReplicationBatchEncoder batch = new ReplicationBatchEncoder();
    private final Queue<ProposedBatch> proposed = new ConcurrentLinkedQueue<>();

    /** Those of {@link #proposed} that are not known to be committed. Its monitor guards the removal. */
    private final Queue<ProposedBatch> unconfirmed = new ConcurrentLinkedQueue<>();

    /** The journal's head once all proposals are committed. A successor may discard it, so it is never published. */
    private LastCommittedJournalBatch lastProposed;

    private long sequence;

    private volatile long committedSequence;
    private long sealedPosition;
    private BatchId dropped = BatchId.START;
    private int claimedType;
    private int claimedVersion;
    private int claimedLength;
    private MutableDirectBuffer claimed;
    private volatile long durablePosition;
    /** The end of what was passed to the journal's writer, which may trail {@link #durablePosition}. */
    private long appliedPosition;

    private volatile long logPosition;
    private volatile long snapshotLogPosition;
    private volatile boolean isDeposed;
    private volatile boolean isDiskAwaited;
    private boolean isReleased;
    private boolean isClosed;

    /** Null unless the node is stopping, and need not lead while it writes its checkpoint. */
    private volatile Runnable resignation;

    /** A proposed batch, and its end position in this journal. */
    private record ProposedBatch(LastCommittedJournalBatch head, long end) {
        long sequence() {
            return head.batchId().sequence();
        }
    }

    /**
     * Continues from a follower's state.
     *
     * @param onClose releases the journal before its files are closed
     */
    ReplicatingLeaderJournal(
            FollowerJournal follower,
            long term,
            Agreement consensus,
            ClusterClock clock,
            DurabilityListener listener,
            Consumer<ReplicatingLeaderJournal> onClose) {
        this.journal = follower.journal();
        this.progress = follower.progress();
        this.consensus = consensus;
        this.clock = clock;
        leadership = new LeadershipCheck(consensus, term, clock.nanoTime());
        this.listener = listener;
        this.onClose = onClose;
        this.term = term;
        backgroundSync = new IncrementalJournalSync(journal);
        space = new ClusterJournalSpace(journal, consensus);
        finder = new ReplicationBatchFinder(journal, progress);
        sealedPosition = journal.appendPosition();
        durablePosition = sealedPosition;
        appliedPosition = sealedPosition;
        logPosition = progress.logPosition();
        lastProposed = progress.head();
    }

    @Override
    public MutableDirectBuffer claim(int type, int version, int length) {
        claimed = journal.claim(type, version, length);
        progress.onVersion(version);
        claimedType = type;
        claimedVersion = version;
        claimedLength = length;
        return claimed;
    }

    @Override
    public int claimOffset() {
        return journal.claimOffset();
    }

    @Override
    public long commit(boolean endsGroup) {
        batch.add(claimedType, claimedVersion, endsGroup, claimed, journal.claimOffset(), claimedLength);
        return journal.commit(endsGroup);
    }

    @Override
    public void endGroup() {
        journal.endGroup();
        batch.endGroup();
    }

    /** Proposes the appended records. The level is ignored: a cluster has only one. */
    @Override
    public void flush(DurabilityLevel level) {
        failOverIfDamaged();
        journal.releaseReads();
        if (!batch.isEmpty() && !batch.isGroupOpen()) {
            propose();
        }
    }

    /**
     * A reader that meets damage skips or quarantines it. Replicating that would drop the intact copies on the other
     * nodes, so nothing is proposed or delivered from then on, and the node resyncs.
     */
    private void failOverIfDamaged() {
        if (isDamaged()) {
            throw failover(journal.damage().firstDamage());
        }
    }

    private boolean isDamaged() {
        return journal.damage().firstDamage() != null;
    }

    /**
     * Fails over because of damage that no reader has needed yet. That is not worth an outage, so it waits until the
     * other nodes form a quorum.
     */
    private void failOverIfSpared() {
        String latent = journal.damage().firstLatentDamage();
        if (latent != null
                && consensus.view().map(view -> view.canStop(view.node())).orElse(true)) {
            throw failover(latent);
        }
    }

    private static JournalFailedException failover(String damage) {
        return JournalFailedException.damage(
                "journal is damaged on this node's disk, failing over to another node: " + damage);
    }

    private void propose() {
        BatchId batchId = new BatchId(term, ++sequence);
        ReplicationBatchEncoder.Content content =
                batch.take(clock.time(), dropped, nextClusterId(), lastProposed.hash());
        ReplicationBatchHeader header = content.link();
        lastProposed = new LastCommittedJournalBatch(batchId, logPosition, header.clusterId(), header.hash());
        progress.appendCommitRecord(new JournalEffectSink(journal), lastProposed);
        sealedPosition = journal.seal();
        ProposedBatch proposal = new ProposedBatch(lastProposed, sealedPosition);
        proposed.add(proposal);
        unconfirmed.add(proposal);
        consensus.propose(batchId, content.bytes());
    }

    /** A leader chooses the cluster id if its journal has none. */
    private long nextClusterId() {
        long known = lastProposed.clusterId();
        return known == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : known;
    }

    @Override
    public boolean mayDeliver() {
        failOverIfDamaged();
        failOverIfSpared();
        space.update();
        long nowNs = clock.nanoTime();
        if (leadership.hasPaused(nowNs)) {
            if (batch.isGroupOpen()) {
                return false;
            }
            propose();
        }
        leadership.onCycle(nowNs, sequence);
        if (lastProposed.logPosition() < snapshotLogPosition && !batch.isGroupOpen()) {
            propose();
        }
        return leadership.mayDeliver(committedSequence);
    }

    @Override
    public boolean flushInline(DurabilityLevel level) {
        flush(level);
        return batch.isEmpty() && durablePosition == sealedPosition;
    }

    /** Reports a committed batch and all earlier ones as durable, unless it is of another term. Any thread. */
    void confirm(BatchId batchId) {
        synchronized (unconfirmed) {
            if (batchId.term() != term || batchId.sequence() <= committedSequence) {
                return;
            }
            while (committedSequence < batchId.sequence()) {
                ProposedBatch next = unconfirmed.remove();
                durablePosition = next.end();
                committedSequence = next.sequence();
            }
            listener.onDurable(durablePosition);
        }
    }

    /** The next proposed batch is committed, and may be written. Not called once the journal is closing. */
    void onCommitted(BatchId batchId, long newLogPosition) {
        ProposedBatch agreed = proposed.remove();
        if (batchId.term() != term || batchId.sequence() != agreed.sequence()) {
            throw new IllegalStateException("committed batch differs from the proposed one: agreed=" + batchId
                    + " proposed=" + agreed + " term=" + term);
        }
        logPosition = newLogPosition;
        progress.onCommitted(agreed.head());
        journal.writeTo(agreed.end(), DurabilityLevel.OS);
        appliedPosition = agreed.end();
        confirm(batchId);
        backgroundSync.onBatch();
    }

    /**
     * Requests an fsync of all applied batches and returns their end position. On the thread of {@link #onCommitted}.
     */
    long sync() {
        journal.writeTo(appliedPosition, DurabilityLevel.FSYNC);
        return appliedPosition;
    }

    /**
     * Ensures that a batch follows a snapshot, even an empty one. A node can purge its Raft log up to the snapshot only
     * once its journal records a later position. On the thread of {@link #onCommitted}.
     */
    void onSnapshot(long snapshot) {
        if (snapshot > snapshotLogPosition) {
            logPosition = Math.max(logPosition, snapshot);
            snapshotLogPosition = snapshot;
            listener.onDurable(durablePosition);
        }
    }

    /** Stops the broker, because another node is or will be the leader. Any thread. */
    void depose() {
        isDeposed = true;
        listener.onFailed(new LeadershipLostException());
    }

    boolean isDeposed() {
        return isDeposed;
    }

    /** Whether all proposals are committed. Any thread. */
    boolean isSettled() {
        return proposed.isEmpty();
    }

    @Override
    public long appendPosition() {
        return journal.appendPosition();
    }

    @Override
    public long durablePosition() {
        return durablePosition;
    }

    @Override
    public long syncedPosition() {
        return journal.syncedPosition();
    }

    @Override
    public void requestSync() {
        journal.requestSync();
    }

    @Override
    public boolean isVolumeBusy() {
        return journal.isVolumeBusy();
    }

    @Override
    public void discountCopies(long length) {
        journal.discountCopies(length);
    }

    /** Clients wait for the fsyncs of the Raft log, and not for those of this journal. */
    @Override
    public DurationHistogram syncTimes() {
        return consensus.syncTimes();
    }

    @Override
    public long usableSpace() {
        return journal.usableSpace();
    }

    @Override
    public boolean isSaturated() {
        if (!journal.isSaturated()) {
            return false;
        }
        isDiskAwaited = true;
        // The writer may have caught up before it could see the flag.
        return journal.isSaturated();
    }

    /** Wakes a broker that waits for its own disk, which may be slower than the quorum. On the journal's thread. */
    void onWritten() {
        if (isDiskAwaited) {
            isDiskAwaited = false;
            listener.onDurable(durablePosition);
        }
    }

    @Override
    public void read(long position, JournalRecordView view) {
        journal.read(position, view);
    }

    @Override
    public JournalReads reads() {
        return journal.reads();
    }

    @Override
    public void addReferences(long position, int count, long length) {
        journal.addReferences(position, count, length);
    }

    @Override
    public long referenceCount(long position) {
        return journal.referenceCount(position);
    }

    @Override
    public long liveLength() {
        return journal.liveLength();
    }

    @Override
    public long logLength() {
        return journal.logLength();
    }

    @Override
    public int segmentLength() {
        return journal.segmentLength();
    }

    @Override
    public long oldestPosition() {
        return journal.oldestPosition();
    }

    @Override
    public long oldestEndPosition() {
        return journal.oldestEndPosition();
    }

    @Override
    public JournalSegment segment(long position) {
        return journal.segment(position);
    }

    @Override
    public SegmentRecords records(long position) {
        return journal.records(position);
    }

    @Override
    public boolean isOldestRetained() {
        return journal.isOldestRetained();
    }

    @Override
    public boolean fetchForDrop(long position) {
        return !progress.batchIndex().lastBefore(position).equals(BatchId.START) || finder.fetchLastBefore(position);
    }

    /** Followers drop their segments when the next batch reports this. */
    @Override
    public void dropBefore(long position) {
        BatchId indexed = progress.batchIndex().lastBefore(position);
        BatchId last = indexed.equals(BatchId.START) ? finder.lastBefore(position) : indexed;
        journal.dropBefore(position);
        if (last.compareTo(dropped) > 0) {
            dropped = last;
            progress.batchIndex().takeUpTo(last);
        }
    }

    @Override
    public void keepFilesFor(long position) {
        journal.keepFilesFor(position);
    }

    @Override
    public JournalCursor cursor(long position, long limit) {
        return journal.cursor(position, limit);
    }

    @Override
    public JournalCursor fileCursor(long position, long limit) {
        return journal.fileCursor(position, limit);
    }

    @Override
    public void onDamage(LongConsumer onDamaged) {
        journal.onDamage(onDamaged);
    }

    @Override
    public BackgroundJobs jobs() {
        return journal.jobs();
    }

    @Override
    public boolean isFull() {
        return space.isFull();
    }

    @Override
    public boolean hasRoomFor(long length) {
        return space.hasRoomFor(length);
    }

    @Override
    public long roomUntilFull() {
        return space.roomUntilFull();
    }

    @Override
    public boolean isReplicaBehind() {
        return journal.isReplicaBehind() || !consensus.hasLogRoomForCopies();
    }

    @Override
    public boolean isFreeSpaceExpendable() {
        return journal.isFreeSpaceExpendable() && consensus.hasSpareRoom();
    }

    @Override
    public boolean keepExtraSpares(boolean areWanted) {
        return journal.keepExtraSpares(areWanted);
    }

    @Override
    public boolean shouldDeferCopies() {
        return space.shouldDeferCopies();
    }

    @Override
    public long freeLength() {
        return space.freeLength();
    }

    @Override
    public long capacity() {
        return space.capacity();
    }

    @Override
    public void setAddedReserve(long length) {
        journal.setAddedReserve(length);
    }

    @Override
    public long reserveLength() {
        return journal.reserveLength();
    }

    @Override
    public long oldestLiveLength() {
        return journal.oldestLiveLength();
    }

    @Override
    public long totalReferenceCount() {
        return journal.totalReferenceCount();
    }

    @Override
    public String describeSpace() {
        return space.describeSpace();
    }

    @Override
    public CheckpointWriter beginCheckpoint() {
        if (isDeposed) {
            return new DiscardingCheckpointWriter();
        }
        CheckpointWriter checkpoint = journal.beginCheckpoint();
        progress.complete(checkpoint, lastProposed);
        return checkpoint;
    }

    @Override
    public byte[] readUnchecked(long position, int length) {
        return journal.readUnchecked(position, length);
    }

    @Override
    public boolean isReplicated() {
        return true;
    }

    @Override
    public long clusterId() {
        return progress.head().clusterId();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public int maxRecordLength() {
        return journal.maxRecordLength();
    }

    /** Makes {@link #endAppends} release this journal, and then leave the cluster in this way. Any thread. */
    void resignAfterAppends(Runnable leave) {
        resignation = leave;
    }

    @Override
    public synchronized void endAppends() {
        if (resignation != null) {
            release();
            resignation.run();
        }
    }

    private void release() {
        if (!isReleased) {
            isReleased = true;
            if (!isDamaged()) {
                flush(DurabilityLevel.OS);
            }
            onClose.accept(this);
        }
    }

    /** Blocks until the committed records are written. Uncommitted proposals are discarded. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            release();
            journal.abandon();
        }
    }
}
