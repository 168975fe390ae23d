package io.epona.consensus;

import io.aeron.ChannelUri;
import io.aeron.ExclusivePublication;
import io.epona.shaded.io.aeron.cluster.ClusterMember;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a running consensus module another member list. A leader that stays keeps its term. Confined to the module's
 * thread.
 */
final class MemberListSwitch {
    private static final String REASON = "members have changed";

    private final CorrectedAgent agent;
    private final CorrectedContext context;
    private final VersionedPublisher publisher;
    private ClusterMember[] learners = {};
    private String learnerDescription = "";

    MemberListSwitch(CorrectedAgent agent, CorrectedContext context) {
        this.agent = agent;
        this.context = context;
        publisher = (VersionedPublisher) agent.consensusPublisher;
        publisher.setContext(context);
    }

    /** Installs the context's list if that has changed. Only between duty cycles. */
    void poll() {
        if (publisher.version() != context.membershipVersion() || !learnerDescription.equals(context.learners())) {
            install();
        }
    }

    /**
     * The nodes that replicate without voting. Aeron finds them by their ids, but they are not among the active
     * members, from which it computes every quorum.
     */
    ClusterMember[] learners() {
        return learners;
    }

    private void install() {
        List<ClusterMember> former = all();
        List<ClusterMember> next = parse(context.clusterMembers(), former);
        learnerDescription = context.learners();
        learners = parse(learnerDescription, former).toArray(ClusterMember[]::new);
        publisher.setVersion(context.membershipVersion(), context.isLearner());
        agent.activeMembers = next.toArray(ClusterMember[]::new);
        agent.rankedPositions = new long[ClusterMember.quorumThreshold(next.size())];
        agent.clusterMemberByIdMap.clear();
        ClusterMember.addClusterMemberIds(agent.activeMembers, agent.clusterMemberByIdMap);
        for (ClusterMember learner : learners) {
            agent.clusterMemberByIdMap.put(learner.id() + CorrectedContext.LEARNER_ID_OFFSET, learner);
        }
        if (agent.election != null) {
            agent.election.clusterMembers = agent.activeMembers;
        }
        renewAcknowledgements();
        try {
            former.stream().filter(member -> !all().contains(member)).forEach(this::disconnect);
            all().stream().filter(member -> !former.contains(member)).forEach(this::connect);
        } finally {
            restartElectionIfVoid(next);
        }
    }

    private List<ClusterMember> all() {
        return Stream.concat(Stream.of(agent.activeMembers), Stream.of(learners))
                .toList();
    }

    /**
     * Parses a member list, and reuses the objects of known nodes. A node therefore keeps its streams, also when it
     * changes from a learner to a member.
     */
    private static List<ClusterMember> parse(String description, List<ClusterMember> known) {
        return Stream.of(ClusterMember.parse(description))
                .map(parsed -> known.stream()
                        .filter(member -> member.id() == parsed.id())
                        .filter(member -> member.consensusEndpoint().equals(parsed.consensusEndpoint()))
                        .findFirst()
                        .orElse(parsed))
                .toList();
    }

    /**
     * Discards the acknowledgements beyond the commit position, and makes this node send its own again. A deposed
     * leader could otherwise commit with old acknowledgements that were no quorum of the previous, longer list.
     */
    private void renewAcknowledgements() {
        long committed = context.commitPositionCounter().get();
        for (ClusterMember member : agent.activeMembers) {
            if (agent.role == Cluster.Role.LEADER && member != agent.thisMember) {
                member.logPosition(Math.min(member.logPosition(), committed));
            }
        }
        agent.timeOfLastAppendPositionSendNs -= context.leaderHeartbeatIntervalNs();
    }

    private void disconnect(ClusterMember member) {
        member.closePublication(context.countedErrorHandler());
        ExclusivePublication log = agent.logPublisher.publication();
        if (log != null) {
            log.asyncRemoveDestination(
                    ChannelUri.createDestinationUri(agent.logPublisher.destinationChannel, member.logEndpoint()));
        }
        agent.endCatchUp(member);
    }

    private void connect(ClusterMember member) {
        int idOffset = List.of(learners).contains(member) ? CorrectedContext.LEARNER_ID_OFFSET : 0;
        agent.logPublisher.addDestination(member.logEndpoint());
        agent.checkFollowerForConsensusPublication(member.id() + idOffset);
    }

    /**
     * Restarts the election if the leader has left the list, or if this node is collecting votes. Votes under the
     * former list must not count towards a quorum of the new one.
     */
    private void restartElectionIfVoid(List<ClusterMember> members) {
        if (agent.election instanceof CorrectedElection election) {
            boolean hasLeaderLeft = election.leaderMember != null && !members.contains(election.leaderMember);
            if (hasLeaderLeft || election.state == ElectionState.CANDIDATE_BALLOT) {
                election.returnToCanvass(REASON);
            }
        } else if (!members.contains(agent.leaderMember)) {
            agent.enterElection(true, REASON);
        }
    }
}
