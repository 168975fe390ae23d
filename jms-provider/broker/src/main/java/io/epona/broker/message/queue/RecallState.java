package io.epona.broker.message.queue;

/** The state that a queue's {@link PrefetchRecall} keeps between its sweeps. Event loop only. */
public final class RecallState {
    private boolean isRationing;
    private int lastHolder;
    private boolean isListedForSweep;

    RecallState() {}

    /** Whether the consumers get rations, after a recall. */
    boolean isRationing() {
        return isRationing;
    }

    void setRationing(boolean isNowRationing) {
        isRationing = isNowRationing;
    }

    /** The index of the consumer to look at next. Sweeps continue each other, since a budget may not last for all. */
    int nextHolder(int consumerCount) {
        lastHolder = (lastHolder + 1) % consumerCount;
        return lastHolder;
    }

    /** Sets the flag that prevents listing the queue twice, and returns whether that has changed. */
    public boolean setListedForSweep(boolean isListed) {
        boolean isChanged = isListed != isListedForSweep;
        isListedForSweep = isListed;
        return isChanged;
    }
}
