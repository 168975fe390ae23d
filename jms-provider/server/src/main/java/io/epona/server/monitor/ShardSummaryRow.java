package io.epona.server.monitor;

import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/** A shard in JSON output. */
record ShardSummaryRow(
        int shard, String address, @Column("reachable") boolean isReachable, long version, long messages, long inDoubt)
        implements Row {
    static ShardSummaryRow of(ShardStatus.Shard shard) {
        return new ShardSummaryRow(
                shard.number(),
                shard.address(),
                shard.isReachable(),
                shard.version(),
                shard.messages(),
                shard.inDoubt());
    }
}
