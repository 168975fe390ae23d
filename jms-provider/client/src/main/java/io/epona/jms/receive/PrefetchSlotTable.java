package io.epona.jms.receive;

import java.util.Arrays;

/**
 * Stores the prefetched batches of all consumers of a session, which refer to them by slot number. If each of
 * thousands of consumers held references itself, nearly every batch would dirty another card for the garbage
 * collector to scan. Guarded by the session lock.
 */
final class PrefetchSlotTable {
    /** No slot. */
    static final int NONE = -1;

    private static final int INITIAL_CAPACITY = 16;
    /**
     * The array is replaced after this many batches, before it is tenured: references stored in old objects cause
     * work for the garbage collector.
     */
    private static final int FRESH_COUNT = 4_096;

    private DeliveryBatch[] batches = new DeliveryBatch[INITIAL_CAPACITY];
    private int addedCount;
    /** The next slot in a consumer's list or in the free list. */
    private int[] following = new int[INITIAL_CAPACITY];

    private int firstFree = NONE;
    /** The first slot that has never been used. */
    private int end;

    /** Stores a batch and returns its slot, which has no successor. */
    int add(DeliveryBatch batch) {
        int slot = firstFree;
        if (slot == NONE) {
            if (end == batches.length) {
                batches = Arrays.copyOf(batches, end * 2);
                following = Arrays.copyOf(following, end * 2);
            }
            slot = end++;
        } else {
            firstFree = following[slot];
        }
        if (++addedCount >= Math.max(FRESH_COUNT, batches.length)) {
            batches = batches.clone();
            addedCount = 0;
        }
        batches[slot] = batch;
        following[slot] = NONE;
        return slot;
    }

    DeliveryBatch get(int slot) {
        return batches[slot];
    }

    int following(int slot) {
        return following[slot];
    }

    void follow(int slot, int next) {
        following[slot] = next;
    }

    /** Frees a slot. The most recently freed slot is reused first, since it is still in the CPU cache. */
    void remove(int slot) {
        batches[slot] = null;
        following[slot] = firstFree;
        firstFree = slot;
    }
}
