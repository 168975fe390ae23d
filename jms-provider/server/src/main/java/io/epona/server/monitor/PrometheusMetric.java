package io.epona.server.monitor;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The Prometheus gauges and counters. Their names are documented and stable. */
public enum PrometheusMetric {
    /** Queue depth. */
    MESSAGES(
            MetricScope.DESTINATION,
            "messages",
            "messages",
            "Messages in the destination, including in-flight and delayed ones"),
    /** Bytes. */
    MESSAGE_BYTES(MetricScope.DESTINATION, "message_bytes", "bytes", "Encoded size of the messages in the destination"),
    /** Retained. */
    RETAINED_BYTES(
            MetricScope.DESTINATION,
            "retained_bytes",
            "retainedBytes",
            "Encoded size of the messages that retention keeps for replay"),
    /** In flight. */
    IN_FLIGHT(
            MetricScope.DESTINATION,
            "in_flight_messages",
            "inFlight",
            "Messages delivered to consumers and not yet acknowledged"),
    /** Delayed. */
    DELAYED(MetricScope.DESTINATION, "delayed_messages", "delayed", "Messages that are not yet due for delivery"),
    /** Age. */
    OLDEST(
            MetricScope.DESTINATION,
            "oldest_message_age_seconds",
            "oldestMs",
            "Age of the oldest message that is not delayed; 0 if there is none"),
    /** Consumers. */
    CONSUMERS(MetricScope.DESTINATION, "consumers", "consumers", "Open consumers of the destination"),
    /** Enqueued. */
    RECEIVED(MetricScope.DESTINATION, "received_messages_total", "received", "Messages added to the destination"),
    /** Acknowledged. */
    ACKNOWLEDGED(
            MetricScope.DESTINATION,
            "acknowledged_messages_total",
            "acknowledged",
            "Messages consumed and acknowledged"),
    /** Redelivered. */
    REDELIVERED(MetricScope.DESTINATION, "redelivered_messages_total", "redelivered", "Redeliveries"),
    /** Dead-lettered. */
    DEAD_LETTERED(
            MetricScope.DESTINATION,
            "dead_lettered_messages_total",
            "deadLettered",
            "Messages dead-lettered after too many delivery attempts"),
    /** Evicted by a limit. */
    LIMITED(
            MetricScope.DESTINATION,
            "limited_messages_total",
            "limited",
            "Messages dropped or dead-lettered because a limit was reached"),
    /** Expired. */
    EXPIRED(MetricScope.DESTINATION, "expired_messages_total", "expired", "Expired messages"),
    /** Message limit. */
    MAX_MESSAGES(
            MetricScope.DESTINATION,
            "max_messages",
            "maxMessages",
            "Maximum number of messages in the destination; 0 if unlimited"),
    /** Size limit. */
    MAX_BYTES(
            MetricScope.DESTINATION,
            "max_message_bytes",
            "maxBytes",
            "Maximum total size of the messages in the destination; 0 if unlimited"),
    /** Remembered ids. */
    DUPLICATE_IDS(
            MetricScope.DESTINATION, "duplicate_ids", "duplicateIds", "Duplicate ids that the destination remembers"),
    /** The setting. */
    DUPLICATE_WINDOW(
            MetricScope.DESTINATION,
            "duplicate_window",
            "duplicateWindow",
            "Configured length of the duplicate window; 0 if ids are not checked"),
    /** The duplicate window in force, which the heap may keep below the setting. */
    EFFECTIVE_DUPLICATE_WINDOW(
            MetricScope.DESTINATION,
            "effective_duplicate_window",
            "effectiveDuplicateWindow",
            "Number of latest ids within which a repeat is recognized"),
    /** Paused. */
    PAUSED(MetricScope.DESTINATION, "paused", "paused", "1 while producers or consumers are paused"),

    /** Backlog of a subscription. */
    SUBSCRIPTION_MESSAGES(
            MetricScope.SUBSCRIPTION,
            "messages",
            "messages",
            "Backlog of the durable subscription, including in-flight and delayed messages"),
    /** Bytes of a subscription. */
    SUBSCRIPTION_BYTES(MetricScope.SUBSCRIPTION, "message_bytes", "bytes", "Encoded size of the backlog"),
    /** Age in a subscription. */
    SUBSCRIPTION_OLDEST(
            MetricScope.SUBSCRIPTION,
            "oldest_message_age_seconds",
            "oldestMs",
            "Age of the oldest message in the backlog that is not delayed; 0 if there is none"),
    /** Consumers of a subscription. */
    SUBSCRIPTION_CONSUMERS(
            MetricScope.SUBSCRIPTION, "consumers", "consumers", "Open consumers of the durable subscription"),
    /** Destinations. */
    DESTINATIONS(MetricScope.BROKER, "destinations", "destinations", "Number of queues and topics"),
    /** All messages. */
    ALL_MESSAGES(MetricScope.BROKER, "messages", "messages", "Messages in all destinations"),
    /** Dead letters. */
    DEAD_LETTERS(MetricScope.BROKER, "dead_letters", "deadLetters", "Messages in dead-letter and expiry queues"),
    /** Oldest message. */
    ALL_OLDEST(
            MetricScope.BROKER,
            "oldest_message_age_seconds",
            "oldestMs",
            "Age of the oldest message in any destination"),
    /** Total enqueued. */
    ALL_RECEIVED(MetricScope.BROKER, "received_messages_total", "received", "Messages received from producers"),
    /** Total acknowledged. */
    ALL_ACKNOWLEDGED(
            MetricScope.BROKER,
            "acknowledged_messages_total",
            "acknowledged",
            "Messages consumed and acknowledged, counted once per subscription"),
    /** Total redelivered. */
    ALL_REDELIVERED(MetricScope.BROKER, "redelivered_messages_total", "redelivered", "Redeliveries"),
    /** Total dead-lettered. */
    ALL_DEAD_LETTERED(
            MetricScope.BROKER,
            "dead_lettered_messages_total",
            "deadLettered",
            "Messages dead-lettered after too many delivery attempts"),
    /** Total evicted by a limit. */
    ALL_LIMITED(
            MetricScope.BROKER,
            "limited_messages_total",
            "limited",
            "Messages dropped or dead-lettered because a limit was reached"),
    /** Total expired. */
    ALL_EXPIRED(MetricScope.BROKER, "expired_messages_total", "expired", "Expired messages"),
    /** Connections. */
    CONNECTIONS(
            MetricScope.BROKER,
            "connections",
            "connections",
            "Client connections, including lost ones that can still be resumed"),
    /** Lost connections. */
    LOST_CONNECTIONS(
            MetricScope.BROKER,
            "lost_connections",
            "lostConnections",
            "Lost connections that their clients can still resume"),
    /** Sessions. */
    SESSIONS(MetricScope.BROKER, "sessions", "sessions", "Sessions on all connections"),
    /** All consumers. */
    ALL_CONSUMERS(MetricScope.BROKER, "consumers", "consumers", "Consumers on all connections"),
    /** Connections of a protocol. */
    PROTOCOL_CONNECTIONS(
            MetricScope.PROTOCOL, "connections", "connections", "Client connections that use the `protocol`"),
    /** Consumers of a protocol. */
    PROTOCOL_CONSUMERS(MetricScope.PROTOCOL, "consumers", "consumers", "Consumers that use the `protocol`"),
    /** Slow consumers. */
    SLOW_CONSUMERS(
            MetricScope.BROKER,
            "slow_consumers",
            "slowConsumers",
            "Consumers that have acknowledged nothing for 30 seconds while messages are waiting"),
    /** Blocked producers. */
    WAITING_PRODUCERS(
            MetricScope.BROKER,
            "waiting_producers",
            "waitingProducers",
            "Sessions whose sends are blocked by flow control"),
    /** Contained failures. */
    FAILED_REQUESTS(
            MetricScope.BROKER,
            "failed_requests_total",
            "failedRequests",
            "Requests that failed with an internal error"),
    /** In doubt. */
    PREPARED(
            MetricScope.BROKER,
            "prepared_branches",
            "preparedBranches",
            "Prepared (in-doubt) XA branches waiting for their transaction manager"),
    /** Longest in doubt. */
    OLDEST_PREPARED(
            MetricScope.BROKER,
            "oldest_prepared_branch_age_seconds",
            "oldestPreparedMs",
            "Age of the oldest prepared XA branch"),
    /** Memory. */
    MEMORY(
            MetricScope.BROKER,
            "message_memory_bytes",
            "memoryBytes",
            "Size of the messages that are held only in memory"),
    /** Memory limit. */
    MEMORY_LIMIT(
            MetricScope.BROKER,
            "message_memory_limit_bytes",
            "memoryLimitBytes",
            "Size above which in-memory messages spill to disk"),
    /** Heap. */
    HEAP(MetricScope.BROKER, "heap_bytes", "heapBytes", "JVM heap in use"),
    /** Heap limit. */
    HEAP_LIMIT(MetricScope.BROKER, "heap_limit_bytes", "heapLimitBytes", "Maximum JVM heap size"),
    /** Estimated heap. */
    HEAP_BUDGET_USED(
            MetricScope.BROKER,
            "heap_budget_used_bytes",
            "heapBudgetUsedBytes",
            "Estimated heap usage of the broker's state"),
    /** Heap budget. */
    HEAP_BUDGET(
            MetricScope.BROKER,
            "heap_budget_bytes",
            "heapBudgetBytes",
            "Heap budget, above which producers and new destinations are rejected"),
    /** Heap budget rejections. */
    HEAP_BUDGET_REJECTIONS(
            MetricScope.BROKER,
            "heap_budget_rejections_total",
            "heapBudgetRejections",
            "Requests and messages rejected because the heap budget was exhausted"),
    /** Size of the page file. */
    QUEUE_PAGE_FILE(
            MetricScope.BROKER,
            "queue_page_file_bytes",
            "queuePageBytes",
            "Disk space of queue entries that are paged out"),
    /** Reads from the page file. */
    QUEUE_PAGE_READS(
            MetricScope.BROKER,
            "queue_page_reads_total",
            "queuePageReads",
            "Chunks of queue entries that were paged in"),
    /** Sends that duplicate detection dropped. */
    DUPLICATES_DROPPED(
            MetricScope.BROKER,
            "duplicates_dropped_total",
            "duplicatesDropped",
            "Messages that were confirmed but not stored, because they repeated a duplicate id"),
    /** Ambiguous addresses, and uses against the setting {@code kind}. */
    ADDRESS_CONFLICTS(
            MetricScope.BROKER,
            "address_conflicts_total",
            "addressConflicts",
            "Times that an address could mean a queue or a topic, or contradicted the kind that is set for its name"),
    /** Direct memory of sockets. */
    SOCKET_BUFFERS(
            MetricScope.BROKER,
            "socket_buffer_bytes",
            "socketBufferBytes",
            "Direct memory used by partly received and unsent frames"),
    /** Socket buffer budget. */
    SOCKET_BUFFER_BUDGET(
            MetricScope.BROKER,
            "socket_buffer_budget_bytes",
            "socketBufferBudgetBytes",
            "Direct memory budget for socket buffers, half for each direction"),
    /** Sockets. */
    SOCKETS(MetricScope.BROKER, "sockets", "sockets", "Open TCP connections of clients"),
    /** Socket budget. */
    SOCKET_BUDGET(
            MetricScope.BROKER,
            "socket_budget",
            "socketBudget",
            "Maximum number of TCP connections; further ones are rejected"),
    /** Gateways' buffers. */
    GATEWAY_BUFFERS(
            MetricScope.BROKER,
            "gateway_buffer_bytes",
            "gatewayBufferBytes",
            "Memory of the messages that are passing through the AMQP and STOMP gateways"),
    /** Gateways' buffer budget. */
    GATEWAY_BUFFER_BUDGET(
            MetricScope.BROKER,
            "gateway_buffer_budget_bytes",
            "gatewayBufferBudgetBytes",
            "Memory budget for the messages in the gateways"),
    /** Backpressure on gateways' senders. */
    GATEWAY_PAUSED_SENDERS(
            MetricScope.BROKER,
            "gateway_paused_senders",
            "gatewayPausedSenders",
            "AMQP and STOMP connections that are not read for lack of buffers"),
    /** Backpressure on gateways' receivers. */
    GATEWAY_PAUSED_RECEIVERS(
            MetricScope.BROKER,
            "gateway_paused_receivers",
            "gatewayPausedReceivers",
            "AMQP and STOMP receivers whose deliveries wait for memory"),
    /** Connections that gateways have evicted. */
    GATEWAY_EVICTIONS(
            MetricScope.BROKER,
            "gateway_evictions_total",
            "gatewayEvictions",
            "AMQP and STOMP connections that were closed to free memory"),
    /** Journal. */
    JOURNAL(MetricScope.BROKER, "journal_bytes", "journalBytes", "Size of the journal"),
    /** Live journal data. */
    JOURNAL_NEEDED(
            MetricScope.BROKER,
            "journal_needed_bytes",
            "journalNeededBytes",
            "Size of the live messages in the journal"),
    /** Disk. */
    DISK_FREE(MetricScope.BROKER, "disk_free_bytes", "diskFreeBytes", "Free space on the journal's disk"),
    /** Full disk. */
    DISK_FULL(MetricScope.BROKER, "disk_full", "diskFull", "1 while messages are rejected because the disk is full"),
    /** Failed reload. */
    RELOAD_FAILED(
            MetricScope.BROKER,
            "reload_failed",
            "reloadError",
            "1 while changed users, permissions, certificates or the audit log cannot be reloaded"),
    /** Active format. */
    EFFECTS_VERSION(
            MetricScope.BROKER, "effects_version", "effectsVersion", "Active version of the journal record format"),
    /** Supported format. */
    EFFECTS_SUPPORTED(
            MetricScope.BROKER,
            "effects_supported_version",
            "supportedEffectsVersion",
            "Highest record format version that this release supports; above the active one during a rolling upgrade"),
    /** Quarantine. */
    QUARANTINED(MetricScope.BROKER, "quarantined_messages", "quarantined", "Damaged messages in the quarantine queue"),
    /** Damage on disk. */
    DAMAGED_RECORDS(
            MetricScope.BROKER, "damaged_records_total", "damagedRecords", "Damaged regions found in the journal"),
    /** Damage in transit. */
    DAMAGED_IN_TRANSIT(
            MetricScope.BROKER,
            "damaged_in_transit_total",
            "damagedInTransit",
            "Checksum failures between clients and the broker"),
    /** Scrub progress. */
    SCRUBBED(MetricScope.BROKER, "scrubbed_bytes_total", "scrubbedBytes", "Journal bytes verified by the scrub"),
    /** Last scrub. */
    LAST_SCRUB(
            MetricScope.BROKER,
            "last_scrub_time_seconds",
            "lastScrubMs",
            "Unix time at which the last scrub finished; 0 if there was none"),
    /** Last backup. */
    LAST_BACKUP(
            MetricScope.BROKER,
            "last_backup_time_seconds",
            "lastBackupMs",
            "Unix time of the last backup that was completed since the broker started serving; 0 if there was none"),
    /** Start. */
    STARTED(MetricScope.BROKER, "start_time_seconds", "startedMs", "Unix time at which the broker started"),

    /** Identity. */
    NODE(MetricScope.CLUSTER, "node", "node", "Number of this node"),
    /** Role. */
    ROLE(MetricScope.ROLE, "role", "current", "1 for the current `role` of this node, 0 for the others"),
    /** Term. */
    TERM(MetricScope.CLUSTER, "term", "term", "Current Raft term of this node; -1 if unknown"),
    /** Commit position. */
    COMMIT_POSITION(
            MetricScope.CLUSTER,
            "commit_position_bytes",
            "logPosition",
            "Commit position of the Raft log, as known to this node; without a leader, the end of its log"),
    /** Size. */
    MEMBERS(MetricScope.CLUSTER, "members", "memberCount", "Configured cluster members"),
    /** Redundancy. */
    HEALTHY_MEMBERS(
            MetricScope.CLUSTER, "healthy_members", "healthy", "Members that this node sees as leader or follower"),
    /** Quorum size. */
    QUORUM_SIZE(MetricScope.CLUSTER, "quorum_size", "quorum", "Members required to commit"),
    /** Availability. */
    HAS_QUORUM(
            MetricScope.CLUSTER,
            "has_quorum",
            "majority",
            "1 while this node sees a leader and a quorum of healthy members"),
    /** Elections. */
    ELECTIONS(MetricScope.CLUSTER, "elections_total", "elections", "Leader elections that this node has seen"),
    /** Resyncs. */
    RESYNCS(MetricScope.CLUSTER, "resyncs_total", "resyncs", "Resyncs of this node from another member"),
    /** Resync progress. */
    RESYNC_COPIED(
            MetricScope.CLUSTER,
            "resync_copied_bytes",
            "resyncCopiedBytes",
            "Bytes copied by the current resync; 0 if none is running"),
    /** Resync size. */
    RESYNC_SIZE(
            MetricScope.CLUSTER,
            "resync_size_bytes",
            "resyncTotalBytes",
            "Total bytes that the current resync must copy"),
    /** Rejected traffic. */
    DROPPED_DATAGRAMS(
            MetricScope.CLUSTER,
            "dropped_datagrams_total",
            "droppedDatagrams",
            "Datagrams dropped because they were altered, replayed or not from a member"),
    /** Divergence alarm. */
    DIVERGED(
            MetricScope.CLUSTER,
            "diverged",
            "ownAlarm",
            "1 while this node holds committed data that the quorum lacks"),
    /** Health of a member. */
    MEMBER_HEALTHY(MetricScope.MEMBER, "healthy", "healthy", "1 while the `member` is leader or follower"),
    /** Replication lag. */
    MEMBER_LAG(
            MetricScope.MEMBER,
            "lag_bytes",
            "behind",
            "Replication lag of the member's commit position behind the leader's; 0 without a leader"),
    /** Replication lag as a time. */
    MEMBER_LAG_TIME(
            MetricScope.MEMBER,
            "lag_seconds",
            "lagMs",
            "Time since the member had last acknowledged all of the leader's log and answered a full-size datagram"),
    /** Clock skew. */
    MEMBER_CLOCK_OFFSET(
            MetricScope.MEMBER,
            "clock_offset_seconds",
            "clockOffsetMs",
            "How far the member's clock is ahead of the median of all members' clocks; 0 if it is not known"),
    /** Time since the last response. */
    MEMBER_SILENCE(
            MetricScope.MEMBER, "silence_seconds", "silentMs", "Time since the member last responded to this node"),
    /** Encryption. */
    MEMBER_ENCRYPTED(MetricScope.MEMBER, "encrypted", "encrypted", "1 if traffic with the member is encrypted");

    /** The scope of a metric, which determines its prefix and label. */
    public enum MetricScope {
        /** One series per queue and topic, with the label {@code destination}. */
        DESTINATION("epona_destination_"),
        /** One series per durable subscription, with the labels {@code destination}, {@code client_id} and {@code subscription}. */
        SUBSCRIPTION("epona_subscription_"),
        /** One series per broker. */
        BROKER("epona_"),
        /** One series per client protocol, with the label {@code protocol}. */
        PROTOCOL("epona_protocol_"),
        /** One series per cluster node. */
        CLUSTER("epona_cluster_"),
        /** One series per possible role of a node, with the label {@code role}. */
        ROLE("epona_cluster_"),
        /** One series per member, with the label {@code member}. */
        MEMBER("epona_cluster_member_");

        private final String prefix;

        MetricScope(String prefix) {
            this.prefix = prefix;
        }
    }

    /** The name suffix of counters. */
    public static final String COUNTER_SUFFIX = "_total";

    private static final int MS_PER_SECOND = 1_000;

    private final MetricScope scope;
    private final String name;
    private final String column;
    private final String help;

    PrometheusMetric(MetricScope scope, String name, String column, String help) {
        this.scope = scope;
        this.name = scope.prefix + name;
        this.column = column;
        this.help = help;
    }

    static List<PrometheusMetric> allOf(MetricScope wanted) {
        return Arrays.stream(values()).filter(metric -> metric.scope == wanted).toList();
    }

    /** The full name. */
    public String fullName() {
        return name;
    }

    String help() {
        return help;
    }

    boolean isCounter() {
        return name.endsWith(COUNTER_SUFFIX);
    }

    /** Returns the metric's value from a report row, converted to the metric's unit. */
    double valueIn(Map<String, Object> row) {
        Object value = row.get(column);
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        } else if (value instanceof String text) {
            return text.isEmpty() ? 0 : 1;
        }
        double number = value instanceof Long known ? known : 0;
        return name.endsWith("_seconds") ? number / MS_PER_SECOND : number;
    }

    /** Returns the metric's row for the table in the manual. */
    public String row() {
        return "| `" + name + "` | " + help + " |";
    }
}
