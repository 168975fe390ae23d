package io.epona.bridge.flow;

import jakarta.jms.JMSException;
import jakarta.jms.Message;

/**
 * Keeps a bad message from using up the delivery attempts of others. The source counts a failed batch as a delivery of
 * all its messages, so those of a batch that may have failed for one of them are retried one at a time. Confined to the
 * flow's thread.
 */
final class BatchLimit {
    /** A broker's restart can cause one failure, but hardly so many in a row. */
    private static final int MAX_FAILURES = 3;

    private final int batchSize;
    private final FlowStatus status;

    /** The first message is one of them, since an earlier incarnation may have halted there. */
    private int singlesLeft = 1;

    /** The size of the current batch if one of its messages may make it fail; otherwise 0. */
    private int suspectCount;

    /** Whether the current batch parks a message. */
    private boolean isParking;

    /** Since the last commit. */
    private int receiveFailures;

    /** Since the last commit that has parked a message: others may pass a message whose redelivery is delayed. */
    private int parkFailures;

    BatchLimit(int batchSize, FlowStatus status) {
        this.batchSize = batchSize;
        this.status = status;
    }

    int maxCount() {
        return singlesLeft > 0 ? 1 : batchSize;
    }

    /**
     * A source that delays redeliveries returns a failed batch later, and among new messages. It must not form again.
     */
    boolean endsBatch(Message message) throws JMSException {
        return status.hasFailedAtMessage() && message.getJMSRedelivered();
    }

    /** @param count the messages that the batch has taken, including the one that could not be received */
    void onReceiveFailed(int count) {
        suspectCount = count;
        isParking = false;
    }

    /** If the current batch fails, the message that it parks may be the cause. */
    void onParking(int count) {
        suspectCount = count;
        isParking = true;
    }

    void onCommitted(int count) {
        singlesLeft = count == 0 ? 0 : Math.max(0, singlesLeft - count);
        if (suspectCount > 0 && isParking) {
            parkFailures = 0;
        }
        suspectCount = 0;
        receiveFailures = 0;
    }

    /** @return whether the flow must halt, before the source dead-letters or drops its first message */
    boolean onFailed() {
        if (suspectCount > 0) {
            status.onFailedAtMessage();
            singlesLeft = Math.max(singlesLeft, suspectCount);
            suspectCount = 0;
            parkFailures += isParking ? 1 : 0;
            receiveFailures += isParking ? 0 : 1;
        }
        return Math.max(receiveFailures, parkFailures) >= MAX_FAILURES;
    }
}
