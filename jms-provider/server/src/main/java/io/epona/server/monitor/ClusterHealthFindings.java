package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what needs attention in a cluster. */
public final class ClusterHealthFindings {
    private ClusterHealthFindings() {}

    /**
     * Returns the most severe first: divergence, an election or loss of quorum, each unhealthy member, broken links,
     * invalid files, failing jobs, unfit followers, then wrong clocks.
     */
    public static List<HealthFinding> in(ClusterView view) {
        List<HealthFinding> findings = new ArrayList<>();
        for (Member member : view.members()) {
            if (!member.alarm().isEmpty()) {
                findings.add(new HealthFinding(
                        subject(member),
                        "has diverged (critical), it holds committed data that the quorum lacks: directory="
                                + member.alarm(),
                        "recover its messages with epona journal export, then remove the diverged-* directory to clear the alarm",
                        "Node " + member.node()
                                + " has diverged: it holds committed data that the quorum lacks. Recover its messages from "
                                + member.alarm()
                                + " with epona journal export, then remove that directory to clear the alarm."));
            }
        }
        if (!view.hasQuorum()) {
            findings.add(isElecting(view) ? election(view) : lostQuorum(view));
        }
        view.members().forEach(member -> ofRole(view, member).ifPresent(findings::add));
        view.members().stream()
                .filter(member -> view.sendErrors().containsKey(member.node()))
                .forEach(member ->
                        findings.add(failingSends(member, view.sendErrors().get(member.node()))));
        findings.addAll(ofLinks(view));
        view.members().stream()
                .filter(member -> !member.reloadError().isEmpty())
                .forEach(member -> findings.add(failedReload(member)));
        for (Member member : view.members()) {
            String failingJobs = view.diskOf(member).failingJobs();
            if (!failingJobs.isEmpty()) {
                findings.add(HealthFinding.ofFailingJobs(subject(member), "Node " + member.node(), failingJobs));
            }
        }
        view.members().forEach(member -> findings.addAll(ofFitness(member, view.fitnessOf(member))));
        view.members().stream()
                .filter(member -> member.role() != ClusterView.Role.UNREACHABLE && view.isClockWrong(member))
                .forEach(member -> findings.add(wrongClock(member, view.clockOffsetMs(member))));
        return findings;
    }

    /** Returns the possible problems, which affect no exit code. */
    static List<HealthFinding> warningsIn(ClusterView view) {
        return view.members().stream()
                .filter(member -> !view.fitnessOf(member).inexactCopies().isEmpty())
                .map(member -> unfit(
                        member,
                        "has no exact copy of the leader's files, so its passwords or permissions may differ",
                        "settings=" + view.fitnessOf(member).inexactCopies(),
                        "copy the same files to all nodes"))
                .toList();
    }

    /** Prints the warnings on a command's standard error. */
    public static void printWarnings(ClusterView view, PrintWriter err) {
        warningsIn(view).forEach(warning -> err.println(warning.line()));
        err.flush();
    }

    /** Whether the members that take part in an election would be a quorum once it is over. */
    private static boolean isElecting(ClusterView view) {
        return !view.hasQuorum() && view.healthyCount() + count(view, ClusterView.Role.ELECTING) >= view.quorum();
    }

    private static long count(ClusterView view, ClusterView.Role role) {
        return view.members().stream().filter(member -> member.role() == role).count();
    }

    private static HealthFinding election(ClusterView view) {
        String state = (view.leader().isPresent() ? "waits for followers to catch up" : "is electing a leader")
                + ", as node " + view.node() + " sees it";
        String remedy = "if this persists, check the nodes' logs and that UDP passes between them in both directions";
        return new HealthFinding(
                "cluster",
                state + ": " + counts(view),
                remedy,
                "The cluster " + state + ". Clients wait meanwhile. " + FindingPhrases.sentence(remedy));
    }

    private static HealthFinding lostQuorum(ClusterView view) {
        String state = "has no quorum, as node " + view.node() + " sees it";
        String remedy = count(view, ClusterView.Role.UNREACHABLE) > 0
                ? "start the missing nodes, and check the network between the nodes"
                : "all nodes respond, so check those that are not healthy";
        return new HealthFinding(
                "cluster",
                state + ": " + counts(view),
                remedy,
                "The cluster " + state + ". " + healthyMembers(view) + " " + FindingPhrases.sentence(remedy));
    }

    private static List<HealthFinding> ofFitness(Member member, ClusterView.Fitness fitness) {
        List<HealthFinding> findings = new ArrayList<>();
        if (!fitness.listenError().isEmpty()) {
            findings.add(unfit(
                    member,
                    "cannot listen for clients, and would exit after a failover",
                    fitness.listenError(),
                    "free the port, or restart that node with another address"));
        }
        if (!fitness.otherAccess().isEmpty()) {
            findings.add(unfit(
                    member,
                    "has other users or permissions than the leader, so a failover may lock clients out",
                    "settings=" + fitness.otherAccess(),
                    fitness.hasOtherFiles() ? "copy the same files to all nodes" : "give all nodes the same settings"));
        }
        return findings;
    }

    private static HealthFinding unfit(Member member, String state, String details, String remedy) {
        return new HealthFinding(
                subject(member),
                state + ": " + details,
                remedy,
                "Node " + member.node() + " " + state + " (" + details + "). " + FindingPhrases.sentence(remedy));
    }

    private static HealthFinding failedReload(Member member) {
        String state = "cannot load a changed file, and may not start again";
        String remedy = "correct the file before that node stops";
        return new HealthFinding(
                subject(member),
                state + ": " + member.reloadError(),
                remedy,
                "Node " + member.node() + " " + state + ". " + FindingPhrases.sentence(remedy) + " The error was: "
                        + member.reloadError());
    }

    private static HealthFinding wrongClock(Member member, long offsetMs) {
        String state = "has a clock that is " + (offsetMs > 0 ? "ahead of" : "behind") + " the other nodes'";
        String remedy = "synchronize the clocks with NTP";
        return new HealthFinding(
                subject(member),
                state + ": address=" + member.address() + " offsetMs=" + offsetMs,
                remedy,
                "Node " + member.node() + " " + state + ". " + FindingPhrases.sentence(remedy));
    }

    /** Members need most paths between them only after a failover, so nothing else shows that one is broken. */
    private static List<HealthFinding> ofLinks(ClusterView view) {
        List<Member> healthy = view.members().stream()
                .filter(member -> member.role().isHealthy())
                .toList();
        return healthy.stream()
                .flatMap(one -> healthy.stream()
                        .filter(other -> one.node() < other.node() && !one.isConnectedTo(other))
                        .map(other -> brokenLink(one, other)))
                .toList();
    }

    private static HealthFinding failingSends(Member member, String errors) {
        String state = "cannot send datagrams to " + errors;
        String remedy = "check the routes and the firewall on the machine of node " + member.node();
        return new HealthFinding(
                subject(member),
                state + ": address=" + member.address(),
                remedy,
                "Node " + member.node() + " " + state + ". " + FindingPhrases.sentence(remedy));
    }

    private static HealthFinding brokenLink(Member one, Member other) {
        String state = "cannot exchange full-size datagrams with node " + other.node() + ", so a failover may fail";
        String remedy = "run epona doctor on both, and check the firewall and the MTU for all five UDP ports";
        return new HealthFinding(
                subject(one),
                state + ": address=" + one.address() + " other=" + other.address(),
                remedy,
                "Node " + one.node() + " " + state + ". " + FindingPhrases.sentence(remedy));
    }

    private static Optional<HealthFinding> ofRole(ClusterView view, Member member) {
        return switch (member.role()) {
            case LEADER, FOLLOWER -> Optional.empty();
            case LAGGING ->
                view.leader().filter(leader -> !leader.isConnectedTo(member)).isPresent()
                        ? unhealthy(
                                view,
                                member,
                                "cannot exchange full-size datagrams with the leader",
                                "run epona doctor on both, and check the firewall and the MTU between them")
                        : unhealthy(
                                view,
                                member,
                                "does not keep up with the leader's log",
                                "if this persists, check its log and its disk, and run epona doctor on it and on the leader");
            case ELECTING ->
                unhealthy(
                        view,
                        member,
                        "has no leader or is catching up",
                        "if this persists, check its log and that UDP passes between the nodes in both directions");
            case STARTING -> unhealthy(view, member, "is starting", "if this persists, check its log");
            case RESYNCING ->
                unhealthy(
                        view,
                        member,
                        "is resyncing",
                        view.hasQuorum() || isElecting(view)
                                ? "keep the other nodes running until it has finished"
                                : "it may need a leader: start the missing nodes or, if a majority has lost its data, recover"
                                        + " with epona cluster detach");
            case DISK_FULL ->
                unhealthy(
                        view,
                        member,
                        "has a full disk",
                        "free up disk space or consume messages, and it rejoins automatically");
            case UNREACHABLE ->
                unhealthy(view, member, "is unreachable", "start it, or check the network between the nodes");
        };
    }

    private static Optional<HealthFinding> unhealthy(ClusterView view, Member member, String state, String remedy) {
        String effect = view.hasQuorum() ? ", so the cluster has lost redundancy" : "";
        return Optional.of(new HealthFinding(
                subject(member),
                state + effect + ": address=" + member.address() + " " + counts(view),
                remedy,
                "Node " + member.node() + " " + state + effect + ". " + FindingPhrases.sentence(remedy) + " "
                        + healthyMembers(view)));
    }

    private static String subject(Member member) {
        return "node " + member.node();
    }

    private static String healthyMembers(ClusterView view) {
        return "At present, " + view.healthyCount() + " of " + view.members().size() + " members "
                + (view.healthyCount() == 1 ? "is" : "are") + " healthy, and a quorum needs " + view.quorum() + ".";
    }

    private static String counts(ClusterView view) {
        return "healthy=" + view.healthyCount() + " members=" + view.members().size() + " quorum=" + view.quorum();
    }
}
