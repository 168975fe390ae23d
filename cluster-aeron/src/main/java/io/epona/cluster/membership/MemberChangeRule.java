package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.progress.ReplicationStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The leader's decisions in a change of the members: which targets it accepts, and the next step towards one. A step
 * adds or removes one voter, so that quorums of consecutive versions overlap. It waits until a quorum is in the current
 * version, which leaves no quorum to the one before. The cluster serves in every version, so a change that waits is no
 * outage. A new machine is a learner until it has caught up.
 *
 * <p>Immutable, and without effects.
 */
public final class MemberChangeRule {
    private final Membership current;
    private final MemberList members;
    private final Set<Integer> healthy;
    private final int effectsVersion;

    /** The leader's next action. */
    public sealed interface Step {}

    /** The leader proposes this version. */
    public record Propose(Membership next) implements Step {}

    /** The leader steps down, because it is to be replaced, and its successor can follow only another member. */
    public record StepDown() implements Step {}

    /** @param reason what the change waits for, and what an operator can do */
    public record Wait(String reason) implements Step {}

    /**
     * @param healthy the members that keep up with the leader, and the leader
     * @param effectsVersion the cluster's active effects version
     */
    public MemberChangeRule(Membership current, Set<Integer> healthy, int effectsVersion) {
        this.current = current;
        this.healthy = healthy;
        this.effectsVersion = effectsVersion;
        members = current.members();
    }

    /** Returns the reason for rejecting a change to this list; empty if the change may begin. */
    public Optional<String> rejection(MemberList target) {
        long moved = IntStream.range(0, Math.min(members.size(), target.size()))
                .filter(node -> !stays(node, target))
                .count();
        if (current.isChanging()) {
            return Optional.of(
                    "another change of the members is under way; complete or cancel it: target=" + current.target());
        } else if (moved > (target.size() == members.size() ? 1 : 0)) {
            return Optional.of(
                    "a change replaces one member, or adds or removes members at the end of the list: members="
                            + members + " target=" + target);
        }
        return lackOfQuorum(target, healthy::contains);
    }

    /** Returns a rejection if a member runs a release that cannot read the active effects version; otherwise empty. */
    static Optional<String> olderRelease(ClusterView view) {
        int active = view.self().activeEffectsVersion();
        List<Integer> older = view.members().stream()
                .filter(member -> member.role() != Role.UNREACHABLE && member.supportedEffectsVersion() < active)
                .map(ClusterView.Member::node)
                .toList();
        return older.isEmpty()
                ? Optional.empty()
                : Optional.of("members cannot change while a node may run an older release; upgrade it: nodes=" + older
                        + " effectsVersion=" + active);
    }

    /** The version that begins a change to an accepted target, or a cancellation. */
    public Membership begin(MemberList target, long clusterId) {
        return newNodes(target).findAny().isPresent()
                ? current.withLearners(target, clusterId)
                : current.withTarget(target, clusterId);
    }

    private IntStream newNodes(MemberList target) {
        return IntStream.range(0, target.size()).filter(node -> !stays(node, target));
    }

    /**
     * The target that cancels the change: the present members, without the last if their number is even. Removing a
     * member works even if the new machines are gone.
     */
    public MemberList cancellation() {
        return members.size() % 2 == 0 ? members.first(members.size() - 1) : members;
    }

    /**
     * Decides the next action of a leader that has an operator's request, or whose members are changing.
     *
     * @param requested the next version with the target that an operator has asked for; null if there is none
     * @param reports the nodes' reports by address, including the leader's own
     * @param replication the nodes' replication status by address, including the leader's own
     */
    public Step next(
            Membership requested,
            Map<MemberEndpoints, MembershipReport> reports,
            Map<MemberEndpoints, ReplicationStatus> replication) {
        MembershipReports known = new MembershipReports(current, reports);
        if (!known.hasQuorum()) {
            return new Wait("no quorum has confirmed the last step yet: version=" + current.version());
        } else if (requested != null) {
            return new Propose(requested);
        } else if (current.stage() == Membership.Stage.HANDOVER) {
            // The quorum keeps its size, so the successor's vote can only help, even if it has failed meanwhile.
            return new Propose(current.withMembers(current.target()));
        }
        MemberList target = current.target();
        IntPredicate isHealthy = node -> healthy.contains(node)
                && known.of(members, node)
                        .filter(report -> report.role().isHealthy())
                        .isPresent();
        List<Integer> staying = IntStream.range(0, target.size())
                .filter(node -> stays(node, target) && isHealthy.test(node))
                .boxed()
                .toList();
        ReplicationEvidence evidence = new ReplicationEvidence(known, replication);
        return newNodes(target)
                .mapToObj(node -> unreadiness(known.of(target, node), known.copyLength())
                        .map(reason -> reason + ": node=" + node + " address="
                                + target.address(node).text()))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> staleSetting(known))
                .or(() -> lackOfQuorum(target, isHealthy))
                .or(() -> lag(known))
                .or(() -> evidence.brokenLink(staying))
                .<Step>map(Wait::new)
                .orElseGet(() -> stepOnceCaughtUp(known, evidence, staying));
    }

    /**
     * Proposes the next version once all learners have caught up, so that a growth does not stall at an even number of
     * members. A replacement takes two versions: if the successor gained its vote as the old member lost its own, each
     * could form a quorum with a different half of the other members.
     */
    private Step stepOnceCaughtUp(MembershipReports known, ReplicationEvidence evidence, List<Integer> staying) {
        List<Integer> learners = current.learners();
        if (known.hasLeader() && known.leaders().allMatch(leader -> learners.contains(leader.node()))) {
            return new StepDown();
        }
        Membership next = learners.isEmpty() || current.isGrowing()
                ? current.withMembers(stepTowards(current.target()))
                : current.withHandover();
        return learners.stream()
                .filter(node -> known.of(current.target(), node).orElseThrow().raftState() != RaftState.INTACT)
                .findFirst()
                .map(node -> "new node is copying the data: node=" + node + " address="
                        + current.target().address(node).text())
                .or(evidence::laggingLearner)
                .or(() -> evidence.brokenLink(
                        Stream.concat(staying.stream(), learners.stream()).toList()))
                .<Step>map(Wait::new)
                .orElse(new Propose(next));
    }

    private MemberList stepTowards(MemberList target) {
        return target.size() < members.size()
                ? members.first(members.size() - 1)
                : target.first(Math.min(target.size(), members.size() + 1));
    }

    private boolean stays(int node, MemberList next) {
        return members.has(node, next.address(node));
    }

    /**
     * Returns a reason to wait if the healthy members that stay are no quorum of the next list or, in a shrink, of the
     * final list.
     */
    private Optional<String> lackOfQuorum(MemberList target, IntPredicate isHealthy) {
        for (MemberList next :
                target.size() < members.size() ? List.of(target, stepTowards(target)) : List.of(stepTowards(target))) {
            List<Integer> staying = IntStream.range(0, next.size())
                    .filter(node -> stays(node, next))
                    .filter(isHealthy)
                    .boxed()
                    .toList();
            if (staying.size() < next.quorum()) {
                return Optional.of("too few of the members that stay are healthy; start or replace the others: healthy="
                        + staying + " needed=" + next.quorum());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns why a new node cannot join yet; empty if it can. In a change without learners, an added node must copy
     * the data first: an empty node cannot vote, so one more failure would leave no leader to copy from. A replacement
     * must instead be empty, because it needs every entry that its predecessor acknowledges.
     */
    private Optional<String> unreadiness(Optional<MembershipReport> report, long copyLength) {
        if (report.isEmpty()) {
            return Optional.of(
                    "new node does not respond; start it with this release, the new cluster.members and an empty directory");
        } else if (report.get().effectsVersion() < effectsVersion) {
            return Optional.of("new node runs an older release; upgrade it");
        } else if (report.get().storage().capacity() < copyLength) {

            return Optional.of(
                    "new node has too little disk space; it needs room for the leader's files and the reserve");
        } else if (current.stage() != Membership.Stage.NONE) {
            return Optional.empty();
        } else if (current.target().size() == members.size()) {
            return report.filter(node -> node.raftState() != RaftState.EMPTY)
                    .map(_ -> "new node has data; check its address, or move its directory aside and keep it");
        }
        return report.filter(node -> node.raftState() != RaftState.INTACT).map(_ -> "new node is copying the data");
    }

    /**
     * Returns a reason to wait in a growth without learners, which an earlier build has begun. Such members catch up
     * only after they are added, so the last one must be healthy and the next must have a recent copy.
     */
    private Optional<String> lag(MembershipReports known) {
        if (!current.isGrowing() || current.stage() != Membership.Stage.NONE) {
            return Optional.empty();
        }
        return known.of(members, members.size() - 1)
                .filter(last -> !last.role().isHealthy() && last.role() != Role.DISK_FULL)
                .map(last -> "last member is catching up: node=" + last.node())
                .or(() -> known.of(current.target(), members.size())
                        .filter(next -> !known.canCatchUp(next.storage().copyEnd()))
                        .map(next -> "new node is bringing its copy up to date: node=" + next.node()));
    }

    /**
     * Returns a reason to wait if an outdated {@code cluster.members} could start a second cluster. Machines start a
     * new cluster if all those in one list are empty and configured with that list. No step may therefore leave a
     * quorum outside such a list. Before that step, every quorum includes one of those machines, so the reports reveal
     * the list.
     */
    private Optional<String> staleSetting(MembershipReports known) {
        MemberList target = current.target();
        return known.members()
                .filter(report -> !members.hasQuorumWithout(report.configured()))
                .filter(report -> target.hasQuorumWithout(report.configured())
                        || stepTowards(target).hasQuorumWithout(report.configured()))
                .filter(report -> known.isUnanimous(report.configured()))
                .max(Comparator.comparing(report -> target.has(report.node(), members.address(report.node()))))
                .map(report ->
                        "nodes would start a second cluster if they lost their data; update cluster.members in the"
                                + " configuration file of this one, or restart it with the new value: node="
                                + report.node() + " configured=" + report.configured());
    }
}
