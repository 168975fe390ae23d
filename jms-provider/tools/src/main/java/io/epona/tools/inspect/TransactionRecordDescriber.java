package io.epona.tools.inspect;

import io.epona.broker.effects.BranchAcknowledgedDecoder;
import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchForgottenDecoder;
import io.epona.broker.effects.BranchPendingDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.effects.BranchSentDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.effects.PendingIndexedDecoder;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.StoredXid;
import io.epona.protocol.shard.ShardSets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.agrona.DirectBuffer;

/** Describes the effects of XA branches and large transactions. */
final class TransactionRecordDescriber implements EffectHandler.Branches, EffectHandler.LargeTransactions {
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final EffectFields fields;
    private final StoredMessageDescriber messages;

    TransactionRecordDescriber(EffectFields fields, StoredMessageDescriber messages) {
        this.fields = fields;
        this.messages = messages;
    }

    @Override
    public void onPendingAdded(int type, DirectBuffer buffer, int offset, long position) {
        record.wrap(type, buffer, offset);
        fields.put("transaction", record.transaction());
        fields.put("place", record.number());
        fields.put("destination", Integer.toUnsignedLong(record.destination()));
        fields.put("spilled", record.isSpilled());
        fields.put("message", messages.describe(record.stored()));
    }

    @Override
    public void onPendingIndexed(PendingIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=PendingIndexed");
    }

    @Override
    public void onPendingCommitted(PendingCommittedDecoder effect, long position) {
        fields.put("transaction", effect.transaction());
        fields.put("shift", effect.shift());
        List<Long> destinations = fields.addList("destinations");
        List<Long> targets = fields.addList("targets");
        for (PendingCommittedDecoder.RoutesDecoder route : effect.routes()) {
            destinations.add(route.destination());
            targets.add(route.queue());
        }
    }

    @Override
    public void onBranchSent(BranchSentDecoder effect, long position) {
        fields.put("branch", effect.branch());
        int start = effect.limit() + BranchSentDecoder.messageHeaderLength();
        fields.put("message", messages.describe(new StoredMessage(effect.buffer(), start, effect.messageLength())));
    }

    @Override
    public void onBranchAcknowledged(BranchAcknowledgedDecoder effect, long position) {
        fields.put("branch", effect.branch());
        fields.put("queue", effect.queue());
        List<Long> numbers = fields.addList("numbers");
        effect.numbers().forEach(locked -> numbers.add(locked.number()));
    }

    @Override
    public void onBranchPrepared(BranchPreparedDecoder effect, long position) {
        fields.put("branch", effect.branch());
        fields.put("startedMs", effect.startedMs());
        fields.put("preparedMs", effect.preparedMs());
        fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
        List<String> producers = new ArrayList<>();
        effect.producers().forEach(each -> producers.add(HexFormat.of().toHexDigits(each.producerId())));
        fields.put("xid", StoredXid.read(effect).toString());
        fields.put("clientId", effect.clientId());
        fields.put("producers", String.join(" ", producers));
        addShards(effect.shards());
    }

    @Override
    public void onBranchCompleted(BranchCompletedDecoder effect, long position) {
        fields.put("xid", StoredXid.read(effect).toString());
        fields.put("outcome", effect.outcome().name());
        fields.put("completedMs", effect.completedMs());
        addShards(effect.shards());
    }

    @Override
    public void onBranchForgotten(BranchForgottenDecoder effect, long position) {
        fields.put("xid", StoredXid.read(effect).toString());
    }

    @Override
    public void onBranchPending(BranchPendingDecoder effect, long position) {
        fields.put("branch", effect.branch());
        fields.put("transaction", effect.transaction());
    }

    private void addShards(int shards) {
        if (shards != 0) {
            List<Long> numbers = fields.addList("shards");
            ShardSets.list(shards).forEach(shard -> numbers.add((long) shard));
        }
    }
}
