package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The queues, topics and durable subscriptions by the numbers that identify them in the journal. A number is never
 * reused. Event loop only.
 */
final class DestinationNumbers {
    /** The numbers above this are kept for subscriptions that are replaced, which is never rejected. */
    static final int LIMIT = 2_000_000_000;

    private final Int2ObjectHashMap<MessageQueue> queues = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<Topic> topics = new Int2ObjectHashMap<>();
    private final NavigableSet<Integer> inUse = new TreeSet<>();
    private int last;

    /** Null unless a queue or subscription has this number. */
    MessageQueue queue(int number) {
        return queues.get(number);
    }

    /** Null unless a topic has this number. */
    Topic topic(int number) {
        return topics.get(number);
    }

    /** The queues and subscriptions. The view reuses its iterator, so iterations must not be nested. */
    Collection<MessageQueue> queues() {
        return queues.values();
    }

    void add(MessageQueue queue) {
        queues.put(queue.number(), queue);
        inUse.add(queue.number());
    }

    void add(Topic topic) {
        topics.put(topic.number(), topic);
        inUse.add(topic.number());
    }

    void remove(int number) {
        queues.remove(number);
        topics.remove(number);
        inUse.remove(number);
    }

    /** The lowest number in use that is greater than this one, or 0. */
    int after(long number) {
        Integer next = number >= last ? null : inUse.higher((int) Math.max(0, number));
        return next == null ? 0 : next;
    }

    int last() {
        return last;
    }

    void resumeAfter(int number) {
        last = Math.max(last, number);
    }

    /** Rejects a creation once the numbers are used up. */
    void checkRoom() throws RequestRejectedException {
        if (last >= LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    ReasonTexts.PERMANENT + "journal has had too many destinations, export it and import it into a new"
                            + " one: limit=" + LIMIT);
        }
    }
}
