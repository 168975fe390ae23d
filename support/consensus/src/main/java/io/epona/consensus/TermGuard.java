package io.epona.consensus;

import io.aeron.Aeron;
import io.epona.shaded.io.aeron.cluster.ClusterMember;
import io.epona.shaded.io.aeron.cluster.ElectionState;

/**
 * {@link Correction#TERM_CHECK}: keeps Raft's current term in the vote file, and compares the term of each message with
 * it before Aeron handles that message. Confined to the module's thread.
 */
final class TermGuard {
    private final CorrectedAgent agent;
    private final CorrectedContext context;
    private long nextAnnouncementNs;

    TermGuard(CorrectedAgent agent, CorrectedContext context) {
        this.agent = agent;
        this.context = context;
    }

    /** Earlier builds record only the terms of votes, so the log may have a later one. */
    private long currentTerm() {
        return Math.max(context.nodeStateFile().candidateTerm().candidateTermId(), agent.leaderTerm());
    }

    /** Returns whether Aeron may handle a message of the leader of this term. */
    boolean admitsLeader(long term, int leaderId) {
        if (!context.has(Correction.TERM_CHECK)) {
            return true;
        } else if (term < currentTerm()) {
            announceTerm(leaderId);
            return false;
        } else if (term > currentTerm()) {
            stepDown(term);
            context.nodeStateFile()
                    .proposeMaxCandidateTermId(term, 0, context.epochClock().time());
            agent.election.candidateTermId = term;
        } else if (agent.election != null && agent.election.state == ElectionState.NOMINATE) {
            // Standing for the next term would depose this leader.
            stepDown(term);
        }
        return true;
    }

    /** Prepares for Aeron's vote, which records the term. */
    void onCandidate(long term, int candidateId) {
        if (!context.has(Correction.TERM_CHECK)) {
            return;
        } else if (term < currentTerm()) {
            announceTerm(candidateId);
        } else if (term > currentTerm()) {
            stepDown(term);
        }
    }

    /** Leaves the node canvassing, where it neither commits nor acknowledges, and can vote or follow. */
    private void stepDown(long term) {
        String reason = "another node leads or stands for election: term=" + term;
        if (agent.election == null) {
            agent.enterElection(false, reason);
        } else {
            ((CorrectedElection) agent.election).returnToCanvass(reason);
        }
    }

    /**
     * Tells a node of an earlier term about the current one, or this node could never follow it. Aeron has no message
     * for that, but a request for votes with an empty log does it, also for an uncorrected node: the receiver steps
     * down, records the term and denies its vote. Only while canvassing: otherwise this node has a leader, or asks for
     * real votes.
     */
    private void announceTerm(int memberId) {
        ClusterMember member = agent.clusterMemberByIdMap.get(memberId);
        long nowNs = context.clusterClock().timeNanos();
        boolean isCanvassing = agent.election != null && agent.election.state == ElectionState.CANVASS;
        if (member != null && isCanvassing && nowNs >= nextAnnouncementNs) {
            nextAnnouncementNs = nowNs + context.electionStatusIntervalNs();
            agent.consensusPublisher.requestVote(
                    member.publication(), Aeron.NULL_VALUE, Aeron.NULL_VALUE, currentTerm(), agent.memberId());
        }
    }
}
