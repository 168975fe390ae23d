package io.epona.server.monitor;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** What is measured for Prometheus, apart from histograms. Names are those of the manual, and stay. */
public enum Metric {
    /** Messages. */
    MESSAGES(Of.DESTINATION, "messages", "messages", "that are there, those in flight and delayed ones included"),
    /** Bytes. */
    MESSAGE_BYTES(Of.DESTINATION, "message_bytes", "bytes", "of these messages, encoded"),
    /** In flight. */
    IN_FLIGHT(
            Of.DESTINATION, "in_flight_messages", "inFlight", "messages that consumers have and have not acknowledged"),
    /** Delayed. */
    DELAYED(Of.DESTINATION, "delayed_messages", "delayed", "messages that wait for their time"),
    /** Age. */
    OLDEST(
            Of.DESTINATION,
            "oldest_message_age_seconds",
            "oldestMs",
            "since when the oldest message is there that does not wait for its time; 0: none"),
    /** Consumers. */
    CONSUMERS(Of.DESTINATION, "consumers", "consumers", "that are open"),
    /** In. */
    RECEIVED(Of.DESTINATION, "received_messages_total", "received", "messages that came in"),
    /** Out. */
    ACKNOWLEDGED(Of.DESTINATION, "acknowledged_messages_total", "acknowledged", "messages that were consumed"),
    /** Again. */
    REDELIVERED(Of.DESTINATION, "redelivered_messages_total", "redelivered", "deliveries that were not the first ones"),
    /** Given up. */
    DEAD_LETTERED(
            Of.DESTINATION,
            "dead_lettered_messages_total",
            "deadLettered",
            "messages given up after too many deliveries"),
    /** Too many. */
    LIMITED(Of.DESTINATION, "limited_messages_total", "limited", "messages given up since a limit was reached"),
    /** Too late. */
    EXPIRED(Of.DESTINATION, "expired_messages_total", "expired", "messages that expired"),
    /** Most messages. */
    MAX_MESSAGES(Of.DESTINATION, "max_messages", "maxMessages", "messages that it keeps at most; 0: no limit"),
    /** Most bytes. */
    MAX_BYTES(Of.DESTINATION, "max_message_bytes", "maxBytes", "bytes that these may have; 0: no limit"),
    /** Paused. */
    PAUSED(Of.DESTINATION, "paused", "paused", "1 while senders or receivers are paused"),

    /** Destinations. */
    DESTINATIONS(Of.BROKER, "destinations", "destinations", "queues and topics"),
    /** All messages. */
    ALL_MESSAGES(Of.BROKER, "messages", "messages", "in all destinations"),
    /** Dead letters. */
    DEAD_LETTERS(
            Of.BROKER, "dead_letters", "deadLetters", "messages in queues for those that were given up or expired"),
    /** The oldest of all. */
    ALL_OLDEST(Of.BROKER, "oldest_message_age_seconds", "oldestMs", "the highest age of all destinations"),
    /** All in. */
    ALL_RECEIVED(Of.BROKER, "received_messages_total", "received", "messages that producers sent"),
    /** All out. */
    ALL_ACKNOWLEDGED(
            Of.BROKER,
            "acknowledged_messages_total",
            "acknowledged",
            "messages that were consumed; one for each subscription"),
    /** All again. */
    ALL_REDELIVERED(Of.BROKER, "redelivered_messages_total", "redelivered", "deliveries that were not the first ones"),
    /** All given up. */
    ALL_DEAD_LETTERED(
            Of.BROKER, "dead_lettered_messages_total", "deadLettered", "messages given up after too many deliveries"),
    /** All too many. */
    ALL_LIMITED(Of.BROKER, "limited_messages_total", "limited", "messages given up since a limit was reached"),
    /** All too late. */
    ALL_EXPIRED(Of.BROKER, "expired_messages_total", "expired", "messages that expired"),
    /** Connections. */
    CONNECTIONS(Of.BROKER, "connections", "connections", "of clients, lost ones included"),
    /** Lost connections. */
    LOST_CONNECTIONS(Of.BROKER, "lost_connections", "lostConnections", "connections whose clients may still come back"),
    /** Sessions. */
    SESSIONS(Of.BROKER, "sessions", "sessions", "of all connections"),
    /** All consumers. */
    ALL_CONSUMERS(Of.BROKER, "consumers", "consumers", "of all connections"),
    /** Slow ones. */
    SLOW_CONSUMERS(
            Of.BROKER,
            "slow_consumers",
            "slowConsumers",
            "that have not acknowledged anything for 30 seconds, while messages wait"),
    /** Producers held back. */
    WAITING_PRODUCERS(
            Of.BROKER, "waiting_producers", "waitingProducers", "sessions that may not send for lack of room"),
    /** Contained failures. */
    FAILED_REQUESTS(
            Of.BROKER, "failed_requests_total", "failedRequests", "requests that failed with an internal error"),
    /** In doubt. */
    PREPARED(Of.BROKER, "prepared_branches", "preparedBranches", "transactions that wait for their managers' decision"),
    /** Longest in doubt. */
    OLDEST_PREPARED(
            Of.BROKER, "oldest_prepared_branch_age_seconds", "oldestPreparedMs", "how long the oldest of these waits"),
    /** Memory. */
    MEMORY(Of.BROKER, "message_memory_bytes", "memoryBytes", "of messages that are in memory only"),
    /** Its limit. */
    MEMORY_LIMIT(
            Of.BROKER, "message_memory_limit_bytes", "memoryLimitBytes", "beyond which such messages spill to disk"),
    /** Heap. */
    HEAP(Of.BROKER, "heap_bytes", "heapBytes", "of the JVM's heap that are used"),
    /** Its limit. */
    HEAP_LIMIT(Of.BROKER, "heap_limit_bytes", "heapLimitBytes", "to which the heap may grow"),
    /** Estimated heap. */
    HEAP_BUDGET_USED(
            Of.BROKER,
            "heap_budget_used_bytes",
            "heapBudgetUsedBytes",
            "that the broker estimates its state to take of the heap"),
    /** Its budget. */
    HEAP_BUDGET(
            Of.BROKER, "heap_budget_bytes", "heapBudgetBytes", "at which producers and new destinations are rejected"),
    /** Rejected for it. */
    HEAP_BUDGET_REJECTIONS(
            Of.BROKER,
            "heap_budget_rejections_total",
            "heapBudgetRejections",
            "requests and messages that did not fit into the heap budget"),
    /** Direct memory of sockets. */
    SOCKET_BUFFERS(
            Of.BROKER,
            "socket_buffer_bytes",
            "socketBufferBytes",
            "of direct memory for frames that are partly received or not sent yet"),
    /** Its budget. */
    SOCKET_BUFFER_BUDGET(
            Of.BROKER,
            "socket_buffer_budget_bytes",
            "socketBufferBudgetBytes",
            "that these may take, half in each direction"),
    /** Sockets. */
    SOCKETS(Of.BROKER, "sockets", "sockets", "TCP connections of clients"),
    /** Their budget. */
    SOCKET_BUDGET(Of.BROKER, "socket_budget", "socketBudget", "at which further ones are rejected"),
    /** Journal. */
    JOURNAL(Of.BROKER, "journal_bytes", "journalBytes", "of the log"),
    /** Its live part. */
    JOURNAL_NEEDED(Of.BROKER, "journal_needed_bytes", "journalNeededBytes", "of messages in the log that are needed"),
    /** Disk. */
    DISK_FREE(Of.BROKER, "disk_free_bytes", "diskFreeBytes", "that the journal's disk has left"),
    /** Full disk. */
    DISK_FULL(Of.BROKER, "disk_full", "diskFull", "1 while messages are refused for lack of disk space"),
    /** Active format. */
    EFFECTS_VERSION(Of.BROKER, "effects_version", "effectsVersion", "the active version of the journal's records"),
    /** Supported format. */
    EFFECTS_SUPPORTED(
            Of.BROKER,
            "effects_supported_version",
            "supportedEffectsVersion",
            "the highest that this release supports; above the active one while a cluster is being upgraded"),
    /** Quarantine. */
    QUARANTINED(Of.BROKER, "quarantined_messages", "quarantined", "damaged messages in the quarantine queue"),
    /** Damage on disk. */
    DAMAGED_RECORDS(Of.BROKER, "damaged_records_total", "damagedRecords", "damaged places found in the journal"),
    /** Damage in transit. */
    DAMAGED_IN_TRANSIT(
            Of.BROKER,
            "damaged_in_transit_total",
            "damagedInTransit",
            "checksum failures between clients and the broker"),
    /** Scrub progress. */
    SCRUBBED(Of.BROKER, "scrubbed_bytes_total", "scrubbedBytes", "of the journal that the scrub has checked"),
    /** Last scrub. */
    LAST_SCRUB(
            Of.BROKER, "last_scrub_time_seconds", "lastScrubMs", "when the last scrub ended, since 1970; 0: none yet"),
    /** Start. */
    STARTED(Of.BROKER, "start_time_seconds", "startedMs", "when the broker was started, since 1970"),

    /** Identity. */
    NODE(Of.CLUSTER, "node", "node", "the number of this node"),
    /** Role. */
    ROLE(Of.ROLE, "role", "current", "1 for the current `role` of this node, 0 for the others"),
    /** Term. */
    TERM(Of.CLUSTER, "term", "term", "the leadership term that this node is in; -1: not known"),
    /** Commit position. */
    COMMIT_POSITION(
            Of.CLUSTER,
            "commit_position_bytes",
            "logPosition",
            "up to where this node knows the Raft log to be committed"),
    /** Size. */
    MEMBERS(Of.CLUSTER, "members", "memberCount", "configured members"),
    /** Redundancy. */
    HEALTHY_MEMBERS(
            Of.CLUSTER, "healthy_members", "healthy", "members that are leader or follower, as this node sees them"),
    /** Quorum size. */
    QUORUM_SIZE(Of.CLUSTER, "quorum_size", "quorum", "members that a commit takes"),
    /** Availability. */
    HAS_QUORUM(Of.CLUSTER, "has_quorum", "majority", "1 while this node sees a leader and a quorum of healthy members"),
    /** Elections. */
    ELECTIONS(Of.CLUSTER, "elections_total", "elections", "elections that this node has seen"),
    /** Resyncs. */
    RESYNCS(Of.CLUSTER, "resyncs_total", "resyncs", "resyncs of this node from another member"),
    /** Resync progress. */
    RESYNC_COPIED(
            Of.CLUSTER, "resync_copied_bytes", "resyncCopiedBytes", "that the resync in progress has copied; 0: none"),
    /** Resync size. */
    RESYNC_SIZE(Of.CLUSTER, "resync_size_bytes", "resyncTotalBytes", "that it has to copy in all"),
    /** Rejected traffic. */
    DROPPED_DATAGRAMS(
            Of.CLUSTER,
            "dropped_datagrams_total",
            "droppedDatagrams",
            "datagrams that were altered, replayed or from no member"),
    /** Divergence alarm. */
    DIVERGED(Of.CLUSTER, "diverged", "ownAlarm", "1 while this node keeps committed data that the quorum lacks"),
    /** Health of a member. */
    MEMBER_HEALTHY(Of.MEMBER, "healthy", "healthy", "1 while the `member` is leader or follower"),
    /** Its lag. */
    MEMBER_LAG(
            Of.MEMBER,
            "lag_bytes",
            "behind",
            "by which its commit position is behind the leader's; 0 without a leader"),
    /** Its silence. */
    MEMBER_SILENCE(Of.MEMBER, "silence_seconds", "silentMs", "since its last response to this node"),
    /** Its encryption. */
    MEMBER_ENCRYPTED(Of.MEMBER, "encrypted", "encrypted", "1 if the traffic with it is encrypted");

    /** What a metric is of. */
    public enum Of {
        /** One of each queue and topic, with the label {@code destination}. */
        DESTINATION("epona_destination_"),
        /** One. */
        BROKER("epona_"),
        /** One on each node of a cluster. */
        CLUSTER("epona_cluster_"),
        /** One for each role that a node can have, with the label {@code role}. */
        ROLE("epona_cluster_"),
        /** One for each member, with the label {@code member}. */
        MEMBER("epona_cluster_member_");

        private final String prefix;

        Of(String prefix) {
            this.prefix = prefix;
        }
    }

    /** What the names of counters end with. */
    public static final String COUNTER_SUFFIX = "_total";

    private static final int MS_PER_SECOND = 1_000;

    private final Of of;
    private final String name;
    private final String column;
    private final String meaning;

    Metric(Of of, String name, String column, String meaning) {
        this.of = of;
        this.name = of.prefix + name;
        this.column = column;
        this.meaning = meaning;
    }

    static List<Metric> allOf(Of wanted) {
        return Arrays.stream(values()).filter(metric -> metric.of == wanted).toList();
    }

    /** The full name. */
    public String fullName() {
        return name;
    }

    String meaning() {
        return meaning;
    }

    boolean isCounter() {
        return name.endsWith(COUNTER_SUFFIX);
    }

    /** The value that a report's row has for it, in the unit of the metric. */
    double in(Map<String, Object> row) {
        Object value = row.get(column);
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        } else if (value instanceof String text) {
            return text.isEmpty() ? 0 : 1;
        }
        double number = value instanceof Long known ? known : 0;
        return name.endsWith("_seconds") ? number / MS_PER_SECOND : number;
    }

    /** The row of the manual's table. */
    public String row() {
        return "| `" + name + "` | " + meaning + " |";
    }
}
