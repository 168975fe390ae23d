package io.epona.broker.destination.delivery;

import io.epona.broker.destination.delivery.DeadLetterMover.DeadLetterCause;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RequeueRecordEncoder;
import io.epona.broker.storage.effect.RequeuedMessages;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.SplittableRandom;
import org.agrona.concurrent.EpochClock;

/**
 * Handles in-flight messages that were not acknowledged: requeues them for immediate or delayed redelivery, or
 * dead-letters them. Messages that are requeued together are journaled in batches.
 */
public final class RedeliveryHandler implements QueueEntryVisitor {
    /** Minimum redelivery delay for a message that cannot be dead-lettered. */
    private static final long RETRY_MS = 1_000;

    /** By how many deliveries a suspected message may exceed the limit. */
    private static final int EXTRA_SUSPECTED_DELIVERIES = 5;

    private final DeadLetterMover deadLetters;
    private final ExpiredMessageHandler expiry;
    private final MessageRemover removal;
    private final RequeueRecordEncoder encoder;
    private final EpochClock clock;
    private final RequeuedMessages requeued = new RequeuedMessages();
    private final LongArrayList dropped = new LongArrayList();
    private MessageQueue queue;
    private RequeueReason reason;
    private DeliveryPolicy policy;
    private boolean mayDeadLetter;
    private long nowMs;
    private int batchCount;

    public RedeliveryHandler(
            DeadLetterMover deadLetters,
            ExpiredMessageHandler expiry,
            MessageRemover removal,
            JournalEffectWriter effects,
            EpochClock clock) {
        this.deadLetters = deadLetters;
        this.expiry = expiry;
        this.removal = removal;
        this.encoder = new RequeueRecordEncoder(effects);
        this.clock = clock;
    }

    /** Why messages are requeued. */
    public enum RequeueReason {
        /** They were not delivered to the application. */
        UNSEEN,
        /** They were delivered to the application. */
        DELIVERED,
        /**
         * They have failed for another cause: a shard has kept their transaction from committing, or their consumer hangs at another
         * message. They are only marked, like {@link #PREFETCHED}, but wait for the redelivery delay.
         */
        UNCOUNTED,
        /** The application has rejected them, so they are dead-lettered whatever their delivery count. */
        REJECTED,
        /** They were sent, but probably not processed. They are marked as redelivered, by a count of at least 1. */
        PREFETCHED,
        /** Their consumer has ended, either because of them or before it began them. They count, with a higher limit. */
        SUSPECTED,
        /** Their consumer has ended without saying which it has processed. {@link ConsumerProgress} decides. */
        LOST;

        /** The reason for the messages that a rolled-back transaction has received. */
        public static RequeueReason ofRollback(boolean isUncounted) {
            return isUncounted ? UNCOUNTED : DELIVERED;
        }

        private boolean onlyMarks() {
            return this == PREFETCHED || this == UNCOUNTED;
        }
    }

    /** Requeues the deliveries in this inclusive range of ids, which their consumer has abandoned. */
    public void requeueLost(QueueConsumer consumer, long from, long to, ConsumerProgress progress) {
        if (consumer.hasAnyInFlight(from, to)) {
            long oldest = consumer.firstInFlight(from);
            requeue(consumer, oldest, oldest, progress.judgeOldest(oldest));
            requeue(consumer, oldest, to, RequeueReason.PREFETCHED);
        }
    }

    /** Requeues a consumer's deliveries in this inclusive range of ids. For lost ones, see {@link #requeueLost}. */
    public void requeue(QueueConsumer consumer, long from, long to, RequeueReason newReason) {
        assert newReason != RequeueReason.LOST;
        begin(consumer.queue(), newReason);
        consumer.takeInFlight(from, to, this);
        endBatch();
    }

    /** Requeues the messages of one queue that a transaction had consumed and locked. */
    public void requeue(MessageQueue from, XaLockedMessages messages, RequeueReason newReason) {
        begin(from, newReason);
        messages.forEach(this);
        endBatch();
    }

    private void begin(MessageQueue newQueue, RequeueReason newReason) {
        queue = newQueue;
        reason = newReason;
        policy = deadLetters.policy(queue);
        mayDeadLetter = reason == RequeueReason.REJECTED
                ? deadLetters.routes().deadLettersFailures(queue.fullName())
                : deadLetters.routes().limitsDeliveries(queue.fullName());
        nowMs = clock.time();
        beginBatch();
    }

    private void beginBatch() {
        batchCount = 0;
        requeued.clear();
        dropped.clear();
        expiry.begin(nowMs);
    }

    private void endBatch() {
        expiry.end(queue);
        removal.record(queue, dropped);
        encoder.messagesReturned(queue.number(), requeued);
    }

    @Override
    public void onEntry(QueueEntryChunk chunk, int index) {
        if (batchCount == MessageRemover.BATCH_LIMIT) {
            endBatch();
            beginBatch();
        }
        batchCount++;
        boolean isCounted = reason.onlyMarks() ? chunk.deliveryCount(index) == 0 : reason != RequeueReason.UNSEEN;
        if (isCounted) {
            chunk.countDelivery(index);
        }
        if (chunk.isExpired(index, nowMs)) {
            expiry.onEntry(chunk, index);
        } else if (isCounted || reason == RequeueReason.UNCOUNTED) {
            redeliver(chunk, index);
        } else {
            queue.requeue(chunk, index);
        }
    }

    private boolean isAtLimit(int deliveryCount) {
        int extra = reason == RequeueReason.SUSPECTED ? EXTRA_SUSPECTED_DELIVERIES : 0;
        return mayDeadLetter && !reason.onlyMarks() && deliveryCount - extra >= policy.maxDeliveries();
    }

    private long delayMs(long messageNumber, int deliveryCount) {
        return switch (reason) {
            case PREFETCHED -> 0;
            case SUSPECTED -> suspectedDelayMs(deliveryCount);
            default -> policy.redeliveryDelayMs() > 0 ? configuredDelayMs(messageNumber, deliveryCount) : 0;
        };
    }

    /**
     * Workers that shut down together pass a good job along quickly, and a backoff lets them leave before it is dead-lettered.
     * A delay reorders the queue, so it begins only at the limit, where the message would otherwise have left the queue.
     */
    private long suspectedDelayMs(int deliveryCount) {
        int doublings = deliveryCount - policy.maxDeliveries();
        return mayDeadLetter && doublings >= 0 ? RETRY_MS << Math.min(doublings, EXTRA_SUSPECTED_DELIVERIES - 1) : 0;
    }

    /** The jitter depends only on the delivery, so that simulations are reproducible. */
    private long configuredDelayMs(long messageNumber, int deliveryCount) {
        long seed = (messageNumber * 31 + deliveryCount) * 31 + queue.number();
        return policy.redeliveryDelayMs(deliveryCount, new SplittableRandom(seed).nextDouble());
    }

    /** Dead-letters a ready message that had to wait for its turn, unless the delivery limit was raised meanwhile. */
    void deadLetterDeferred(QueueEntryChunk chunk, int index) {
        MessageQueue source = MessageQueue.of(chunk);
        if (deadLetters.routes().limitsDeliveries(source.fullName())
                && chunk.deliveryCount(index) >= deadLetters.policy(source).maxDeliveries()) {
            deadLetterReady(chunk, index, DeadLetterCause.MAX_DELIVERIES);
        }
    }

    /** Dead-letters a rejected message that had to wait for its turn, and is ready. */
    void deadLetterRejected(QueueEntryChunk chunk, int index) {
        if (deadLetters.routes().deadLettersFailures(MessageQueue.of(chunk).fullName())) {
            deadLetterReady(chunk, index, DeadLetterCause.REJECTED);
        }
    }

    private void deadLetterReady(QueueEntryChunk chunk, int index, DeadLetterCause cause) {
        queue = MessageQueue.of(chunk);
        nowMs = clock.time();
        dropped.clear();
        long dueMs = deadLetter(chunk, index, cause, 0);
        removal.record(queue, dropped);
        if (dueMs != 0) {
            queue.delay(chunk, index, dueMs);
        }
    }

    /** @return the due time of a message that stays, or 0 if it has left the queue */
    private long deadLetter(QueueEntryChunk chunk, int index, DeadLetterCause cause, long delayMs) {
        return switch (deadLetters.deadLetter(queue, chunk, index, cause, nowMs)) {
            case MOVED -> 0;
            case TO_BE_DROPPED -> {
                removal.remove(queue, chunk, index, dropped);
                yield 0;
            }
            case TO_BE_KEPT -> nowMs + Math.max(delayMs, RETRY_MS);
            case TO_BE_DEFERRED ->
                cause == DeadLetterCause.REJECTED
                        ? QueueEntryDeadlines.REJECTED_DUE_MS
                        : QueueEntryDeadlines.DEAD_LETTER_DUE_MS;
        };
    }

    private void redeliver(QueueEntryChunk chunk, int index) {
        int count = chunk.deliveryCount(index);
        long delayMs = delayMs(chunk.number(index), count);
        long dueMs = delayMs == 0 ? 0 : nowMs + delayMs;
        boolean isRejected = reason == RequeueReason.REJECTED;
        if (isRejected && !mayDeadLetter) {
            // Without a delay, a consumer that rejects everything in a dead-letter queue would spin.
            dueMs = nowMs + Math.max(delayMs, RETRY_MS);
        } else if (isRejected || isAtLimit(count)) {
            dueMs = deadLetter(
                    chunk, index, isRejected ? DeadLetterCause.REJECTED : DeadLetterCause.MAX_DELIVERIES, delayMs);
            if (dueMs == 0) {
                return;
            }
        }
        if (MessageRemover.isRecorded(queue, chunk, index) && !QueueEntryAttributes.isSpilled(chunk.traits(index))) {
            requeued.add(chunk.number(index), count, dueMs);
        }
        if (dueMs == 0) {
            queue.requeue(chunk, index);
        } else {
            queue.delay(chunk, index, dueMs);
        }
    }
}
