package io.epona.tools.inspect;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchLinkedDecoder;
import io.epona.broker.effects.BrokerIdSetDecoder;
import io.epona.broker.effects.ConsumersAttachedDecoder;
import io.epona.broker.effects.ConsumersDetachedDecoder;
import io.epona.broker.effects.DefinitionChangedDecoder;
import io.epona.broker.effects.DeliveryRangesSetDecoder;
import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.DestinationDeletedDecoder;
import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.effects.FormatActivatedDecoder;
import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.HandoverTakenDecoder;
import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.broker.effects.ProducerForgottenDecoder;
import io.epona.broker.effects.PropertiesSetDecoder;
import io.epona.broker.effects.ScheduleCreatedDecoder;
import io.epona.broker.effects.ScheduleDeletedDecoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.effects.SequenceRejectedDecoder;
import io.epona.broker.effects.ShardCutSetDecoder;
import io.epona.broker.effects.ShardMapSetDecoder;
import io.epona.broker.effects.ShardTaskSetDecoder;
import io.epona.broker.effects.SiteMarkedDecoder;
import io.epona.broker.effects.SiteStateSetDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.effects.SubscriptionDeletedDecoder;
import io.epona.broker.effects.TransactionCommittedDecoder;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.site.SiteRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Decodes each effect in a log into an {@link EffectRow}. Not thread-safe. */
final class EffectFieldDescriber implements EffectHandler {
    private final Consumer<EffectRow> rows;
    private final MessageRecordDescriber messageRecords;
    private final TransactionRecordDescriber transactions;
    private final HistoryRecordDescriber history;
    private final BodyRecordDescriber bodies;

    EffectFieldDescriber(
            Consumer<EffectRow> rows, StoredMessageDescriber messages, MessageRecordDescriber messageRecords) {
        this.rows = rows;
        this.messageRecords = messageRecords;
        transactions = new TransactionRecordDescriber(rows, messages);
        history = new HistoryRecordDescriber(rows, messages);
        bodies = new BodyRecordDescriber(rows);
    }

    @Override
    public LargeTransactions largeTransactions() {
        return transactions;
    }

    @Override
    public Branches branches() {
        return transactions;
    }

    @Override
    public History history() {
        return history;
    }

    @Override
    public Archive archive() {
        return history;
    }

    @Override
    public Bodies bodies() {
        return bodies;
    }

    @Override
    public void onQueuedMessages(int type, DirectBuffer buffer, int offset, long position) {
        rows.accept(messageRecords.describeSingle(type, buffer, offset));
    }

    @Override
    public void onDestinationCreated(DestinationCreatedDecoder effect, long position) {
        DestinationOrigin origin = DestinationOrigin.of(effect);
        rows.accept(new EffectRows.DestinationCreated(
                effect.destination(),
                effect.kind().name(),
                origin == DestinationOrigin.DECLARED ? null : origin.name(),
                effect.name(),
                orNull(effect.creator())));
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    @Override
    public void onSubscriptionCreated(SubscriptionCreatedDecoder effect, long position) {
        rows.accept(new EffectRows.SubscriptionCreated(
                effect.queue(),
                effect.topic(),
                effect.shared() == 1,
                effect.noLocal() == 1,
                effect.clientId(),
                effect.name(),
                effect.selector(),
                orNull(effect.creator())));
    }

    @Override
    public void onSubscriptionDeleted(SubscriptionDeletedDecoder effect, long position) {
        rows.accept(new EffectRows.SubscriptionDeleted(effect.queue()));
    }

    @Override
    public void onMessagesRemoved(MessagesRemovedDecoder effect, long position) {
        List<Long> numbers = new ArrayList<>();
        effect.numbers().forEach(each -> numbers.add(each.number()));
        rows.accept(new EffectRows.MessagesRemoved(effect.queue(), numbers));
    }

    @Override
    public void onTransactionCommitted(TransactionCommittedDecoder effect, long position) {
        rows.accept(new EffectRows.ProducerSequence(effect.producerId(), effect.sequence()));
    }

    @Override
    public void onSequenceRejected(SequenceRejectedDecoder effect, long position) {
        boolean hasEarlier =
                effect.earlierCount() > 0 && effect.earlierCount() != SequenceRejectedDecoder.earlierCountNullValue();
        rows.accept(new EffectRows.SequenceRejected(
                new EffectRows.ProducerSequence(effect.producerId(), effect.sequence()),
                effect.code(),
                hasEarlier ? effect.earlierCount() : 0));
    }

    @Override
    public void onProducerForgotten(ProducerForgottenDecoder effect, long position) {
        rows.accept(new EffectRows.ProducerForgotten(EffectRows.hex(effect.producerId())));
    }

    @Override
    public void onDeliveryRangesSet(DeliveryRangesSetDecoder effect, long position) {
        List<Long> priorities = new ArrayList<>();
        List<Long> firsts = new ArrayList<>();
        List<Long> lasts = new ArrayList<>();
        for (DeliveryRangesSetDecoder.RangesDecoder range : effect.ranges()) {
            priorities.add((long) range.priority());
            firsts.add(range.first());
            lasts.add(range.last());
        }
        rows.accept(new EffectRows.DeliveryRanges(effect.queue(), effect.flagged() == 1, priorities, firsts, lasts));
    }

    @Override
    public void onConsumersAttached(ConsumersAttachedDecoder effect, long position) {
        String connection = new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString();
        rows.accept(new EffectRows.Consumers(connection, effect.queue()));
    }

    @Override
    public void onConsumersDetached(ConsumersDetachedDecoder effect, long position) {
        String connection = new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString();
        rows.accept(new EffectRows.Consumers(connection, effect.queue()));
    }

    @Override
    public void onNumbersGiven(NumbersGivenDecoder effect, long position) {
        rows.accept(new EffectRows.NumbersGiven(effect.lastMessage(), effect.lastDestination()));
    }

    @Override
    public void onProducerAdvanced(ProducerAdvancedDecoder effect, long position) {
        rows.accept(new EffectRows.ProducerSequence(effect.producerId(), effect.sequence()));
    }

    @Override
    public void onMessagesIndexed(MessagesIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=MessagesIndexed");
    }

    @Override
    public void onMessagesReturned(MessagesReturnedDecoder effect, long position) {
        List<Long> numbers = new ArrayList<>();
        List<Long> deliveryCounts = new ArrayList<>();
        List<Long> duesMs = new ArrayList<>();
        for (MessagesReturnedDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            deliveryCounts.add((long) message.deliveryCount());
            duesMs.add(message.dueMs());
        }
        rows.accept(new EffectRows.MessagesReturned(effect.queue(), numbers, deliveryCounts, duesMs));
    }

    @Override
    public void onDestinationDeleted(DestinationDeletedDecoder effect, long position) {
        rows.accept(new EffectRows.DestinationDeleted(effect.destination()));
    }

    @Override
    public void onPropertiesSet(PropertiesSetDecoder effect, long position) {
        Map<String, String> properties = new LinkedHashMap<>();
        effect.properties().forEach(property -> properties.put(property.key(), property.value()));
        rows.accept(new EffectRows.PropertiesSet(effect.destination(), properties));
    }

    @Override
    public void onScheduleCreated(ScheduleCreatedDecoder effect, long position) {
        effect.properties().forEach(property -> property.sbeSkip());
        rows.accept(new EffectRows.ScheduleCreated(
                effect.schedule(), effect.name(), effect.cron(), effect.zone(), effect.destination()));
    }

    @Override
    public void onScheduleDeleted(ScheduleDeletedDecoder effect, long position) {
        rows.accept(new EffectRows.ScheduleDeleted(effect.schedule()));
    }

    @Override
    public void onShardMapSet(ShardMapSetDecoder effect, long position) {
        rows.accept(new EffectRows.ShardMapSet(effect.shard(), Math.max(0, effect.restoredFromMs()), effect.text()));
    }

    @Override
    public void onDefinitionChanged(DefinitionChangedDecoder effect, long position) {
        rows.accept(new EffectRows.DefinitionChanged(
                effect.timeUs(), effect.subject(), effect.change(), effect.clientId(), effect.name()));
    }

    @Override
    public void onShardTaskSet(ShardTaskSetDecoder effect, long position) {
        rows.accept(new EffectRows.ShardTaskSet(effect.text()));
    }

    @Override
    public void onBrokerIdSet(BrokerIdSetDecoder effect, long position) {
        rows.accept(new EffectRows.BrokerIdSet(effect.brokerId()));
    }

    @Override
    public void onSiteStateSet(SiteStateSetDecoder effect, long position) {
        rows.accept(new EffectRows.SiteStateSet(
                effect.deploymentId(),
                effect.siteId(),
                SiteRole.of(effect.role()).label(),
                effect.epoch(),
                effect.forcedSequence()));
    }

    @Override
    public void onSiteMarked(SiteMarkedDecoder effect, long position) {
        rows.accept(new EffectRows.SiteMarked(
                effect.sequence(), effect.timeMs(), effect.droppedSequence(), effect.acknowledgedSequence()));
    }

    @Override
    public void onLogSpooled(LogSpooledDecoder effect, long position) {
        rows.accept(new EffectRows.LogSpooled(effect.sequence(), effect.recordsLength()));
    }

    @Override
    public void onShardCutSet(ShardCutSetDecoder effect, long position) {
        rows.accept(new EffectRows.ShardCutSet(effect.change(), effect.cut(), effect.promotion()));
    }

    @Override
    public void onHandoverTaken(HandoverTakenDecoder effect, long position) {
        rows.accept(new EffectRows.HandoverTaken(
                effect.batch(),
                effect.destination(),
                effect.target(),
                effect.messages().count()));
    }

    @Override
    public void onHandoverReceived(HandoverReceivedDecoder effect, long position) {
        rows.accept(
                new EffectRows.HandoverReceived(effect.mapVersion(), effect.after(), effect.lastFree(), effect.last()));
    }

    @Override
    public void onDuplicateIdsAdded(DuplicateIdsAddedDecoder effect, long position) {
        rows.accept(new EffectRows.DuplicateIdsAdded(
                effect.destination(),
                effect.start(),
                effect.first(),
                effect.ids().count()));
    }

    @Override
    public void onBatchAgreed(BatchAgreedDecoder effect, long position) {
        boolean hasHash = effect.actingVersion() >= BatchAgreedDecoder.hashSinceVersion();
        rows.accept(new EffectRows.BatchAgreed(
                effect.term(),
                effect.sequence(),
                effect.logPosition(),
                hasHash ? EffectRows.hex(effect.clusterId()) : null,
                hasHash ? EffectRows.hex(effect.hash()) : null));
    }

    @Override
    public void onFormatActivated(FormatActivatedDecoder effect, long position) {
        rows.accept(new EffectRows.FormatActivated(effect.effectsVersion()));
    }

    @Override
    public void onBatchLinked(BatchLinkedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=BatchLinked");
    }

    @Override
    public void onSegmentsDropped(SegmentsDroppedDecoder effect, long position) {
        rows.accept(new EffectRows.SegmentsDropped(effect.position()));
    }
}
