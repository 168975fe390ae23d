package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.NewQueueEntry;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.List;

/**
 * The queue entries of the messages that are about to be stored at one position. Event loop only.
 *
 * <p>A <em>span</em> is a range of those messages that go to the same queues. Each queue takes a span in one call.
 * Without selectors there is only one.
 */
final class PendingEntries {
    private final JournalReferenceCounts references;

    /** One for each message, followed by spare ones. */
    private final List<NewQueueEntry> entries = new ArrayList<>();

    private int count;

    /** The queues of all spans in a row. */
    private final List<MessageQueue> queues = new ArrayList<>();

    // For each span, the indexes of its first message and of its first queue
    private final IntArrayList firstEntries = new IntArrayList();
    private final IntArrayList firstQueues = new IntArrayList();

    PendingEntries(JournalReferenceCounts references) {
        this.references = references;
    }

    /** Adds a message for these queues. The list is not retained. */
    void add(SentMessage message, List<MessageQueue> targets) {
        if (!isLastSpanFor(targets)) {
            firstEntries.addInt(count);
            firstQueues.addInt(queues.size());
            for (int i = 0; i < targets.size(); i++) {
                queues.add(targets.get(i));
            }
        }
        addToLastSpan(message);
    }

    /** Adds a message for the queues of the previous one. */
    void addToLastSpan(SentMessage message) {
        if (count == entries.size()) {
            entries.add(new NewQueueEntry());
        }
        message.copyTo(entries.get(count++));
    }

    /** Whether there is a previous message, and it has these queues. */
    boolean isLastSpanFor(List<MessageQueue> targets) {
        int first = queues.size() - targets.size();
        boolean isSame = count > 0 && first == firstQueues.getInt(firstQueues.size() - 1);
        for (int i = 0; isSame && i < targets.size(); i++) {
            isSame = queues.get(first + i) == targets.get(i);
        }
        return isSame;
    }

    /** The size of the message at an index. */
    int length(int index) {
        return entries.get(index).length();
    }

    /** Adds the messages to their queues, with consecutive numbers, and retains their record for each entry. */
    void enqueue(long firstNumber, long position, boolean isSpilled) {
        for (int span = 0; span < firstEntries.size(); span++) {
            boolean isLast = span == firstEntries.size() - 1;
            int from = firstEntries.getInt(span);
            int to = isLast ? count : firstEntries.getInt(span + 1);
            int firstQueue = firstQueues.getInt(span);
            int queueCount = (isLast ? queues.size() : firstQueues.getInt(span + 1)) - firstQueue;
            if (queueCount > 0) {
                int traits = QueueEntryAttributes.of(queueCount, isSpilled, 0);
                references.retain(position, (to - from) * queueCount, shareOf(from, to, traits) * queueCount);
                for (int i = 0; i < queueCount; i++) {
                    queues.get(firstQueue + i).addAll(entries, from, to, firstNumber + from, position, traits);
                }
            }
        }
    }

    private long shareOf(int from, int to, int traits) {
        long share = 0;
        for (int i = from; i < to; i++) {
            share += QueueEntryAttributes.share(length(i), traits);
        }
        return share;
    }

    void clear() {
        count = 0;
        queues.clear();
        firstEntries.clear();
        firstQueues.clear();
    }
}
