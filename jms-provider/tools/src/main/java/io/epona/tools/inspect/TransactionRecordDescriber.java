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
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Describes the effects of XA branches and large transactions. */
final class TransactionRecordDescriber implements EffectHandler.Branches, EffectHandler.LargeTransactions {
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final Consumer<EffectRow> rows;
    private final StoredMessageDescriber messages;

    TransactionRecordDescriber(Consumer<EffectRow> rows, StoredMessageDescriber messages) {
        this.rows = rows;
        this.messages = messages;
    }

    @Override
    public void onPendingAdded(int type, DirectBuffer buffer, int offset, long position) {
        record.wrap(type, buffer, offset);
        rows.accept(new EffectRows.PendingAdded(
                record.transaction(),
                record.number(),
                Integer.toUnsignedLong(record.destination()),
                record.isSpilled(),
                messages.describe(record.stored())));
    }

    @Override
    public void onPendingIndexed(PendingIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=PendingIndexed");
    }

    @Override
    public void onPendingCommitted(PendingCommittedDecoder effect, long position) {
        List<Long> destinations = new ArrayList<>();
        List<Long> targets = new ArrayList<>();
        for (PendingCommittedDecoder.RoutesDecoder route : effect.routes()) {
            destinations.add(route.destination());
            targets.add(route.queue());
        }
        rows.accept(new EffectRows.PendingCommitted(effect.transaction(), effect.shift(), destinations, targets));
    }

    @Override
    public void onBranchSent(BranchSentDecoder effect, long position) {
        int start = effect.limit() + BranchSentDecoder.messageHeaderLength();
        StoredMessage message = new StoredMessage(effect.buffer(), start, effect.messageLength());
        rows.accept(new EffectRows.BranchSent(effect.branch(), messages.describe(message)));
    }

    @Override
    public void onBranchAcknowledged(BranchAcknowledgedDecoder effect, long position) {
        List<Long> numbers = new ArrayList<>();
        effect.numbers().forEach(each -> numbers.add(each.number()));
        rows.accept(new EffectRows.BranchAcknowledged(effect.branch(), effect.queue(), numbers));
    }

    @Override
    public void onBranchPrepared(BranchPreparedDecoder effect, long position) {
        List<String> producers = new ArrayList<>();
        effect.producers().forEach(each -> producers.add(EffectRows.hex(each.producerId())));
        rows.accept(new EffectRows.BranchPrepared(
                effect.branch(),
                effect.startedMs(),
                effect.preparedMs(),
                new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString(),
                StoredXid.read(effect).toString(),
                effect.clientId(),
                String.join(" ", producers),
                ShardSets.list(effect.shards())));
    }

    @Override
    public void onBranchCompleted(BranchCompletedDecoder effect, long position) {
        rows.accept(new EffectRows.BranchCompleted(
                StoredXid.read(effect).toString(),
                effect.outcome().name(),
                effect.completedMs(),
                ShardSets.list(effect.shards())));
    }

    @Override
    public void onBranchForgotten(BranchForgottenDecoder effect, long position) {
        rows.accept(new EffectRows.BranchForgotten(StoredXid.read(effect).toString()));
    }

    @Override
    public void onBranchPending(BranchPendingDecoder effect, long position) {
        rows.accept(new EffectRows.BranchPending(effect.branch(), effect.transaction()));
    }
}
