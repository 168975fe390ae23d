package io.epona.broker.session.outbound;

import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.protocol.transport.ChunkedQueue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The responses that wait for durability. They are sent in the order in which they were added, each once the journal is
 * durable beyond its position.
 *
 * <p>Confirmations of sends and acknowledgements are by far the most frequent, and allocate nothing. Those of one
 * session that become due together are sent in one frame.
 */
public final class ResponsesAwaitingDurability {
    /** The per-session receiver of confirmations, which batches those that become due together. */
    public interface Listener {
        /** Whether no other response of the session, such as a rejection, waits ahead of the current send's. */
        boolean isNextToConfirm();

        /** Whether no confirmation has been noted since the last flush. */
        boolean hasNothingToFlush();

        /** Notes that a send or commit is confirmed, and returns its credit. */
        void noteConfirmed(long sequence, int creditBytes);

        /** Notes that the acknowledgements up to this sequence are durable. */
        void noteAcknowledged(long sequence);

        /** Sends the noted confirmations to the client. */
        void flush();
    }

    private enum ResponseKind {
        SEND,
        ACKNOWLEDGE,
        TASK
    }

    private static final ResponseKind[] KINDS = ResponseKind.values();

    /** The sessions that have noted confirmations to send. */
    private final List<Listener> touched = new ArrayList<>();

    // A ring buffer of parallel arrays, with one slot per response.
    private long[] positions = new long[1024];
    private byte[] kinds = new byte[1024];
    private long[] sequences = new long[1024];
    private int[] lengths = new int[1024];
    private long[] receivedNs = new long[1024];
    private long[] counts = new long[1024];
    /** The listener or task of each response, in ring order. */
    private final ChunkedQueue<Object> subjects = new ChunkedQueue<>();
    /** The listener or task of the last response, and the different one before it. */
    private Object lastRecipient;

    private Object previousRecipient;
    private long maxPosition = -1;
    private int head;
    private int size;

    /** The sends that share the response of an earlier one in their batch. */
    private long batchedCount;

    private boolean hasEarlyResponse;
    private final MessageStageLatencies stages;

    public ResponsesAwaitingDurability(MessageStageLatencies stages) {
        this.stages = stages;
    }

    /**
     * Queues the confirmation of a commit, or of this many sends up to a sequence.
     *
     * @param creditBytes the credit returned to the session with the confirmation
     * @param sinceNs when the request arrived, by {@link System#nanoTime}
     */
    public void addSends(long position, Listener listener, long sequence, int creditBytes, int count, long sinceNs) {
        if (position == 0 && listener.isNextToConfirm()) {
            // The message wrote nothing to the journal, so its confirmation need not wait behind those of other
            // sessions.
            touch(listener);
            listener.noteConfirmed(sequence, creditBytes);
            return;
        }
        // Two statements, because add may replace the array.
        int at = add(position, ResponseKind.SEND, listener, sequence, creditBytes);
        receivedNs[at] = sinceNs;
        counts[at] = count;
        batchedCount += count - 1;
    }

    public void addAcknowledge(long position, Listener listener, long sequence) {
        add(position, ResponseKind.ACKNOWLEDGE, listener, sequence, 0);
    }

    public void addTask(long position, Runnable task) {
        add(position, ResponseKind.TASK, task, 0, 0);
    }

    /**
     * Adds a task that follows a response already written to the client. That response must be sent before the event
     * loop blocks on the disk, see {@link #takeEarlyResponse}.
     */
    public void addAfterResponse(long position, Runnable task) {
        addTask(position, task);
        onEarlyResponse();
    }

    /**
     * Notes a response that does not wait for the pending effects, and so must not wait for their fsync on the event
     * loop either.
     */
    public void onEarlyResponse() {
        hasEarlyResponse = true;
    }

    /** Whether {@link #onEarlyResponse} was called since the last call of this method. */
    public boolean takeEarlyResponse() {
        boolean taken = hasEarlyResponse;
        hasEarlyResponse = false;
        return taken;
    }

    /** Returns the number of pending responses, counting each send of a batch. */
    public long count() {
        return size + batchedCount;
    }

    /** Whether all pending responses are due once the journal is durable up to this position. */
    public boolean areAllBefore(long position) {
        return size == 0 || maxPosition < position;
    }

    /** Returns the listener or task of the oldest pending response; null if there is none. */
    Object first() {
        return subjects.peek();
    }

    /** Whether either of the two most recent recipients differs from the given one. */
    boolean hadOtherRecipient(Object subject) {
        return lastRecipient != subject || previousRecipient != subject;
    }

    /** @return the slot of the new response */
    private int add(long position, ResponseKind kind, Object subject, long sequence, int length) {
        if (size == positions.length) {
            grow();
        }
        int at = head + size++ & positions.length - 1;
        positions[at] = position;
        maxPosition = Math.max(maxPosition, position);
        kinds[at] = (byte) kind.ordinal();
        subjects.add(subject);
        sequences[at] = sequence;
        lengths[at] = length;
        return at;
    }

    /** Sends the responses whose records precede the durable position, and returns whether there were any. */
    public boolean release(long durablePosition) {
        int before = size;
        while (size > 0 && positions[head] < durablePosition) {
            int at = head;
            head = head + 1 & positions.length - 1;
            size--;
            Object subject = subjects.poll();
            if (hadOtherRecipient(subject)) {
                previousRecipient = lastRecipient;
                lastRecipient = subject;
            }
            ResponseKind kind = KINDS[kinds[at]];
            if (kind == ResponseKind.SEND) {
                stages.onConfirmed(receivedNs[at], counts[at]);
                batchedCount -= counts[at] - 1;
            }
            release(kind, subject, sequences[at], lengths[at]);
        }
        flushTouched();
        stages.endConfirmed();
        return size < before;
    }

    private void release(ResponseKind kind, Object subject, long sequence, int length) {
        switch (kind) {
            case SEND -> {
                Listener listener = (Listener) subject;
                touch(listener);
                listener.noteConfirmed(sequence, length);
            }
            case ACKNOWLEDGE -> {
                Listener listener = (Listener) subject;
                touch(listener);
                listener.noteAcknowledged(sequence);
            }
            case TASK -> {
                // The task may write a frame, which must not overtake confirmations that were added before it.
                flushTouched();
                ((Runnable) subject).run();
            }
            default -> throw new IllegalStateException("kind=" + kind);
        }
    }

    private void touch(Listener listener) {
        if (listener.hasNothingToFlush()) {
            touched.add(listener);
        }
    }

    private void flushTouched() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).flush();
        }
        touched.clear();
    }

    private void grow() {
        int capacity = positions.length;
        positions = Arrays.copyOf(unroll(positions), capacity * 2);
        sequences = Arrays.copyOf(unroll(sequences), capacity * 2);
        receivedNs = Arrays.copyOf(unroll(receivedNs), capacity * 2);
        counts = Arrays.copyOf(unroll(counts), capacity * 2);
        byte[] newKinds = new byte[capacity * 2];
        int[] newLengths = new int[capacity * 2];
        for (int i = 0; i < size; i++) {
            int from = head + i & capacity - 1;
            newKinds[i] = kinds[from];
            newLengths[i] = lengths[from];
        }
        kinds = newKinds;
        lengths = newLengths;
        head = 0;
    }

    private long[] unroll(long[] values) {
        long[] unrolled = new long[values.length];
        System.arraycopy(values, head, unrolled, 0, values.length - head);
        System.arraycopy(values, 0, unrolled, values.length - head, head);
        return unrolled;
    }
}
