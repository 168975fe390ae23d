package io.epona.server.monitor;

import io.epona.protocol.report.ShardHealthRow;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SupervisorState;

/** The metrics of a broker that is a shard. Prometheus compares them with those of the other shards. */
record ShardMetricsRow(
        @Metric(name = "map_version", help = "Version of the shard map")
        long version,

        @Metric(name = "access_hash", help = "Hash of the users, roles, permissions and quotas, without passwords")
        long accessHash,

        @Metric(name = "supervisor_connected", help = "1 while the shard's supervisor works, and reaches all shards")
        boolean isSupervisorConnected,

        @Inline ShardHealthRow health)
        implements Row {
    static ShardMetricsRow of(ShardRow shard) {
        return new ShardMetricsRow(
                ShardMap.parse(shard.map()).version(),
                shard.accessHash(),
                SupervisorState.parse(shard.supervisor()).isConnected(),
                shard.health());
    }
}
