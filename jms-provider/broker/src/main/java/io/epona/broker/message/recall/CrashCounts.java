package io.epona.broker.message.recall;

import io.epona.shaded.org.agrona.collections.Long2LongHashMap;

/**
 * Counts how often the messages of one queue have lost their consumer, apart from their deliveries. The counts are not
 * journaled: after a restart, the next crashes name the suspects again. Event loop only.
 */
public final class CrashCounts {
    /** Fewer crashes change nothing about a message's delivery, since healthy workers are killed too. */
    private static final int SUSPECT = 3;

    private static final int ISOLATED = 5;

    private final Long2LongHashMap counts = new Long2LongHashMap(0);

    /** Counts a crash of a consumer that may only have prefetched the message. */
    public void add(long number) {
        raise(number, 1);
    }

    /** Counts a crash of an application that had received the message. A second one isolates it. */
    public void addReceived(long number) {
        raise(number, ISOLATED - 1);
    }

    /** Counts a crash of an application that was working on the message, and isolates it. */
    public void addInWork(long number) {
        raise(number, ISOLATED);
    }

    private void raise(long number, int minCount) {
        counts.put(number, Math.max(minCount, counts.get(number) + 1));
    }

    public boolean hasAny(long number) {
        return counts.containsKey(number);
    }

    public boolean isSuspect(long number) {
        return counts.get(number) >= SUSPECT;
    }

    public boolean needsIsolation(long number) {
        return counts.get(number) >= ISOLATED;
    }

    /** How many crashes a message has met since it first {@linkplain #needsIsolation needed isolation}. */
    long sinceIsolation(long number) {
        return counts.get(number) - ISOLATED;
    }

    /**
     * Forgets the crashes, because a lost client has resumed and so had not crashed. The counts do not say which were
     * that client's. An isolated message keeps its count, so that one unreliable network cannot protect it for ever.
     */
    public void onLostClientResumed() {
        for (Long2LongHashMap.ValueIterator each = counts.values().iterator(); each.hasNext(); ) {
            if (each.nextValue() < ISOLATED) {
                each.remove();
            }
        }
        counts.compact();
    }

    /** Called when a message leaves the queue. */
    public void remove(long number) {
        counts.remove(number);
    }

    public boolean isEmpty() {
        return counts.isEmpty();
    }

    public long heapBytes() {
        return 2L * Long.BYTES * counts.capacity();
    }
}
