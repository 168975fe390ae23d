package io.epona.cluster.base;

import io.epona.consensus.CorrectedContext;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster's members, and the change that is under way. Each version after 0 was committed through the Raft log, so a
 * node may take a later one from any peer.
 *
 * @param version 0 while {@code cluster.members} defines the members
 * @param clusterId of the cluster that has committed it; 0 in version 0
 * @param members the nodes that vote, except as {@link Stage#HANDOVER} says
 * @param target the members when the change is complete; equal to them if there is none
 * @param formerHosts of the machines that have left most recently, which may still ask whether they are members
 */
public record Membership(
        long version, long clusterId, MemberList members, MemberList target, List<String> formerHosts, Stage stage) {
    private static final int MAX_FORMER_HOSTS = 32;
    private static final Pattern TEXT = Pattern.compile(
            "version=(\\d+)\ncluster=(-?\\d+)\nmembers=(\\S+)\ntarget=(\\S+)\nformer=(\\S*)\n(?:stage=(\\w+)\n)?");

    /** The progress of a change with new machines. */
    public enum Stage {
        /** No node is a learner. */
        NONE,
        /** The new machines are learners: they replicate the Raft log, and count towards no quorum. */
        CATCH_UP,
        /** The member that is replaced has stopped voting, and its successor is still a learner. */
        HANDOVER
    }

    /** Returns version 0, the membership of a cluster whose members no command has changed. */
    public static Membership configured(MemberList members) {
        return new Membership(0, 0, members, members, List.of(), Stage.NONE);
    }

    /** Whether this membership was committed through the Raft log, and so overrides {@code cluster.members}. */
    public boolean isCommitted() {
        return version > 0;
    }

    public boolean isChanging() {
        return !members.equals(target);
    }

    public boolean isGrowing() {
        return target.size() > members.size();
    }

    public boolean isVoter(int node, MemberEndpoints address) {
        return members.has(node, address) && (stage != Stage.HANDOVER || target.has(node, address));
    }

    public boolean isLearner(int node, MemberEndpoints address) {
        return stage != Stage.NONE && target.has(node, address) && !members.has(node, address);
    }

    /** The numbers of the learners, whose addresses are in the target. */
    public List<Integer> learners() {
        return IntStream.range(0, target.size())
                .filter(node -> isLearner(node, target.address(node)))
                .boxed()
                .toList();
    }

    /**
     * The id of a node in consensus messages and in its replication status. It is the node's number, plus an offset for
     * a learner.
     */
    public int id(int node, MemberEndpoints address) {
        return isLearner(node, address) ? node + CorrectedContext.LEARNER_ID_OFFSET : node;
    }

    public static boolean isLearnerId(int id) {
        return id >= CorrectedContext.LEARNER_ID_OFFSET;
    }

    /** Whether the machine is a learner with the number of a member, which it is to replace. */
    public boolean isSuccessor(MemberEndpoints address) {
        int node = target.addresses().indexOf(address);
        return node >= 0 && node < members.size() && isLearner(node, address);
    }

    /** The addresses of the members and of the machines that are to join. */
    public Stream<MemberEndpoints> addresses() {
        return Stream.concat(members.addresses().stream(), target.addresses().stream())
                .distinct();
    }

    /** The next version, which begins or cancels a change. */
    public Membership withTarget(MemberList next, long ownClusterId) {
        return next(ownClusterId, members, next, Stage.NONE);
    }

    /** The next version, which begins a change whose new machines are learners. */
    public Membership withLearners(MemberList next, long ownClusterId) {
        return next(ownClusterId, members, next, Stage.CATCH_UP);
    }

    /** The next version, in which the member that is replaced stops voting. */
    public Membership withHandover() {
        return next(clusterId, members, target, Stage.HANDOVER);
    }

    /** The next version, which is a step of the change. */
    public Membership withMembers(MemberList next) {
        return next(clusterId, next, target, next.equals(target) ? Stage.NONE : stage);
    }

    private Membership next(long nextClusterId, MemberList nextMembers, MemberList nextTarget, Stage nextStage) {
        Stream<String> leaving = addresses()
                .filter(address -> !nextMembers.addresses().contains(address)
                        && !nextTarget.addresses().contains(address))
                .map(MemberEndpoints::host);
        List<String> former = Stream.concat(leaving, formerHosts.stream())
                .distinct()
                .limit(MAX_FORMER_HOSTS)
                .toList();
        return new Membership(version + 1, nextClusterId, nextMembers, nextTarget, former, nextStage);
    }

    /** Encodes this membership for the Raft log, the node's file and other nodes. */
    public String text() {
        return "version=" + version + "\ncluster=" + clusterId + "\nmembers=" + members + "\ntarget=" + target
                + "\nformer=" + String.join(",", formerHosts) + "\n"
                + (stage == Stage.NONE ? "" : "stage=" + stage + "\n");
    }

    /** @throws IllegalArgumentException unless it is the result of {@link #text} */
    public static Membership parse(String text) {
        Matcher found = TEXT.matcher(text);
        if (!found.matches()) {
            throw new IllegalArgumentException("membership is unreadable: length=" + text.length());
        }
        return new Membership(
                Long.parseLong(found.group(1)),
                Long.parseLong(found.group(2)),
                MemberList.parse(found.group(3)),
                MemberList.parse(found.group(4)),
                found.group(5).isEmpty() ? List.of() : List.of(found.group(5).split(",")),
                found.group(6) == null ? Stage.NONE : Stage.valueOf(found.group(6)));
    }
}
