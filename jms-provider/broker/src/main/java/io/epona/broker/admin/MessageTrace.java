package io.epona.broker.admin;

import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.DeliveryHistory;
import io.epona.broker.delivery.DeliveryHistory.Memory;
import io.epona.broker.destination.Destinations;
import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.index.LogPins;
import io.epona.broker.index.LogWalk;
import io.epona.broker.index.ReadBudget;
import io.epona.broker.index.Sought;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.report.Sheet;
import io.epona.broker.selector.PropertyReader;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.users.Scope;
import io.epona.journal.RecordView;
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

/**
 * Traces one message through the log, including its copies, which share its id. Interleaves the delivery events that
 * the broker keeps in memory. Event loop only.
 */
final class MessageTrace {
    private final Destinations destinations;
    private final Deliveries deliveries;
    private final byte[] id;
    private final IndexedLog log;
    private final LogPins.Pin pin;
    private final long end;
    private final ReadBudget budget = new ReadBudget();
    private final RecordView record = new RecordView();
    private final MessageRecord message = new MessageRecord();
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PropertyReader cause = new PropertyReader("JMS_Epona_DeadLetterCause");
    private final PropertyReader replayed = new PropertyReader("JMS_Epona_Replayed");
    /** The message numbers of the message and its copies. */
    private final LongHashSet numbers = new LongHashSet();
    /** The message's index in each uncommitted large transaction, by transaction number. */
    private final Map<Long, Long> places = new HashMap<>();
    /** The in-memory delivery events that have not been reported yet. */
    private final ArrayDeque<Memory> memories = new ArrayDeque<>();
    /** The latest in-memory event for each queue. */
    private final Map<QueueName, Memory> lastMemories = new HashMap<>();

    private final Queue<Row> rows = new ArrayDeque<>();
    private boolean isReplayed;
    private Sought sought;
    private LogWalk walk;
    /** The destination to which a large transaction sent the message. */
    private Scope sentTo;

    /** @param scope whose permissions apply; null if the row names no destination */
    private record Row(long timeMs, String event, Scope scope, String destination, String detail) {}

    MessageTrace(IndexedLog log, Destinations destinations, Deliveries deliveries, String messageId) {
        this.log = log;
        this.destinations = destinations;
        this.deliveries = deliveries;
        this.id = messageId.getBytes(StandardCharsets.UTF_8);
        this.end = log.journal().durablePosition();
        this.sought = Sought.messageId(messageId);
        this.pin = log.pins().newPin();
        this.walk = pin.walk(log.journal().oldestPosition(), end, sought);
    }

    boolean isAtEnd() {
        return walk.isAtEnd() && rows.isEmpty() && memories.isEmpty();
    }

    boolean isLost() {
        return !walk.isAtEnd() && walk.position() < log.journal().oldestPosition();
    }

    /** Reads up to this many bytes of log, and adds the message's events to the page. */
    void read(int length, Sheet sheet) {
        budget.refill(length);
        while (!sheet.isFull() && !isAtEnd()) {
            if (!rows.isEmpty()) {
                Row row = rows.remove();
                if (row.scope() == null || sheet.viewer().mayTrace(row.scope())) {
                    sheet.add(row.timeMs(), row.event(), row.destination(), row.detail());
                }
            } else if (walk.next(record, budget)) {
                add();
            } else if (walk.isAtEnd()) {
                remember(Long.MAX_VALUE);
            } else {
                break;
            }
        }
        if (walk.isAtEnd()) {
            pin.release();
        } else {
            pin.renew(walk.position());
        }
    }

    /** Starts tracing a message number; returns false if it is already traced. */
    private boolean follow(long number) {
        boolean isNew = numbers.add(number);
        if (isNew) {
            List<Memory> all = new ArrayList<>(memories);
            all.addAll(deliveries.traffic().history().of(number));
            all.sort(Comparator.comparingLong(Memory::position));
            memories.clear();
            memories.addAll(all);
            sought = sought.orNumber(number);
            walk = pin.walk(walk.position(), end, sought);
        }
        return isNew;
    }

    /** Emits the in-memory events that occurred up to the given log position. */
    private void remember(long position) {
        while (!memories.isEmpty() && memories.peek().position() <= position) {
            Memory memory = memories.remove();
            DeliveryHistory.Happening event = memory.event();
            lastMemories.put(event.queue(), memory);
            if (event.name().equals(DeliveryHistory.DELIVERED)) {
                rows.add(new Row(
                        memory.timeMs(), event.name(), scope(event.queue()), name(event.queue()), event.detail()));
            }
        }
    }

    private void add() {
        switch (record.type()) {
            case MessagesRemovedDecoder.TEMPLATE_ID -> addRemoved();
            case MessagesReturnedDecoder.TEMPLATE_ID -> addReturned();
            case PendingCommittedDecoder.TEMPLATE_ID -> addCommitted();
            default -> {
                if (message.wrap(record) && isIt()) {
                    addStored();
                }
            }
        }
    }

    private boolean isIt() {
        return encoded.wrap(message.buffer(), message.offset(), message.length()) && encoded.has(Part.MESSAGE_ID, id);
    }

    private void addStored() {
        if (record.type() == PendingAddedDecoder.TEMPLATE_ID) {
            places.put(message.transaction(), message.number());
            sentTo = destination();
            tell("sent", destination(), "in a transaction, not visible yet");
        } else if (follow(message.number())) {
            String givenUp = cause.valueOf(encoded);
            if (givenUp != null) {
                tell("deadLettered", destination(), "cause=" + givenUp);
            } else if (replayed.valueOf(encoded) != null) {
                tell("replayed", destination(), "");
            } else if (numbers.size() > 1) {
                tell("moved", destination(), "");
            } else if (record.type() == MessageAddedDecoder.TEMPLATE_ID) {
                tell("stored", destination(), encoded.isDelayed() ? "due=" + time(encoded.dueMs()) : "");
            } else {
                tell("kept", destination(), "sent before the start of the retained log");
            }
        } else if (!isReplayed && replayed.valueOf(encoded) != null) {
            // A subscription's copy keeps the number.
            tell("replayed", destination(), "");
        }
        isReplayed |= replayed.valueOf(encoded) != null;
    }

    private Scope destination() {
        String name = encoded.text(Part.DESTINATION);
        return encoded.isForQueue() ? Scope.queue(name) : Scope.topic(name);
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    private void addCommitted() {
        PendingCommittedDecoder effect =
                new PendingCommittedDecoder().wrapAndApplyHeader(record.buffer(), record.offset(), header);
        Long place = places.remove(effect.transaction());
        if (place != null) {
            follow(effect.shift() + place);
            tell("stored", sentTo, "", "its transaction was committed");
        }
    }

    private void addRemoved() {
        MessagesRemovedDecoder effect =
                new MessagesRemovedDecoder().wrapAndApplyHeader(record.buffer(), record.offset(), header);
        int queue = (int) effect.queue();
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            if (numbers.contains(removed.number())) {
                remember(record.position());
                tell("left", queue, reason(destinations.queueByNumber(queue)));
            }
        }
    }

    /**
     * Returns why the message left the queue.
     *
     * @param queue null if it was deleted
     */
    private String reason(MessageQueue queue) {
        Memory memory = queue == null ? null : lastMemories.get(queue.fullName());
        if (memory != null) {
            boolean wasDelivered = memory.event().name().equals(DeliveryHistory.DELIVERED);
            return wasDelivered ? "acknowledged" : memory.event().name();
        }
        String reasons = "acknowledged, expired, moved or removed";
        boolean isRemembered = queue == null || deliveries.isTraced(queue);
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
                tell("returned", queue, "deliveries=" + returned.deliveryCount() + due);
            }
        }
    }

    private static Scope scope(QueueName queue) {
        return queue.isTopic() ? Scope.topic(queue.destination()) : Scope.queue(queue.destination());
    }

    private static String name(QueueName queue) {
        return queue.uri() + (queue.subscription().isEmpty() ? "" : " " + queue.subscription());
    }

    private void tell(String event, int number, String detail) {
        MessageQueue queue = destinations.queueByNumber(number);
        tell(
                event,
                queue == null ? null : scope(queue.fullName()),
                queue == null ? "" : name(queue.fullName()),
                detail);
    }

    private void tell(String event, Scope destination, String detail) {
        tell(event, destination, destination.toString(), detail);
    }

    private void tell(String event, Scope scope, String destination, String detail) {
        remember(record.position());
        rows.add(new Row(record.timestampMs(), event, scope, destination, detail));
    }
}
