package io.epona.tools.site;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaOutcomeTable;
import io.epona.protocol.BranchXid;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.ExportedBrokerState;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Lists what differs between the promoted state and the old primary's last, other than messages. Single use. */
final class DifferenceList {
    private static final String PREPARED = "prepared";

    private final StateAtMark promoted;
    private final BrokerState atEnd;
    private final LossReport.Output output;

    /** The label of a branch or definition that the log before the mark lacks. */
    private final String absent;

    private long count;

    private record Branch(
            String xid,
            String atMark,
            String atEnd,
            @Column(omit = IF_NULL) List<String> files) implements Row {}

    private record Move(String destinations, List<Integer> atMark, List<Integer> atEnd) implements Row {}

    private record Change(Object atMark, Object atEnd) implements Row {}

    DifferenceList(StateAtMark promoted, BrokerState atEnd, LossReport.Output output) {
        this.promoted = promoted;
        this.atEnd = atEnd;
        this.output = output;
        absent = promoted.isComplete() ? "none" : "unknown";
    }

    void writeBranches(BranchesAfterMark branches, Map<BranchXid, List<String>> files) throws IOException {
        for (BranchXid xid : branches.inDoubt()) {
            BranchOutcome outcome = branches.outcomes().get(xid);
            String last = outcome != null ? label(outcome) : atEnd.branches().find(xid) != null ? PREPARED : "unknown";
            if (!last.equals(PREPARED) || files.containsKey(xid)) {
                write("branch", new Branch(xid.toString(), PREPARED, last, files.get(xid)));
            }
        }
        for (XaBranch branch : atEnd.branches().all()) {
            if (!branches.inDoubt().contains(branch.xid())) {
                write(
                        "branch",
                        new Branch(
                                branch.xid().toString(),
                                promoted.hasMark() ? "none" : absent,
                                PREPARED,
                                files.get(branch.xid())));
            }
        }
        for (Map.Entry<BranchXid, List<String>> each : files.entrySet()) {
            // It has committed on another shard, which has handed over its sends.
            if (!branches.inDoubt().contains(each.getKey()) && atEnd.branches().find(each.getKey()) == null) {
                write(
                        "branch",
                        new Branch(
                                each.getKey().toString(), PREPARED, label(BranchOutcome.COMMITTED), each.getValue()));
            }
        }
        Set<BranchXid> listed = new HashSet<>(branches.inDoubt());
        promoted.state().branches().outcomes().recorded().forEach(each -> listed.add(each.xid()));
        for (XaOutcomeTable.XaOutcomeEntry entry : atEnd.branches().outcomes().recorded()) {
            if (!listed.contains(entry.xid())
                    && (promoted.isComplete()
                            || entry.completedMs() >= promoted.mark().timeMs())) {
                write("branch", new Branch(entry.xid().toString(), absent, label(entry.outcome()), null));
            }
        }
    }

    private static String label(BranchOutcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    void writeDefinitions() throws IOException {
        for (String kind : BrokerDefinitions.KINDS) {
            Map<String, Object> before = definitions(promoted.state(), kind);
            Map<String, Object> after = definitions(atEnd, kind);
            Set<String> names = new TreeSet<>(before.keySet());
            names.addAll(after.keySet());
            for (String name : names) {
                if (!Objects.equals(before.get(name), after.get(name))) {
                    write(kind, new Change(before.getOrDefault(name, absent), after.getOrDefault(name, "none")));
                }
            }
        }
    }

    /** Lists the moves between shards that the promotion has undone. */
    void writeMoves() throws IOException {
        ShardMap before = promoted.state().shards().map();
        ShardMap after = atEnd.shards().map();
        if (before == null || after == null) {
            return;
        }
        Set<String> patterns = new TreeSet<>();
        before.rules().forEach(rule -> patterns.add(rule.destinations()));
        after.rules().forEach(rule -> patterns.add(rule.destinations()));
        for (String pattern : patterns) {
            int from = before.ruleOf(pattern).finalShards();
            int to = after.ruleOf(pattern).finalShards();
            if (from != to) {
                write("move", new Move(pattern, ShardSets.list(from), ShardSets.list(to)));
            }
        }
    }

    private static Map<String, Object> definitions(BrokerState state, String kind) {
        Map<String, Object> byName = new HashMap<>();
        BrokerDefinitions.of(state, _ -> true)
                .ofKind(kind)
                .forEach(each -> byName.put(each.describe(), each.row().toMap()));
        return byName;
    }

    void write(String kind, Row fields) throws IOException {
        count++;
        output.write(LossReport.DIFFERENCES, new ExportedBrokerState.Entry(kind, fields));
    }

    long count() {
        return count;
    }
}
