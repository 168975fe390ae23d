package io.epona.broker.admin.handover;

import io.epona.broker.admin.BatchGrowth;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.queue.ReverseQueueIterator;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Finds the transfers of one queue for one target. For a move it goes from the tail to the head, and never passes a
 * message that may be for the target. So the messages of a key that are left always precede those that the target has.
 */
final class QueueSweep {
    static final String UNKNOWN_KEY = "a message has neither a group nor an id, and must be consumed";
    static final String TOO_LONG = "a message is too long, and must be consumed";
    private static final String IN_FLIGHT = "a message is in flight";

    /** No message is added to a transfer that has this many bytes. */
    private static final int TRANSFER_LENGTH = 512 * 1024;

    private static final long RECALL_NS = TimeUnit.SECONDS.toNanos(1);

    private final MessageQueue queue;
    private final int target;
    private final QueuedMessageReader reader;
    /**
     * Finds each message's target shard. Null when a shard is removed, where all messages go to one target, oldest
     * first.
     */
    private final MovingKeys keys;

    private final ObjLongConsumer<MessageQueue> recall;

    private ReverseQueueIterator position;
    /** Where the sweep continues once the target has stored the last transfer. */
    private ReverseQueueIterator afterTransfer;

    private final List<TakenMessage> found = new ArrayList<>();
    private long foundLength;
    private BatchGrowth growth = new BatchGrowth();
    // What the attempts to collect the next transfer have read, by message number. The read cache may evict it.
    private Map<Long, Integer> targets = new HashMap<>();
    private Map<Long, Head> heads = new HashMap<>();
    private int foundPriority;
    private String obstacle;
    private long stoppedAt;

    /** When the sweep first stopped at that message, or last recalled it. */
    private long stoppedNs;

    /**
     * The messages of the next transfer. If there are none and there is no obstacle, the sweep is complete or needs
     * another step.
     *
     * @param obstacle why the next message cannot be taken; null if it can
     */
    record Step(List<TakenMessage> transfer, String obstacle, boolean isComplete) {}

    private record Head(int length, boolean hasExternalBody) {}

    QueueSweep(
            MessageQueue queue,
            int target,
            QueuedMessageReader reader,
            MovingKeys keys,
            long lastMessage,
            ObjLongConsumer<MessageQueue> recall) {
        this.recall = recall;
        this.queue = queue;
        this.target = target;
        this.reader = reader;
        this.keys = keys;
        this.position = new ReverseQueueIterator(queue, lastMessage);
    }

    MessageQueue queue() {
        return queue;
    }

    int target() {
        return target;
    }

    /** How many messages the sweep has yet to examine, whichever their target. */
    long countRemaining() {
        return keys == null ? queue.messageCount() : position.countRemaining();
    }

    /** The reason why the last step could not take a message; null if there was none. */
    String obstacle() {
        return obstacle;
    }

    /** Whether the sweep would wait for this message if that were in flight. */
    boolean awaits(long messageNumber) {
        return keys == null || messageNumber == stoppedAt;
    }

    /** @param veto why no message may be taken now; null if they may */
    Step next(QueueScanBudget budget, String veto, long nowNs) {
        found.clear();
        foundLength = 0;
        obstacle = null;
        long formerStop = stoppedAt;
        boolean isAtEnd = keys == null ? searchFromHead(budget, veto) : searchFromTail(budget, veto);
        if (budget.isAwaitingRead() && growth.shouldWait(found.size())) {
            found.clear();
        } else {
            growth = new BatchGrowth();
            targets = new HashMap<>();
            heads = new HashMap<>();
        }
        if (stoppedAt != formerStop) {
            stoppedNs = nowNs;
        } else if (IN_FLIGHT.equals(obstacle) && nowNs - stoppedNs >= RECALL_NS) {
            stoppedNs = nowNs;
            recall.accept(queue, stoppedAt);
        }
        return new Step(List.copyOf(found), obstacle, isAtEnd && found.isEmpty());
    }

    private boolean searchFromTail(QueueScanBudget budget, String veto) {
        ReverseQueueIterator iterator = position.copy();
        while (iterator.next(budget)) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            if (needsRead(chunk, index, veto) && !reader.fetchBackwards(chunk, index)) {
                iterator.stepBack();
                budget.awaitRead();
                break;
            }
            budget.chargeMessage(Math.min(chunk.length(index), TRANSFER_LENGTH), 0);
            int wanted = targetOf(chunk, index);
            boolean isUnknown = wanted == MovingKeys.UNKNOWN;
            String problem = isUnknown ? UNKNOWN_KEY : veto;
            if ((isUnknown || wanted == target) && !tryAdd(chunk, index, iterator.priority(), problem)) {
                stoppedAt = chunk.number(index);
                iterator.stepBack();
                break;
            }
        }
        Collections.reverse(found);
        afterTransfer = iterator.copy();
        if (found.isEmpty()) {
            position = afterTransfer;
            targets.clear();
        }
        return iterator.isAtEnd();
    }

    private int targetOf(QueueEntryChunk chunk, int index) {
        return targets.computeIfAbsent(chunk.number(index), _ -> keys.targetOf(chunk, index));
    }

    private boolean needsRead(QueueEntryChunk chunk, int index, String veto) {
        long number = chunk.number(index);
        if (keys != null && keys.isReadForSlot(chunk, index) && !targets.containsKey(number)) {
            return true;
        }
        return veto == null && !heads.containsKey(number) && (keys == null || targetOf(chunk, index) == target);
    }

    private boolean searchFromHead(QueueScanBudget budget, String veto) {
        QueueIterator iterator = new QueueIterator(queue, Long.MAX_VALUE, MessageQueue.PRIORITIES - 1, 0);
        boolean hasRoom = true;
        while (hasRoom && iterator.next(budget)) {
            if (iterator.chunk().isInFlight(iterator.index())) {
                continue;
            } else if (needsRead(iterator.chunk(), iterator.index(), veto)
                    && !reader.fetch(iterator.chunk(), iterator.index())) {
                iterator.awaitRead(budget);
            } else {
                hasRoom = tryAdd(iterator.chunk(), iterator.index(), iterator.priority(), veto);
            }
        }
        if (obstacle == null && found.isEmpty() && queue.messageCount() > 0 && !budget.isAwaitingRead()) {
            obstacle = "messages are in flight";
        }
        return queue.messageCount() == 0;
    }

    /** Returns false if the message cannot join this transfer. */
    private boolean tryAdd(QueueEntryChunk chunk, int index, int priority, String veto) {
        if (veto != null) {
            obstacle = veto;
            return false;
        } else if (chunk.isInFlight(index)) {
            obstacle = IN_FLIGHT;
            return false;
        }
        Head message = heads.computeIfAbsent(chunk.number(index), _ -> {
            StoredMessage stored = reader.intact(chunk, index);
            return stored == null ? null : new Head(stored.length(), stored.externalBody() != null);
        });
        if (message == null || message.length() > BacklogTransfer.MAX_INLINE_LENGTH) {
            obstacle = message == null ? "a message is damaged" : TOO_LONG;
            return false;
        }
        boolean isAlone = message.hasExternalBody();
        if (!found.isEmpty()
                && (isAlone
                        || priority != foundPriority
                        || foundLength >= TRANSFER_LENGTH
                        || found.size() == BacklogTransfer.MAX_MESSAGES)) {
            return false;
        }
        found.add(new TakenMessage(chunk.number(index), chunk.dueMs(index)));
        foundPriority = priority;
        foundLength += isAlone ? TRANSFER_LENGTH : message.length();
        return true;
    }

    /** Called when the target has stored the last transfer. */
    void onStored() {
        if (keys != null) {
            position = afterTransfer;
        }
    }
}
