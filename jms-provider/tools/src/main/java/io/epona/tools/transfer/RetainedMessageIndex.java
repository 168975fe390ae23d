package io.epona.tools.transfer;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.Retention;
import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.JournalRecordView;
import io.epona.tools.inspect.PagedMessageIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Locates the history of destinations in a journal, consumed or not, in a pass after recovery. */
public final class RetainedMessageIndex {
    private final BrokerState state;
    private final Set<DestinationUri> destinations;
    private final PagedMessageIndex messages;
    /**
     * The messages of large transactions, by transaction, destination and ordinal. They get their numbers at the
     * commit.
     */
    private final Map<Long, Map<DestinationUri, PagedMessageIndex>> pending = new HashMap<>();

    /** The due times in runs that differ from the sender's, by message number, in place of positions. */
    private final PagedMessageIndex archivedDuesMs;

    private final JournalMessageRecord record = new JournalMessageRecord();
    private final HistoryRunRecord run = new HistoryRunRecord();

    public RetainedMessageIndex(JournalExportSource source, Set<DestinationUri> destinations) {
        this.state = source.state();
        this.destinations = destinations;
        messages = newIndex();
        archivedDuesMs = newIndex();
    }

    private PagedMessageIndex newIndex() {
        return new PagedMessageIndex(state.destinations().queueMemory());
    }

    /** The exported destinations that have retention, or a subscription that is reading their history. */
    public static Set<DestinationUri> retainedBy(JournalExportSource source, ExportedBrokerState state) {
        Set<DestinationUri> retained = new HashSet<>();
        // The archive also knows of retention in the configuration, but exists only since effects version 9.
        for (RetainedDestination each : source.state().history().archive().all()) {
            retained.add(new DestinationUri(each.isQueue(), each.name()));
        }
        retained.retainAll(state.definitions().destinations().keySet());
        state.definitions().destinations().forEach((uri, definition) -> {
            Retention retention = new DestinationProperties(definition.properties()).over(new Retention(0, 0));
            if (retention.ms() > 0 || retention.bytes() > 0) {
                retained.add(uri);
            }
        });
        state.catchUps().forEach(catchUp -> retained.add(catchUp.subscription().destination()));
        return retained;
    }

    /** Reads the next record of the log. */
    public void onRecord(JournalRecordView view) {
        Runnable step = switch (EffectType.roleOf(view.type())) {
            case QUEUED, PENDING -> () -> addOriginals(view);
            case COMMIT -> () -> commit(view);
            case ARCHIVED -> () -> addRun(view);
            case REMOVAL, REQUEUE, NONE -> () -> {};
        };
        step.run();
    }

    private void addOriginals(JournalRecordView view) {
        if (record.wrap(view) && !record.isRelocated() && !record.isSpilled()) {
            do {
                addOriginal(view.position());
            } while (record.next());
        }
    }

    private void addOriginal(long position) {
        DestinationUri destination = DestinationUri.of(record.stored().decode());
        ExternalBody body = record.stored().externalBody();
        if (!destinations.contains(destination)
                || body != null && state.bodies().find(body.id()) == null) {
            return;
        } else if (record.transaction() == 0) {
            add(record.number(), destination, position);
        } else {
            pending.computeIfAbsent(record.transaction(), _ -> new HashMap<>())
                    .computeIfAbsent(destination, _ -> newIndex())
                    .put(record.number(), position, 0, 0);
        }
    }

    private void addRun(JournalRecordView view) {
        run.wrap(view);
        RetainedDestination retained = state.history().archive().find(run.destination());
        HistoryRun current = retained == null ? null : retained.runAfter(run.last() - 1);
        if (current == null || current.position() != view.position()) {
            return;
        }
        DestinationUri destination = new DestinationUri(retained.isQueue(), retained.name());
        while (destinations.contains(destination) && run.next()) {
            if (run.number() > retained.start()) {
                add(run.number(), destination, view.position());
                if (run.dueMs() != run.message().decode().dueMs()) {
                    archivedDuesMs.put(run.number(), run.dueMs(), 0, 0);
                }
            }
        }
    }

    /** When a replay delivers a message that was rescheduled; negative for any other. */
    long rescheduledMs(long number) {
        long archivedMs = archivedDuesMs.position(number);
        return state.history()
                .dueMs(number, archivedMs == PagedMessageIndex.NOWHERE ? ImportedMessage.AS_SENT : archivedMs);
    }

    private void commit(JournalRecordView view) {
        PendingCommittedDecoder effect = new PendingCommittedDecoder()
                .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
        Map<DestinationUri, PagedMessageIndex> sent = pending.remove(effect.transaction());
        if (sent != null) {
            sent.forEach((destination, byOrdinal) -> {
                PagedMessageIndex.forEach(
                        List.of(byOrdinal),
                        (ordinal, position, _) -> add(effect.shift() + ordinal, destination, position));
                byOrdinal.discard();
            });
        }
    }

    private void add(long number, DestinationUri destination, long position) {
        MessageHistoryMetadata history = state.history();
        if (number > history.deletedUpTo(destination.isQueue(), destination.name())
                && history.dueMs(number, 0) != MessageHistoryMetadata.CANCELLED) {
            messages.put(number, position, 0, 0);
        }
    }

    /** The messages' numbers and positions. */
    MessageQueue messages() {
        return messages.asQueue();
    }
}
