package io.epona.broker.history.search;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.destination.delivery.DeliveryTrace.DeliveryTraceEntry;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.settings.Tracking;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.IndexedJournalScan;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.JournalReaderPins;
import io.epona.broker.storage.index.MessageIndexQuery;
import io.epona.broker.users.PermissionScope;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.report.TraceEventRow;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Traces one message through the log, including its copies, which share its id. Interleaves the delivery events that
 * the broker keeps in memory. Event loop only.
 */
public final class MessageTracer {
    private final DestinationRegistry destinations;
    private final DeliveryStatistics statistics;
    private final byte[] id;
    private final IndexedJournal journal;
    private final JournalReaderPins.Pin pin;
    private final ArchivedMessageSearch archive;

    /** The arrivals found in the archive, by message number. They precede all events in the log. */
    private final Map<Long, Row> archived = new TreeMap<>();

    private final long end;
    private final long durableEnd;
    private final JournalReadBudget budget = new JournalReadBudget();
    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TracedCopyClassifier classifier;

    /** The message numbers of the message and its copies. */
    private final LongHashSet numbers = new LongHashSet();
    /** The message's index in each uncommitted large transaction, by transaction number. */
    private final Map<Long, Long> ordinals = new HashMap<>();
    /** The in-memory delivery events that have not been reported yet. */
    private final ArrayDeque<DeliveryTraceEntry> deliveryEvents = new ArrayDeque<>();
    /** The latest in-memory event for each queue. */
    private final Map<QueueName, DeliveryTraceEntry> lastEventByQueue = new HashMap<>();

    private final Queue<Row> rows = new ArrayDeque<>();
    /** The message numbers that have a replayed copy. */
    private final LongHashSet replayedNumbers = new LongHashSet();

    private MessageIndexQuery query;
    private IndexedJournalScan scan;
    /** The destination to which a large transaction sent the message. */
    private PermissionScope sentTo;

    /** @param scope whose permissions apply; null if the row names no destination */
    private record Row(long timeMs, String event, PermissionScope scope, String destination, String detail) {
        /** The name that follows the topic in the destination, or empty. Both may contain spaces. */
        String subscription() {
            int start = scope == null ? 0 : scope.toString().length() + 1;
            return start < destination.length() ? destination.substring(start) : "";
        }
    }

    public MessageTracer(
            IndexedJournal journal,
            MessageHistoryMetadata history,
            DestinationRegistry destinations,
            DeliveryStatistics statistics,
            String messageId) {
        this.journal = journal;
        this.classifier = new TracedCopyClassifier(journal.journal());
        this.destinations = destinations;
        this.statistics = statistics;
        this.id = messageId.getBytes(StandardCharsets.UTF_8);
        this.end = journal.journal().appendPosition();
        this.durableEnd = journal.journal().durablePosition();
        this.query = MessageIndexQuery.messageId(messageId);
        this.archive = new ArchivedMessageSearch(journal, history, 0, query, _ -> true);
        this.pin = journal.pins().newPin();
        this.scan = pin.walk(journal.journal().oldestPosition(), end, query);
    }

    public boolean isAtEnd() {
        return scan.isAtEnd() && rows.isEmpty() && deliveryEvents.isEmpty();
    }

    public boolean isLost() {
        return !scan.isAtEnd() && scan.position() < journal.journal().oldestPosition();
    }

    /** Whether the step is interrupted until a read has ended. */
    public boolean isAwaitingRead() {
        return budget.isAwaitingRead();
    }

    /** Begins or continues a step, and adds the message's events to the page. */
    public void read(ReportPageBuilder<TraceEventRow> page) {
        budget.refill(JournalReadBudget.STEP_LENGTH);
        readArchive();
        while (archive.isAtEnd() && !page.isFull() && !isAtEnd()) {
            if (!rows.isEmpty()) {
                Row row = rows.remove();
                if (row.scope() == null || page.authorizer().mayTrace(row.scope())) {
                    page.add(new TraceEventRow(
                            row.timeMs(), row.event(), row.destination(), row.detail(), row.subscription()));
                }
            } else if (scan.next(record, budget)) {
                add();
            } else if (scan.isAtEnd()) {
                emitDeliveryEvents(Long.MAX_VALUE);
            } else {
                break;
            }
        }
        if (scan.isAtEnd()) {
            pin.release();
        } else {
            pin.renew(scan.position());
        }
    }

    private void readArchive() {
        while (archive.next(Long.MAX_VALUE, budget)) {
            StoredMessage stored = archive.message();
            if (encoded.wrap(stored.buffer(), stored.offset(), stored.length())
                    && encoded.has(MessagePart.MESSAGE_ID, id)) {
                classifier.onUnclassifiedCopy(encoded);
                if (classifier.isReplayed(encoded)) {
                    replayedNumbers.add(archive.number());
                }
                long timeMs = MessageNumbers.timeMs(archive.number());
                archived.put(
                        archive.number(),
                        new Row(timeMs, "stored", destination(), destination().toString(), "archived by retention"));
            }
        }
        if (archive.isAtEnd()) {
            rows.addAll(archived.values());
            archived.keySet().forEach(this::follow);
            archived.clear();
        }
    }

    /** Starts tracing a message number; returns false if it is already traced. */
    private boolean follow(long number) {
        boolean isNew = numbers.add(number);
        if (isNew) {
            List<DeliveryTraceEntry> all = new ArrayList<>(deliveryEvents);
            all.addAll(statistics.trace().of(number));
            all.sort(Comparator.comparingLong(DeliveryTraceEntry::position));
            deliveryEvents.clear();
            deliveryEvents.addAll(all);
            query = query.orNumber(number);
            scan = pin.walk(scan.position(), end, query);
        }
        return isNew;
    }

    /** Emits the in-memory events that occurred up to the given log position. */
    private void emitDeliveryEvents(long position) {
        while (!deliveryEvents.isEmpty() && deliveryEvents.peek().position() <= position) {
            DeliveryTraceEntry memory = deliveryEvents.remove();
            DeliveryTrace.DeliveryTraceDetail deliveryTraceDetail = memory.deliveryTraceDetail();
            lastEventByQueue.put(deliveryTraceDetail.queue(), memory);
            if (deliveryTraceDetail.name().equals(DeliveryTrace.DELIVERED)) {
                rows.add(new Row(
                        memory.timeMs(),
                        deliveryTraceDetail.name(),
                        scope(deliveryTraceDetail.queue()),
                        name(deliveryTraceDetail.queue()),
                        deliveryTraceDetail.detail()));
            }
        }
    }

    private void add() {
        // Compaction drops a message's original without waiting until the copy is durable.
        if (record.position() >= durableEnd && !(message.wrap(record) && message.isRelocated())) {
            return;
        }
        Runnable step = switch (EffectType.roleOf(record.type())) {
            case QUEUED -> () -> forEachTraced(this::addStored);
            case PENDING -> () -> forEachTraced(this::addPending);
            case COMMIT -> this::addCommitted;
            case REMOVAL -> this::addRemoved;
            case REQUEUE -> this::addReturned;
            // The archive has been searched before the log.
            case ARCHIVED, NONE -> () -> {};
        };
        step.run();
    }

    private void forEachTraced(Runnable action) {
        for (boolean isFound = message.wrapCopy(record); isFound; isFound = message.next()) {
            if (isTracedMessage()) {
                action.run();
            }
        }
    }

    private boolean isTracedMessage() {
        return encoded.wrap(message.buffer(), message.offset(), message.length())
                && encoded.has(MessagePart.MESSAGE_ID, id);
    }

    private void addPending() {
        ordinals.put(message.transaction(), message.number());
        sentTo = destination();
        classifier.onUnclassifiedCopy(encoded);
        emit("sent", destination(), "in a transaction, not visible yet");
    }

    private void addStored() {
        PermissionScope destination = destination();
        boolean isNewlyReplayed = classifier.isReplayed(encoded) && replayedNumbers.add(message.number());
        if (follow(message.number())) {
            TracedCopyClassifier.CopyEvent event =
                    classifier.classify(record, message.number(), message.isAdded(), encoded);
            emit(event.name(), destination, event.detail());
        } else if (isNewlyReplayed) {
            // A subscription's copy keeps the number.
            emit("replayed", destination, "");
        }
    }

    private PermissionScope destination() {
        String name = encoded.text(MessagePart.DESTINATION);
        return encoded.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    private void addCommitted() {
        PendingCommittedDecoder effect =
                new PendingCommittedDecoder().wrapAndApplyHeader(record.buffer(), record.offset(), header);
        Long ordinal = ordinals.remove(effect.transaction());
        if (ordinal != null && follow(effect.shift() + ordinal)) {
            emit("stored", sentTo, "its transaction was committed");
        }
    }

    private void addRemoved() {
        MessagesRemovedDecoder effect =
                new MessagesRemovedDecoder().wrapAndApplyHeader(record.buffer(), record.offset(), header);
        int queue = (int) effect.queue();
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            if (numbers.contains(removed.number())) {
                emitDeliveryEvents(record.position());
                emit("left", queue, reason(destinations.queueByNumber(queue)));
            }
        }
    }

    /**
     * Returns why the message left the queue.
     *
     * @param queue null if it was deleted
     */
    private String reason(MessageQueue queue) {
        DeliveryTraceEntry memory = queue == null ? null : lastEventByQueue.get(queue.fullName());
        if (memory != null) {
            boolean wasDelivered = memory.deliveryTraceDetail().name().equals(DeliveryTrace.DELIVERED);
            return wasDelivered ? "acknowledged" : memory.deliveryTraceDetail().name();
        }
        String reasons = "acknowledged, expired, moved or removed";
        boolean isRemembered = queue == null || destinations.policies().trace(queue.fullName()) == Tracking.Trace.ON;
        return isRemembered
                ? reasons + "; the delivery trace is no longer available"
                : reasons + "; for more: epona destinations set "
                        + queue.fullName().uri() + " trace=on";
    }

    private void addReturned() {
        MessagesReturnedDecoder effect =
                new MessagesReturnedDecoder().wrapAndApplyHeader(record.buffer(), record.offset(), header);
        int queue = (int) effect.queue();
        for (MessagesReturnedDecoder.MessagesDecoder returned : effect.messages()) {
            if (numbers.contains(returned.number())) {
                String due = returned.dueMs() == 0 ? "" : " due=" + time(returned.dueMs());
                emit("returned", queue, "deliveries=" + returned.deliveryCount() + due);
            }
        }
    }

    private static PermissionScope scope(QueueName queue) {
        return queue.isTopic()
                ? PermissionScope.topic(queue.destination())
                : PermissionScope.queue(queue.destination());
    }

    private static String name(QueueName queue) {
        return queue.uri() + (queue.subscription().isEmpty() ? "" : " " + queue.subscription());
    }

    private void emit(String event, int number, String detail) {
        MessageQueue queue = destinations.queueByNumber(number);
        emit(
                event,
                queue == null ? null : scope(queue.fullName()),
                queue == null ? "" : name(queue.fullName()),
                detail);
    }

    private void emit(String event, PermissionScope destination, String detail) {
        emit(event, destination, destination.toString(), detail);
    }

    private void emit(String event, PermissionScope scope, String destination, String detail) {
        emitDeliveryEvents(record.position());
        rows.add(new Row(record.timestampMs(), event, scope, destination, detail));
    }
}
