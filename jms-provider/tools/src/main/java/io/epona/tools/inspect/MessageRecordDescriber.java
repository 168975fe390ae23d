package io.epona.tools.inspect;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Describes the records with queued messages, as one effect per message. Not thread-safe. */
final class MessageRecordDescriber {
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final EncodedMessage message = new EncodedMessage();
    private final EffectFields fields;
    private final StoredMessageDescriber messages;

    MessageRecordDescriber(EffectFields fields, StoredMessageDescriber messages) {
        this.fields = fields;
        this.messages = messages;
    }

    /** Puts the fields of a record that is not a batch. */
    void describeSingle(int type, DirectBuffer buffer, int offset) {
        record.wrap(type, buffer, offset);
        putQueued(0);
        fields.put("message", messages.describe(record.stored()));
    }

    /** The effects that a batch stands for. */
    List<JournalEffectDescription> describeBatch(JournalRecordView view) {
        record.wrap(view);
        EffectType type = record.isRelocated() ? EffectType.MESSAGE_RELOCATED : EffectType.MESSAGE_ADDED;
        List<JournalEffectDescription> effects = new ArrayList<>();
        for (long index = 0; index < record.count(); index++) {
            effects.add(new JournalEffectDescription(type, fields.start()));
            putQueued(record.isRelocated() ? sentDueMs(view) : 0);
            fields.put("batchIndex", index);
            fields.put("message", describeBatched());
            record.next();
        }
        return effects;
    }

    private void putQueued(long sentDueMs) {
        fields.put("number", record.number());
        if (!record.isRelocated()) {
            fields.putOrigin(record.producerId(), record.sequence());
        }
        fields.put("spilled", record.isSpilled());
        MessageTargets targets = record.targets();
        List<Long> queues = fields.addList("targets");
        for (int i = 0; i < targets.count(); i++) {
            queues.add(Integer.toUnsignedLong(targets.queue(i)));
        }
        if (record.isRelocated()) {
            List<Long> deliveryCounts = fields.addList("deliveryCounts");
            List<Long> duesMs = fields.addList("duesMs");
            for (int i = 0; i < targets.count(); i++) {
                deliveryCounts.add((long) targets.deliveryCount(i));
                duesMs.add(targets.dueMs(i, sentDueMs));
            }
        }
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
