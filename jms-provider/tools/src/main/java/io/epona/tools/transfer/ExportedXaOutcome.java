package io.epona.tools.transfer;

import io.epona.broker.effects.BranchOutcome;
import io.epona.protocol.BranchXid;
import java.util.LinkedHashMap;
import java.util.Map;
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

    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("xid", xid.toString());
        fields.put("outcome", outcome.name());
        fields.put("completed", completedMs);
        ExportedShard.putShards(fields, shards);
        return fields;
    }
}
