package io.epona.broker.admin;

import io.epona.broker.access.AccessControl;
import io.epona.broker.access.EffectivePermissionReport;
import io.epona.broker.access.UserListReport;
import io.epona.broker.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.delivery.DeliveryScheduler;
import io.epona.broker.destination.DestinationPolicyResolver;
import io.epona.broker.flow.FlowControl;
import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.report.Report;
import io.epona.broker.report.ReportPageBuilder;
import io.epona.broker.runtime.BrokerCoreSettings;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.schedule.CronScheduler;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.session.ConnectionDetailReport;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConnectionReport;
import io.epona.broker.session.ConsumerReport;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.InspectDecoder;
import io.epona.protocol.wire.InspectedEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * Serves monitoring requests: looks up the report by name, authorizes the client and encodes one page. Event loop only.
 */
public final class ReportRequestHandler implements ClientRequestHandler {
    private static final int CELL_LENGTH =
            InspectedEncoder.CellsEncoder.sbeBlockLength() + InspectedEncoder.CellsEncoder.textHeaderLength();

    private final AccessControl access;
    private final ResponseSender answers;
    private final Map<String, Report> byName = new TreeMap<>();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final InspectedEncoder inspected = new InspectedEncoder();

    public ReportRequestHandler(
            ReportSources subjects,
            SubscriptionCatchUpCoordinator catchUp,
            ClusterLeaderControl leadership,
            BrokerCoreSettings settings,
            AccessControl access,
            ResponseSender answers,
            EpochClock clock) {
        this.access = access;
        this.answers = answers;
        BrokerState state = subjects.state();
        DeliveryScheduler deliveries = subjects.deliveries();
        ConnectionRegistry connections = subjects.connections();
        IndexedJournal log = subjects.log();
        boolean isDurable = settings.isDurable();
        byName.put("status", new BrokerStatusReport(subjects, settings, access, clock));
        byName.put("cluster", new ClusterReport(leadership::view));
        byName.put("syncs", new FsyncLatencyReport(log.journal()));
        byName.put("stages", new MessageStageLatencyReport(deliveries.stages()));
        byName.put("users", new UserListReport(access));
        byName.put("permissions", new EffectivePermissionReport(access));
        byName.put("connections", new ConnectionReport(connections));
        byName.put("connection", new ConnectionDetailReport(connections));
        byName.put("consumers", new ConsumerReport(state, connections, false));
        byName.put("slowConsumers", new ConsumerReport(state, connections, true));
        byName.put("browsableQueue", new QueueExistenceReport(state.destinations()));
        DurableSubscriptionReport subscriptions = new DurableSubscriptionReport(state.destinations(), catchUp, clock);
        byName.put("subscriptions", subscriptions);
        byName.put("subscription", new SingleSubscriptionReport(state.destinations(), subscriptions));
        byName.put("schedules", new ScheduleReport(subjects.timetable()));
        byName.put("scheduleMessage", new ScheduleMessageReport(state.schedules()));
        byName.put("delayedMessages", new DelayedMessageReport(state.destinations(), deliveries));
        byName.put(
                "pastMessages",
                new MessageHistoryReport(
                        state.publisher(),
                        log,
                        state.history(),
                        state.destinations().targets().ages(),
                        isDurable));
        byName.put("historyStart", new HistoryStartReport(state.destinations(), state.history()));
        byName.put(
                "messageTrace",
                new MessageTraceReport(state.destinations(), deliveries, log, state.history(), isDurable));
        byName.put(
                "destinations",
                new DestinationReport(
                        state.destinations(),
                        subjects.policies(),
                        deliveries.statistics(),
                        state.history().archive(),
                        clock));
    }

    /** Adds a report, and returns this handler. */
    public ReportRequestHandler with(String name, Report report) {
        byName.put(name, report);
        return this;
    }

    /** The components that reports read. */
    public record ReportSources(
            BrokerState state,
            DeliveryScheduler deliveries,
            FlowControl flow,
            ConnectionRegistry connections,
            DestinationPolicyResolver policies,
            CronScheduler timetable,
            IndexedJournal log) {}

    @Override
    public boolean handle(
            BrokerConnection connection, MessageHeaderDecoder frameHeader, DirectBuffer buffer, int offset) {
        if (frameHeader.templateId() != InspectDecoder.TEMPLATE_ID) {
            return false;
        }
        InspectDecoder frame = new InspectDecoder().wrapAndApplyHeader(buffer, offset, frameHeader);
        long request = frame.request();
        long after = frame.after();
        int maxRows = frame.maxRows();
        String name = frame.report();
        String about = frame.about();
        answers.readOnly(connection, request, () -> {
            Report report = byName.get(name);
            if (report == null) {
                throw new RequestRejectedException(
                        ErrorCode.NOT_SUPPORTED, "no such report: report=" + name + " known=" + byName.keySet());
            }
            ConnectionAuthorizer permissions = connection.permissions();
            boolean isFiltered = report.checksPermission() || report.isByDestination() && access.hasPermissionRules();
            if (!isFiltered && !permissions.isMonitor()) {
                permissions.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            ReportPageBuilder page = new ReportPageBuilder(maxRows, permissions);
            report.fill(page, about, after);
            write(connection.peer(), request, report.columns(), page);
        });
        return true;
    }

    private void write(ClientSocket peer, long request, List<String> columns, ReportPageBuilder page) {
        MutableDirectBuffer buffer = peer.begin(length(columns, page));
        InspectedEncoder frame = inspected
                .wrapAndApplyHeader(buffer, peer.offset(), header)
                .request(request)
                .complete((short) (page.isComplete() ? 1 : 0))
                .next(page.next());
        InspectedEncoder.ColumnsEncoder names = frame.columnsCount(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            Object first = page.rows().isEmpty() ? "" : page.rows().get(0)[i];
            names.next().kind(kind(first)).name(columns.get(i));
        }
        InspectedEncoder.CellsEncoder cells = frame.cellsCount(page.rows().size() * columns.size());
        for (Object[] row : page.rows()) {
            for (Object value : row) {
                put(cells.next(), value);
            }
        }
        peer.end(Protocol.HEADER_LENGTH + frame.encodedLength());
    }

    private static ValueKind kind(Object value) {
        if (value instanceof String) {
            return ValueKind.TEXT;
        }
        return value instanceof Boolean ? ValueKind.BOOLEAN : ValueKind.LONG;
    }

    private static void put(InspectedEncoder.CellsEncoder cell, Object value) {
        if (value instanceof String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            cell.number(0).putText(bytes, 0, bytes.length);
        } else {
            boolean isTrue = Boolean.TRUE.equals(value);
            cell.number(value instanceof Long number ? number : isTrue ? 1 : 0).putText(new byte[0], 0, 0);
        }
    }

    /** Returns an upper bound of the frame's size. */
    private static int length(List<String> columns, ReportPageBuilder page) {
        int length = Protocol.HEADER_LENGTH
                + InspectedEncoder.BLOCK_LENGTH
                + InspectedEncoder.ColumnsEncoder.HEADER_SIZE
                + InspectedEncoder.CellsEncoder.HEADER_SIZE
                + page.rows().size() * columns.size() * CELL_LENGTH;
        for (String column : columns) {
            length += InspectedEncoder.ColumnsEncoder.sbeBlockLength()
                    + InspectedEncoder.ColumnsEncoder.nameHeaderLength()
                    + column.length();
        }
        for (Object[] row : page.rows()) {
            for (Object value : row) {
                // A UTF-16 code unit takes at most three bytes in UTF-8.
                length += value instanceof String text ? 3 * text.length() : 0;
            }
        }
        return length;
    }
}
