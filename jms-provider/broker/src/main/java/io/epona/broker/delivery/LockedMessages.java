package io.epona.broker.delivery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.Arrays;

/**
 * Messages of one queue that a branch has consumed, and which stay locked there; in columns, as they may be very many.
 */
public final class LockedMessages {
    private static final int INITIAL_CAPACITY = 8;

    private EntryChunk[] chunks = new EntryChunk[INITIAL_CAPACITY];
    private int[] handles = new int[INITIAL_CAPACITY];
    private int count;
    /** Their numbers, once somebody has asked for one. */
    private LongHashSet numbers;

    public void add(EntryChunk chunk, int index) {
        if (count == handles.length) {
            chunks = Arrays.copyOf(chunks, count * 2);
            handles = Arrays.copyOf(handles, count * 2);
        }
        chunks[count] = chunk;
        handles[count] = chunk.handle(index);
        count++;
        if (numbers != null) {
            numbers.add(chunk.number(index));
        }
    }

    public int count() {
        return count;
    }

    /** Whether it has a message; a resuming client may ask for each of them. */
    public boolean contains(long messageNumber) {
        if (numbers == null) {
            numbers = new LongHashSet();
            forEach((chunk, index) -> numbers.add(chunk.number(index)));
        }
        return numbers.contains(messageNumber);
    }

    /** Shows them in the order in which they were consumed. */
    public void forEach(EntryVisitor visitor) {
        for (int i = 0; i < count; i++) {
            visitor.onEntry(chunks[i], chunks[i].resolve(handles[i]));
        }
    }

    /** The numbers of those that outlive the broker. */
    public LongArrayList durableNumbers() {
        LongArrayList durable = new LongArrayList();
        forEach((chunk, index) -> {
            if (Removal.isRecorded(MessageQueue.of(chunk), chunk, index)) {
                durable.addLong(chunk.number(index));
            }
        });
        return durable;
    }
}
