package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Arrays;

/**
 * The messages of one queue that an XA branch has consumed and keeps locked. Stored in parallel arrays, because there
 * may be very many.
 */
public final class XaLockedMessages {
    private static final int INITIAL_CAPACITY = 8;

    private QueueEntryChunk[] chunks = new QueueEntryChunk[INITIAL_CAPACITY];
    private int[] handles = new int[INITIAL_CAPACITY];
    private int count;
    /** The message numbers, sorted; built by the first lookup after a change. */
    private long[] numbers;

    public void add(QueueEntryChunk chunk, int index) {
        if (count == handles.length) {
            chunks = Arrays.copyOf(chunks, count + count / 2);
            handles = Arrays.copyOf(handles, count + count / 2);
        }
        chunks[count] = chunk;
        handles[count] = chunk.handle(index);
        count++;
        numbers = null;
    }

    public int count() {
        return count;
    }

    /** Uses binary search, because a resuming client may look up every message. */
    public boolean contains(long messageNumber) {
        if (numbers == null) {
            numbers = new long[count];
            Arrays.setAll(numbers, i -> chunks[i].number(chunks[i].resolve(handles[i])));
            Arrays.sort(numbers);
        }
        return Arrays.binarySearch(numbers, messageNumber) >= 0;
    }

    /** Visits the messages in the order in which they were consumed. */
    public void forEach(QueueEntryVisitor visitor) {
        for (int i = 0; i < count; i++) {
            visitor.onEntry(chunks[i], chunks[i].resolve(handles[i]));
        }
    }

    /** The numbers of the messages that are journaled in a durable queue. */
    public LongArrayList durableNumbers() {
        LongArrayList durable = new LongArrayList(count, LongArrayList.DEFAULT_NULL_VALUE);
        forEach((chunk, index) -> {
            if (MessageRemover.isRecorded(MessageQueue.of(chunk), chunk, index)) {
                durable.addLong(chunk.number(index));
            }
        });
        return durable;
    }
}
