package io.epona.cluster.membership;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.files.RecordedMembers.Standing;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MemberListReport.RaftState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The next step of a node whose record does not admit its configured member list. Aeron knows nothing of such changes:
 * it counts votes and acknowledgements by number, against whatever list it was started with. So a change has three
 * steps, each durable:
 *
 * <ol>
 *   <li><b>Pledge.</b> All members that stay are up with the new list, and those with intact logs are a quorum of both
 *       lists. Until then nothing is written, and the node may return to the recorded list at will.
 *   <li><b>Adopt.</b> All of them have pledged. The former list has no quorum any more, and the most recent of their
 *       logs, the floor, has all that it has committed.
 *   <li><b>Admit.</b> A node may vote if its log is as recent as the floor, or if the nodes that lag and may vote are
 *       no quorum. So every leader has all that was committed. The others wait until those have caught up.
 * </ol>
 *
 * A quorum of the former list alone would not do. If node 4 is cut off while five nodes grow to seven, it returns with
 * its former list, and can lead nodes 0 and 1 while the other four elect a leader of their own.
 *
 * <p>Immutable, and without effects.
 */
final class MemberListRule {
    private final MemberListReport self;
    private final RecordedMembers recorded;
    private final MemberList configured;

    /** The members' reports, including this node's own, by the address at which they respond. */
    private final Map<MemberEndpoints, MemberListReport> reports = new HashMap<>();

    sealed interface Step {}

    /** The node makes this record durable, and then asks again. */
    record Write(RecordedMembers next) implements Step {}

    /** @param reason what the node waits for, and what an operator can do */
    record Wait(String reason) implements Step {}

    /** @param others the responses at the addresses of the configured, the recorded and the pledged list */
    MemberListRule(MemberListReport self, Map<MemberEndpoints, MemberListReport> others) {
        this.self = self;
        recorded = self.recorded();
        configured = self.configured();
        reports.putAll(others);
        reports.put(configured.address(self.node()), self);
    }

    /** The record of the latest generation that any node has. */
    Optional<RecordedMembers> latest() {
        return reports.values().stream()
                .map(MemberListReport::recorded)
                .filter(Objects::nonNull)
                .filter(other -> recorded == null || other.history().contains(recorded.current()))
                .max(Comparator.comparing(RecordedMembers::generation));
    }

    /** Returns another node's record with the standing that this node has in its list. */
    RecordedMembers learn(RecordedMembers other) {
        boolean isMember = other.current().has(self.node(), configured.address(self.node()))
                || recorded != null && other.current().equals(recorded.pledge());
        return other.with(isMember ? Standing.PENDING : Standing.OUTSIDE);
    }

    /** Decides the node's next step. The node must have a recorded member list. */
    Step next() {
        RecordedMembers latest = latest().orElseThrow();
        if (latest.generation() > recorded.generation()) {
            return new Write(learn(latest));
        } else if (recorded.pledge() != null && !recorded.pledge().equals(configured)) {
            return withdraw();
        }
        return recorded.current().equals(configured) ? admit() : change();
    }

    /**
     * Withdraws the node's pledge once no other member can adopt the pledged list, and otherwise waits. A member that
     * runs with that list may have seen the pledge, and a silent one may already have adopted it.
     */
    private Step withdraw() {
        MemberList pledge = recorded.pledge();
        String missing = numbers(
                Math.min(pledge.size(), recorded.current().size()),
                node -> reports.values().stream().noneMatch(other -> other.node() == node && cannotAdopt(other)));
        return missing.isEmpty()
                ? new Write(recorded.pledgedTo(null))
                : new Wait("another change was begun, and may have been completed; start the missing nodes with this"
                        + " list too, or all with that one: missing=" + missing + " begun=" + pledge);
    }

    private boolean cannotAdopt(MemberListReport other) {
        return other.raftState() == RaftState.EMPTY
                || isCurrentMember(other) && !other.configured().equals(recorded.pledge());
    }

    private Step change() {
        String running = reports.entrySet().stream()
                .filter(entry -> entry.getValue().isParticipating()
                        && !entry.getValue().configured().equals(configured))
                .map(entry -> entry.getKey().text())
                .sorted()
                .collect(Collectors.joining(","));
        if (!running.isEmpty()) {
            return new Wait(
                    "nodes still take part with another list; stop them, or undo the change: running=" + running);
        }
        String missing = numbers(configured.size(), node -> !isReady(node));
        if (!missing.isEmpty()) {
            return new Wait(
                    "not all members are up with this list and release; start them, or undo the change: missing="
                            + missing);
        }
        List<MemberListReport> changing = IntStream.range(0, configured.size())
                .mapToObj(this::member)
                .flatMap(Optional::stream)
                .filter(other -> other.configured().equals(configured) && hasSameGeneration(other))
                .toList();
        List<MemberListReport> witnesses = witnesses(changing);
        int needed = Math.max(recorded.current().quorum(), configured.quorum());
        if (witnesses.size() < needed) {
            return new Wait("the members that keep their data must be a quorum of both lists; undo the change, and make"
                    + " it in smaller steps: withData=" + witnesses.size() + " needed=" + needed);
        }
        RaftLogExtent best = witnesses.stream()
                .map(MemberListReport::log)
                .reduce((one, other) -> one.isAsRecentAs(other) ? one : other)
                .orElseThrow();
        if (!best.isAsRecentAs(recorded.floor())) {
            return new Wait("no member has caught up since the previous change; undo this one until all are healthy");
        }
        return pledgeOrAdopt(changing, witnesses, best);
    }

    private Step pledgeOrAdopt(List<MemberListReport> changing, List<MemberListReport> witnesses, RaftLogExtent best) {
        if (recorded.pledge() == null) {
            return new Write(recorded.pledgedTo(configured));
        } else if (!isCurrentMember(self)
                || !changing.stream()
                        .allMatch(other -> configured.equals(other.recorded().pledge()))) {
            return new Wait("the other members have not agreed yet; their logs say why");
        }
        // Every earlier leader had the votes of a quorum, so at least one of these members has voted in its term.
        long lastTerm = witnesses.stream()
                .mapToLong(other -> Math.max(other.vote(), other.log().lastTerm()))
                .reduce(recorded.term(), Math::max);
        return new Write(recorded.adopted(best, lastTerm + 1));
    }

    /** Whether a member of the new list has read its files, and cannot vote with another list once it has pledged. */
    private boolean isReady(int node) {
        return member(node)
                .map(other -> other.configured().equals(configured)
                        && (other.raftState() == RaftState.EMPTY
                                || hasSameGeneration(other)
                                        && (other.log() != null || other.raftState() == RaftState.LOST)
                                // The member was removed from the configured list earlier, and rejoins because that
                                // change is being undone.
                                || other.recorded() != null && other.recorded().admits(configured)))
                .orElseGet(() -> !recorded.hasHad(node, configured.address(node)));
    }

    /**
     * The members of the recorded list whose Raft logs can be trusted. A copied directory may be outdated, so it counts
     * only if every member has reported a log.
     */
    private List<MemberListReport> witnesses(List<MemberListReport> changing) {
        List<MemberListReport> withLog = changing.stream()
                .filter(other -> isCurrentMember(other) && other.log() != null)
                .toList();
        return withLog.size() == recorded.current().size()
                ? withLog
                : withLog.stream()
                        .filter(other -> other.raftState() == RaftState.INTACT)
                        .toList();
    }

    private Step admit() {
        IntPredicate mayOutvote = node -> node == self.node() || mayVoteWhileLagging(node);
        if (!lags(self)
                || IntStream.range(0, configured.size()).filter(mayOutvote).count() < configured.quorum()) {
            return new Write(recorded.with(Standing.ADMITTED));
        }
        return new Wait("its log lags, and so may those of a quorum; it joins once they have caught up, so keep all"
                + " members running: lagging=" + numbers(configured.size(), mayOutvote));
    }

    /**
     * Whether another node may get a vote although its log is behind the floor. Nodes with lower numbers are assumed to
     * be admitted first. The admitted lagging node with the highest number has therefore counted all the others,
     * without any agreement between them.
     */
    private boolean mayVoteWhileLagging(int node) {
        boolean goesFirst = node < self.node();
        return member(node)
                .map(other -> lags(other)
                        && (goesFirst
                                || other.recorded() == null
                                || other.recorded().standing() == Standing.ADMITTED
                                        && other.recorded().current().equals(configured)))
                .orElseGet(() -> goesFirst || isListRepeated());
    }

    /**
     * Whether the cluster has had this list before, so that an old record may admit a node without a look at the floor.
     */
    private boolean isListRepeated() {
        return recorded.history().indexOf(configured) < recorded.generation() - 1;
    }

    private boolean lags(MemberListReport report) {
        return report.raftState() == RaftState.INTACT
                && (report.log() == null || !report.log().isAsRecentAs(recorded.floor()));
    }

    private Optional<MemberListReport> member(int node) {
        return Optional.ofNullable(reports.get(configured.address(node))).filter(other -> other.node() == node);
    }

    private boolean hasSameGeneration(MemberListReport other) {
        return other.recorded() != null
                && other.recorded().generation() == recorded.generation()
                && other.recorded().current().equals(recorded.current());
    }

    private boolean isCurrentMember(MemberListReport other) {
        return hasSameGeneration(other) && other.recorded().standing() != Standing.OUTSIDE;
    }

    private static String numbers(int count, IntPredicate filter) {
        return IntStream.range(0, count)
                .filter(filter)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(","));
    }
}
