package io.epona.broker.core;

import io.epona.broker.message.queue.DeliveryBudget;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.logging.AsyncLogger;
import java.util.concurrent.TimeUnit;

/**
 * Fits the memory of queues into the heap budget: compacts sparse chunks, counts the queue cache, gives deliveries the
 * room that is left, and retries what had to wait for heap or disk space. Event loop only.
 */
final class QueueMemoryControl implements HeapBudget.Census {
    private static final AsyncLogger LOGGER = AsyncLogger.of(QueueMemoryControl.class);

    private static final int SIXTEENTHS = 16;

    /** Deliveries stop at this share of the heap budget, so that they alone do not cause sends to be rejected. */
    private static final int DELIVERY_CEILING = 14;

    /** Deliveries get this share even if the heap budget is exhausted, since only they can free it. */
    private static final int DELIVERY_FLOOR = 5;
    /** The share for sticky groups that have no message in flight. */
    private static final int PIN_CEILING = 2;

    /** The share for the indexes by which selectors find queued messages. */
    private static final int KEY_INDEX_CEILING = 1;

    private static final int RETRY_MS = 100;
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final QueueMemory memory;
    private final DeliveryBudget deliveryBudget;
    private final HeapBudget heap;
    private final HeapBudget.Census others;
    private final BrokerEventLoop loop;
    private long countedDeliveryBytes;
    private long warnedNs;
    private boolean isRetryScheduled;

    /** @param others counts everything but the queue cache and deliveries */
    QueueMemoryControl(QueueMemory memory, HeapBudget heap, HeapBudget.Census others, BrokerEventLoop loop) {
        this.memory = memory;
        this.deliveryBudget = memory.deliveryBudget();
        this.heap = heap;
        this.others = others;
        this.loop = loop;
        this.warnedNs = loop.nanoTime() - WARNING_INTERVAL_NS;
        memory.pinBudget().setLimit(heap.limit() / SIXTEENTHS * PIN_CEILING);
        memory.keyIndexBudget().setLimit(heap.limit() / SIXTEENTHS * KEY_INDEX_CEILING);
    }

    @Override
    public void count(HeapBudget.Tally tally) {
        others.count(tally);
        tally.add(memory.keyIndexBudget().usedBytes());
        if (memory.isPaged()) {
            deliveryBudget.setGroupBytes(tally.groupBytes());
            countedDeliveryBytes = deliveryBudget.usedBytes();
            tally.add(memory.pager().heapBytes() + countedDeliveryBytes);
        }
    }

    /** Runs at the end of a duty cycle, when no caller holds an index into a chunk. */
    void run() {
        memory.compactor().run();
        if (!memory.isPaged()) {
            return;
        }
        long used = deliveryBudget.usedBytes() > deliveryBudget.limit() / 2 ? heap.used() : heap.estimate();
        long sixteenth = heap.limit() / SIXTEENTHS;
        deliveryBudget.setLimit(
                Math.max(DELIVERY_FLOOR * sixteenth, DELIVERY_CEILING * sixteenth - (used - countedDeliveryBytes)));
        DeliveryBudget.Waiter waiting = deliveryBudget.firstWaiting();
        if (waiting != null) {
            warn(waiting);
            if (deliveryBudget.hasReleased()) {
                deliveryBudget.retry();
            }
        }
        if ((waiting != null || memory.pager().isFailing()) && !isRetryScheduled) {
            isRetryScheduled = true;
            loop.schedule(RETRY_MS, this::retry);
        }
    }

    private void warn(DeliveryBudget.Waiter waiting) {
        if (loop.nanoTime() - warnedNs >= WARNING_INTERVAL_NS) {
            warnedNs = loop.nanoTime();
            LOGGER.warn(
                    "deliveries wait for acknowledgements, their share of the heap budget is used: queue={} inFlight={}"
                            + " usedBytes={} limit={} setting=limits.heap",
                    waiting.name(),
                    waiting.lockedCount(),
                    deliveryBudget.usedBytes(),
                    deliveryBudget.limit());
        }
    }

    private void retry() {
        isRetryScheduled = false;
        memory.pager().trim();
        deliveryBudget.retry();
        loop.requestCycle();
    }
}
