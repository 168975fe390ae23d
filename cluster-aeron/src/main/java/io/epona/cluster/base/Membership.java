package io.epona.cluster.base;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cluster's members, and the change that is under way. Each version after 0 was committed through the Raft log, so a node may take
 * a later one from any peer.
 *
 * @param version 0 while {@code cluster.members} defines the members
 * @param clusterId of the cluster that has committed it; 0 in version 0
 * @param members the nodes that vote
 * @param target the members when the change is complete; equal to them if there is none
 * @param formerHosts of the machines that have left most recently, which may still ask whether they are members
 */
public record Membership(
        long version, long clusterId, MemberList members, MemberList target, List<String> formerHosts) {
    private static final int MAX_FORMER_HOSTS = 32;
    private static final Pattern TEXT =
            Pattern.compile("version=(\\d+)\ncluster=(-?\\d+)\nmembers=(\\S+)\ntarget=(\\S+)\nformer=(\\S*)\n");

    /** Of a cluster whose members no command has changed. */
    public static Membership configured(MemberList members) {
        return new Membership(0, 0, members, members, List.of());
    }

    /** Whether it has taken the place of {@code cluster.members}. */
    public boolean isCommitted() {
        return version > 0;
    }

    public boolean isChanging() {
        return !members.equals(target);
    }

    public boolean isGrowing() {
        return target.size() > members.size();
    }

    /** Of the members, and of those that are to join. */
    public Stream<MemberEndpoints> addresses() {
        return Stream.concat(members.addresses().stream(), target.addresses().stream())
                .distinct();
    }

    /** The next version, which begins or cancels a change. */
    public Membership withTarget(MemberList next, long ownClusterId) {
        return next(ownClusterId, members, next);
    }

    /** The next version, which is a step of the change. */
    public Membership withMembers(MemberList next) {
        return next(clusterId, next, target);
    }

    private Membership next(long nextClusterId, MemberList nextMembers, MemberList nextTarget) {
        Stream<String> leaving = addresses()
                .filter(address -> !nextMembers.addresses().contains(address)
                        && !nextTarget.addresses().contains(address))
                .map(MemberEndpoints::host);
        List<String> former = Stream.concat(leaving, formerHosts.stream())
                .distinct()
                .limit(MAX_FORMER_HOSTS)
                .toList();
        return new Membership(version + 1, nextClusterId, nextMembers, nextTarget, former);
    }

    /** The form in the Raft log, on disk and between nodes. */
    public String text() {
        return "version=" + version + "\ncluster=" + clusterId + "\nmembers=" + members + "\ntarget=" + target
                + "\nformer=" + String.join(",", formerHosts) + "\n";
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
                found.group(5).isEmpty() ? List.of() : List.of(found.group(5).split(",")));
    }
}
