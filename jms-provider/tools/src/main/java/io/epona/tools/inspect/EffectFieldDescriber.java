package io.epona.tools.inspect;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchLinkedDecoder;
import io.epona.broker.effects.ConsumersAttachedDecoder;
import io.epona.broker.effects.ConsumersDetachedDecoder;
import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.DestinationDeletedDecoder;
import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.effects.FormatActivatedDecoder;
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
import io.epona.broker.effects.ShardMapSetDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.effects.SubscriptionDeletedDecoder;
import io.epona.broker.effects.TransactionCommittedDecoder;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectHandler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Puts the fields of each effect in a log into {@link EffectFields}. Not thread-safe. */
final class EffectFieldDescriber implements EffectHandler {
    private final EffectFields fields;
    private final MessageRecordDescriber messageRecords;
    private final TransactionRecordDescriber transactions;
    private final HistoryRecordDescriber history;
    private final BodyRecordDescriber bodies;

    EffectFieldDescriber(EffectFields fields, StoredMessageDescriber messages, MessageRecordDescriber messageRecords) {
        this.fields = fields;
        this.messageRecords = messageRecords;
        transactions = new TransactionRecordDescriber(fields, messages);
        history = new HistoryRecordDescriber(fields, messages);
        bodies = new BodyRecordDescriber(fields);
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
        messageRecords.describeSingle(type, buffer, offset);
    }

    @Override
    public void onDestinationCreated(DestinationCreatedDecoder effect, long position) {
        fields.put("destination", effect.destination());
        fields.put("kind", effect.kind().name());
        if (DestinationOrigin.of(effect) != DestinationOrigin.DECLARED) {
            fields.put("origin", DestinationOrigin.of(effect).name());
        }
        fields.put("name", effect.name());
    }

    @Override
    public void onSubscriptionCreated(SubscriptionCreatedDecoder effect, long position) {
        fields.put("queue", effect.queue());
        fields.put("topic", effect.topic());
        fields.put("shared", effect.shared() == 1);
        fields.put("noLocal", effect.noLocal() == 1);
        fields.put("clientId", effect.clientId());
        fields.put("name", effect.name());
        fields.put("selector", effect.selector());
    }

    @Override
    public void onSubscriptionDeleted(SubscriptionDeletedDecoder effect, long position) {
        fields.put("queue", effect.queue());
    }

    @Override
    public void onMessagesRemoved(MessagesRemovedDecoder effect, long position) {
        fields.put("queue", effect.queue());
        List<Long> numbers = fields.addList("numbers");
        effect.numbers().forEach(removed -> numbers.add(removed.number()));
    }

    @Override
    public void onTransactionCommitted(TransactionCommittedDecoder effect, long position) {
        fields.putOrigin(effect.producerId(), effect.sequence());
    }

    @Override
    public void onSequenceRejected(SequenceRejectedDecoder effect, long position) {
        fields.putOrigin(effect.producerId(), effect.sequence());
        fields.put("code", (long) effect.code());
        if (effect.earlierCount() > 0 && effect.earlierCount() != SequenceRejectedDecoder.earlierCountNullValue()) {
            fields.put("earlierCount", (long) effect.earlierCount());
        }
    }

    @Override
    public void onProducerForgotten(ProducerForgottenDecoder effect, long position) {
        fields.putId("producer", effect.producerId());
    }

    @Override
    public void onConsumersAttached(ConsumersAttachedDecoder effect, long position) {
        fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
        fields.put("queue", effect.queue());
    }

    @Override
    public void onConsumersDetached(ConsumersDetachedDecoder effect, long position) {
        fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
        fields.put("queue", effect.queue());
    }

    @Override
    public void onNumbersGiven(NumbersGivenDecoder effect, long position) {
        fields.put("lastMessage", effect.lastMessage());
        fields.put("lastDestination", effect.lastDestination());
    }

    @Override
    public void onProducerAdvanced(ProducerAdvancedDecoder effect, long position) {
        fields.putOrigin(effect.producerId(), effect.sequence());
    }

    @Override
    public void onMessagesIndexed(MessagesIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=MessagesIndexed");
    }

    @Override
    public void onMessagesReturned(MessagesReturnedDecoder effect, long position) {
        fields.put("queue", effect.queue());
        List<Long> numbers = fields.addList("numbers");
        List<Long> deliveryCounts = fields.addList("deliveryCounts");
        List<Long> duesMs = fields.addList("duesMs");
        for (MessagesReturnedDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            deliveryCounts.add((long) message.deliveryCount());
            duesMs.add(message.dueMs());
        }
    }

    @Override
    public void onDestinationDeleted(DestinationDeletedDecoder effect, long position) {
        fields.put("destination", effect.destination());
    }

    @Override
    public void onPropertiesSet(PropertiesSetDecoder effect, long position) {
        Map<String, Object> properties = new LinkedHashMap<>();
        effect.properties().forEach(property -> properties.put(property.key(), property.value()));
        fields.put("destination", effect.destination());
        fields.put("properties", properties);
    }

    @Override
    public void onScheduleCreated(ScheduleCreatedDecoder effect, long position) {
        fields.put("schedule", effect.schedule());
        effect.properties().forEach(property -> property.sbeSkip());
        fields.put("name", effect.name());
        fields.put("cron", effect.cron());
        fields.put("zone", effect.zone());
        fields.put("destination", effect.destination());
    }

    @Override
    public void onScheduleDeleted(ScheduleDeletedDecoder effect, long position) {
        fields.put("schedule", effect.schedule());
    }

    @Override
    public void onShardMapSet(ShardMapSetDecoder effect, long position) {
        fields.put("shard", effect.shard());
        fields.put("map", effect.text());
    }

    @Override
    public void onDuplicateIdsAdded(DuplicateIdsAddedDecoder effect, long position) {
        fields.put("destination", effect.destination());
        fields.put("start", effect.start());
        fields.put("first", effect.first());
        fields.put("count", (long) effect.ids().count());
    }

    @Override
    public void onBatchAgreed(BatchAgreedDecoder effect, long position) {
        fields.put("term", effect.term());
        fields.put("sequence", effect.sequence());
        fields.put("logPosition", effect.logPosition());
        if (effect.actingVersion() >= BatchAgreedDecoder.hashSinceVersion()) {
            fields.putId("clusterId", effect.clusterId());
            fields.putId("hash", effect.hash());
        }
    }

    @Override
    public void onFormatActivated(FormatActivatedDecoder effect, long position) {
        fields.put("effectsVersion", (long) effect.effectsVersion());
    }

    @Override
    public void onBatchLinked(BatchLinkedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=BatchLinked");
    }

    @Override
    public void onSegmentsDropped(SegmentsDroppedDecoder effect, long position) {
        fields.put("droppedBefore", effect.position());
    }
}
