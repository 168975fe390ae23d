package io.epona.broker.replica;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import io.epona.journal.job.BackgroundJobs;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import io.epona.protocol.WaitTimeouts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * Drives one cluster node through its roles: it is a follower until it is elected, the leader until it is deposed, and
 * then a follower again. Each change back to follower reopens the journal; consensus callbacks block meanwhile.
 *
 * <p>Thread-safe. The consensus layer calls on its own thread; the thread that starts a broker waits in {@link #open}.
 */
public final class LeaderFollowerStateMachine implements Agreement.Member, AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(LeaderFollowerStateMachine.class);

    /** How long a stopping leader waits for its last proposals to be committed. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long SETTLE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int SAMPLES_PER_SEGMENT = 16;
    private static final long NOT_ELECTED = -1;

    private final Agreement consensus;
    private final long scrubRate;
    private Membership membership = Membership.OUT;
    private boolean isClosed;
    private Throwable failure;
    /** Null unless the node is a follower. */
    private FollowerJournal follower;
    /** The term to lead once the thread in {@link #open} has woken up. */
    private long electedTerm = NOT_ELECTED;
    /** Null unless the node is the leader. */
    private volatile ReplicatingLeaderJournal leaderJournal;

    /** Null while the files are closed. */
    private FollowerJournal followerJournal;

    private DurabilityListener broker;
    private BatchId batchId = BatchId.START;
    private int lossCount;
    /** The journal position that must be fsynced for the last snapshot, and the matching Raft log position. */
    private long snapshotEnd;

    private long snapshotLogPosition;
    private long syncedLogPosition;
    /** The progress of the journal that was opened last; null before the first. */
    private volatile ReplicationProgress progress;

    /** Those of the same journal. */
    private volatile BackgroundJobs jobs;

    private volatile int commonEffectsVersion = EffectsSchemaVersions.FLOOR;
    private final ClusterClock clock;

    private enum Membership {
        OUT,
        ADMITTED,
        JOINED
    }

    /** @param scrubRate see {@link #scrubRate} */
    public LeaderFollowerStateMachine(Agreement consensus, long scrubRate) {
        this.scrubRate = scrubRate;
        this.consensus = consensus;
        this.clock = new ClusterClock(consensus.clock(), System::nanoTime, consensus::peerClocks);
    }

    /**
     * Opens this node's journal and acts as a follower until it is elected.
     *
     * @param onRecovered receives the journal's records, and then each committed record
     * @param listener is notified of the commit position, and of the loss of leadership as a failure
     * @return the new leader's journal
     */
    public Journal open(JournalConfig config, JournalRecoveryHandler onRecovered, DurabilityListener listener)
            throws JournalOpenException {
        admit(config);
        ReplicationProgress recovered = new ReplicationProgress(
                onRecovered, new ReplicationBatchIndex(config.segmentLength() / SAMPLES_PER_SEGMENT));
        SegmentJournal opened = SegmentJournal.open(config, recovered, new FilesListener());
        opened.setWantedFreeSpace(consensus.wantedFreeSpace(config.segmentLength()));
        Journal journal = null;
        try {
            journal = follow(new FollowerJournal(config.directory(), opened, onRecovered, recovered, clock), listener);
            return journal;
        } finally {
            if (journal == null) {
                opened.close();
            }
        }
    }

    private void admit(JournalConfig config) throws JournalOpenException {
        synchronized (this) {
            if (membership != Membership.OUT) {
                return;
            }
        }
        try {
            consensus.admit(config.directory(), config.segmentLength());
        } catch (IOException e) {
            throw cannotJoin(e);
        }
        synchronized (this) {
            membership = Membership.ADMITTED;
            // These referred to the files before a resync.
            snapshotEnd = 0;
            snapshotLogPosition = 0;
            syncedLogPosition = 0;
        }
    }

    /**
     * Requests a resync at the next {@link #open} if damaged files caused the broker's failure.
     *
     * @return whether the node will resync
     */
    public boolean resyncAfter(Throwable brokerFailure) {
        for (Throwable cause = brokerFailure; cause != null; cause = cause.getCause()) {
            if (cause instanceof JournalCorruptException
                    || cause instanceof JournalFailedException failed && failed.isDamage()) {
                boolean isPossible = consensus.resync(
                        new NodeResyncRequiredException(NodeResyncReason.JOURNAL_DAMAGED, cause.getMessage()));
                if (isPossible) {
                    onLeft();
                }
                return isPossible;
            }
        }
        return false;
    }

    @Override
    public synchronized void onLeft() {
        onDeposed();
        membership = Membership.OUT;
        notifyAll();
    }

    /** Listens to the local journal only: completed writes, which end backpressure, and failures. */
    private final class FilesListener implements DurabilityListener {
        @Override
        public void onDurable(long position) {
            ReplicatingLeaderJournal journal = leaderJournal;
            if (journal != null) {
                journal.onWritten();
            }
        }

        @Override
        public void onFailed(Throwable cause) {
            LeaderFollowerStateMachine.this.onFailed(cause);
        }

        /** The Raft log keeps all that the journal has not synced. */
        @Override
        public boolean waitsForSpace() {
            return true;
        }
    }

    private synchronized Journal follow(FollowerJournal newStandby, DurabilityListener listener)
            throws JournalOpenException {
        progress = newStandby.progress();
        jobs = newStandby.journal().jobs();
        LOGGER.info("node follows: place={} logPosition={}", progress.batchId(), progress.logPosition());
        follower = newStandby;
        followerJournal = newStandby;
        notifyAll();
        try {
            if (membership == Membership.ADMITTED && !isStopped()) {
                membership = Membership.JOINED;
                consensus.join(this, progress.logPosition());
            }
            while (electedTerm == NOT_ELECTED && isMember()) {
                wait();
            }
            if (isStopped()) {
                throw new JournalOpenException(
                        failure == null ? "node was stopped while it was a follower" : "node failed: cause=" + failure,
                        failure);
            } else if (!isMember()) {
                lossCount++;
                throw new JournalOpenException("node closes its files to resync", null);
            }
            broker = listener;
            leaderJournal =
                    new ReplicatingLeaderJournal(newStandby, electedTerm, consensus, clock, listener, this::release);
            return leaderJournal;
        } catch (IOException e) {
            throw cannotJoin(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JournalOpenException("interrupted while the node was a follower", e);
        } finally {
            follower = null;
            followerJournal = leaderJournal == null ? null : followerJournal;
            electedTerm = NOT_ELECTED;
        }
    }

    private static JournalOpenException cannotJoin(IOException cause) {
        return new JournalOpenException("node cannot join its cluster: cause=" + FileErrors.describe(cause), cause);
    }

    private boolean isStopped() {
        return isClosed || failure != null;
    }

    private boolean isMember() {
        return membership == Membership.JOINED && !isStopped();
    }

    /** The consensus layer of this node. */
    public Agreement consensus() {
        return consensus;
    }

    /** The clock for a broker on this node. */
    public EpochClock clock() {
        return clock;
    }

    /** The time up to which the former leader may have assigned message numbers; 0 if there was none. */
    public long formerLeaderMs() {
        return clock.formerLeaderMs();
    }

    @Override
    public int activeEffectsVersion() {
        ReplicationProgress current = progress;
        return current == null ? EffectsSchemaVersions.BASELINE : current.effectsVersion();
    }

    /**
     * The highest effects version that all members have advertised since this node was elected, and at least the floor.
     * Never blocks.
     */
    public int commonEffectsVersion() {
        return commonEffectsVersion;
    }

    @Override
    public synchronized void onCommonEffectsVersion(int version) {
        if (version != commonEffectsVersion) {
            commonEffectsVersion = version;
            if (leaderJournal != null) {
                // An idle broker needs a duty cycle to notice.
                broker.onDurable(leaderJournal.durablePosition());
            }
        }
    }

    /** The last batch that this node has. */
    public synchronized BatchId batchId() {
        return batchId;
    }

    /** How often this node has lost the leadership, or has closed its files to resync. */
    public synchronized int lossCount() {
        return lossCount;
    }

    @Override
    public synchronized void onTerm(long term, boolean isLeader) {
        LOGGER.info("term begins: term={} leads={}", term, isLeader);
        onDeposed();
        // A member may have been downgraded since this node last led.
        commonEffectsVersion = EffectsSchemaVersions.FLOOR;
        if (isLeader && awaitOpenJournal()) {
            follower.requireCommitted();
            clock.onElected();
            electedTerm = term;
            notifyAll();
        }
    }

    /** Waits until the journal is open, as follower or leader; returns false if the node has left the cluster. */
    private boolean awaitOpenJournal() {
        boolean wasInterrupted = false;
        while (follower == null && leaderJournal == null && isMember()) {
            try {
                wait();
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return isMember();
    }

    @Override
    public void onCommitted(BatchId committed) {
        ReplicatingLeaderJournal journal = leaderJournal;
        if (journal != null) {
            journal.confirm(committed);
        }
    }

    @Override
    public synchronized void onBatch(BatchId newBatchId, DirectBuffer batch, int offset, int length, long logPosition) {
        if (!awaitOpenJournal()) {
            return;
        } else if (leaderJournal != null) {
            leaderJournal.onCommitted(newBatchId, logPosition);
        } else {
            follower.onBatch(newBatchId, batch, offset, length, logPosition);
        }
        batchId = newBatchId;
    }

    @Override
    public synchronized boolean isSaturated() {
        return follower != null
                && electedTerm == NOT_ELECTED
                && follower.journal().isSaturated();
    }

    /**
     * A leader has appended the batch already. Twice the size allows for record headers, and the unused end of a
     * segment.
     */
    @Override
    public synchronized boolean hasRoomFor(int length) {
        return follower == null
                || electedTerm != NOT_ELECTED
                || follower.journal().freeLength() >= 2L * length;
    }

    @Override
    public synchronized void onSnapshot(long logPosition) {
        if (awaitOpenJournal()) {
            sync(logPosition);
        }
    }

    @Override
    public synchronized void requestSync(long snapshot) {
        // Under load, a new request would keep moving the target of the one that is under way.
        if (isSnapshotSynced()) {
            syncedLogPosition = snapshotLogPosition;
            sync(snapshot);
        }
    }

    private void sync(long snapshot) {
        snapshotEnd = leaderJournal != null ? leaderJournal.sync() : follower.sync();
        // Use the Raft log position that the journal records. A restart replays from there, and would not find the
        // snapshot's own position in the journal.
        snapshotLogPosition = progress.logPosition();
        if (leaderJournal != null) {
            leaderJournal.onSnapshot(snapshot);
        }
    }

    private boolean isSnapshotSynced() {
        return leaderJournal != null
                ? leaderJournal.syncedPosition() >= snapshotEnd
                : follower != null && follower.journal().syncedPosition() >= snapshotEnd;
    }

    @Override
    public synchronized long syncedLogPosition() {
        if (isSnapshotSynced()) {
            syncedLogPosition = snapshotLogPosition;
        }
        return syncedLogPosition;
    }

    @Override
    public ResyncPinnedJournal pinJournal() throws IOException {
        FollowerJournal open;
        synchronized (this) {
            open = followerJournal;
        }
        if (open == null) {
            throw new IOException("journal is not open");
        }
        return open.pin();
    }

    @Override
    public LastCommittedJournalBatch head() {
        ReplicationProgress current = progress;
        return current == null ? LastCommittedJournalBatch.START : current.head();
    }

    @Override
    public String failingJobs() {
        BackgroundJobs current = jobs;
        return current == null ? "" : current.failures();
    }

    @Override
    public long scrubRate() {
        return scrubRate;
    }

    @Override
    public synchronized void onDeposed() {
        electedTerm = NOT_ELECTED;
        if (leaderJournal != null) {
            ReplicatingLeaderJournal former = leaderJournal;
            leaderJournal = null;
            lossCount++;
            former.depose();
        }
    }

    /** Called when the leader's journal closes; waits for outstanding proposals. */
    private void release(ReplicatingLeaderJournal journal) {
        long startNs = System.nanoTime();
        while (!journal.isDeposed() && !journal.isSettled()) {
            if (System.nanoTime() - startNs >= SETTLE_NS) {
                WaitTimeouts.warn("replicationCommit", TimeUnit.NANOSECONDS.toMillis(SETTLE_NS));
                break;
            }
            LockSupport.parkNanos(SETTLE_PAUSE_NS);
        }
        synchronized (this) {
            if (leaderJournal == journal) {
                leaderJournal = null;
            }
            followerJournal = null;
        }
    }

    @Override
    public void onFailed(Throwable cause) {
        DurabilityListener served;
        synchronized (this) {
            if (isStopped()) {
                return;
            }
            failure = cause;
            served = leaderJournal == null ? null : broker;
            notifyAll();
        }
        if (cause instanceof NotAMemberException) {
            LOGGER.info("node has left the cluster, and stops");
        } else {
            LOGGER.error("node failed: cause={}", cause.toString(), cause);
        }
        if (served != null) {
            served.onFailed(cause);
        }
    }

    /**
     * Makes a leader that is about to be stopped leave the cluster before it writes its checkpoint and closes its
     * files.
     */
    public void resignEarly() {
        ReplicatingLeaderJournal journal = leaderJournal;
        if (journal != null) {
            journal.resignAfterAppends(this::close);
        }
    }

    /** Leaves the cluster; a thread waiting in {@link #open} gets an exception. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        consensus.close();
    }
}
