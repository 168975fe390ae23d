package io.epona.broker.admin.handover;

import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueScanBudget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects the keys of one queue that a move's targets must hold behind the source's messages. The queue may change
 * between the steps, since it gains only the keys of open transactions, with which the scan begins. Event loop only.
 */
final class KeyScan {
    /** A message that is due later than this cannot become ready before the next survey. */
    private static final long DUE_MARGIN_MS = 10_000;

    private final MessageQueue queue;
    private final MovingKeys moving;
    private final Set<Long> overtakable;
    private final QueueEntryFilter passable;
    private final Map<Long, Long> received;
    private final Set<Long> keys;

    /** The session that has received all messages of a group so far, by the group's key. */
    private final Map<Long, Long> owners = new HashMap<>();

    private int priority = MessageQueue.PRIORITIES - 1;
    private long number;
    private boolean hasPassed;

    /**
     * @param overtakable the numbers of the messages that any consumer may overtake, unless they have a group
     * @param passable accepts the messages that only the present consumers may pass
     * @param received the sessions that may continue the groups of their own messages, by message number
     */
    KeyScan(
            MessageQueue queue,
            MovingKeys moving,
            Set<Long> uncommitted,
            Set<Long> overtakable,
            QueueEntryFilter passable,
            Map<Long, Long> received) {
        this.queue = queue;
        this.moving = moving;
        this.keys = new HashSet<>(uncommitted);
        this.overtakable = overtakable;
        this.passable = passable;
        this.received = received;
    }

    /** Returns whether the scan is complete. */
    boolean step(QueueScanBudget budget, long nowMs) {
        QueueIterator iterator = new QueueIterator(queue, Long.MAX_VALUE, priority, number);
        while (!holdsAll() && iterator.next(budget)) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            boolean hasGroup = chunk.group(index) != MessageGroupKey.NONE;
            boolean isDueLater = chunk.dueMs(index) > nowMs + DUE_MARGIN_MS;
            if (!isDueLater || chunk.deliveryCount(index) > 0) {
                if (!moving.fetch(chunk, index) || !passable.fetch(chunk, index, Integer.MAX_VALUE)) {
                    iterator.awaitRead(budget);
                    break;
                }
                budget.chargeMessage(chunk.length(index), 0);
                add(chunk, index, !hasGroup && (isDueLater || overtakable.contains(chunk.number(index))));
            }
        }
        priority = iterator.priority();
        number = iterator.number();
        return holdsAll() || iterator.isAtEnd();
    }

    private void add(QueueEntryChunk chunk, int index, boolean mayBeOvertaken) {
        if (moving.targetOf(chunk, index) == MovingKeys.STAYS) {
            return;
        }
        // A newer value on the target cannot replace this one, which a rollback would then deliver after it.
        keys.add(moving.valueKeyOf(chunk, index));
        if (!mayBeOvertaken && passable.matches(chunk, index)) {
            hasPassed = true;
        } else if (!mayBeOvertaken) {
            boolean hasGroup = chunk.group(index) != MessageGroupKey.NONE;
            hold(
                    queue.isExclusive() ? MovingKeys.ANY_KEY : moving.keyOf(chunk, index),
                    hasGroup && chunk.isInFlight(index) ? received.get(chunk.number(index)) : null);
        }
        keys.remove(MovingKeys.NO_KEY);
    }

    /** @param session the only one that may pass the message; null for none */
    private void hold(long key, Long session) {
        if (keys.add(key) && session != null) {
            owners.put(key, session);
        } else if (session == null || !session.equals(owners.get(key))) {
            owners.remove(key);
        }
    }

    /** The sessions that may continue some of the held groups, by group. Empty unless the scan has reached the end. */
    Map<Long, Long> owners() {
        return priority < 0 ? owners : Map.of();
    }

    private boolean holdsAll() {
        return keys.size() > RemainingKeys.MAX_KEYS || keys.contains(MovingKeys.ANY_KEY);
    }

    /** All keys unless the scan has reached the end. */
    Set<Long> keys() {
        return priority < 0 ? keys : RemainingKeys.ALL;
    }

    /** Whether the keys hold only for the present consumers. */
    boolean hasPassed() {
        return hasPassed;
    }
}
