package io.epona.cluster;

import io.epona.broker.replica.Place;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** What was agreed and this node has yet to hear, from Aeron's thread to the node's own. */
final class Events {
    private static final long MAX_LENGTH = 64L << 20;

    private final Queue<Event> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong length = new AtomicLong();
    private final Runnable onAdded;

    /** @param onAdded called when there is something to take, on the thread that added it */
    Events(Runnable onAdded) {
        this.onAdded = onAdded;
    }

    /** Something that all nodes hear in the same order. */
    sealed interface Event {
        /** How much memory it takes, about. */
        default int length() {
            return 0;
        }
    }

    /** A term begins. */
    record Term(long number) implements Event {}

    /** A batch is agreed. */
    record Batch(Place place, byte[] bytes, long logPosition) implements Event {
        @Override
        public int length() {
            return bytes.length;
        }
    }

    /** The place was noted, so that a restart need not begin before it. */
    record Snapshot(long logPosition) implements Event {}

    /**
     * Whether so much waits that no more should be added. Whoever waits for room falls behind the others, and gets what it has
     * missed from their disks.
     */
    boolean isFull() {
        return length.get() > MAX_LENGTH;
    }

    void add(Event event) {
        length.addAndGet(event.length());
        queue.add(event);
        onAdded.run();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** The next one, null if there is none. */
    Event poll() {
        Event event = queue.poll();
        if (event != null) {
            length.addAndGet(-event.length());
        }
        return event;
    }
}
