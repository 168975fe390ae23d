package io.epona.tools.inspect;

import static io.epona.tools.inspect.EffectDescriberTable.addList;

import io.epona.broker.effects.BranchAcknowledgedDecoder;
import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchForgottenDecoder;
import io.epona.broker.effects.BranchPendingDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.effects.BranchSentDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.StoredXid;
import io.epona.protocol.shard.ShardSets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Describes the effects of XA branches, and the commits of large transactions. */
final class TransactionRecordDescriber {
    private TransactionRecordDescriber() {}

    static void addTo(EffectDescriberTable table, StoredMessageDescriber messages) {
        table.add(new PendingCommittedDecoder(), TransactionRecordDescriber::describeCommitted);
        table.add(new BranchSentDecoder(), (effect, fields) -> {
            fields.put("branch", effect.branch());
            int start = effect.limit() + BranchSentDecoder.messageHeaderLength();
            fields.put("message", messages.describe(new StoredMessage(effect.buffer(), start, effect.messageLength())));
        });
        table.add(new BranchPendingDecoder(), (effect, fields) -> {
            fields.put("branch", effect.branch());
            fields.put("transaction", effect.transaction());
        });
        table.add(new BranchAcknowledgedDecoder(), (effect, fields) -> {
            fields.put("branch", effect.branch());
            fields.put("queue", effect.queue());
            List<Long> numbers = addList(fields, "numbers");
            effect.numbers().forEach(locked -> numbers.add(locked.number()));
        });
        table.add(new BranchPreparedDecoder(), TransactionRecordDescriber::describePrepared);
        table.add(new BranchCompletedDecoder(), (effect, fields) -> {
            fields.put("xid", StoredXid.read(effect).toString());
            fields.put("outcome", effect.outcome().name());
            fields.put("completedMs", effect.completedMs());
            addShards(fields, effect.shards());
        });
        table.add(
                new BranchForgottenDecoder(),
                (effect, fields) -> fields.put("xid", StoredXid.read(effect).toString()));
    }

    private static void describeCommitted(PendingCommittedDecoder effect, Map<String, Object> fields) {
        fields.put("transaction", effect.transaction());
        fields.put("shift", effect.shift());
        List<Long> destinations = addList(fields, "destinations");
        List<Long> targets = addList(fields, "targets");
        for (PendingCommittedDecoder.RoutesDecoder route : effect.routes()) {
            destinations.add(route.destination());
            targets.add(route.queue());
        }
    }

    private static void describePrepared(BranchPreparedDecoder effect, Map<String, Object> fields) {
        fields.put("branch", effect.branch());
        fields.put("startedMs", effect.startedMs());
        fields.put("preparedMs", effect.preparedMs());
        fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
        List<String> producers = new ArrayList<>();
        effect.producers().forEach(each -> producers.add(HexFormat.of().toHexDigits(each.producerId())));
        fields.put("xid", StoredXid.read(effect).toString());
        fields.put("clientId", effect.clientId());
        fields.put("producers", String.join(" ", producers));
        addShards(fields, effect.shards());
    }

    private static void addShards(Map<String, Object> fields, int shards) {
        if (shards != 0) {
            List<Long> numbers = addList(fields, "shards");
            ShardSets.list(shards).forEach(shard -> numbers.add((long) shard));
        }
    }
}
