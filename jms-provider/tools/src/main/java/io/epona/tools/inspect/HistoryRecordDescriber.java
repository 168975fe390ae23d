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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Describes the effects on message history. */
final class HistoryRecordDescriber implements EffectHandler.History, EffectHandler.Archive {
    private final Consumer<EffectRow> rows;
    private final StoredMessageDescriber messages;

    HistoryRecordDescriber(Consumer<EffectRow> rows, StoredMessageDescriber messages) {
        this.rows = rows;
        this.messages = messages;
    }

    @Override
    public void onHistoryRescheduled(HistoryRescheduledDecoder effect, long position) {
        List<Long> numbers = new ArrayList<>();
        List<Long> duesMs = new ArrayList<>();
        for (HistoryRescheduledDecoder.MessagesDecoder message : effect.messages()) {
            numbers.add(message.number());
            duesMs.add(message.dueMs());
        }
        rows.accept(new EffectRows.HistoryRescheduled(numbers, duesMs));
    }

    @Override
    public void onHistoryDeleted(HistoryDeletedDecoder effect, long position) {
        String kind = effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic";
        rows.accept(new EffectRows.HistoryDeleted(effect.lastMessage(), kind, effect.name()));
    }

    @Override
    public void onHistoryCommitted(HistoryCommittedDecoder effect, long position) {
        List<Long> destinations = new ArrayList<>();
        effect.destinations().forEach(each -> destinations.add(each.destination()));
        rows.accept(new EffectRows.HistoryCommitted(effect.transaction(), effect.lastMessage(), destinations));
    }

    @Override
    public void onHistoryRetained(HistoryRetainedDecoder effect, long position) {
        String kind = effect.kindRaw() == Kind.QUEUE.value() ? "queue" : "topic";
        long bytes = 0;
        for (HistoryRetainedDecoder.ExtentsDecoder extent : effect.extents()) {
            bytes += extent.bytes();
        }
        rows.accept(new EffectRows.HistoryRetained(
                effect.destination(), kind, effect.start(), effect.countedUpTo(), bytes, effect.name()));
    }

    @Override
    public void onHistoryArchived(HistoryArchivedDecoder effect, long position) {
        Map<Long, EffectRows.ArchivedMessage> byNumber = new LinkedHashMap<>();
        HistoryRunRecord run = new HistoryRunRecord();
        run.wrap(effect.buffer(), effect.offset() - MessageHeaderDecoder.ENCODED_LENGTH);
        while (run.next()) {
            byNumber.put(run.number(), new EffectRows.ArchivedMessage(messages.describe(run.message()), run.dueMs()));
        }
        rows.accept(new EffectRows.HistoryArchived(effect.destination(), effect.after(), effect.last(), byNumber));
    }

    @Override
    public void onHistoryTruncated(HistoryTruncatedDecoder effect, long position) {
        List<Long> destinations = new ArrayList<>();
        List<Long> starts = new ArrayList<>();
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            destinations.add(each.destination());
            starts.add(each.start());
        }
        rows.accept(new EffectRows.HistoryTruncated(destinations, starts));
    }

    @Override
    public void onHistoryIndexed(HistoryIndexedDecoder effect, long position) {
        throw new IllegalStateException("effect is not part of a log: type=HistoryIndexed");
    }
}
