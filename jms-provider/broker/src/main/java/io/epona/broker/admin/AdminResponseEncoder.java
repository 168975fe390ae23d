package io.epona.broker.admin;

import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.Protocol;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.wire.BackupBegunEncoder;
import io.epona.protocol.wire.BackupReadEncoder;
import io.epona.protocol.wire.CutTakenEncoder;
import io.epona.protocol.wire.DestinationsListedEncoder;
import io.epona.protocol.wire.InspectedEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.MessagesHandledEncoder;
import io.epona.protocol.wire.ValueKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/** Encodes the responses to administrative requests. */
public final class AdminResponseEncoder {
    private static final int HEADER = Protocol.HEADER_LENGTH;
    private static final int EMPTY_ROW_LENGTH = DestinationsListedEncoder.RowsEncoder.sbeBlockLength()
            + DestinationsListedEncoder.RowsEncoder.nameHeaderLength()
            + DestinationsListedEncoder.RowsEncoder.clientIdHeaderLength();

    /** The row that reaches this size is the last of its page. */
    private static final int PAGE_LENGTH = 1024 * 1024;

    private static final int CELL_LENGTH =
            InspectedEncoder.CellsEncoder.sbeBlockLength() + InspectedEncoder.CellsEncoder.textHeaderLength();

    private AdminResponseEncoder() {}

    /** @param rows contains one more than the limit if there is a next page */
    static void listed(ClientSocket socket, long request, List<DestinationLister.Row> rows, int limit) {
        int count = fitting(rows, Math.min(rows.size(), Math.min(DestinationLister.MAX_ROWS, Math.max(1, limit))));
        MutableDirectBuffer buffer = socket.begin(HEADER
                + DestinationsListedEncoder.BLOCK_LENGTH
                + DestinationsListedEncoder.RowsEncoder.HEADER_SIZE
                + rowsLength(rows.subList(0, count))
                + propertiesLength(rows.subList(0, count)));
        DestinationsListedEncoder listed =
                new DestinationsListedEncoder().wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder());
        DestinationsListedEncoder.RowsEncoder group = listed.request(request)
                .complete((short) (count == rows.size() ? 1 : 0))
                .rowsCount(count);
        for (DestinationLister.Row row : rows.subList(0, count)) {
            byte[] name = row.name().getBytes(StandardCharsets.UTF_8);
            byte[] clientId = row.clientId().getBytes(StandardCharsets.UTF_8);
            group.next()
                    .kind(row.kind())
                    .messages(row.counts().messages())
                    .inFlight(row.counts().inFlight())
                    .delayed(row.counts().delayed())
                    .bytes(row.counts().bytes())
                    .consumers(row.counts().consumers())
                    .subscriptions(row.subscriptions())
                    .putName(name, 0, name.length)
                    .putClientId(clientId, 0, clientId.length);
        }
        addProperties(listed, rows.subList(0, count));
        socket.end(HEADER + listed.encodedLength());
    }

    private static int fitting(List<DestinationLister.Row> rows, int limit) {
        int count = 0;
        for (int length = 0; count < limit && length < PAGE_LENGTH; count++) {
            List<DestinationLister.Row> row = rows.subList(count, count + 1);
            length += rowsLength(row) + propertiesLength(row);
        }
        return count;
    }

    private static int rowsLength(List<DestinationLister.Row> rows) {
        int length = 0;
        for (DestinationLister.Row row : rows) {
            length += EMPTY_ROW_LENGTH
                    + row.name().getBytes(StandardCharsets.UTF_8).length
                    + row.clientId().getBytes(StandardCharsets.UTF_8).length;
        }
        return length;
    }

    private static int propertiesLength(List<DestinationLister.Row> rows) {
        int length = DestinationsListedEncoder.PropertiesEncoder.HEADER_SIZE;
        for (DestinationLister.Row row : rows) {
            for (Map.Entry<String, String> each : row.properties().values().entrySet()) {
                length += DestinationsListedEncoder.PropertiesEncoder.sbeBlockLength()
                        + DestinationsListedEncoder.PropertiesEncoder.keyHeaderLength()
                        + DestinationsListedEncoder.PropertiesEncoder.valueHeaderLength()
                        + each.getKey().getBytes(StandardCharsets.UTF_8).length
                        + each.getValue().getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return length;
    }

    private static void addProperties(DestinationsListedEncoder listed, List<DestinationLister.Row> rows) {
        int count =
                rows.stream().mapToInt(row -> row.properties().values().size()).sum();
        DestinationsListedEncoder.PropertiesEncoder group = listed.propertiesCount(count);
        for (int i = 0; i < rows.size(); i++) {
            int index = i;
            rows.get(i)
                    .properties()
                    .values()
                    .forEach((key, value) -> group.next().row(index).key(key).value(value));
        }
    }

    static void handled(ClientSocket socket, long request, BulkResult result) {
        MutableDirectBuffer buffer = socket.begin(HEADER + MessagesHandledEncoder.BLOCK_LENGTH);
        MessagesHandledEncoder handled = new MessagesHandledEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .request(request)
                .complete((short) (result.isComplete() ? 1 : 0))
                .priority((short) result.cursor().priority())
                .count(result.count())
                .lastMessage(result.cursor().lastMessage())
                .afterMessage(result.cursor().afterMessage())
                .passedOver(result.skipped());
        socket.end(HEADER + handled.encodedLength());
    }

    public static void backupBegun(ClientSocket socket, long request, BackupSnapshot snapshot) {
        MutableDirectBuffer buffer = socket.begin(HEADER + BackupBegunEncoder.BLOCK_LENGTH);
        BackupBegunEncoder frame =
                new BackupBegunEncoder().wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder());
        socket.end(HEADER + snapshot.encode(frame.request(request)).encodedLength());
    }

    public static void cutTaken(ClientSocket socket, long request, CutProgress progress) {
        byte[] text = progress.contribution().toString().getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer =
                socket.begin(HEADER + CutTakenEncoder.BLOCK_LENGTH + CutTakenEncoder.cutHeaderLength() + text.length);
        CutTakenEncoder frame = new CutTakenEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .request(request)
                .incarnation(progress.incarnation())
                .lastSequence(progress.lastSequence())
                .spooledSequence(progress.spooledSequence())
                .ready((short) (progress.isReady() ? 1 : 0))
                .needed((short) (progress.isNeeded() ? 1 : 0))
                .putCut(text, 0, text.length);
        socket.end(HEADER + frame.encodedLength());
    }

    public static void backupRead(ClientSocket socket, long request, BackupChunk chunk) {
        MutableDirectBuffer buffer = socket.begin(HEADER
                + BackupReadEncoder.BLOCK_LENGTH
                + BackupReadEncoder.contentHeaderLength()
                + chunk.content().length);
        BackupReadEncoder frame =
                new BackupReadEncoder().wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder());
        socket.end(HEADER + chunk.encode(frame.request(request)).encodedLength());
    }

    public static void inspected(ClientSocket socket, long request, ReportPageBuilder<?> page) {
        List<String> columns = page.columns();
        MutableDirectBuffer buffer = socket.begin(length(columns, page));
        InspectedEncoder frame = new InspectedEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .request(request)
                .complete((short) (page.isComplete() ? 1 : 0))
                .next(page.next());
        InspectedEncoder.ColumnsEncoder names = frame.columnsCount(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            Object first = page.rows().isEmpty() ? "" : page.rows().getFirst()[i];
            names.next().kind(kind(first)).name(columns.get(i));
        }
        InspectedEncoder.CellsEncoder cells = frame.cellsCount(page.rows().size() * columns.size());
        for (Object[] row : page.rows()) {
            for (Object value : row) {
                put(cells.next(), value);
            }
        }
        socket.end(HEADER + frame.encodedLength());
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
    private static int length(List<String> columns, ReportPageBuilder<?> page) {
        int length = HEADER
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
