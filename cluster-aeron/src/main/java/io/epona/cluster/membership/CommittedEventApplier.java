package io.epona.cluster.membership;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftLogRoom;
import io.epona.cluster.log.RaftSnapshotPolicy;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.raft.AeronNodeLifecycle;
import io.epona.cluster.raft.RaftCommittedEventQueue;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed events of a running node to its {@link Agreement.Member}, which may block, and takes snapshots
 * and purges the Raft log as the journal advances. Confined to the lifecycle's thread, except where stated.
 */
final class CommittedEventApplier {
    private static final Logger LOGGER = LoggerFactory.getLogger(CommittedEventApplier.class);
    private static final long TRIM_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DISK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long APPLY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int JOINED_LENGTH = 2 << 20;

    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final PeerStatusPoller peers;
    private final Agreement.Member member;
    private final BooleanSupplier mayLead;
    private final Runnable onElected;
    private final byte[] joined = new byte[JOINED_LENGTH];
    private RaftSnapshotPolicy snapshotPolicy;
    private long leadingTerm = AeronNodeLifecycle.NOT_LEADER;
    private long syncedLogPosition;
    private long trimDueNs;
    private boolean hasApplied;

    /**
     * True from the start of a growth until the last member is healthy. The status polls cannot tell that, because they
     * omit a node until it has been added.
     */
    private boolean awaitsNewMember;

    /** The size of the entry for which the journal has no space; 0 if there is none. */
    private volatile int unfitLength;

    private volatile RaftLogRoom logRoom = RaftLogRoom.UNLIMITED;
    private volatile long logPosition;
    private volatile boolean isParked;

    CommittedEventApplier(
            NodeLifecycle lifecycle,
            NodeSettings settings,
            PeerStatusPoller peers,
            Agreement.Member member,
            long logPosition,
            BooleanSupplier mayLead,
            Runnable onElected) {
        this.lifecycle = lifecycle;
        this.settings = settings;
        this.peers = peers;
        this.member = member;
        this.logPosition = logPosition;
        this.mayLead = mayLead;
        this.onElected = onElected;
        syncedLogPosition = logPosition;
        trimDueNs = lifecycle.nowNs();
    }

    /** The Raft log position up to which entries have been applied. Any thread. */
    long logPosition() {
        return logPosition;
    }

    /** Limits the disk space of the Raft log. Any thread. */
    void limitLog(RaftLogRoom room) {
        logRoom = room;
    }

    /** Whether the journal lacks the space for the next entry. Any thread. */
    boolean isOutOfSpace() {
        return unfitLength > 0;
    }

    /** While Aeron is stopped, finds out whether the entry that was held back would fit now. */
    void checkSpace() {
        unfitLength = member.hasRoomFor(unfitLength) ? 0 : unfitLength;
    }

    /** Aeron is about to start from a log with these snapshots. */
    void onRecovered(List<Long> snapshots) {
        snapshotPolicy = new RaftSnapshotPolicy(settings.logLength(), NodeSettings.LOG_FILE_LENGTH, snapshots);
    }

    /**
     * Wakes the lifecycle's thread if it waits for events. Called on the Raft thread after each change of its state.
     */
    void wake() {
        if (isParked) {
            lifecycle.wake();
        }
    }

    /** Applies one event. Returns how many nanoseconds the next call may wait for a wake-up. */
    long doWork(AeronNodeLifecycle current) {
        isParked = false;
        if (leadingTerm != current.leaderTerm()) {
            stopLeading();
        }
        if (lifecycle.nowNs() - trimDueNs >= 0) {
            trimLog(current);
        }
        int nextLength = current.events().nextLength();
        unfitLength = nextLength == 0 || member.hasRoomFor(nextLength) ? 0 : nextLength;
        if (unfitLength > 0 || nextLength > 0 && member.isSaturated()) {
            return DISK_PAUSE_NS;
        }
        switch (current.events().poll()) {
            case RaftCommittedEventQueue.Batch batch -> {
                apply(current, batch);
                hasApplied = true;
            }
            case RaftCommittedEventQueue.Term term -> begin(current, term);
            case RaftCommittedEventQueue.Snapshot(long logPosition) -> onSnapshot(current, logPosition);
            case null -> {
                return awaitEvents(current);
            }
        }
        return 0;
    }

    /**
     * Returns how many nanoseconds to wait for more events. While entries keep coming, they are applied in bursts,
     * which saves waking this thread and the journal's writer for each. No client waits for them to be applied.
     */
    private long awaitEvents(AeronNodeLifecycle current) {
        current.events().setDeferring(hasApplied);
        // The Raft thread reads these flags after each change, so one of both threads sees the other.
        isParked = true;
        boolean isDeposed = leadingTerm != AeronNodeLifecycle.NOT_LEADER && leadingTerm != current.leaderTerm();
        long pauseNs = hasApplied ? APPLY_INTERVAL_NS : IDLE_PAUSE_NS;
        hasApplied = false;
        return current.events().isEmpty() && !isDeposed && !current.hasEnded() ? pauseNs : 0;
    }

    private void begin(AeronNodeLifecycle current, RaftCommittedEventQueue.Term term) {
        boolean isLeader = term.number() == current.leaderTerm() && mayLead.getAsBoolean();
        member.onTerm(term.number(), isLeader);
        leadingTerm = isLeader ? term.number() : AeronNodeLifecycle.NOT_LEADER;
        if (isLeader) {
            onElected.run();
        }
    }

    private void apply(AeronNodeLifecycle current, RaftCommittedEventQueue.Batch batch) {
        member.onBatch(batch.batchId(), batch.fragments().join(joined), 0, batch.length(), batch.logPosition());
        // After a restart of Aeron the log is replayed from a snapshot.
        logPosition = Math.max(logPosition, batch.logPosition());
        snapshotIfDue(current);
    }

    private void snapshotIfDue(AeronNodeLifecycle current) {
        if (leadingTerm != AeronNodeLifecycle.NOT_LEADER && snapshotPolicy.takeDue(logPosition)) {
            current.takeSnapshot();
        }
    }

    private void onSnapshot(AeronNodeLifecycle current, long snapshot) {
        // Read the synced position before calling onSnapshot, which starts another fsync that takes a while.
        syncedLogPosition = Math.max(syncedLogPosition, member.syncedLogPosition());
        member.onSnapshot(snapshot);
        snapshotPolicy.onSnapshot(snapshot);
        logPosition = Math.max(logPosition, snapshot);
        trimLog(current);
    }

    /**
     * Takes a snapshot and purges the Raft log when that is due. This must also run while no entries arrive, because
     * the Raft log may be what fills the disk of a cluster that rejects sends.
     */
    private void trimLog(AeronNodeLifecycle current) {
        trimDueNs = lifecycle.nowNs() + TRIM_INTERVAL_NS;
        RaftLogRoom room = logRoom;
        snapshotPolicy.limit(room);
        current.configureSpares(
                room.pressure() == RaftLogRoom.Pressure.NONE,
                member.activeEffectsVersion() >= EffectsSchemaVersions.RECYCLED_RAFT_LOG);
        snapshotIfDue(current);
        syncedLogPosition = Math.max(syncedLogPosition, member.syncedLogPosition());
        long wanted = snapshotPolicy.wantedForSpace(logPosition);
        if (wanted > syncedLogPosition) {
            member.requestSync(wanted);
        }

        long unneeded = snapshotPolicy.unneededBefore(logPosition, syncedLogPosition, isNodeCatchingUp());
        if (unneeded >= 0) {
            current.purgeBefore(unneeded, room.pressure());
        }
    }

    private boolean isNodeCatchingUp() {
        Membership membership = settings.membership().current();
        List<NodeStatusReport> others = peers.latest();
        int last = membership.members().size() - 1;
        boolean isLastHealthy = settings.node() == last
                || others.stream()
                        .anyMatch(peer -> peer.node() == last && peer.role().isHealthy());
        awaitsNewMember =
                membership.isGrowing() || !membership.learners().isEmpty() || awaitsNewMember && !isLastHealthy;
        return awaitsNewMember
                || others.stream()
                        .anyMatch(peer ->
                                peer.role() != Role.DISK_FULL && !peer.role().isHealthy());
    }

    void stopLeading() {
        if (leadingTerm != AeronNodeLifecycle.NOT_LEADER) {
            LOGGER.info("node is no longer the leader: term={}", leadingTerm);
            leadingTerm = AeronNodeLifecycle.NOT_LEADER;
            member.onDeposed();
        }
    }
}
