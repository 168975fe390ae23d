package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Recomputes the counters of one queue from its entries and their holders, and reports those that differ. */
public final class QueueConsistencyCheck {
    private final MessageQueue queue;
    private final boolean isServed;
    private final Consumer<String> report;
    private final Map<QueueEntryChunk, BitSet> held = new IdentityHashMap<>(1);
    private long messages;
    private long bytes;
    private long delayed;
    private long inFlight;
    private long holders;
    private long consumers;

    /** @param isServed whether its messages can be delivered, so that their delays and expirations need timers */
    public QueueConsistencyCheck(MessageQueue queue, boolean isServed, Consumer<String> report) {
        this.isServed = isServed;
        this.queue = queue;
        this.report = report;
    }

    /** Reports the shared counters that differ from the sums over all queues of a broker. Pages nothing in. */
    public static void checkShared(QueueMemory memory, Iterable<MessageQueue> queues, Consumer<String> report) {
        long inFlight = 0;
        long[] pages = {0};
        long[] cachedBytes = {0};
        for (MessageQueue queue : queues) {
            inFlight += queue.lockedCount();
            queue.entries().forEachChunk(chunk -> {
                pages[0] += chunk.page() == null ? 0 : 1;
                cachedBytes[0] += chunk.cachedBytes();
            });
        }
        compare("in-flight count of all queues", memory.deliveryBudget().inFlightCount(), inFlight, report);
        if (memory.isPaged()) {
            compare("page count", memory.pager().pageCount(), pages[0], report);
            compare("size of the queue cache", memory.pager().residentBytes(), cachedBytes[0], report);
        }
    }

    private static void compare(String counter, long live, long recomputed, Consumer<String> report) {
        if (live != recomputed) {
            report.accept(counter + " differs: live=" + live + " recomputed=" + recomputed);
        }
    }

    /** Counts an attached consumer. */
    public void addConsumer() {
        consumers++;
    }

    /** Counts an entry that a consumer or a branch holds. Each entry in flight has exactly one holder. */
    public void addInFlight(QueueEntryChunk chunk, int index) {
        BitSet indexes = held.computeIfAbsent(chunk, _ -> new BitSet());
        if (indexes.get(index)) {
            report("message has two holders", chunk, index);
        } else if (!chunk.isInFlight(index)) {
            report("message is held but not in flight", chunk, index);
        } else {
            holders++;
        }
        indexes.set(index);
    }

    /** Compares, once all consumers and holders are counted. */
    public void finish() {
        if (queue.isDiscarded()) {
            report.accept("deleted queue is still registered: queue=" + queue.name());
            return;
        }
        queue.entries().forEachChunk(this::count);
        compare("message count", queue.messageCount(), messages);
        compare("byte count", queue.byteCount(), bytes);
        if (isServed) {
            compare("delayed count", queue.delayedCount(), delayed);
        }
        compare("in-flight count", queue.lockedCount(), inFlight);
        compare("count of held messages", inFlight, holders);
        compare("consumer count", queue.consumerCount(), consumers);
    }

    private void count(QueueEntryChunk chunk) {
        long live = 0;
        long keptLength = 0;
        for (int i = 0; i < chunk.size(); i++) {
            if (chunk.isGone(i)) {
                continue;
            }
            live++;
            keptLength += chunk.share(i);
            bytes += chunk.length(i);
            delayed += chunk.state(i) == QueueEntryState.DELAYED ? 1 : 0;
            inFlight += chunk.isInFlight(i) ? 1 : 0;
            if (isServed && chunk.deadlineMs(i) != DeadlineHeap.NEVER && !chunk.isScheduled()) {
                report("message has a delay or expiry but no timer", chunk, i);
            }
        }
        messages += live;
        compare("entry count of a chunk", chunk.liveCount(), live);
        compare("live length of a chunk", chunk.retainedBytes(), keptLength);
    }

    private void compare(String counter, long live, long recomputed) {
        if (live != recomputed) {
            report.accept(counter + " differs: queue=" + queue.name() + " live=" + live + " recomputed=" + recomputed);
        }
    }

    private void report(String problem, QueueEntryChunk chunk, int index) {
        report.accept(problem + ": queue=" + queue.name() + " number=" + chunk.number(index));
    }
}
