package io.epona.tools.inspect;

import static io.epona.tools.inspect.EffectDescriberTable.addList;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.HistoryRunRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the effects on message history. */
final class HistoryRecordDescriber {
    private HistoryRecordDescriber() {}

    static void addTo(EffectDescriberTable table, StoredMessageDescriber messages) {
        table.add(new HistoryRescheduledDecoder(), HistoryRecordDescriber::describeRescheduled);
        table.add(new HistoryDeletedDecoder(), HistoryRecordDescriber::describeDeleted);
        table.add(new HistoryCommittedDecoder(), HistoryRecordDescriber::describeCommitted);
        table.add(new HistoryRetainedDecoder(), HistoryRecordDescriber::describeRetained);
        table.add(new HistoryArchivedDecoder(), (effect, fields) -> describeArchived(effect, messages, fields));
        table.add(new HistoryTruncatedDecoder(), HistoryRecordDescriber::describeTruncated);
    }

    private static void describeRescheduled(HistoryRescheduledDecoder effect, Map<String, Object> fields) {
        List<Long> numbers = addList(fields, "numbers");
        List<Long> duesMs = addList(fields, "duesMs");
        for (HistoryRescheduledDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            duesMs.add(message.dueMs());
        }
    }

    private static void describeDeleted(HistoryDeletedDecoder effect, Map<String, Object> fields) {
        fields.put("lastMessage", effect.lastMessage());
        fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
        fields.put("name", effect.name());
    }

    private static void describeCommitted(HistoryCommittedDecoder effect, Map<String, Object> fields) {
        fields.put("transaction", effect.transaction());
        fields.put("lastMessage", effect.lastMessage());
        List<Long> destinations = addList(fields, "destinations");
        effect.destinations().forEach(each -> destinations.add(each.destination()));
    }

    private static void describeRetained(HistoryRetainedDecoder effect, Map<String, Object> fields) {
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

    private static void describeArchived(
            HistoryArchivedDecoder effect, StoredMessageDescriber messages, Map<String, Object> fields) {
        fields.put("destination", effect.destination());
        fields.put("after", effect.after());
        fields.put("last", effect.last());
        Map<String, Object> byNumber = new LinkedHashMap<>();
        HistoryRunRecord run = new HistoryRunRecord();
        run.wrap(effect.buffer(), effect.offset() - MessageHeaderDecoder.ENCODED_LENGTH);
        while (run.next()) {
            Map<String, Object> message = messages.describe(run.message());
            message.put("dueMs", run.dueMs());
            byNumber.put(Long.toString(run.number()), message);
        }
        fields.put("messages", byNumber);
    }

    private static void describeTruncated(HistoryTruncatedDecoder effect, Map<String, Object> fields) {
        List<Long> destinations = addList(fields, "destinations");
        List<Long> starts = addList(fields, "starts");
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            destinations.add(each.destination());
            starts.add(each.start());
        }
    }
}
