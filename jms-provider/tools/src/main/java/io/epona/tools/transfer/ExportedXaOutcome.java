package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.broker.effects.BranchOutcome;
import io.epona.protocol.BranchXid;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardSets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The outcome of a completed XA branch, which its transaction manager may still ask for.
 *
 * @param shards the set of shards for which it is pinned; usually 0
 */
public record ExportedXaOutcome(BranchXid xid, BranchOutcome outcome, long completedMs, int shards) {
    static ExportedXaOutcome of(ImportedFields fields) throws InvalidImportException {
        String name = fields.requiredText("outcome");
        BranchOutcome outcome = Stream.of(BranchOutcome.values())
                .filter(known -> known != BranchOutcome.NULL_VAL && known.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new InvalidImportException("outcome is unknown: outcome=" + name));
        return new ExportedXaOutcome(
                fields.xid("xid"), outcome, fields.number("completed", 0), ExportedShard.readShards(fields));
    }

    /** Whether an operator decided it. */
    public boolean isHeuristic() {
        return outcome == BranchOutcome.HEURISTICALLY_COMMITTED || outcome == BranchOutcome.HEURISTICALLY_ROLLED_BACK;
    }

    Row row() {
        return new Columns(xid.toString(), outcome.name(), completedMs, ShardSets.list(shards));
    }

    private record Columns(
            String xid,
            String outcome,
            long completed,
            @Column(omit = IF_EMPTY) List<Integer> shards) implements Row {}
}
