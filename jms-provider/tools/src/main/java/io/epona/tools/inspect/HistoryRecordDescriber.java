package io.epona.tools.inspect;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryIndexedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.HistoryRunRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the effects on message history. */
final class HistoryRecordDescriber implements EffectHandler.History, EffectHandler.Archive {
    private final EffectFields fields;
    private final StoredMessageDescriber messages;

    HistoryRecordDescriber(EffectFields fields, StoredMessageDescriber messages) {
        this.fields = fields;
        this.messages = messages;
    }

    @Override
    public void onHistoryRescheduled(HistoryRescheduledDecoder effect, long position) {
        List<Long> numbers = fields.addList("numbers");
        List<Long> duesMs = fields.addList("duesMs");
        for (HistoryRescheduledDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            duesMs.add(message.dueMs());
        }
    }

    @Override
    public void onHistoryDeleted(HistoryDeletedDecoder effect, long position) {
        fields.put("lastMessage", effect.lastMessage());
        fields.put("kind", effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic");
        fields.put("name", effect.name());
    }

    @Override
    public void onHistoryCommitted(HistoryCommittedDecoder effect, long position) {
        fields.put("transaction", effect.transaction());
        fields.put("lastMessage", effect.lastMessage());
        List<Long> destinations = fields.addList("destinations");
        effect.destinations().forEach(each -> destinations.add(each.destination()));
    }

    @Override
    public void onHistoryRetained(HistoryRetainedDecoder effect, long position) {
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

    @Override
    public void onHistoryArchived(HistoryArchivedDecoder effect, long position) {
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

    @Override
    public void onHistoryTruncated(HistoryTruncatedDecoder effect, long position) {
        List<Long> destinations = fields.addList("destinations");
        List<Long> starts = fields.addList("starts");
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            destinations.add(each.destination());
            starts.add(each.start());
        }
    }

    @Override
    public void onHistoryIndexed(HistoryIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=HistoryIndexed");
    }
}
