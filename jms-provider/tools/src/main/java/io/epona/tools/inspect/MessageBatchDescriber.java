package io.epona.tools.inspect;

import io.epona.broker.batch.MessageBatchHeader;
import io.epona.broker.batch.MessageBatchRecord;
import io.epona.broker.message.EncodedMessage;
import io.epona.journal.JournalRecordView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes a batch record as the effects that it stands for, one per message. Not thread-safe. */
final class MessageBatchDescriber {
    private final MessageBatchRecord batch = new MessageBatchRecord();
    private final StoredMessageDescriber messages;

    MessageBatchDescriber(StoredMessageDescriber messages) {
        this.messages = messages;
    }

    List<JournalEffectDescription> describe(JournalRecordView view) {
        MessageBatchHeader header = batch.wrap(view.buffer(), view.offset()).header();
        List<Long> targets = header.targets().stream().map(Long::valueOf).toList();
        List<JournalEffectDescription> effects = new ArrayList<>();
        for (int i = 0; i < batch.count(); i++) {
            Map<String, Object> message = describeMessage(view, i);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("number", header.number() + i);
            if (!header.isRelocated()) {
                fields.put("producer", HexFormat.of().toHexDigits(header.producerId()));
                fields.put("sequence", header.from(i).sequence());
            }
            fields.put("spilled", false);
            fields.put("targets", targets);
            if (header.isRelocated()) {
                fields.put("deliveryCounts", Collections.nCopies(targets.size(), 0L));
                fields.put("duesMs", Collections.nCopies(targets.size(), dueMs(view, i)));
            }
            fields.put("batchIndex", (long) i);
            fields.put("message", message);
            effects.add(
                    new JournalEffectDescription(header.isRelocated() ? "MessageRelocated" : "MessageAdded", fields));
        }
        return effects;
    }

    /** A damaged message still has a number and queues, which a report of the damage needs. */
    private Map<String, Object> describeMessage(JournalRecordView view, int index) {
        try {
            return messages.describe(view.buffer(), batch.offset(index), batch.length(index));
        } catch (RuntimeException e) {
            return Map.of("error", "message cannot be decoded");
        }
    }

    private long dueMs(JournalRecordView view, int index) {
        EncodedMessage message = new EncodedMessage();
        return batch.isInBounds(index, view.offset() + view.length())
                        && message.wrap(view.buffer(), batch.offset(index), batch.length(index))
                ? message.dueMs()
                : 0;
    }
}
