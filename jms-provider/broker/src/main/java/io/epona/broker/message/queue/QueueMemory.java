package io.epona.broker.message.queue;

import io.epona.broker.message.match.KeyIndexBudget;
import io.epona.broker.message.page.PageFile;

/**
 * Bounds the heap that the queues of one broker take together: for removed entries, for backlogs and for deliveries.
 */
public final class QueueMemory {
    private final SparseChunkCompactor compactor;
    private final QueuePager pager;
    private final DeliveryBudget deliveryBudget = new DeliveryBudget();
    private final GroupPinBudget pinBudget = new GroupPinBudget();
    private final KeyIndexBudget keyIndexBudget = new KeyIndexBudget();

    public QueueMemory(QueueMemorySettings settings) {
        compactor = new SparseChunkCompactor(settings.chunkCapacity());
        pager = settings.pageFiles() == null
                ? null
                : new QueuePager(
                        settings.cacheBytes(), new PageFile(settings.pageFiles().get()));
    }

    public SparseChunkCompactor compactor() {
        return compactor;
    }

    /**
     * Whether entries are paged out. If not, the heap budget bounds the backlog, and reserves room to deliver all of
     * it.
     */
    public boolean isPaged() {
        return pager != null;
    }

    /** Null unless {@link #isPaged}. */
    public QueuePager pager() {
        return pager;
    }

    /** Unlimited unless {@link #isPaged}. */
    public DeliveryBudget deliveryBudget() {
        return deliveryBudget;
    }

    public GroupPinBudget pinBudget() {
        return pinBudget;
    }

    public KeyIndexBudget keyIndexBudget() {
        return keyIndexBudget;
    }
}
