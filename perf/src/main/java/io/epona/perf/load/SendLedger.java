package io.epona.perf.load;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;

/** Records what one producer sent. Thread-safe, because provider threads confirm asynchronous sends. */
final class SendLedger {
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong confirmed = new AtomicLong();
    private final BitSet inDoubt = new BitSet();

    /** Counts a message passed to the provider. */
    void sent() {
        sent.lazySet(sent.get() + 1);
    }

    void confirmed(int count) {
        confirmed.addAndGet(count);
    }

    /** Marks a message whose outcome is unknown: it may or may not be delivered. */
    void inDoubt(long sequence) {
        synchronized (inDoubt) {
            inDoubt.set((int) sequence);
        }
    }

    long sentCount() {
        return sent.get();
    }

    long confirmedCount() {
        return confirmed.get();
    }

    boolean isInDoubt(long sequence) {
        synchronized (inDoubt) {
            return inDoubt.get((int) sequence);
        }
    }

    long inDoubtCount() {
        synchronized (inDoubt) {
            return inDoubt.cardinality();
        }
    }
}
