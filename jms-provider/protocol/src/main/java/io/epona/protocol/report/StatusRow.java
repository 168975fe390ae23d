package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * The state of a whole broker.
 *
 * @param reloadError empty if the last reload succeeded
 * @param suspectDenyRule a deny rule that probably protects nothing, or empty
 * @param failingJobs the background jobs that keep failing, each with its cause, or empty
 */
public record StatusRow(
        @Metric(name = "start_time_seconds", help = "Unix time at which the broker started")
        long startedMs,

        long nowMs,
        String durability,

        @Metric(name = "connections", help = "Client connections, including lost ones that can still be resumed")
        long connections,

        @Metric(name = "lost_connections", help = "Lost connections that their clients can still resume")
        long lostConnections,

        @Metric(name = "sessions", help = "Sessions on all connections")
        long sessions,

        @Metric(name = "consumers", help = "Consumers on all connections")
        long consumers,

        @Metric(name = "waiting_producers", help = "Sessions whose sends are blocked by flow control")
        long waitingProducers,

        @Metric(name = "received_messages_total", help = "Messages received from producers")
        long received,

        @Metric(
                name = "acknowledged_messages_total",
                help = "Messages consumed and acknowledged, counted once per subscription")
        long acknowledged,

        @Metric(name = "redelivered_messages_total", help = "Redeliveries")
        long redelivered,

        @Metric(name = "dead_lettered_messages_total", help = "Messages that were rejected or delivered too often")
        long deadLettered,

        @Metric(name = "expired_messages_total", help = "Expired messages")
        long expired,

        @Metric(
                name = "prepared_branches",
                help = "Prepared (in-doubt) XA branches waiting for their transaction manager")
        long preparedBranches,

        @Metric(name = "oldest_prepared_branch_age_seconds", help = "Age of the oldest prepared XA branch")
        long oldestPreparedMs,

        @Metric(name = "message_memory_bytes", help = "Size of the messages that are held only in memory")
        long memoryBytes,

        @Metric(name = "message_memory_limit_bytes", help = "Size above which in-memory messages spill to disk")
        long memoryLimitBytes,

        @Inline Budgets budgets,
        @Inline Storage storage,

        @Metric(name = "effects_version", help = "Active version of the journal record format")
        long effectsVersion,

        @Metric(
                name = "effects_supported_version",
                help =
                        "Highest record format version that this release supports; above the active one during a rolling upgrade")
        long supportedEffectsVersion,

        long syncNs,

        @Metric(name = "failed_requests_total", help = "Requests that failed with an internal error")
        long failedRequests,

        @Metric(name = "limited_messages_total", help = "Messages dropped or dead-lettered because a limit was reached")
        long limited,

        @Inline Integrity integrity,

        @Metric(
                name = "reload_failed",
                help = "1 while changed users, permissions, certificates or the audit log cannot be reloaded")
        String reloadError,

        String suspectDenyRule,

        @Metric(
                name = "last_backup_time_seconds",
                help =
                        "Unix time of the last backup that was completed since the broker started serving; 0 if there was none")
        long lastBackupMs,

        @Metric(name = "queue_page_file_bytes", help = "Disk space of queue entries that are paged out")
        long queuePageBytes,

        @Metric(name = "queue_page_reads_total", help = "Chunks of queue entries that were paged in")
        long queuePageReads,

        @Metric(
                name = "duplicates_dropped_total",
                help = "Messages that were confirmed but not stored, because they repeated a duplicate id")
        long duplicatesDropped,

        @Inline Gateways gateways,

        @Metric(
                name = "address_conflicts_total",
                help =
                        "Times that an address could mean a queue or a topic, or contradicted the kind that is set for its name")
        long addressConflicts,

        @Metric(name = "ack_timeouts_total", help = "Deliveries revoked at the acknowledgement timeout")
        long ackTimeouts,

        @Metric(name = "background_job_failing", help = "1 while a background job, such as compaction, keeps failing")
        String failingJobs)
        implements Row {
    /** The usage of heap, direct memory and sockets. */
    public record Budgets(
            @Metric(name = "heap_budget_used_bytes", help = "Estimated heap usage of the broker's state")
            long heapBudgetUsedBytes,

            @Metric(
                    name = "heap_budget_bytes",
                    help = "Heap budget, above which producers and new destinations are rejected")
            long heapBudgetBytes,

            @Metric(
                    name = "heap_budget_rejections_total",
                    help = "Requests and messages rejected because the heap budget was exhausted")
            long heapBudgetRejections,

            @Metric(name = "socket_buffer_bytes", help = "Direct memory used by partly received and unsent frames")
            long socketBufferBytes,

            @Metric(
                    name = "socket_buffer_budget_bytes",
                    help = "Direct memory budget for socket buffers, half for each direction")
            long socketBufferBudgetBytes,

            @Metric(name = "sockets", help = "Open TCP connections of clients")
            long sockets,

            @Metric(name = "socket_budget", help = "Maximum number of TCP connections; further ones are rejected")
            long socketBudget)
            implements Row {}

    /** The journal and its disk. The sizes are 0 for an in-memory broker. */
    public record Storage(
            @Metric(name = "journal_bytes", help = "Size of the journal")
            long journalBytes,

            @Metric(name = "journal_needed_bytes", help = "Size of the live messages in the journal")
            long journalNeededBytes,

            long journalSegmentBytes,

            @Metric(name = "disk_free_bytes", help = "Free space on the journal's disk")
            long diskFreeBytes,

            @Column("diskFull")
            @Metric(name = "disk_full", help = "1 while messages are rejected because the disk is full")
            boolean isDiskFull)
            implements Row {}

    /** The damage found so far, and the progress of the scrub. */
    public record Integrity(
            @Metric(name = "quarantined_messages", help = "Damaged messages in the quarantine queue")
            long quarantined,

            @Metric(name = "damaged_records_total", help = "Damaged regions found in the journal")
            long damagedRecords,

            @Metric(name = "damaged_in_transit_total", help = "Checksum failures between clients and the broker")
            long damagedInTransit,

            @Metric(name = "scrubbed_bytes_total", help = "Journal bytes verified by the scrub")
            long scrubbedBytes,

            @Metric(
                    name = "last_scrub_time_seconds",
                    help = "Unix time at which the last scrub finished; 0 if there was none")
            long lastScrubMs)
            implements Row {}

    /** The buffers of the AMQP and STOMP gateways. */
    public record Gateways(
            @Metric(
                    name = "gateway_buffer_bytes",
                    help = "Memory of the messages that are passing through the AMQP and STOMP gateways")
            long gatewayBufferBytes,

            @Metric(name = "gateway_buffer_budget_bytes", help = "Memory budget for the messages in the gateways")
            long gatewayBufferBudgetBytes,

            @Metric(
                    name = "gateway_paused_senders",
                    help = "AMQP and STOMP connections that are not read for lack of buffers")
            long gatewayPausedSenders,

            @Metric(
                    name = "gateway_paused_receivers",
                    help = "AMQP and STOMP receivers whose deliveries wait for memory")
            long gatewayPausedReceivers,

            @Metric(
                    name = "gateway_evictions_total",
                    help = "AMQP and STOMP connections that were closed to free memory")
            long gatewayEvictions)
            implements Row {}
}
