package io.epona.protocol.report;

import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * The broker's waits for reads, for writes and for its event loop.
 *
 * @param readNs the sum of the durations in the report {@code reads}
 */
public record WaitsRow(
        long readNs,

        @Metric(
                name = "journal_read_bytes_total",
                help = "Bytes that the reader threads have read, from the disk or the page cache")
        long readBytes,

        @Metric(
                name = "journal_cache_misses_total",
                help = "Reads that missed the broker's own cache, and went to the page cache or the disk")
        long cacheMisses,

        @Metric(
                name = "event_loop_longest_stall_seconds",
                help = "Longest duty cycle of the event loop in the last one to two minutes; all clients wait for it")
        long longestStallMs,

        @Metric(
                name = "journal_durable_position_bytes",
                help = "Position up to which the journal is durable, or in a cluster committed")
        long durablePosition,

        @Metric(name = "journal_pending_bytes", help = "Size of the records that wait for the disk, or for a quorum")
        long pendingBytes,

        @Metric(
                name = "journal_sorted_bytes_total",
                help = "Bytes that the broker has copied within the journal in order to sort backlogs")
        long sortedBytes)
        implements Row {}
