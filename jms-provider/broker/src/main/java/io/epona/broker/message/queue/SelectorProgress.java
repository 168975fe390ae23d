package io.epona.broker.message.queue;

import io.epona.broker.message.collections.MessageNumberRanges;

/**
 * How far a selector has examined a queue, apart from any consumer. In each lane, no ready message up to a number
 * matches, except perhaps those that are noted as requeued.
 */
final class SelectorProgress {
    private static final int EMPTY_BYTES = 320;

    /** Reading and rejecting a message costs about as much as noting this many requeued ones. */
    private static final int RETURNS_PER_REJECTION = 16;

    /** By priority; 0 for a lane that has not been examined. */
    private final long[] lastScannedNumbers = new long[MessageQueue.PRIORITIES];

    private final MessageNumberRanges[] requeued = new MessageNumberRanges[MessageQueue.PRIORITIES];
    private final long rejectedCount;
    private long returnedCount;

    /** @param rejectedCount how many messages the selector has rejected, which is the work that this saves */
    SelectorProgress(long rejectedCount) {
        this.rejectedCount = rejectedCount;
    }

    /** Takes the ownership of the set. */
    void set(int priority, long lastScannedNumber, MessageNumberRanges numbers) {
        lastScannedNumbers[priority] = lastScannedNumber;
        requeued[priority] = numbers;
    }

    long lastScannedNumber(int priority) {
        return lastScannedNumbers[priority];
    }

    /** The lane must have been examined. */
    MessageNumberRanges requeued(int priority) {
        return requeued[priority];
    }

    long rejectedCount() {
        return rejectedCount;
    }

    /** Called when a message becomes ready again, or is inserted before others. */
    void onReturned(int priority, long number) {
        returnedCount++;
        if (number <= lastScannedNumbers[priority]) {
            requeued[priority].add(number);
        }
    }

    /** Whether keeping it up to date has cost more than a new scan would. */
    boolean isSpent() {
        return returnedCount > RETURNS_PER_REJECTION * rejectedCount;
    }

    long heapBytes() {
        long bytes = EMPTY_BYTES;
        for (MessageNumberRanges numbers : requeued) {
            bytes += numbers == null ? 0 : numbers.heapBytes();
        }
        return bytes;
    }
}
