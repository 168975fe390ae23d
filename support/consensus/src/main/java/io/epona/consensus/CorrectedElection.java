package io.epona.consensus;

import io.aeron.Aeron;
import io.epona.shaded.io.aeron.cluster.ClusterMember;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.ConsensusModuleAgent;
import io.epona.shaded.io.aeron.cluster.ConsensusPublisher;
import io.epona.shaded.io.aeron.cluster.Election;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import io.epona.shaded.io.aeron.cluster.client.ClusterEvent;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One election, which in Aeron also brings a follower's log in line with the leader's. The <em>log term</em> is the
 * last one in a node's list of terms: it says whose log the node's is a prefix of, and votes compare it first. Confined
 * to the module's thread.
 */
public final class CorrectedElection extends Election {
    /** After a leader has stopped, the others stand this far apart: the preferred ones first, then by number. */
    private static final long SUCCESSION_STEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final CorrectedContext context;
    private long lastCycleNs;
    private long resumedNs;
    private boolean isDeferred;

    /** Called by Aeron. */
    public CorrectedElection(
            boolean isNodeStartup,
            int closedLeaderId,
            long term,
            long termBase,
            long committed,
            long logEnd,
            ClusterMember[] members,
            org.agrona.collections.Int2ObjectHashMap<ClusterMember> membersById,
            ClusterMember self,
            ConsensusPublisher publisher,
            ConsensusModule.Context context,
            ConsensusModuleAgent agent) {
        super(
                isNodeStartup,
                closedLeaderId,
                term,
                termBase,
                committed,
                logEnd,
                members,
                membersById,
                self,
                publisher,
                context,
                agent);
        this.context = (CorrectedContext) context;
        this.context.onElectionBegun();
    }

    /** Abandons any ballot, leadership or leader. */
    void returnToCanvass(String reason) {
        long nowNs = nowNs(context);
        switch (state) {
            case CANVASS, NOMINATE, CANDIDATE_BALLOT, FOLLOWER_BALLOT -> state(ElectionState.CANVASS, nowNs, reason);
            default -> {
                handleError(nowNs, new ClusterEvent(reason));
                doWork(nowNs);
            }
        }
    }

    @Override
    public int doWork(long nowNs) {
        if (context.has(Correction.ELECTION_TIMEOUTS) && isAbandoned(nowNs)) {
            handleError(nowNs, new ClusterEvent("election has stalled: state=" + state));
        }
        return super.doWork(nowNs);
    }

    private boolean isAbandoned(long nowNs) {
        long timeoutNs = Math.max(context.leaderHeartbeatTimeoutNs(), context.electionTimeoutNs());
        // After a slow fsync of this node's own, the others' messages are still in its sockets.
        resumedNs = nowNs - lastCycleNs > timeoutNs / 2 ? nowNs : resumedNs;
        lastCycleNs = nowNs;
        if (leaderMember == null
                || state == ElectionState.INIT
                || nowNs - Math.max(timeOfLastStateChangeNs, resumedNs) < timeoutNs) {
            return false;
        } else if (leaderMember != thisMember) {
            return nowNs - consensusModuleAgent.timeOfLastLeaderUpdateNs() >= timeoutNs;
        }
        thisMember.timeOfLastAppendPositionNs(nowNs);
        return !ClusterMember.hasActiveQuorum(clusterMembers, nowNs, timeoutNs);
    }

    /** True in the first canvass and nomination after the leader is known to have stopped. */
    private boolean isSuccession() {
        return gracefulClosedLeaderId != Aeron.NULL_VALUE;
    }

    /** Unless all other members canvass, Aeron would wait for the heartbeat timeout of a leader that has stopped. */
    @Override
    public int canvass(long nowNs) {
        if (isSuccession()) {
            consensusModuleAgent.timeOfLastLeaderUpdateNs = nowNs - context.leaderHeartbeatTimeoutNs();
        }
        return super.canvass(nowNs);
    }

    private long successionDelayNs() {
        return SUCCESSION_STEP_NS
                * Stream.of(clusterMembers)
                        .filter(member -> context.yieldsTo(member.id(), true) && member.id() != gracefulClosedLeaderId)
                        .filter(member -> member.logPosition() == Aeron.NULL_VALUE)
                        .count();
    }

    /** A node with a more recent log may stand first, which saves the ballot that this one would likely lose. */
    @Override
    public int nominate(long nowNs) {
        for (ClusterMember member : clusterMembers) {
            if (!isDeferred && standsFirst(member)) {
                isDeferred = true;
                nominationDeadlineNs += context.electionTimeoutNs();
            }
        }
        return super.nominate(nowNs);
    }

    /** A member that has not canvassed ranks last, so nobody defers to a preferred leader that is down. */
    private boolean standsFirst(ClusterMember member) {
        int order = ClusterMember.compareLog(member, thisMember);
        return order > 0
                ? context.has(Correction.MAJORITY_VOTE)
                : order == 0 && context.yieldsTo(member.id(), isSuccession());
    }

    @Override
    public void onVote(long logTerm, long logEnd, long term, int candidateId, int voterId, boolean isGranted) {
        if (isGranted || !context.has(Correction.MAJORITY_VOTE)) {
            super.onVote(logTerm, logEnd, term, candidateId, voterId, isGranted);
        }
    }

    /** Aeron would wait for the votes of all members until the ballot times out. */
    @Override
    public int candidateBallot(long nowNs) {
        boolean isWon =
                context.has(Correction.MAJORITY_VOTE) && ClusterMember.isQuorumLeader(clusterMembers, candidateTermId);
        if (!isWon) {
            return super.candidateBallot(nowNs);
        }
        leaderMember = thisMember;
        leadershipTermId = candidateTermId;
        state(ElectionState.LEADER_LOG_REPLICATION, nowNs, "quorum leader");
        return 1;
    }

    @Override
    public void state(ElectionState next, long nowNs, String reason) {
        boolean isInBallot = state == ElectionState.CANDIDATE_BALLOT || state == ElectionState.FOLLOWER_BALLOT;
        if (isInBallot
                && next == ElectionState.CANVASS
                && nowNs - timeOfLastStateChangeNs >= context.electionTimeoutNs()) {
            context.onBallotTimedOut();
        }
        super.state(next, nowNs, reason);
        if (next != ElectionState.CANVASS && next != ElectionState.NOMINATE) {
            gracefulClosedLeaderId = Aeron.NULL_VALUE;
        }
        switch (next) {
            case NOMINATE -> {
                isDeferred = false;
                nominationDeadlineNs = isSuccession() ? nowNs + successionDelayNs() : nominationDeadlineNs;
            }
            case LEADER_LOG_REPLICATION -> {
                forgetCanvassedPositions();
                recordTerm(nowNs);
            }
            // A follower without a log can record its first term only once the catch-up has created the recording.
            case FOLLOWER_REPLAY, FOLLOWER_CATCHUP -> recordTerm(nowNs);
            default -> {}
        }
    }

    private void forgetCanvassedPositions() {
        for (ClusterMember member : clusterMembers) {
            if (member != thisMember && context.has(Correction.OWN_TERM_ACKNOWLEDGEMENTS)) {
                member.leadershipTermId(Aeron.NULL_VALUE).logPosition(0);
            }
        }
    }

    /**
     * The log now matches the leader's up to the base of its term. This stands in for the first entry of a term in
     * Raft.
     */
    private void recordTerm(long nowNs) {
        if (context.has(Correction.TERM_BEFORE_ACKNOWLEDGEMENT)
                && consensusModuleAgent.logRecordingId() != Aeron.NULL_VALUE
                && context.recordingLog().isUnknown(leadershipTermId)) {
            ensureRecordingLogCoherent(leadershipTermId, appendPosition, Aeron.NULL_VALUE, nowNs);
            logLeadershipTermId = leadershipTermId;
        }
    }

    /**
     * Aeron would wait for the copied entries to be committed, which they cannot be before this node has recorded the
     * term.
     */
    @Override
    public int followerLogReplication(long nowNs) {
        if (!context.has(Correction.TERM_BEFORE_ACKNOWLEDGEMENT)) {
            return super.followerLogReplication(nowNs);
        }
        long committed = notifiedCommitPosition;
        notifiedCommitPosition = Long.MAX_VALUE;
        try {
            return super.followerLogReplication(nowNs);
        } finally {
            notifiedCommitPosition = committed;
        }
    }

    /** While it copies earlier terms, a follower acknowledges nothing, and only shows that it is alive. */
    @Override
    public int publishFollowerReplicationPosition(long nowNs) {
        if (!context.has(Correction.TERM_BEFORE_ACKNOWLEDGEMENT)) {
            return super.publishFollowerReplicationPosition(nowNs);
        } else if (hasUpdateIntervalExpired(nowNs, context.leaderHeartbeatIntervalNs())) {
            timeOfLastUpdateNs = nowNs;
            consensusPublisher.appendPosition(
                    leaderMember.publication(),
                    leadershipTermId,
                    0,
                    thisMember.id(),
                    ConsensusModuleAgent.APPEND_POSITION_FLAG_NONE);
        }
        return 0;
    }

    /**
     * Acknowledges the log, and replays it once it is committed. Aeron would canvass instead, which a leader no longer
     * counts.
     */
    @Override
    public int followerReplay(long nowNs) {
        // A follower without a log has not recorded the term yet.
        if (!context.has(Correction.OWN_TERM_ACKNOWLEDGEMENTS) || appendPosition == 0) {
            return super.followerReplay(nowNs);
        }
        int work = publishFollowerAppendPosition(nowNs);
        return Math.max(logPosition, notifiedCommitPosition) < appendPosition
                ? work
                : work + super.followerReplay(nowNs);
    }

    /** Aeron would also wait until this node has synced all that is committed, which a slower disk never has. */
    @Override
    public int followerCatchup(long nowNs) {
        int work = super.followerCatchup(nowNs);
        long position = context.commitPositionCounter().getPlain();
        if (state != ElectionState.FOLLOWER_CATCHUP
                || !context.has(Correction.CATCH_UP_UNDER_LOAD)
                || position < catchupJoinPosition
                || consensusModuleAgent.liveLogDestination() == null
                || consensusModuleAgent.catchupLogDestination() != null
                || consensusModuleAgent.state() == ConsensusModule.State.SNAPSHOT) {
            return work;
        }
        appendPosition = position;
        logPosition = position;
        state(ElectionState.FOLLOWER_LOG_INIT, nowNs, "");
        return work + 1;
    }

    @Override
    public void onReplayNewLeadershipTermEvent(long term, long position, long timestamp, long termBase) {
        long logTerm = logLeadershipTermId;
        super.onReplayNewLeadershipTermEvent(term, position, timestamp, termBase);
        if (context.has(Correction.MONOTONIC_LOG_TERM)) {
            logLeadershipTermId = Math.max(logTerm, logLeadershipTermId);
        }
    }

    /** Aeron would rank this node by its last leader's term, so that it stood for elections that it cannot win. */
    @Override
    public void resetMembers() {
        super.resetMembers();
        if (context.has(Correction.TERM_CHECK)) {
            thisMember.leadershipTermId(logLeadershipTermId);
        }
    }
}
