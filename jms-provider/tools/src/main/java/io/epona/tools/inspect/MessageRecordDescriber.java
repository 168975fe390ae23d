package io.epona.tools.inspect;

import static io.epona.tools.inspect.EffectDescriberTable.addList;

import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the records that {@link JournalMessageRecord} decodes, as one effect per message. Not thread-safe. */
final class MessageRecordDescriber {
    static final Map<Integer, String> TYPES = Map.of(
            MessageAddedDecoder.TEMPLATE_ID, "MessageAdded",
            MessageRelocatedDecoder.TEMPLATE_ID, "MessageRelocated",
            MessageBatchRecord.TYPE, "MessageBatch",
            PendingAddedDecoder.TEMPLATE_ID, "PendingAdded");

    private final JournalMessageRecord record = new JournalMessageRecord();
    private final EncodedMessage message = new EncodedMessage();
    private final StoredMessageDescriber messages;

    MessageRecordDescriber(StoredMessageDescriber messages) {
        this.messages = messages;
    }

    /** The fields of a record of one of the {@link #TYPES} that is not a batch. */
    Map<String, Object> describeSingle(JournalRecordView view) {
        record.wrap(view);
        Map<String, Object> fields = view.type() == PendingAddedDecoder.TEMPLATE_ID ? pendingFields() : queuedFields(0);
        fields.put("message", messages.describe(record.stored()));
        return fields;
    }

    /** The effects that a batch stands for. */
    List<JournalEffectDescription> describeBatch(JournalRecordView view) {
        record.wrap(view);
        String type = record.isRelocated() ? "MessageRelocated" : "MessageAdded";
        List<JournalEffectDescription> effects = new ArrayList<>();
        for (long index = 0; index < record.count(); index++) {
            Map<String, Object> fields = queuedFields(record.isRelocated() ? sentDueMs(view) : 0);
            fields.put("batchIndex", index);
            fields.put("message", describeBatched());
            effects.add(new JournalEffectDescription(type, fields));
            record.next();
        }
        return effects;
    }

    private Map<String, Object> pendingFields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("transaction", record.transaction());
        fields.put("place", record.number());
        fields.put("destination", Integer.toUnsignedLong(record.destination()));
        fields.put("spilled", record.isSpilled());
        return fields;
    }

    private Map<String, Object> queuedFields(long sentDueMs) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("number", record.number());
        if (!record.isRelocated()) {
            putOrigin(fields, record.producerId(), record.sequence());
        }
        fields.put("spilled", record.isSpilled());
        MessageTargets targets = record.targets();
        List<Long> queues = addList(fields, "targets");
        for (int i = 0; i < targets.count(); i++) {
            queues.add(Integer.toUnsignedLong(targets.queue(i)));
        }
        if (record.isRelocated()) {
            List<Long> deliveryCounts = addList(fields, "deliveryCounts");
            List<Long> duesMs = addList(fields, "duesMs");
            for (int i = 0; i < targets.count(); i++) {
                deliveryCounts.add((long) targets.deliveryCount(i));
                duesMs.add(targets.dueMs(i, sentDueMs));
            }
        }
        return fields;
    }

    /** Ids are random 64-bit values, which many JSON parsers cannot represent as numbers. */
    static void putOrigin(Map<String, Object> fields, long producerId, long sequence) {
        fields.put("producer", HexFormat.of().toHexDigits(producerId));
        fields.put("sequence", sequence);
    }

    /** A damaged message still has a number and queues, which a report of the damage needs. */
    private Map<String, Object> describeBatched() {
        try {
            return messages.describe(record.stored());
        } catch (RuntimeException e) {
            return Map.of("error", "message cannot be decoded");
        }
    }

    private long sentDueMs(JournalRecordView view) {
        boolean isInBounds = record.length() >= Protocol.HEADER_LENGTH
                && record.offset() + record.length() <= view.offset() + view.length();
        return isInBounds && message.wrap(record.buffer(), record.offset(), record.length()) ? message.dueMs() : 0;
    }
}
