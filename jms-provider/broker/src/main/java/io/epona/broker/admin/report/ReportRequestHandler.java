package io.epona.broker.admin.report;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.AdminResponseEncoder;
import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.access.EffectivePermissionReport;
import io.epona.broker.security.access.UserListReport;
import io.epona.broker.security.quota.QuotaReport;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.session.ConnectionDetailReport;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConnectionReport;
import io.epona.broker.session.ConsumerReport;
import io.epona.broker.session.ProtocolReport;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.EpochClock;

/**
 * Serves monitoring requests: looks up the report by name, authorizes the client and fills one page. Event loop only.
 */
public final class ReportRequestHandler {

    private final AccessControl access;
    private final Map<String, Registration<?>> byName = new TreeMap<>();

    private record Registration<R extends Row>(ReportType<R> type, Report<R> report) {
        ReportPageBuilder<R> fill(ConnectionAuthorizer authorizer, String about, long after, int maxRows)
                throws RequestRejectedException {
            ReportPageBuilder<R> page = new ReportPageBuilder<>(type.rowType(), maxRows, authorizer);
            report.fill(page, about, after);
            return page;
        }
    }

    public ReportRequestHandler(
            BrokerState state,
            DeliveryScheduler deliveries,
            FlowControl flow,
            ConnectionRegistry connections,
            DestinationPolicyResolver policies,
            CronScheduler scheduler,
            IndexedJournal journal,
            SubscriptionCatchUpCoordinator catchUp,
            ClusterLeaderControl leadership,
            CoreSettings settings,
            AccessControl access,
            EpochClock clock) {
        this.access = access;

        boolean isDurable = settings.isDurable();
        with(
                ReportType.STATUS,
                new BrokerStatusReport(state, deliveries, flow, connections, journal, settings, access, clock));
        with(ReportType.CLUSTER, new ClusterReport(leadership::view));
        with(
                ReportType.MEMBERSHIP,
                (page, about, after) -> leadership.membership().ifPresent(page::add));
        with(ReportType.SYNCS, new FsyncLatencyReport(journal.journal()));
        with(ReportType.STAGES, new MessageStageLatencyReport(deliveries.stages()));
        with(ReportType.USERS, new UserListReport(access));
        with(ReportType.PERMISSIONS, new EffectivePermissionReport(access));
        with(ReportType.OWN_PERMISSIONS, new OwnPermissionsReport());
        with(ReportType.CONNECTIONS, new ConnectionReport(connections));
        with(ReportType.CONNECTION, new ConnectionDetailReport(connections));
        with(ReportType.QUOTAS, new QuotaReport(connections.quotaAccounts()));
        with(ReportType.PROTOCOLS, new ProtocolReport(connections));
        with(ReportType.CONSUMERS, new ConsumerReport(state, connections, false));
        with(ReportType.SLOW_CONSUMERS, new ConsumerReport(state, connections, true));
        with(ReportType.BROWSABLE_QUEUE, new QueueExistenceReport(state.destinations()));
        with(ReportType.DUPLICATE_DETECTION, new DuplicateDetectionReport(state.destinations(), policies));
        DurableSubscriptionReport subscriptions = new DurableSubscriptionReport(state.destinations(), catchUp, clock);
        with(ReportType.SUBSCRIPTIONS, subscriptions);
        with(ReportType.SUBSCRIPTION, new SingleSubscriptionReport(state.destinations(), subscriptions));
        with(ReportType.SCHEDULES, new ScheduleReport(scheduler));
        with(ReportType.SCHEDULE_MESSAGE, new ScheduleMessageReport(state.schedules()));
        with(ReportType.DELAYED_MESSAGES, new DelayedMessageReport(state.destinations(), deliveries));
        with(
                ReportType.PAST_MESSAGES,
                new MessageHistoryReport(state.router().lookup(), journal, state.history(), state.ages(), isDurable));
        with(ReportType.HISTORY_START, new HistoryStartReport(state.destinations(), state.history()));
        with(
                ReportType.MESSAGE_TRACE,
                new MessageTraceReport(state.destinations(), deliveries, journal, state.history(), isDurable));
        with(
                ReportType.DESTINATIONS,
                new DestinationReport(
                        state.destinations(),
                        policies,
                        deliveries.statistics(),
                        deliveries.rates(),
                        state.history().archive(),
                        clock));
    }

    /** Adds a report, and returns this handler. */
    public <R extends Row> ReportRequestHandler with(ReportType<R> type, Report<R> report) {
        byName.put(type.name(), new Registration<>(type, report));
        return this;
    }

    /** Responds with the page of a report that follows a cursor. */
    public void inspect(AdminRequest request, String name, String about, long after, int maxRows)
            throws RequestRejectedException {
        request.check(() -> {
            Registration<?> registration = byName.get(name);
            if (registration == null) {
                throw new RequestRejectedException(
                        ErrorCode.NOT_SUPPORTED, "no such report: report=" + name + " known=" + byName.keySet());
            }
            Report<?> report = registration.report();
            ConnectionAuthorizer authorizer = request.authorizer();
            boolean isFiltered = report.checksPermission() || report.isByDestination() && access.hasPermissionRules();
            if (!isFiltered && !authorizer.isMonitor()) {
                authorizer.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            ReportPageBuilder<?> page = registration.fill(authorizer, about, after, maxRows);
            Runnable respond =
                    () -> request.respond(socket -> AdminResponseEncoder.inspected(socket, request.number(), page));
            if (report.awaitsDurability()) {
                request.whenDurable(respond);
            } else {
                respond.run();
            }
        });
    }
}
