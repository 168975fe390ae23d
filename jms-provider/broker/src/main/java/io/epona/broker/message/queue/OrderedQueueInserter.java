package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;

/** Inserts messages into a queue in number order. This moves other entries, so none may be in flight. */
public final class OrderedQueueInserter {
    private OrderedQueueInserter() {}

    /** A message that never expires; see {@link MessageQueue#add} and {@link MessageGroupKey}. */
    public record Entry(long number, long position, int length, int priority, long dueMs, int traits, long group) {}

    /** Adds a message that is not in the queue. Inserting before other messages requires a suspended queue. */
    public static void add(MessageQueue queue, Entry entry) {
        QueuePriorityLane lane = queue.entries().lanes[entry.priority()];
        if (lane == null || lane.last() == null || lane.last().lastNumber() < entry.number()) {
            queue.add(
                    entry.number(),
                    entry.position(),
                    entry.length(),
                    entry.priority(),
                    0,
                    entry.dueMs(),
                    entry.traits());
            if (entry.group() != MessageGroupKey.NONE) {
                queue.setLastGroup(entry.priority(), entry.group());
            }
            return;
        }
        assert queue.lockedCount() == 0 && !lane.find(entry.number())
                : "message is already in the queue, or others are in flight";
        queue.recovery()
                .restore(
                        entry.number(),
                        entry.position(),
                        entry.length(),
                        entry.priority(),
                        0,
                        entry.dueMs(),
                        entry.traits());
        queue.entries().onInserted();
        queue.dispatcher().onAdded(entry.priority(), entry.number());
        queue.entries().onDelayed(entry.dueMs() == 0 ? 0 : 1);
        if (entry.group() != MessageGroupKey.NONE) {
            queue.requireGroups();
        }
        lane.find(entry.number());
        lane.foundChunk().setGroup(lane.foundIndex(), entry.group());
        lane.scheduleDeadline(lane.foundChunk(), lane.foundIndex());
        lane.resetCursor();
    }
}
