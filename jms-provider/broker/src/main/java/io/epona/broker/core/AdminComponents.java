package io.epona.broker.core;

import io.epona.broker.admin.BrokerControlHandler;
import io.epona.broker.admin.BulkMessageOperations;
import io.epona.broker.admin.DestinationAdminHandler;
import io.epona.broker.admin.DestinationDeleter;
import io.epona.broker.admin.MoveTargets;
import io.epona.broker.admin.ReplayRequestHandler;
import io.epona.broker.admin.ScheduleRequestHandler;
import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.admin.SharedUseHandler;
import io.epona.broker.admin.SubscriptionAdminHandler;
import io.epona.broker.admin.SubscriptionSeekHandler;
import io.epona.broker.admin.backup.BackupRequestHandler;
import io.epona.broker.admin.handover.MoveCheckReport;
import io.epona.broker.admin.metrics.MetricsHistoryReport;
import io.epona.broker.admin.report.ReportComponents;
import io.epona.broker.admin.report.ReportRequestHandler;
import io.epona.broker.admin.report.SiteReport;
import io.epona.broker.core.inbound.AdminRequestDecoder;
import io.epona.broker.core.inbound.HandoverRequestDecoder;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.site.PrimaryCuts;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.protocol.report.ReportType;
import java.util.Optional;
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
                new MoveTargets(destinations, core.router, core.catchUp),
                state.history(),
                core.deliveries,
                core.delivery.reader,
                core.delivery.removal,
                core.delivery.statistics,
                core.delivery.filters,
                core.delivery.browser,
                core.moves.source,
                loop);
        ShardMapHandler shardMaps = new ShardMapHandler(
                destinations, effects, numbers, state.history(), core.shardConnections(), isDurable, clock);
        return new AdminRequestDecoder(
                responses,
                new DestinationAdminHandler(
                        destinations,
                        core.access,
                        deleter,
                        core.flow.throttle().heap(),
                        core.connections::onUsersChanged),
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
                new SubscriptionSeekHandler(
                        destinations,
                        core.router.routes(),
                        clock,
                        state.history(),
                        core.catchUp,
                        core.indexedJournal,
                        isDurable),
                new ScheduleRequestHandler(destinations, numbers, core.scheduler),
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
                core.delivery.reader,
                core.delivery.removal,
                core.delivery.statistics,
                core.delivery.stages,
                core.delivery.rates,
                core.connections,
                core.indexedJournal,
                core.catchUp,
                core.settings,
                core.access,
                clock);
        reports.addBrokerReports(core.flow, core.leadership, new SiteReport(core.site));
        reports.addLatencyReports(
                loop, () -> core.dutyCycle.maintenance().sorter().copiedLength());
        reports.addDestinationReports(core.scheduler);
        reports.addShardReports(shardMaps, core.shardConnections(), core.moves.progress::rows);
        return reports.handler()
                .with(ReportType.SHARD_MOVE_CHECK, new MoveCheckReport(destinations, shardMaps, core.delivery.reader))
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
