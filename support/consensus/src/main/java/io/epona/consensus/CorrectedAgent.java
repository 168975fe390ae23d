package io.epona.consensus;

import io.aeron.Aeron;
import io.aeron.Image;
import io.epona.shaded.io.aeron.cluster.ClusterMember;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.ConsensusModuleAgent;
import io.epona.shaded.io.aeron.cluster.client.ClusterEvent;
import io.epona.shaded.io.aeron.cluster.codecs.ClusterAction;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Checks consensus messages before Aeron handles them, and guards its truncations. Confined to the module's thread. */
public final class CorrectedAgent extends ConsensusModuleAgent {
    /**
     * A follower joins the log's stream when it is 4 MiB behind, and the stream can retransmit 8 MiB. So one that is
     * this close needs no replay. One that keeps up is that close, since it syncs up to 1 MiB at a time.
     */
    private static final long NEAR_END_LENGTH = 2 << 20;

    private final CorrectedContext context;
    private final TermGuard guard;
    private final MemberListSwitch members;

    /** By member, its last request to this node for a catch-up. */
    private final Map<ClusterMember, CatchUp> catchUps = new IdentityHashMap<>();

    private boolean hasJoinFailed;
    private boolean hasCompletedElection;
    private OptionalLong repeatedHeartbeatNs = OptionalLong.empty();

    /** @param logEnd where this node's log ended at the request */
    private record CatchUp(long term, long logEnd) {
        static final CatchUp NONE = new CatchUp(Aeron.NULL_VALUE, Long.MAX_VALUE);
    }

    /** Called by Aeron. */
    public CorrectedAgent(ConsensusModule.Context context) {
        super(context);
        this.context = (CorrectedContext) context;
        guard = new TermGuard(this, this.context);
        members = new MemberListSwitch(this, this.context);
    }

    /** The term of the leader that this node is or follows, or else of its last one. */
    long leaderTerm() {
        return election == null ? leadershipTermId : election.leadershipTermId;
    }

    @Override
    public int doWork() {
        members.poll();
        return super.doWork();
    }

    @Override
    public int consensusWork(long timestamp, long nowNs) {
        int work = super.consensusWork(timestamp, nowNs);
        onLeaderGone(context.takeExitedMember());
        return work;
    }

    /** Stops the replay to a node that has left, or whose leader this node no longer is. */
    void endCatchUp(ClusterMember member) {
        catchUps.remove(member);
        stopExistingCatchupReplay(member);
    }

    @Override
    public void stopAllCatchups() {
        super.stopAllCatchups();
        for (ClusterMember learner : members.learners()) {
            endCatchUp(learner);
        }
    }

    @Override
    public void publishCommitPosition(long position, long term) {
        super.publishCommitPosition(position, term);
        for (ClusterMember learner : members.learners()) {
            consensusPublisher.commitPosition(learner.publication(), term, position, memberId);
        }
    }

    /** Sends again what this node has last told its followers or its leader. It changes no state of Raft. */
    void repeatHeartbeat() {
        // The counters of a closed module are unmapped.
        if (election != null || !hasCompletedElection || aeron.isClosed()) {
            return;
        }
        repeatedHeartbeatNs = OptionalLong.of(clusterClock.timeNanos());
        if (role == Cluster.Role.LEADER) {
            publishCommitPosition(commitPosition.get(), leadershipTermId);
        } else {
            consensusPublisher.appendPosition(
                    leaderMember.publication(),
                    leadershipTermId,
                    lastAppendPosition,
                    memberId,
                    APPEND_POSITION_FLAG_NONE);
        }
    }

    /** The member that this node follows; {@link Aeron#NULL_VALUE} for a leader, and during an election. */
    int followedMember() {
        boolean isFollower = election == null && hasCompletedElection && role == Cluster.Role.FOLLOWER;
        return isFollower ? leaderMember.id() : Aeron.NULL_VALUE;
    }

    /** Canvasses at once if this member is the leader. If it still leads, its response ends the canvass. */
    private void onLeaderGone(int leaderId) {
        if (leaderId >= 0 && leaderId == followedMember()) {
            enterElection(true, "leader has stopped");
        }
    }

    /** A canvass without a log tells the followers that their leader is gone, and promises nobody a vote. */
    void resign() {
        if (election == null && role == Cluster.Role.LEADER) {
            for (ClusterMember member : activeMembers) {
                consensusPublisher.canvassPosition(
                        member.publication(), Aeron.NULL_VALUE, Aeron.NULL_VALUE, leadershipTermId, memberId);
            }
        }
    }

    @Override
    public void onCanvassPosition(long logTerm, long logPosition, long term, int senderId, int protocolVersion) {
        // A canvass from before the leader's election has an earlier term.
        if (term >= leadershipTermId) {
            onLeaderGone(senderId);
        }
        if (logPosition != Aeron.NULL_VALUE) {
            super.onCanvassPosition(logTerm, logPosition, term, senderId, protocolVersion);
        }
    }

    /** Aeron checks the quorum only while it accepts proposals. */
    @Override
    public int slowTickWork(long nowNs) {
        if (repeatedHeartbeatNs.isPresent() && nowNs - repeatedHeartbeatNs.getAsLong() < leaderHeartbeatTimeoutNs) {
            // Aeron would check its timeouts before it reads the heartbeats that arrived while it waited for the disk.
            consensusAdapter.poll(Integer.MAX_VALUE);
        }
        repeatedHeartbeatNs = OptionalLong.empty();
        int work = super.slowTickWork(nowNs);
        if (election == null
                && role == Cluster.Role.LEADER
                && state == ConsensusModule.State.SNAPSHOT
                && context.has(Correction.QUORUM_DURING_SNAPSHOT)
                && !ClusterMember.hasActiveQuorum(activeMembers, nowNs, leaderHeartbeatTimeoutNs)) {
            enterElection(false, "inactive follower quorum during a snapshot");
        }
        return work;
    }

    @Override
    public void onRequestVote(long logTerm, long logPosition, long term, int candidateId, int protocolVersion) {
        guard.onCandidate(term, candidateId);
        super.onRequestVote(logTerm, logPosition, term, candidateId, protocolVersion);
    }

    @Override
    public void onNewLeadershipTerm(
            long logTerm,
            long nextTerm,
            long nextTermBase,
            long nextTermEnd,
            long term,
            long termBase,
            long logPosition,
            long committed,
            long recordingId,
            long timestamp,
            int leaderId,
            int logSessionId,
            int appVersion,
            boolean isStartup) {
        // During its election, a leader tells followers of its own term that this ends at its base.
        boolean isOwnTerm = logTerm == term && context.has(Correction.DELAYED_ANNOUNCEMENTS);
        if (guard.admitsLeader(term, leaderId)) {
            super.onNewLeadershipTerm(
                    logTerm,
                    nextTerm,
                    isOwnTerm ? Aeron.NULL_VALUE : nextTermBase,
                    nextTermEnd,
                    term,
                    termBase,
                    logPosition,
                    committed,
                    recordingId,
                    timestamp,
                    leaderId,
                    logSessionId,
                    appVersion,
                    isStartup);
        }
    }

    @Override
    public void onCommitPosition(long term, long logPosition, int leaderId) {
        if (guard.admitsLeader(term, leaderId)) {
            super.onCommitPosition(term, logPosition, leaderId);
        }
    }

    /** Aeron calls this for canvasses and votes, whose positions may be those of another leader's entries. */
    @Override
    public void updateMemberLogPosition(ClusterMember member, long term, long logPosition) {
        if (role != Cluster.Role.LEADER || !context.has(Correction.OWN_TERM_ACKNOWLEDGEMENTS)) {
            super.updateMemberLogPosition(member, term, logPosition);
        }
    }

    @Override
    public void onCatchupPosition(long term, long logPosition, int followerId, String endpoint) {
        if (term == leaderTerm() && clusterMemberByIdMap.containsKey(followerId)) {
            catchUps.put(clusterMemberByIdMap.get(followerId), new CatchUp(term, logPublisher.position()));
        } else if (context.has(Correction.OWN_TERM_ACKNOWLEDGEMENTS)) {
            return;
        }
        super.onCatchupPosition(term, logPosition, followerId, endpoint);
    }

    /** A follower that catches up names the last term that it has replayed, but acknowledges this leader's log. */
    @Override
    public void onAppendPosition(long term, long logPosition, int followerId, short flags) {
        if (!context.has(Correction.OWN_TERM_ACKNOWLEDGEMENTS)) {
            super.onAppendPosition(term, logPosition, followerId, flags);
            return;
        }
        ClusterMember follower = clusterMemberByIdMap.get(followerId);
        if (role == Cluster.Role.LEADER
                && follower != null
                && (isCatchupAppendPosition(flags) ? catchUpOf(follower).term() : term) == leaderTerm()) {
            super.updateMemberLogPosition(follower, leaderTerm(), logPosition);
            trackCatchupCompletion(follower, term, flags);
        }
    }

    private CatchUp catchUpOf(ClusterMember follower) {
        return catchUps.getOrDefault(follower, CatchUp.NONE);
    }

    /** Aeron would wait until the follower has acknowledged the very end of the log. */
    @Override
    public void trackCatchupCompletion(ClusterMember follower, long term, short flags) {
        if (isCatchupAppendPosition(flags)
                && context.has(Correction.CATCH_UP_UNDER_LOAD)
                && follower.logPosition()
                        >= Math.max(catchUpOf(follower).logEnd(), logPublisher.position() - NEAR_END_LENGTH)) {
            stopExistingCatchupReplay(follower);
            consensusPublisher.stopCatchup(follower.publication(), term, follower.id());
        } else {
            super.trackCatchupCompletion(follower, term, flags);
        }
    }

    /**
     * A node that has started without a log, and copied one since, would publish its own from position 0, and wait for
     * ever.
     */
    @Override
    public int addLogPublication(long logEnd) {
        if (recoveryPlan.log() == null && logRecordingId != Aeron.NULL_VALUE) {
            recoveryPlan = recordingLog.createRecoveryPlan(archive, serviceCount, logRecordingId);
        }
        int sessionId = super.addLogPublication(logEnd);
        for (ClusterMember learner : members.learners()) {
            logPublisher.addDestination(learner.logEndpoint());
        }
        return sessionId;
    }

    /**
     * Only a leader opens a session, and a new one for each term. Aeron closes all only in a leader that has just
     * started.
     */
    @Override
    public void electionComplete(long nowNs) {
        election.isLeaderStartup |= context.has(Correction.STALE_SESSIONS);
        super.electionComplete(nowNs);
        hasCompletedElection = true;
        // A hint from before this election says nothing about its winner.
        context.takeExitedMember();
    }

    /**
     * Aeron would skip the action if this node has meanwhile joined a later term, whose leader then appended nothing.
     */
    @Override
    public void onReplayClusterAction(long term, long logPosition, long timestamp, ClusterAction action, int flags) {
        if (election != null && context.has(Correction.REPLAYED_SNAPSHOTS)) {
            leadershipTermId(term);
        }
        super.onReplayClusterAction(term, logPosition, timestamp, action, flags);
    }

    @Override
    public void onServiceAck(long logPosition, long timestamp, long ackId, long relevantId, int serviceId) {
        hasJoinFailed |= relevantId == CorrectedServiceAgent.JOIN_FAILED;
        super.onServiceAck(logPosition, timestamp, ackId, relevantId, serviceId);
    }

    @Override
    public boolean tryJoinLogAsFollower(Image image, boolean isLeaderStartup, long nowNs) {
        hasJoinFailed = false;
        boolean isJoined = super.tryJoinLogAsFollower(image, isLeaderStartup, nowNs);
        if (hasJoinFailed) {
            throw new ClusterEvent("service has failed to join the leader's log");
        }
        return isJoined;
    }

    /**
     * The second line of defence: only a broken rule or a quorum's lost data can ask for committed entries to be
     * removed.
     */
    @Override
    public void truncateLogEntry(long logTerm, long logPosition) {
        if (logPosition < context.committedPosition()) {
            String details = "leader lacks entries that this node has seen committed: logTerm=" + logTerm
                    + " termEndsThereAt=" + logPosition + " committed=" + context.committedPosition();
            context.truncations().onDiverged(details);
            unexpectedTermination(details);
        }
        context.truncations().onTruncating();
        if (context.has(Correction.TERM_BOUNDARIES) && !recordingLog.isUnknown(logTerm)) {
            // First, or a crash would leave a log that ends before the base of its last term, as a damaged one does.
            recordingLog.commitLogPosition(logTerm, logPosition);
            recordingLog.force(context.fileSyncLevel());
        }
        // A node can learn of terms before it has a recording for which to list them.
        super.truncateLogEntry(recordingLog.isUnknown(logTerm) ? Aeron.NULL_VALUE : logTerm, logPosition);
        try {
            // After a power loss, the removed entries would otherwise be back, and pass for those of the next term.
            context.truncations().sync(logRecordingId, logPosition);
        } catch (IOException e) {
            context.truncations().onFailed(e);
            unexpectedTermination(e.toString());
        }
    }
}
