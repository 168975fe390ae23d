package io.epona.broker.recovery.integrity;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRelocator;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.SelectorRetry;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Protocol;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * Moves messages that were {@linkplain PendingCorruptionReports reported} as damaged to the quarantine queue, in a
 * separate task. The copy and the removal are one atomic group, so a crash leaves a message in exactly one of the two
 * queues.
 *
 * <p>A message that can still be read intact, from a damaged batch record or from memory, is relocated instead. An
 * in-flight message stays: its consumer received it intact, and the damage is found again if it is requeued. Event loop
 * only.
 */
public final class DamagedMessageQuarantine {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DamagedMessageQuarantine.class);

    /** How many messages one task moves; it also stops while the journal is saturated. */
    private static final int BATCH_LIMIT = 100;

    private static final long RETRY_MS = 1_000;

    private final SentMessageRouter router;
    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final Journal journal;
    private final QueuedMessageReader reader;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final PendingCorruptionReports reports;
    private final DamagedJournalRanges ranges;
    private final MessageRelocator relocator;
    private boolean isScheduled;
    private boolean isSearchDue;

    /** @param requestCheckpoint ensures that the next startup does not have to read the damaged log */
    public DamagedMessageQuarantine(
            BrokerState state,
            IndexedJournal indexedJournal,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            BrokerEventLoop loop,
            EpochClock clock,
            Runnable requestCheckpoint) {
        this.router = state.router();
        this.destinations = state.destinations();
        this.effects = state.effects();
        this.journal = indexedJournal.journal();
        this.reader = reader;
        this.removal = removal;
        this.statistics = statistics;
        this.loop = loop;
        this.clock = clock;
        this.reports = state.corruption();
        this.ranges = new DamagedJournalRanges(journal, reports, requestCheckpoint);
        this.relocator = new MessageRelocator(
                router.lookup(), effects, state.references(), state.origins(), state.flags(), clock);
        indexedJournal.onDamage(reports::report);
    }

    /** Starts processing reports, including earlier ones. */
    public void begin() {
        reports.onReport(() -> schedule(0));
        journal.onDamage(position -> loop.schedule(0, () -> reportIfNew(position)));
        if (hasWork()) {
            schedule(0);
        }
    }

    /** Examining a report reads the damage again. */
    private void reportIfNew(long position) {
        if (!ranges.contains(position)) {
            reports.report(position);
        }
    }

    private boolean hasWork() {
        return isSearchDue
                || !reports.entries().isEmpty()
                || !reports.positions().isEmpty()
                || !reports.orphans().isEmpty();
    }

    private void schedule(long delayMs) {
        if (!isScheduled) {
            isScheduled = true;
            loop.schedule(delayMs, this::run);
        }
    }

    private void run() {
        for (long position : reports.positions()) {
            isSearchDue |= ranges.examine(position) || ranges.contains(position);
        }
        reports.positions().clear();
        searchIfDue();
        boolean hasRoom = true;
        for (int left = BATCH_LIMIT; left > 0 && hasRoom && !journal.isSaturated(); left--) {
            hasRoom = moveNext();
        }
        isScheduled = false;
        if (hasWork()) {
            schedule(hasRoom ? 1 : RETRY_MS);
        }
        loop.requestCycle();
    }

    /** A damaged record does not reliably identify its queues, so this scans all of them. It reads no message. */
    private void searchIfDue() {
        if (!isSearchDue) {
            return;
        }
        isSearchDue = false;
        Set<MessageQueue> queues = Collections.newSetFromMap(new IdentityHashMap<>());
        destinations.durableQueues().forEach(queues::add);
        destinations.temporaries().forEachQueue(queues::add);
        destinations.topics().forEach(topic -> queues.addAll(topic.ownSubscriptions()));
        queues.forEach(queue -> queue.entries().forEachChunk(this::search));
    }

    private void search(QueueEntryChunk chunk) {
        if (ranges.overlaps(chunk.lowestPosition(), chunk.highestPosition())) {
            chunk.forEachLive(index -> {
                if (ranges.contains(chunk.position(index))) {
                    ranges.noteRecord(chunk.position(index));
                    reports.report(chunk, index);
                }
            });
        }
    }

    /** Processes one report, if there is any. Returns false if the disk has no space for it. */
    private boolean moveNext() {
        List<PendingCorruptionReports.Orphan> orphans = reports.orphans();
        if (!orphans.isEmpty()) {
            PendingCorruptionReports.Orphan orphan = orphans.getLast();
            if (!effects.reserve().admit(DiskUse.MESSAGES, 1, orphan.bytes().length)) {
                return false;
            }
            store(sendDestination(), new QuarantinedMessageRecord(null, orphan.position(), orphan.bytes(), null));
            orphans.removeLast();
        } else if (!reports.entries().isEmpty()) {
            PendingCorruptionReports.Entry entry = reports.entries().iterator().next();
            if (!move(entry)) {
                return false;
            }
            reports.entries().remove(entry);
        }
        return true;
    }

    private boolean move(PendingCorruptionReports.Entry entry) {
        boolean[] isDone = {true};
        MessageQueue queue = entry.queue();
        for (int priority = 0; priority < MessageQueue.PRIORITIES && !queue.isDiscarded(); priority++) {
            queue.entries().visit(entry.number(), priority, (chunk, index) -> isDone[0] = move(queue, chunk, index));
        }
        return isDone[0];
    }

    private boolean move(MessageQueue queue, QueueEntryChunk chunk, int index) {
        long position = chunk.position(index);
        // Other subscriptions and adjacent records may be affected too.
        isSearchDue |= ranges.examine(position);
        // The report for another subscription may have led to the relocation of this message.
        boolean isRelocated = !ranges.contains(position) && reader.intact(chunk, index) != null;
        if (isRelocated || chunk.isInFlight(index)) {
            // A selector that could not read the message has taken it for one that does not match.
            SelectorRetry.reoffer(chunk, index);
            return true;
        }
        if (!effects.reserve().admit(DiskUse.MESSAGES, 1, chunk.length(index))) {
            return false;
        }
        StoredMessage unharmed = reader.intact(chunk, index);
        if (unharmed != null && relocator.find(chunk.number(index), unharmed, position)) {
            relocator.relocateFound(chunk.number(index), unharmed, !reader.isPersistent());
            SelectorRetry.reoffer(chunk, index);
            return true;
        }
        ExternalBody body = reader.salvageBody(chunk, index);
        byte[] bytes = salvage(chunk, index);
        SendDestination target = sendDestination();
        try (RecordGroup group = effects.openGroup()) {
            store(target, new QuarantinedMessageRecord(queue.fullName(), position, bytes, null));
            if (body != null) {
                store(target, new QuarantinedMessageRecord(queue.fullName(), position, bytes, body));
            }
            LongArrayList removed = new LongArrayList();
            statistics.trace().onLeft(queue, chunk.number(index), "quarantined");
            removal.remove(queue, chunk, index, removed);
            statistics.onTaken(queue, 1);
            effects.messagesRemoved(queue.number(), removed);
            group.end();
        }
        return true;
    }

    /** The bytes of a message or, if it cannot be located, of its whole record, which may have other messages too. */
    private byte[] salvage(QueueEntryChunk chunk, int index) {
        byte[] message = reader.salvage(chunk, index);
        if (message != null) {
            return message;
        }
        searchIfDue();
        long limit =
                Math.min(Protocol.MAX_MESSAGE_LENGTH, chunk.length(index) + QueuedMessageReader.MAX_RECORD_OVERHEAD);
        int length = (int) Math.min(ranges.takeRecordLength(chunk.position(index)), limit);
        return reader.rawRecord(chunk, index, length);
    }

    private void store(SendDestination sendDestination, QuarantinedMessageRecord record) {
        long number = router.numbers().take();
        router.publish(sendDestination, record.encode(number, clock.time()), null);
        LOGGER.error(
                "damaged message quarantined: from={} messageId={} position={} to={}",
                record.origin() == null ? "transaction" : record.origin().text(),
                record.messageId(),
                record.position(),
                DestinationSettings.QUARANTINE_QUEUE);
    }

    private SendDestination sendDestination() {
        try {
            destinations.createQueue(DestinationSettings.QUARANTINE_QUEUE);
            return destinations.target(DestinationSettings.QUARANTINE_QUEUE, true, DestinationAuthorizer.BROKER);
        } catch (RequestRejectedException e) {
            throw new IllegalStateException("quarantine queue cannot be created", e);
        }
    }
}
