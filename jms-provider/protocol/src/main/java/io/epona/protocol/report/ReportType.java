package io.epona.protocol.report;

import io.epona.protocol.row.Row;
import io.epona.protocol.row.RowType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A report of a running broker: its name on the wire, the record that defines its columns, and its rule for shards.
 *
 * @param <R> the record of a row
 */
public record ReportType<R extends Row>(String name, Class<R> rowClass, Sharding sharding) {
    public static final ReportType<StatusRow> STATUS = new ReportType<>("status", StatusRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ClusterMemberRow> CLUSTER =
            new ReportType<>("cluster", ClusterMemberRow.class, Sharding.ONE_BROKER);
    public static final ReportType<SiteRow> SITE = new ReportType<>("site", SiteRow.class, Sharding.ONE_BROKER);
    public static final ReportType<MembershipRow> MEMBERSHIP =
            new ReportType<>("membership", MembershipRow.class, Sharding.ONE_BROKER);
    public static final ReportType<LatencyBucketRow> SYNCS =
            new ReportType<>("syncs", LatencyBucketRow.class, Sharding.ONE_BROKER);
    public static final ReportType<LatencyBucketRow> READS =
            new ReportType<>("reads", LatencyBucketRow.class, Sharding.ONE_BROKER);
    public static final ReportType<WaitsRow> WAITS = new ReportType<>("waits", WaitsRow.class, Sharding.ONE_BROKER);
    public static final ReportType<StageLatencyRow> STAGES =
            new ReportType<>("stages", StageLatencyRow.class, Sharding.ONE_BROKER);
    public static final ReportType<MetricsSampleRow> METRICS_HISTORY =
            new ReportType<>("metricsHistory", MetricsSampleRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ProtocolRow> PROTOCOLS =
            new ReportType<>("protocols", ProtocolRow.class, Sharding.ONE_BROKER);
    public static final ReportType<UserRow> USERS = new ReportType<>("users", UserRow.class, Sharding.ONE_BROKER);
    public static final ReportType<PermissionRow> PERMISSIONS =
            new ReportType<>("permissions", PermissionRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ShardRow> SHARD = new ReportType<>("shard", ShardRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ShardBacklogRow> SHARD_BACKLOG =
            new ReportType<>("shardBacklog", ShardBacklogRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ShardBacklogRow> SHARD_MOVE_CHECK =
            new ReportType<>("shardMoveCheck", ShardBacklogRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ShardDefinitionRow> SHARD_DEFINITIONS =
            new ReportType<>("shardDefinitions", ShardDefinitionRow.class, Sharding.ONE_BROKER);
    public static final ReportType<ConnectionRow> CONNECTIONS =
            new ReportType<>("connections", ConnectionRow.class, Sharding.CONCATENATED);
    public static final ReportType<ConnectionDetailRow> CONNECTION =
            new ReportType<>("connection", ConnectionDetailRow.class, Sharding.CONCATENATED);
    public static final ReportType<ConsumerRow> CONSUMERS =
            new ReportType<>("consumers", ConsumerRow.class, Sharding.CONCATENATED);
    public static final ReportType<ConsumerRow> SLOW_CONSUMERS =
            new ReportType<>("slowConsumers", ConsumerRow.class, Sharding.CONCATENATED);
    public static final ReportType<PermissionRow> OWN_PERMISSIONS =
            new ReportType<>("ownPermissions", PermissionRow.class, Sharding.ONE_BROKER);
    public static final ReportType<PromotionRow> PROMOTION =
            new ReportType<>("promotion", PromotionRow.class, Sharding.CONCATENATED);
    public static final ReportType<IdentityRow> IDENTITY =
            new ReportType<>("identity", IdentityRow.class, Sharding.CONCATENATED);
    public static final ReportType<QuotaRow> QUOTAS = new ReportType<>("quotas", QuotaRow.class, Sharding.CONCATENATED);
    public static final ReportType<ScheduleRow> SCHEDULES =
            new ReportType<>("schedules", ScheduleRow.class, Sharding.CONCATENATED);
    public static final ReportType<ScheduleMessageRow> SCHEDULE_MESSAGE =
            new ReportType<>("scheduleMessage", ScheduleMessageRow.class, Sharding.CONCATENATED);
    public static final ReportType<DelayedMessageRow> DELAYED_MESSAGES =
            new ReportType<>("delayedMessages", DelayedMessageRow.class, Sharding.CONCATENATED);
    public static final ReportType<HistoryMessageRow> PAST_MESSAGES =
            new ReportType<>("pastMessages", HistoryMessageRow.class, Sharding.CONCATENATED);
    public static final ReportType<HistoryStartRow> HISTORY_START =
            new ReportType<>("historyStart", HistoryStartRow.class, Sharding.CONCATENATED);
    public static final ReportType<DuplicateDetectionRow> DUPLICATE_DETECTION =
            new ReportType<>("duplicateDetection", DuplicateDetectionRow.class, Sharding.CONCATENATED);
    public static final ReportType<DuplicateDetectionRow> DIVERTED_DUPLICATE_DETECTION =
            new ReportType<>("divertedDuplicateDetection", DuplicateDetectionRow.class, Sharding.CONCATENATED);
    public static final ReportType<TraceEventRow> MESSAGE_TRACE =
            new ReportType<>("messageTrace", TraceEventRow.class, Sharding.CONCATENATED);
    public static final ReportType<DestinationRow> DESTINATIONS =
            new ReportType<>("destinations", DestinationRow.class, Sharding.MERGED);
    public static final ReportType<SubscriptionRow> SUBSCRIPTIONS =
            new ReportType<>("subscriptions", SubscriptionRow.class, Sharding.MERGED);
    public static final ReportType<SubscriptionRow> SUBSCRIPTION =
            new ReportType<>("subscription", SubscriptionRow.class, Sharding.MERGED);
    public static final ReportType<BrowsableQueueRow> BROWSABLE_QUEUE =
            new ReportType<>("browsableQueue", BrowsableQueueRow.class, Sharding.MERGED);

    /** All reports of this release. */
    public static final List<ReportType<?>> ALL = List.of(
            STATUS,
            CLUSTER,
            SITE,
            MEMBERSHIP,
            SYNCS,
            READS,
            WAITS,
            STAGES,
            METRICS_HISTORY,
            PROTOCOLS,
            USERS,
            PERMISSIONS,
            SHARD,
            SHARD_BACKLOG,
            SHARD_MOVE_CHECK,
            SHARD_DEFINITIONS,
            CONNECTIONS,
            CONNECTION,
            CONSUMERS,
            SLOW_CONSUMERS,
            OWN_PERMISSIONS,
            PROMOTION,
            IDENTITY,
            QUOTAS,
            SCHEDULES,
            SCHEDULE_MESSAGE,
            DELAYED_MESSAGES,
            PAST_MESSAGES,
            HISTORY_START,
            DUPLICATE_DETECTION,
            DIVERTED_DUPLICATE_DETECTION,
            MESSAGE_TRACE,
            DESTINATIONS,
            SUBSCRIPTIONS,
            SUBSCRIPTION,
            BROWSABLE_QUEUE);

    /** How a client presents the report of a deployment with several shards. */
    public enum Sharding {
        /** It describes the broker that the URI has led to. */
        ONE_BROKER,
        /** Each row belongs to one shard, and gains the column {@link ReportType#SHARD_COLUMN}. */
        CONCATENATED,
        /** The shards' rows about the same subject become one, as the columns' {@link Merged} annotations say. */
        MERGED
    }

    /** The shard that a row of a concatenated report has come from. */
    public static final String SHARD_COLUMN = "shard";

    /** Looks up a report by name. A newer broker may have others. */
    public static Optional<ReportType<?>> find(String name) {
        return ALL.stream().filter(type -> type.name.equals(name)).findFirst();
    }

    /** Returns the columns. */
    public RowType<R> rowType() {
        return RowType.of(rowClass);
    }

    /** Converts a row that a broker of any release has sent, see {@link RowType#read}. */
    public R read(Map<String, ?> row) {
        return rowType().read(row);
    }

    /** Returns a consumer of received rows that passes them on as records. */
    public Consumer<Map<String, Object>> reading(Consumer<? super R> consumer) {
        return row -> consumer.accept(read(row));
    }
}
