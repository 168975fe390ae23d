package io.epona.cluster.raft;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ReplicationBatchAssembler;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Committed events that this node has yet to apply, queued from the Raft thread to the node's own. */
public final class RaftCommittedEventQueue {
    private static final long MAX_LENGTH = 64L << 20;

    /** Batches that are this long together are worth waking a thread for. */
    private static final long DEFERRED_LENGTH = 256 * 1024;

    private final Queue<Event> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong length = new AtomicLong();
    private final Runnable onAdded;
    private volatile boolean isDeferring;

    /** @param onAdded called when there is something to take, on the thread that added it */
    RaftCommittedEventQueue(Runnable onAdded) {
        this.onAdded = onAdded;
    }

    /** An event that all nodes apply in the same order. */
    public sealed interface Event {
        /** Its approximate size in memory. */
        default int length() {
            return 0;
        }
    }

    /** A term begins. */
    public record Term(long number) implements Event {}

    /** A batch is committed. */
    public record Batch(BatchId batchId, ReplicationBatchAssembler.Fragments fragments, long logPosition)
            implements Event {
        @Override
        public int length() {
            return fragments.length();
        }
    }

    /** A snapshot was taken, so a restart need not replay the log before it. */
    public record Snapshot(long logPosition) implements Event {}

    /** Whether the queue is full. The node then falls behind, and later catches up from the leader's Raft log. */
    boolean isFull() {
        return length.get() > MAX_LENGTH;
    }

    void add(Event event) {
        long queued = length.addAndGet(event.length());
        queue.add(event);
        if (!isDeferring || queued >= DEFERRED_LENGTH || !(event instanceof Batch)) {
            onAdded.run();
        }
    }

    /**
     * While this is set, a few small batches are added without a notification, so the consumer must poll again soon.
     */
    public void setDeferring(boolean isToDefer) {
        isDeferring = isToDefer;
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** The size of the next one; 0 if there is none. */
    public int nextLength() {
        Event event = queue.peek();
        return event == null ? 0 : event.length();
    }

    /** The next one, null if there is none. */
    public Event poll() {
        Event event = queue.poll();
        if (event != null) {
            length.addAndGet(-event.length());
        }
        return event;
    }
}
