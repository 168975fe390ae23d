package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.protocol.message.EncodedMessage;
import java.util.List;

/** The fields of a message that its queue entries keep, from its decoding until it is stored. Reused; event loop only. */
final class NewQueueEntry {
    private int length;
    private int priority;
    private long expirationMs;
    private long dueMs;
    private long group;

    /** @param size the message's length with an external body */
    void read(EncodedMessage message, int size, MessageGroupReader groups) {
        length = size;
        priority = message.priority();
        expirationMs = message.expirationMs();
        dueMs = message.dueMs();
        group = groups.groupOf(message);
    }

    int length() {
        return length;
    }

    /** Adds the stored message to the queues in {@code [from, to)}. */
    void addTo(
            List<MessageQueue> queues,
            int from,
            int to,
            long number,
            long position,
            boolean isSpilled,
            JournalReferenceCounts references) {
        int traits = QueueEntryAttributes.of(to - from, isSpilled, 0);
        for (int i = from; i < to; i++) {
            MessageQueue queue = queues.get(i);
            references.retain(position, QueueEntryAttributes.share(length, traits));
            queue.add(number, position, length, priority, expirationMs, dueMs, traits);
            if (group != MessageGroupKey.NONE) {
                queue.setLastGroup(priority, group);
            }
        }
    }
}
