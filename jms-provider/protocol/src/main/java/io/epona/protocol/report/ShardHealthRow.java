package io.epona.protocol.report;

import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * The columns of a {@link ShardRow} that show whether the shard needs attention.
 *
 * @param restoredFromMs the time of the backup from which the shard alone was restored; 0 once it has been reconciled
 */
public record ShardHealthRow(
        @Metric(
                name = "restored_from_time_seconds",
                help = "Unix time of the backup while the shard is restored alone and not reconciled; otherwise 0")
        long restoredFromMs,

        @Metric(
                name = "move_phase_age_seconds",
                help = "Time since the current move last changed the map, or the broker started; 0 without a move")
        long movePhaseMs,

        @Metric(
                name = "oldest_unsettled_commit_age_seconds",
                help = "Age of the oldest prepared branch of a cross-shard commit")
        long oldestUnsettledMs,

        @Metric(
                name = "definitions_hash",
                help = "Hash of the durable subscriptions and properties of partitioned destinations")
        long definitionsHash)
        implements Row {}
