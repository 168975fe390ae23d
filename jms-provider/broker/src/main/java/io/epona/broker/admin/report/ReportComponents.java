package io.epona.broker.admin.report;

import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.access.EffectivePermissionReport;
import io.epona.broker.security.access.UserListReport;
import io.epona.broker.security.quota.QuotaReport;
import io.epona.broker.session.ConnectionDetailReport;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConnectionReport;
import io.epona.broker.session.ConsumerReport;
import io.epona.broker.session.ProtocolReport;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.journal.JournalReads;
import io.epona.journal.read.ReadStatistics;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.report.WaitsRow;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/** Wires the reports to the parts of the broker that they read. It is not used once the broker serves. */
public final class ReportComponents {
    private final BrokerState state;
    private final QueuedMessageReader reader;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final MessageStageLatencies stages;
    private final DeliveryRateLimiter rates;
    private final ConnectionRegistry connections;
    private final IndexedJournal journal;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final CoreSettings settings;
    private final AccessControl access;
    private final EpochClock clock;
    private final DestinationRegistry destinations;
    private final ReportRequestHandler handler;

    public ReportComponents(
            BrokerState state,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            MessageStageLatencies stages,
            DeliveryRateLimiter rates,
            ConnectionRegistry connections,
            IndexedJournal journal,
            SubscriptionCatchUpCoordinator catchUp,
            CoreSettings settings,
            AccessControl access,
            EpochClock clock) {
        this.state = state;
        this.reader = reader;
        this.removal = removal;
        this.statistics = statistics;
        this.stages = stages;
        this.rates = rates;
        this.connections = connections;
        this.journal = journal;
        this.catchUp = catchUp;
        this.settings = settings;
        this.access = access;
        this.clock = clock;
        this.destinations = state.destinations();
        this.handler = new ReportRequestHandler(access, journal.journal().reads());
    }

    /** The handler that serves the reports that were added. */
    public ReportRequestHandler handler() {
        return handler;
    }

    public void addBrokerReports(FlowControl flow, ClusterLeaderControl leadership, SiteReport site) {
        handler.with(
                ReportType.STATUS,
                new BrokerStatusReport(
                        destinations,
                        state.versions(),
                        state.router(),
                        state.memory(),
                        state.corruption(),
                        state.branches(),
                        removal,
                        statistics,
                        flow,
                        connections,
                        journal,
                        settings,
                        access,
                        leadership::view,
                        clock));
        handler.with(ReportType.CLUSTER, new ClusterReport(leadership::view));
        handler.with(
                ReportType.MEMBERSHIP, (page, _, _) -> leadership.membership().ifPresent(page::add));
        handler.with(ReportType.USERS, new UserListReport(access));
        handler.with(ReportType.PERMISSIONS, new EffectivePermissionReport(access));
        handler.with(ReportType.OWN_PERMISSIONS, new OwnPermissionsReport(destinations.isAutoCreated()));
        handler.with(ReportType.CONNECTIONS, new ConnectionReport(connections));
        handler.with(ReportType.CONNECTION, new ConnectionDetailReport(connections));
        handler.with(ReportType.QUOTAS, new QuotaReport(connections.quotaAccounts()));
        handler.with(ReportType.PROTOCOLS, new ProtocolReport(connections));
        handler.with(ReportType.SITE, site);
        handler.with(ReportType.IDENTITY, new IdentityReport(state.identity(), state.effects(), settings.isDurable()));
        handler.with(ReportType.PROMOTION, new PromotionReport(state.site()::state));
    }

    public void addLatencyReports(BrokerEventLoop loop, LongSupplier sortedLength) {
        JournalReads reads = journal.journal().reads();
        handler.with(ReportType.SYNCS, new LatencyHistogramReport(journal.journal()::syncTimes));
        handler.with(
                ReportType.READS,
                new LatencyHistogramReport(() -> reads.statistics().times()));
        handler.with(ReportType.STAGES, new MessageStageLatencyReport(stages));
        handler.with(ReportType.WAITS, (page, _, _) -> {
            ReadStatistics read = reads.statistics();
            long stallMs = TimeUnit.NANOSECONDS.toMillis(loop.longestStallNs());
            long durablePosition = journal.journal().durablePosition();
            long pendingBytes = journal.journal().appendPosition() - durablePosition;
            page.add(new WaitsRow(
                    read.times().sumNs(),
                    read.readBytes(),
                    read.missCount(),
                    stallMs,
                    durablePosition,
                    pendingBytes,
                    sortedLength.getAsLong()));
        });
    }

    public void addDestinationReports(CronScheduler scheduler) {
        DestinationPolicyResolver policies = destinations.policies();
        boolean isDurable = settings.isDurable();
        handler.with(ReportType.CONSUMERS, new ConsumerReport(destinations, state.branches(), connections, false));
        handler.with(ReportType.SLOW_CONSUMERS, new ConsumerReport(destinations, state.branches(), connections, true));
        handler.with(ReportType.BROWSABLE_QUEUE, new QueueExistenceReport(destinations));
        handler.with(ReportType.DUPLICATE_DETECTION, new DuplicateDetectionReport(destinations));
        handler.with(ReportType.DIVERTED_DUPLICATE_DETECTION, new DivertedDuplicateDetectionReport(destinations));
        DurableSubscriptionReport subscriptions = new DurableSubscriptionReport(destinations, catchUp, clock);
        handler.with(ReportType.SUBSCRIPTIONS, subscriptions);
        handler.with(ReportType.SUBSCRIPTION, new SingleSubscriptionReport(destinations, subscriptions));
        handler.with(ReportType.SCHEDULES, new ScheduleReport(scheduler));
        handler.with(ReportType.SCHEDULE_MESSAGE, new ScheduleMessageReport(state.schedules()));
        handler.with(ReportType.DELAYED_MESSAGES, new DelayedMessageReport(destinations, reader));
        handler.with(
                ReportType.PAST_MESSAGES,
                new MessageHistoryReport(state.router().lookup(), journal, state.history(), state.ages(), isDurable));
        handler.with(ReportType.HISTORY_START, new HistoryStartReport(destinations, state.history()));
        handler.with(
                ReportType.MESSAGE_TRACE,
                new MessageTraceReport(destinations, statistics, journal, state.history(), isDurable));
        handler.with(
                ReportType.DESTINATIONS,
                new DestinationReport(
                        destinations,
                        policies,
                        statistics,
                        rates,
                        state.history().archive(),
                        clock));
    }

    public void addShardReports(
            ShardMapHandler maps, ShardConnections shardConnections, Function<String, List<ShardBacklogRow>> handover) {
        handler.with(
                ReportType.SHARD,
                new ShardReport(
                        destinations, state.numbers(), state.branches(), maps, shardConnections, access, clock));
        handler.with(ReportType.SHARD_DEFINITIONS, new ShardDefinitionReport(destinations, access));
        handler.with(
                ReportType.SHARD_BACKLOG,
                new ShardBacklogReport(
                        destinations, state.branches(), state.schedules(), shardConnections, catchUp, handover));
    }
}
