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
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.EpochClock;

/**
 * Serves monitoring requests: looks up the report by name, authorizes the client and fills one page. Event loop only.
 */
public final class ReportRequestHandler {

    private final AccessControl access;
    private final Map<String, Report> byName = new TreeMap<>();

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
        byName.put(
                "status",
                new BrokerStatusReport(state, deliveries, flow, connections, journal, settings, access, clock));
        byName.put("cluster", new ClusterReport(leadership::view));
        byName.put("syncs", new FsyncLatencyReport(journal.journal()));
        byName.put("stages", new MessageStageLatencyReport(deliveries.stages()));
        byName.put("users", new UserListReport(access));
        byName.put("permissions", new EffectivePermissionReport(access));
        byName.put("connections", new ConnectionReport(connections));
        byName.put("connection", new ConnectionDetailReport(connections));
        byName.put("protocols", new ProtocolReport(connections));
        byName.put("consumers", new ConsumerReport(state, connections, false));
        byName.put("slowConsumers", new ConsumerReport(state, connections, true));
        byName.put("browsableQueue", new QueueExistenceReport(state.destinations()));
        DurableSubscriptionReport subscriptions = new DurableSubscriptionReport(state.destinations(), catchUp, clock);
        byName.put("subscriptions", subscriptions);
        byName.put("subscription", new SingleSubscriptionReport(state.destinations(), subscriptions));
        byName.put("schedules", new ScheduleReport(scheduler));
        byName.put("scheduleMessage", new ScheduleMessageReport(state.schedules()));
        byName.put("delayedMessages", new DelayedMessageReport(state.destinations(), deliveries));
        byName.put(
                "pastMessages",
                new MessageHistoryReport(state.router(), journal, state.history(), state.ages(), isDurable));
        byName.put("historyStart", new HistoryStartReport(state.destinations(), state.history()));
        byName.put(
                "messageTrace",
                new MessageTraceReport(state.destinations(), deliveries, journal, state.history(), isDurable));
        byName.put(
                "destinations",
                new DestinationReport(
                        state.destinations(),
                        policies,
                        deliveries.statistics(),
                        state.history().archive(),
                        clock));
    }

    /** Adds a report, and returns this handler. */
    public ReportRequestHandler with(String name, Report report) {
        byName.put(name, report);
        return this;
    }

    /** Responds with the page of a report that follows a cursor. */
    public void inspect(AdminRequest request, String name, String about, long after, int maxRows)
            throws RequestRejectedException {
        request.check(() -> {
            Report report = byName.get(name);
            if (report == null) {
                throw new RequestRejectedException(
                        ErrorCode.NOT_SUPPORTED, "no such report: report=" + name + " known=" + byName.keySet());
            }
            ConnectionAuthorizer authorizer = request.authorizer();
            boolean isFiltered = report.checksPermission() || report.isByDestination() && access.hasPermissionRules();
            if (!isFiltered && !authorizer.isMonitor()) {
                authorizer.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            ReportPageBuilder page = new ReportPageBuilder(maxRows, authorizer);
            report.fill(page, about, after);
            Runnable respond = () -> request.respond(
                    socket -> AdminResponseEncoder.inspected(socket, request.number(), report.columns(), page));
            if (report.awaitsDurability()) {
                request.whenDurable(respond);
            } else {
                respond.run();
            }
        });
    }
}
