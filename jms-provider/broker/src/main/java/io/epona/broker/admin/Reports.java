package io.epona.broker.admin;

import io.epona.broker.access.Access;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.Policies;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.schedule.Timetable;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.session.ConnectionReport;
import io.epona.broker.session.Connections;
import io.epona.broker.session.ConsumerReport;
import io.epona.broker.session.Permissions;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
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
public final class Reports implements RequestHandler {
    private static final int CELL_LENGTH =
            InspectedEncoder.CellsEncoder.sbeBlockLength() + InspectedEncoder.CellsEncoder.textHeaderLength();

    private final Access access;
    private final Answers answers;
    private final Map<String, Report> byName = new TreeMap<>();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final InspectedEncoder inspected = new InspectedEncoder();

    public Reports(
            Subjects subjects,
            Leadership leadership,
            CoreSettings settings,
            Access access,
            Answers answers,
            EpochClock clock) {
        this.access = access;
        this.answers = answers;
        BrokerState state = subjects.state();
        Deliveries deliveries = subjects.deliveries();
        Connections connections = subjects.connections();
        IndexedLog log = subjects.log();
        boolean isDurable = settings.isDurable();
        byName.put(
                "status",
                new StatusReport(state, deliveries, subjects.throttle(), settings, connections, log.journal(), clock));
        byName.put("cluster", new ClusterReport(leadership::view));
        byName.put("syncs", new SyncReport(log.journal()));
        byName.put("stages", new StageReport(deliveries.stages()));
        byName.put("connections", new ConnectionReport(connections));
        byName.put("consumers", new ConsumerReport(state, connections, false));
        byName.put("slowConsumers", new ConsumerReport(state, connections, true));
        byName.put("browsableQueue", new BrowsableQueueReport(state.destinations()));
        byName.put("schedules", new ScheduleReport(subjects.timetable()));
        byName.put("delayedMessages", new DelayedReport(state.destinations(), deliveries));
        byName.put("pastMessages", new PastReport(state.publisher(), log, state.history(), isDurable));
        byName.put("messageTrace", new TraceReport(state.destinations(), deliveries, log, isDurable));
        byName.put(
                "destinations",
                new DestinationReport(state.destinations(), subjects.policies(), deliveries.traffic(), clock));
    }

    /** The components that reports read. */
    public record Subjects(
            BrokerState state,
            Deliveries deliveries,
            Throttle throttle,
            Connections connections,
            Policies policies,
            Timetable timetable,
            IndexedLog log) {}

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder frameHeader, DirectBuffer buffer, int offset) {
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
                throw new RefusedException(
                        ErrorCode.NOT_SUPPORTED, "no such report: report=" + name + " known=" + byName.keySet());
            }
            Permissions permissions = connection.permissions();
            boolean isFiltered = report.checksPermission() || report.isByDestination() && access.hasRights();
            if (!isFiltered && !permissions.isMonitor()) {
                permissions.require(Right.ADMINISTER, Scope.BROKER);
            }
            Sheet sheet = new Sheet(maxRows, permissions);
            report.fill(sheet, about, after);
            write(connection.peer(), request, report.columns(), sheet);
        });
        return true;
    }

    private void write(Peer peer, long request, List<String> columns, Sheet sheet) {
        MutableDirectBuffer buffer = peer.begin(length(columns, sheet));
        InspectedEncoder frame = inspected
                .wrapAndApplyHeader(buffer, peer.offset(), header)
                .request(request)
                .complete((short) (sheet.isComplete() ? 1 : 0))
                .next(sheet.next());
        InspectedEncoder.ColumnsEncoder names = frame.columnsCount(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            Object first = sheet.rows().isEmpty() ? "" : sheet.rows().get(0)[i];
            names.next().kind(kind(first)).name(columns.get(i));
        }
        InspectedEncoder.CellsEncoder cells = frame.cellsCount(sheet.rows().size() * columns.size());
        for (Object[] row : sheet.rows()) {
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
    private static int length(List<String> columns, Sheet sheet) {
        int length = Protocol.HEADER_LENGTH
                + InspectedEncoder.BLOCK_LENGTH
                + InspectedEncoder.ColumnsEncoder.HEADER_SIZE
                + InspectedEncoder.CellsEncoder.HEADER_SIZE
                + sheet.rows().size() * columns.size() * CELL_LENGTH;
        for (String column : columns) {
            length += InspectedEncoder.ColumnsEncoder.sbeBlockLength()
                    + InspectedEncoder.ColumnsEncoder.nameHeaderLength()
                    + column.length();
        }
        for (Object[] row : sheet.rows()) {
            for (Object value : row) {
                // A UTF-16 code unit takes at most three bytes in UTF-8.
                length += value instanceof String text ? 3 * text.length() : 0;
            }
        }
        return length;
    }
}
