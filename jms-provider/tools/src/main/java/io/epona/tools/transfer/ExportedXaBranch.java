package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.broker.storage.effect.XaBranchRecordEncoder.BranchOrigin;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardSets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A prepared XA branch. The messages that it sent are separate entries of the export.
 *
 * @param producers the ids of the sessions that worked in it
 * @param consumed the numbers of the messages that it has locked
 * @param shards the set of shards of a cross-shard transaction; usually 0
 * @param isCommitting see {@link XaBranch#isCommitting}
 */
public record ExportedXaBranch(
        BranchXid xid,
        BranchOrigin origin,
        long preparedMs,
        List<Long> producers,
        Map<QueueReference, List<Long>> consumed,
        int shards,
        boolean isCommitting) {
    static ExportedXaBranch of(XaBranch branch) {
        Map<QueueReference, List<Long>> consumed = new LinkedHashMap<>();
        branch.work()
                .consumed()
                .forEach((queue, messages) ->
                        consumed.put(QueueReference.of(queue), List.copyOf(messages.durableNumbers())));
        return new ExportedXaBranch(
                branch.xid(),
                branch.origin(),
                branch.preparedMs(),
                List.copyOf(branch.producers()),
                consumed,
                branch.shards(),
                branch.isCommitting());
    }

    static ExportedXaBranch of(ImportedFields fields) throws InvalidImportException {
        List<Long> producers = new ArrayList<>();
        for (String id : fields.list("producers", String.class)) {
            producers.add(ImportedFields.parseId("producers", id));
        }
        if (producers.size() > Protocol.MAX_GROUP_COUNT) {
            throw new InvalidImportException("list is too long: field=producers limit=" + Protocol.MAX_GROUP_COUNT);
        }
        Map<QueueReference, List<Long>> consumed = new LinkedHashMap<>();
        for (ImportedFields queue : fields.objects("consumed")) {
            consumed.put(QueueReference.of(queue), queue.list("numbers", Long.class));
        }
        BranchOrigin origin = new BranchOrigin(fields.connectionId(), fields.clientId(), fields.number("started", 0));
        return new ExportedXaBranch(
                fields.xid("xid"),
                origin,
                fields.number("prepared", 0),
                producers,
                consumed,
                ExportedShard.readShards(fields),
                fields.bool("committing", false));
    }

    Row row() {
        List<Locked> queues = new ArrayList<>();
        consumed.forEach((queue, numbers) -> queues.add(new Locked(queue.row(), numbers)));
        return new Columns(
                xid.toString(),
                origin.clientId(),
                origin.connection().toString(),
                origin.startedMs(),
                preparedMs,
                producers.stream().map(HexFormat.of()::toHexDigits).toList(),
                queues,
                ShardSets.list(shards),
                isCommitting);
    }

    private record Columns(
            String xid,
            String clientId,
            String connection,
            long started,
            long prepared,
            List<String> producers,
            List<Locked> consumed,
            @Column(omit = IF_EMPTY) List<Integer> shards,
            @Column(value = "committing", omit = IF_EMPTY) boolean isCommitting)
            implements Row {}

    private record Locked(@Inline QueueReference.Columns queue, List<Long> numbers) implements Row {}
}
