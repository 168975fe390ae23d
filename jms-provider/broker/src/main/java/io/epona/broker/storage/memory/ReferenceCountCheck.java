package io.epona.broker.storage.memory;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsistencyCheck;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentReferences;
import io.epona.shaded.org.agrona.collections.Long2LongCounterMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One pass of the reference audit. Every owner of references adds what it holds, queues first, and {@link #finish}
 * compares the recomputed counts with the live ones. Reads no message, but pages in all entries. Event loop only,
 * between two duty cycles.
 */
public final class ReferenceCountCheck {
    /** One fault can affect millions of entries. */
    private static final int DISCREPANCY_LIMIT = 100;

    private final SegmentReferences references;
    private final InMemoryMessageStore memory;
    private final List<String> discrepancies = new ArrayList<>();
    private final Map<MessageQueue, QueueConsistencyCheck> queues = new LinkedHashMap<>();
    private final Long2LongCounterMap slotReferences = new Long2LongCounterMap(0);
    private final long[] segmentStarts;
    private final long[] segmentReferences;
    private long liveLength;

    public ReferenceCountCheck(SegmentReferences references, InMemoryMessageStore memory) {
        this.references = references;
        this.memory = memory;
        segmentStarts = segmentStarts(references);
        segmentReferences = new long[segmentStarts.length];
    }

    private static long[] segmentStarts(SegmentReferences references) {
        LongArrayList starts = new LongArrayList();
        long position = references.oldestPosition();
        while (position < references.appendPosition()) {
            JournalSegment segment = references.segment(position);
            starts.addLong(position);
            position += segment.length();
        }
        return starts.toLongArray();
    }

    /** Counts the references of a queue's entries; a queue that was added before is skipped. */
    public void addQueue(MessageQueue queue) {
        add(queue, true);
    }

    /**
     * Like {@link #addQueue}, for messages that no consumer can receive, such as those of an uncommitted transaction.
     */
    public void addUnserved(MessageQueue queue) {
        add(queue, false);
    }

    private void add(MessageQueue queue, boolean isServed) {
        if (!queues.containsKey(queue)) {
            queues.put(queue, new QueueConsistencyCheck(queue, isServed, this::report));
            queue.entries().forEach(this::addEntry);
        }
    }

    private void addEntry(QueueEntryChunk chunk, int index) {
        long position = chunk.position(index);
        if (position < 0) {
            addSlot(~position);
        } else if (position < references.oldestPosition() || position >= references.appendPosition()) {
            report("message is outside the log: queue=" + MessageQueue.of(chunk).name() + " number="
                    + chunk.number(index) + " position=" + position + " oldestPosition=" + references.oldestPosition());
        } else {
            int found = Arrays.binarySearch(segmentStarts, position);
            segmentReferences[found >= 0 ? found : -found - 2]++;
            liveLength += chunk.share(index);
        }
    }

    /** Counts one reference to a message in memory. */
    public void addSlot(long handle) {
        slotReferences.incrementAndGet(handle);
    }

    /** Counts a consumer that is attached to a queue. */
    public void addConsumer(MessageQueue queue) {
        if (checkKnown(queue)) {
            queues.get(queue).addConsumer();
        }
    }

    /** Counts an entry that a consumer or a branch has in flight. */
    public void addInFlight(QueueEntryChunk chunk, int index) {
        if (checkKnown(MessageQueue.of(chunk))) {
            queues.get(MessageQueue.of(chunk)).addInFlight(chunk, index);
        }
    }

    /** Compares the counters that the queues share with those added so far. */
    public void checkShared(QueueMemory queueMemory) {
        QueueConsistencyCheck.checkShared(queueMemory, queues.keySet(), this::report);
    }

    /** Whether a queue was added. */
    public boolean has(MessageQueue queue) {
        return queues.containsKey(queue);
    }

    /** Returns whether a referenced queue was added, and reports a discrepancy if not. */
    public boolean checkKnown(MessageQueue queue) {
        boolean isKnown = has(queue);
        if (!isKnown) {
            report("stale reference to a deleted queue: name=" + queue.name());
        }
        return isKnown;
    }

    /** Reports a counter whose live value differs from the recomputed one. */
    public void compare(String counter, long live, long recomputed) {
        if (live != recomputed) {
            report(counter + " live=" + live + " recomputed=" + recomputed);
        }
    }

    public void report(String discrepancy) {
        if (discrepancies.size() < DISCREPANCY_LIMIT) {
            discrepancies.add(discrepancy);
        }
    }

    /** The first discrepancies, none if the state is consistent. */
    public List<String> finish() {
        queues.values().forEach(QueueConsistencyCheck::finish);
        for (int i = 0; i < segmentStarts.length; i++) {
            compare(
                    "segment references differ: position=" + segmentStarts[i],
                    references.referenceCount(segmentStarts[i]),
                    segmentReferences[i]);
        }
        compare("live length of the log differs:", references.liveLength(), liveLength);
        memory.audit(slotReferences, this::report);
        return List.copyOf(discrepancies);
    }
}
