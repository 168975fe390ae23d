package io.epona.jms.receive;

import java.util.concurrent.TimeUnit;

/**
 * The rule for how many messages a fast consumer accepts beyond its credit, so that it need not wait for each grant to
 * make its round trip. The broker decides whether it sends them. They are never returned, since competing consumers
 * would get them after later ones, so the whole window is only a moment's work. Guarded by the session lock.
 */
final class PrefetchOverdraft {
    /** The shortest period over which the consumer's rate is measured. */
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Credit and overdraft together last the consumer this long. */
    private static final long WORK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int messages;
    private final int maxMessages;
    private int size;

    // The current period
    private boolean hasBegun;
    private long startNs;
    private long takenCount;

    /** @param maxMessages the limit of credit and overdraft together */
    PrefetchOverdraft(int messages, int maxMessages) {
        this.messages = messages;
        this.maxMessages = maxMessages;
    }

    /** See {@link ConsumerDeliveryTracker#touch}. */
    int touch() {
        return size;
    }

    /** The application has taken a message. */
    void onTaken() {
        takenCount++;
    }

    /** Returns the overdraft for a grant of credit, and begins a new period if one has passed. */
    int measure(long nowNs) {
        long elapsedNs = nowNs - startNs;
        if (!hasBegun || elapsedNs >= PERIOD_NS) {
            long window = hasBegun ? takenCount * WORK_NS / elapsedNs : 0;
            size = (int) Math.max(0, Math.min(window, maxMessages) - messages);
            hasBegun = true;
            startNs = nowNs;
            takenCount = 0;
        }
        return size;
    }
}
