package io.epona.tools.inspect;

import static io.epona.tools.inspect.EffectDescriberTable.addList;
import static io.epona.tools.inspect.MessageRecordDescriber.putOrigin;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.ConsumersAttachedDecoder;
import io.epona.broker.effects.ConsumersDetachedDecoder;
import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.DestinationDeletedDecoder;
import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.effects.FormatActivatedDecoder;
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
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.journal.JournalRecordView;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Decodes effect records into descriptions. Not thread-safe. */
public final class JournalEffectDescriber {
    /** The type of an effect that this version does not know. */
    public static final String UNKNOWN = "Unknown";

    private final EffectDescriberTable table = new EffectDescriberTable();
    private final Map<Integer, String> names = new TreeMap<>(MessageRecordDescriber.TYPES);
    private final MessageRecordDescriber messageRecords;

    /** @param withBodies whether descriptions of messages contain their bodies */
    public JournalEffectDescriber(boolean withBodies) {
        StoredMessageDescriber messages = new StoredMessageDescriber(withBodies);
        messageRecords = new MessageRecordDescriber(messages);
        addDefinitions();
        addQueues();
        addProducers();
        addLog();
        TransactionRecordDescriber.addTo(table, messages);
        HistoryRecordDescriber.addTo(table, messages);
        BodyRecordDescriber.addTo(table);
        names.putAll(table.names());
    }

    /** The names of all effects, in the order of their numbers. */
    public List<String> typeNames() {
        return List.copyOf(names.values());
    }

    /** The name of the effect in a record; {@code Unknown} if a newer version wrote it. */
    public String typeName(JournalRecordView view) {
        return view.version() > EffectsSchemaVersions.SUPPORTED ? UNKNOWN : names.getOrDefault(view.type(), UNKNOWN);
    }

    /**
     * Describes the effects of a record: one or, for a batch, the {@code MessageAdded} or {@code MessageRelocated} of each message.
     *
     * @throws IndexOutOfBoundsException if the record does not match its type; a damaged record may also yield wrong
     *     values
     */
    public List<JournalEffectDescription> describe(JournalRecordView view) {
        boolean isBatch = view.type() == MessageBatchRecord.TYPE;
        if (isBatch && view.version() <= EffectsSchemaVersions.SUPPORTED) {
            return messageRecords.describeBatch(view);
        }
        boolean isMessage = !isBatch && MessageRecordDescriber.TYPES.containsKey(view.type());
        Map<String, Object> fields = isMessage ? messageRecords.describeSingle(view) : table.describe(view);
        return List.of(new JournalEffectDescription(typeName(view), fields));
    }

    private void addDefinitions() {
        table.add(new DestinationCreatedDecoder(), (effect, fields) -> {
            fields.put("destination", effect.destination());
            fields.put("kind", effect.kind().name());
            if (DestinationOrigin.of(effect) != DestinationOrigin.DECLARED) {
                fields.put("origin", DestinationOrigin.of(effect).name());
            }
            fields.put("name", effect.name());
        });
        table.add(new DestinationDeletedDecoder(), (effect, fields) -> fields.put("destination", effect.destination()));
        table.add(new PropertiesSetDecoder(), (effect, fields) -> {
            Map<String, Object> properties = new LinkedHashMap<>();
            effect.properties().forEach(property -> properties.put(property.key(), property.value()));
            fields.put("destination", effect.destination());
            fields.put("properties", properties);
        });
        table.add(new SubscriptionCreatedDecoder(), (effect, fields) -> {
            fields.put("queue", effect.queue());
            fields.put("topic", effect.topic());
            fields.put("shared", effect.shared() == 1);
            fields.put("noLocal", effect.noLocal() == 1);
            fields.put("clientId", effect.clientId());
            fields.put("name", effect.name());
            fields.put("selector", effect.selector());
        });
        table.add(new SubscriptionDeletedDecoder(), (effect, fields) -> fields.put("queue", effect.queue()));
        table.add(new ScheduleCreatedDecoder(), (effect, fields) -> {
            fields.put("schedule", effect.schedule());
            effect.properties().forEach(property -> property.sbeSkip());
            fields.put("name", effect.name());
            fields.put("cron", effect.cron());
            fields.put("zone", effect.zone());
            fields.put("destination", effect.destination());
        });
        table.add(new ScheduleDeletedDecoder(), (effect, fields) -> fields.put("schedule", effect.schedule()));
        table.add(new DuplicateIdsAddedDecoder(), (effect, fields) -> {
            fields.put("destination", effect.destination());
            fields.put("start", effect.start());
            fields.put("first", effect.first());
            fields.put("count", (long) effect.ids().count());
        });
        table.add(new ShardMapSetDecoder(), (effect, fields) -> {
            fields.put("shard", effect.shard());
            fields.put("map", effect.text());
        });
    }

    private void addQueues() {
        table.add(new MessagesRemovedDecoder(), (effect, fields) -> {
            fields.put("queue", effect.queue());
            List<Long> numbers = addList(fields, "numbers");
            effect.numbers().forEach(removed -> numbers.add(removed.number()));
        });
        table.add(new MessagesReturnedDecoder(), (effect, fields) -> {
            fields.put("queue", effect.queue());
            List<Long> numbers = addList(fields, "numbers");
            List<Long> deliveryCounts = addList(fields, "deliveryCounts");
            List<Long> duesMs = addList(fields, "duesMs");
            for (MessagesReturnedDecoder.MessagesDecoder message : effect.messages()) {
                numbers.add(message.number());
                deliveryCounts.add((long) message.deliveryCount());
                duesMs.add(message.dueMs());
            }
        });
        table.add(new ConsumersAttachedDecoder(), (effect, fields) -> {
            fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
            fields.put("queue", effect.queue());
        });
        table.add(new ConsumersDetachedDecoder(), (effect, fields) -> {
            fields.put("connection", new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()).toString());
            fields.put("queue", effect.queue());
        });
    }

    private void addProducers() {
        table.add(
                new ProducerAdvancedDecoder(),
                (effect, fields) -> putOrigin(fields, effect.producerId(), effect.sequence()));
        table.add(
                new TransactionCommittedDecoder(),
                (effect, fields) -> putOrigin(fields, effect.producerId(), effect.sequence()));
        table.add(new SequenceRejectedDecoder(), (effect, fields) -> {
            putOrigin(fields, effect.producerId(), effect.sequence());
            fields.put("code", (long) effect.code());
            if (effect.earlierCount() > 0 && effect.earlierCount() != SequenceRejectedDecoder.earlierCountNullValue()) {
                fields.put("earlierCount", (long) effect.earlierCount());
            }
        });
        table.add(new ProducerForgottenDecoder(), (effect, fields) -> fields.put("producer", hex(effect.producerId())));
    }

    private void addLog() {
        table.add(new NumbersGivenDecoder(), (effect, fields) -> {
            fields.put("lastMessage", effect.lastMessage());
            fields.put("lastDestination", effect.lastDestination());
        });
        table.add(new BatchAgreedDecoder(), (effect, fields) -> {
            fields.put("term", effect.term());
            fields.put("sequence", effect.sequence());
            fields.put("logPosition", effect.logPosition());
            if (effect.actingVersion() >= BatchAgreedDecoder.hashSinceVersion()) {
                fields.put("clusterId", hex(effect.clusterId()));
                fields.put("hash", hex(effect.hash()));
            }
        });
        table.add(new SegmentsDroppedDecoder(), (effect, fields) -> fields.put("droppedBefore", effect.position()));
        table.add(
                new FormatActivatedDecoder(),
                (effect, fields) -> fields.put("effectsVersion", (long) effect.effectsVersion()));
    }

    private static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }
}
