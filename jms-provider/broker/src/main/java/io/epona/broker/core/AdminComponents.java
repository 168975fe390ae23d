package io.epona.broker.core;

import io.epona.broker.session.ConsumerSources;
import io.epona.broker.session.BrokerConsumerFactory;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.admin.BrokerControlHandler;
import io.epona.broker.admin.BulkMessageOperations;
import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.DestinationAdminHandler;
import io.epona.broker.admin.DestinationDeleter;
import io.epona.broker.admin.DestinationDependents;
import io.epona.broker.admin.IdleDestinationSweeper;
import io.epona.broker.admin.ReplayRequestHandler;
import io.epona.broker.admin.ScheduleRequestHandler;
import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.admin.SharedUseHandler;
import io.epona.broker.admin.SubscriptionAdminHandler;
import io.epona.broker.admin.SubscriptionSeekHandler;
import io.epona.broker.admin.backup.BackupRequestHandler;
import io.epona.broker.admin.handover.MoveCheckReport;
import io.epona.broker.admin.metrics.MetricsHistoryReport;
import io.epona.broker.admin.metrics.MetricsHistorySampler;
import io.epona.broker.admin.report.ReportComponents;
import io.epona.broker.admin.report.ReportRequestHandler;
import io.epona.broker.admin.report.SiteReport;
import io.epona.broker.core.inbound.AckTimeoutRequestDecoder;
import io.epona.broker.core.inbound.AdminRequestDecoder;
import io.epona.broker.core.inbound.ClientRequestDecoder;
import io.epona.broker.core.inbound.ConnectionAcceptor;
import io.epona.broker.core.inbound.GatewayRequestDecoder;
import io.epona.broker.core.inbound.HandoverRequestDecoder;
import io.epona.broker.core.inbound.LargeSendReceiver;
import io.epona.broker.core.inbound.XaRequestDecoder;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.backlog.LastValueGrowth;
import io.epona.broker.destination.delivery.BacklogIndexUpdater;
import io.epona.broker.destination.delivery.DeadLetterMover;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryReader;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.MessageBrowser;
import io.epona.broker.destination.delivery.MessageDeadlineTimer;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.QueueOverflowEvictor;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.StorageReleaser;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.history.catchup.HistoryMessageInserter;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.retention.DestinationRetention;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.ConsistencyCheck;
import io.epona.broker.recovery.compaction.BacklogSorter;
import io.epona.broker.recovery.compaction.Checkpointer;
import io.epona.broker.recovery.compaction.JournalCompactor;
import io.epona.broker.recovery.compaction.JournalRetention;
import io.epona.broker.recovery.integrity.DamagedMessageQuarantine;
import io.epona.broker.recovery.integrity.JournalCorruptionScanner;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.access.LoginFailureBackoff;
import io.epona.broker.session.AckTimeoutHandler;
import io.epona.broker.session.AckTimeoutSweeper;
import io.epona.broker.session.BrokerSessionFactory;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConsumerRequestHandler;
import io.epona.broker.session.DeliveryRecall;
import io.epona.broker.session.DestinationCheckHandler;
import io.epona.broker.session.PromotionGuard;
import io.epona.broker.session.QueueBrowseHandler;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.session.TemporaryDestinationHandler;
import io.epona.broker.session.XaRequestExecutor;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.site.PrimaryCuts;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.transaction.SendKeyReader;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.UndecidedIds;
import io.epona.broker.transaction.large.LargeTransactionCommitter;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.broker.transaction.xa.CrossShardKeyHolds;
import io.epona.broker.transaction.xa.CrossShardResolver;
import io.epona.broker.transaction.xa.TransactionStatusCheckSender;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.transaction.xa.XaBranchCompleter;
import io.epona.broker.transaction.xa.XaBranchDeadLetterSender;
import io.epona.broker.transaction.xa.XaReplayWindows;
import io.epona.broker.transaction.xa.XaVerbDispatcher;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.protocol.report.ReportType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/** Wires the handlers of administrative requests and reports to the {@link CoreComponents}. */
final class AdminComponents {
    private final CoreComponents core;
    private final BrokerState state;
    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final BrokerEventLoop loop;
    private final EpochClock clock;

    AdminComponents(CoreComponents core) {
        this.core = core;
        this.state = core.state;
        this.destinations = core.destinations;
        this.effects = core.effects;
        this.numbers = core.numbers;
        this.loop = core.loop;
        this.clock = core.clock;
    }

    AdminRequestDecoder requests(ResponseSender responses) {
        boolean isDurable = core.settings.isDurable();
        DestinationDeleter deleter = core.deleter();
        BulkMessageOperations bulkOperations = new BulkMessageOperations(
                destinations,
                effects,
                numbers,
                core.router,
                state.history(),
                core.deliveries,
                core.reader,
                core.removal,
                core.statistics,
                core.filters,
                core.browser,
                core.moves.source,
                loop);
        ShardMapHandler shardMaps = new ShardMapHandler(
                destinations, effects, numbers, state.history(), core.shardConnections(), isDurable, clock);
        return new AdminRequestDecoder(
                responses,
                new DestinationAdminHandler(
                        destinations, core.access, deleter, core.flow.throttle().heap(), core.router.duplicates(), effects.versions()),
                bulkOperations,
                new SubscriptionAdminHandler(destinations, core.catchUp, bulkOperations, deleter),
                new ReplayRequestHandler(
                        destinations,
                        effects,
                        numbers,
                        state.ages(),
                        core.router,
                        state.duplicateDetector(),
                        state.history(),
                        core.flow.throttle(),
                        loop,
                        core.indexedJournal,
                        isDurable,
                        clock),
                new SubscriptionSeekHandler(destinations, state.history(), core.catchUp, core.indexedJournal, isDurable),
                new ScheduleRequestHandler(destinations, effects.versions(), numbers, core.scheduler),
                reports(shardMaps),
                new BrokerControlHandler(core.access, core.connections, core.leadership, loop),
                backups(),
                shardMaps,
                new SharedUseHandler(destinations, core.access),
                new HandoverRequestDecoder(core.moves.source, core.moves.target, core.moves.deadline));
    }

    private ReportRequestHandler reports(ShardMapHandler shardMaps) {
        ReportComponents reports = new ReportComponents(
                state,
                core.reader,
                core.removal,
                core.statistics,
                core.stages,
                core.rates,
                core.connections,
                core.indexedJournal,
                core.catchUp,
                core.settings,
                core.access,
                clock);
        reports.addBrokerReports(core.flow, core.leadership, new SiteReport(core.site));
        reports.addLatencyReports(loop, () -> core.dutyCycle.maintenance().sorter().copiedLength());
        reports.addDestinationReports(core.scheduler);
        reports.addShardReports(shardMaps, core.shardConnections(), core.moves.progress::rows);
        return reports.handler()
                .with(ReportType.SHARD_MOVE_CHECK, new MoveCheckReport(destinations, shardMaps, core.reader))
                .with(ReportType.METRICS_HISTORY, new MetricsHistoryReport(core.metrics));
    }

    private BackupRequestHandler backups() {
        BackupGuard guard = core.branches.backupGuard();
        Optional<PrimaryCuts> cuts = core.site.map(SiteAgent::cuts);
        return new BackupRequestHandler(
                core.indexedJournal,
                state.shards(),
                effects,
                state.corruption(),
                guard,
                cuts,
                core.settings.isDurable(),
                loop,
                clock);
    }
}
