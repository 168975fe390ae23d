package io.epona.tools.inspect;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.store.HistoryRunRecord;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.journal.JournalRecordView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the effects on message history. Not thread-safe. */
final class HistoryRecordDescriber {
    static final Map<Integer, String> TYPES = Map.of(
            HistoryRescheduledDecoder.TEMPLATE_ID,
            "HistoryRescheduled",
            HistoryDeletedDecoder.TEMPLATE_ID,
            "HistoryDeleted",
            HistoryCommittedDecoder.TEMPLATE_ID,
            "HistoryCommitted",
            HistoryRetainedDecoder.TEMPLATE_ID,
            "HistoryRetained",
            HistoryArchivedDecoder.TEMPLATE_ID,
            "HistoryArchived",
            HistoryTruncatedDecoder.TEMPLATE_ID,
            "HistoryTruncated");

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final StoredMessageDescriber messages;

    HistoryRecordDescriber(StoredMessageDescriber messages) {
        this.messages = messages;
    }

    /** @return false for any other record type */
    boolean describe(JournalRecordView view, Map<String, Object> fields) {
        switch (view.type()) {
            case HistoryRescheduledDecoder.TEMPLATE_ID -> describeRescheduled(view, fields);
            case HistoryDeletedDecoder.TEMPLATE_ID -> describeDeleted(view, fields);
            case HistoryCommittedDecoder.TEMPLATE_ID -> describeCommitted(view, fields);
            case HistoryRetainedDecoder.TEMPLATE_ID -> describeRetained(view, fields);
            case HistoryArchivedDecoder.TEMPLATE_ID -> describeArchived(view, fields);
            case HistoryTruncatedDecoder.TEMPLATE_ID -> describeTruncated(view, fields);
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

    private void describeRetained(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryRetainedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        fields.put("destination", effect.destination());
        fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
        fields.put("start", effect.start());
        fields.put("countedUpTo", effect.countedUpTo());
        long bytes = 0;
        for (HistoryRetainedDecoder.ExtentsDecoder extent : effect.extents()) {
            bytes += extent.bytes();
        }
        fields.put("bytes", bytes);
        fields.put("name", effect.name());
    }

    private void describeArchived(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryArchivedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        fields.put("destination", effect.destination());
        fields.put("after", effect.after());
        fields.put("last", effect.last());
        Map<String, Object> byNumber = new LinkedHashMap<>();
        HistoryRunRecord run = new HistoryRunRecord();
        run.wrap(view);
        while (run.next()) {
            StoredMessage stored = run.message();
            Map<String, Object> message = messages.describe(stored.buffer(), stored.offset(), stored.length());
            message.put("dueMs", run.dueMs());
            byNumber.put(Long.toString(run.number()), message);
        }
        fields.put("messages", byNumber);
    }

    private void describeTruncated(JournalRecordView view, Map<String, Object> fields) {
        var effect = new HistoryTruncatedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        List<Long> destinations = new ArrayList<>();
        List<Long> starts = new ArrayList<>();
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            destinations.add(each.destination());
            starts.add(each.start());
        }
        fields.put("destinations", destinations);
        fields.put("starts", starts);
    }
}
