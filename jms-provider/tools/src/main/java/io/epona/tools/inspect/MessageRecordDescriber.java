package io.epona.tools.inspect;

import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.row.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Describes the records with queued messages, as one effect per message. Not thread-safe. */
final class MessageRecordDescriber {
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final EncodedMessage message = new EncodedMessage();
    private final StoredMessageDescriber messages;

    MessageRecordDescriber(StoredMessageDescriber messages) {
        this.messages = messages;
    }

    /** Describes a record that is not a batch. */
    EffectRow describeSingle(int type, DirectBuffer buffer, int offset) {
        record.wrap(type, buffer, offset);
        return queued(0, null, () -> messages.describe(record.stored()));
    }

    /** The effects that a batch stands for. */
    List<JournalEffectDescription> describeBatch(JournalRecordView view) {
        record.wrap(view);
        EffectType type = record.isRelocated() ? EffectType.MESSAGE_RELOCATED : EffectType.MESSAGE_ADDED;
        List<JournalEffectDescription> effects = new ArrayList<>();
        for (long index = 0; index < record.count(); index++) {
            long sentDueMs = record.isRelocated() ? sentDueMs(view) : 0;
            effects.add(new JournalEffectDescription(type, queued(sentDueMs, index, this::describeBatched)));
            record.next();
        }
        return effects;
    }

    private EffectRow queued(long sentDueMs, Long batchIndex, Supplier<Row> content) {
        boolean isRelocated = record.isRelocated();
        MessageTargets targets = record.targets();
        List<Long> queues = new ArrayList<>();
        List<Long> deliveryCounts = isRelocated ? new ArrayList<>() : null;
        List<Long> duesMs = isRelocated ? new ArrayList<>() : null;
        for (int i = 0; i < targets.count(); i++) {
            queues.add(Integer.toUnsignedLong(targets.queue(i)));
            if (isRelocated) {
                deliveryCounts.add((long) targets.deliveryCount(i));
                duesMs.add(targets.dueMs(i, sentDueMs));
            }
        }
        return new EffectRows.QueuedMessage(
                record.number(),
                isRelocated ? null : new EffectRows.ProducerSequence(record.producerId(), record.sequence()),
                record.isSpilled(),
                queues,
                deliveryCounts,
                duesMs,
                batchIndex,
                content.get());
    }

    /** A damaged message still has a number and queues, which a report of the damage needs. */
    private Row describeBatched() {
        try {
            return messages.describe(record.stored());
        } catch (RuntimeException _) {
            return new EffectRows.UndecodableMessage("message cannot be decoded");
        }
    }

    private long sentDueMs(JournalRecordView view) {
        boolean isInBounds = record.length() >= Protocol.HEADER_LENGTH
                && record.offset() + record.length() <= view.offset() + view.length();
        return isInBounds && message.wrap(record.buffer(), record.offset(), record.length()) ? message.dueMs() : 0;
    }
}
