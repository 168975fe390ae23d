package io.epona.bridge.flow;

/**
 * Keeps a bad message from using up the delivery attempts of others. The source counts a failed batch as a delivery of all its
 * messages, so those of a batch that may have failed for one of them are retried one at a time. Confined to the flow's thread.
 */
final class BatchLimit {
    /** A broker's restart can cause one failure, but hardly so many in a row. */
    private static final int MAX_FAILURES = 3;

    private final int batchSize;

    /** The first message is one of them, since an earlier run may have halted there. */
    private int singlesLeft = 1;

    /** The size of the current batch if one of its messages may make it fail; otherwise 0. */
    private int suspectCount;

    /** Of suspect batches, since the last commit. */
    private int failures;

    BatchLimit(int batchSize) {
        this.batchSize = batchSize;
    }

    int maxCount() {
        return singlesLeft > 0 ? 1 : batchSize;
    }

    /** If the current batch fails, one of its messages may be the cause. */
    void suspect(int count) {
        suspectCount = count;
    }

    void onCommitted(int count) {
        singlesLeft = count == 0 ? 0 : Math.max(0, singlesLeft - count);
        suspectCount = 0;
        failures = 0;
    }

    /** @return whether the flow must halt, before the source dead-letters or drops its first message */
    boolean onFailed() {
        if (suspectCount > 0) {
            singlesLeft = Math.max(singlesLeft, suspectCount);
            suspectCount = 0;
            failures++;
        }
        return failures >= MAX_FAILURES;
    }
}
