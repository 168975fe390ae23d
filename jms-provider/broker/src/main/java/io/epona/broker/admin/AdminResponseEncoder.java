package io.epona.broker.admin;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.runtime.ClientSocket;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationsListedEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.MessagesHandledEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/** Encodes the responses to administrative requests. */
final class AdminResponseEncoder {
    private static final int HEADER = Protocol.HEADER_LENGTH;
    private static final int EMPTY_ROW_LENGTH = DestinationsListedEncoder.RowsEncoder.sbeBlockLength()
            + DestinationsListedEncoder.RowsEncoder.nameHeaderLength()
            + DestinationsListedEncoder.RowsEncoder.clientIdHeaderLength();

    /** The row that reaches this size is the last of its page. */
    private static final int PAGE_LENGTH = 1024 * 1024;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** @param rows contains one more than the limit if there is a next page */
    void listed(ClientSocket peer, long request, List<DestinationLister.Row> rows, int limit) {
        int count = fitting(rows, Math.min(rows.size(), Math.min(DestinationLister.MAX_ROWS, Math.max(1, limit))));
        MutableDirectBuffer buffer = peer.begin(HEADER
                + DestinationsListedEncoder.BLOCK_LENGTH
                + DestinationsListedEncoder.RowsEncoder.HEADER_SIZE
                + rowsLength(rows.subList(0, count))
                + propertiesLength(rows.subList(0, count)));
        DestinationsListedEncoder listed =
                new DestinationsListedEncoder().wrapAndApplyHeader(buffer, peer.offset(), header);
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
        peer.end(HEADER + listed.encodedLength());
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

    void deleted(ClientSocket peer, long request, long messageCount) {
        BulkMessageOperations.BulkCursor start =
                new BulkMessageOperations.BulkCursor(0, MessageQueue.PRIORITIES - 1, 0);
        handled(peer, request, new BulkMessageOperations.BulkResult(messageCount, 0), start, true);
    }

    void handled(
            ClientSocket peer,
            long request,
            BulkMessageOperations.BulkResult outcome,
            BulkMessageOperations.BulkCursor place,
            boolean isComplete) {
        MutableDirectBuffer buffer = peer.begin(HEADER + MessagesHandledEncoder.BLOCK_LENGTH);
        MessagesHandledEncoder handled = new MessagesHandledEncoder()
                .wrapAndApplyHeader(buffer, peer.offset(), header)
                .request(request)
                .complete((short) (isComplete ? 1 : 0))
                .priority((short) place.priority())
                .count(outcome.handled())
                .lastMessage(place.lastMessage())
                .afterMessage(place.afterMessage())
                .passedOver(outcome.skipped());
        peer.end(HEADER + handled.encodedLength());
    }
}
