package io.epona.broker.inspect;

import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.journal.JournalRecordView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes the effects on message history. Not thread-safe. */
final class HistoryRecordDescriber {
    static final Map<Integer, String> TYPES = Map.of(
            HistoryRescheduledDecoder.TEMPLATE_ID, "HistoryRescheduled",
            HistoryDeletedDecoder.TEMPLATE_ID, "HistoryDeleted",
            HistoryCommittedDecoder.TEMPLATE_ID, "HistoryCommitted");

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    /** @return false for any other record type */
    boolean describe(JournalRecordView view, Map<String, Object> fields) {
        switch (view.type()) {
            case HistoryRescheduledDecoder.TEMPLATE_ID -> describeRescheduled(view, fields);
            case HistoryDeletedDecoder.TEMPLATE_ID -> describeDeleted(view, fields);
            case HistoryCommittedDecoder.TEMPLATE_ID -> describeCommitted(view, fields);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void describeRescheduled(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryRescheduledDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        List<Long> numbers = new ArrayList<>();
        List<Long> duesMs = new ArrayList<>();
        for (HistoryRescheduledDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            duesMs.add(message.dueMs());
        }
        fields.put("numbers", numbers);
        fields.put("duesMs", duesMs);
    }

    private void describeDeleted(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryDeletedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        fields.put("lastMessage", effect.lastMessage());
        fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
        fields.put("name", effect.name());
    }

    private void describeCommitted(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryCommittedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        fields.put("transaction", effect.transaction());
        fields.put("lastMessage", effect.lastMessage());
        List<Long> destinations = new ArrayList<>();
        effect.destinations().forEach(each -> destinations.add(each.destination()));
        fields.put("destinations", destinations);
    }
}
