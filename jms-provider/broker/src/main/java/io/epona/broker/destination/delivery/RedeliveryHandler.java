package io.epona.broker.destination.delivery;

import io.epona.broker.destination.delivery.DeadLetterMover.DeadLetterCause;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RequeueRecordEncoder;
import io.epona.broker.storage.effect.RequeuedMessages;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import org.agrona.concurrent.EpochClock;

/**
 * Handles in-flight messages that were not acknowledged: requeues them for immediate or delayed redelivery, or
 * dead-letters them. Messages that are requeued together are journaled in batches.
 */
public final class RedeliveryHandler implements QueueEntryVisitor {
    /** Minimum redelivery delay for a message that cannot be dead-lettered. */
    private static final long RETRY_MS = 1_000;

    private final DeadLetterMover deadLetters;
    private final CrashBlame blame;
    private final ExpiredMessageHandler expiry;
    private final MessageRemover removal;
    private final RedeliveryFlags flags;
    private final JournalEffectWriter effects;
    private final RequeueRecordEncoder encoder;
    private final EpochClock clock;
    private final RedeliveryDelays delays;
    private final RequeuedMessages requeued = new RequeuedMessages();
    private final LongArrayList dropped = new LongArrayList();
    private MessageQueue queue;
    private RedeliveryCause cause;
    private DeliveryPolicy policy;
    private boolean mayDeadLetter;
    private long nowMs;
    private int batchCount;
    /** Whether the batch has the first redelivery of a persistent message, even if that is dead-lettered. */
    private boolean hasNewFlag;

    public RedeliveryHandler(
            DeadLetterMover deadLetters,
            DestinationPolicyResolver policies,
            ExpiredMessageHandler expiry,
            MessageRemover removal,
            RedeliveryFlags flags,
            JournalEffectWriter effects,
            EpochClock clock,
            BrokerEventLoop loop) {
        this.delays = new RedeliveryDelays(loop);
        this.deadLetters = deadLetters;
        this.blame = new CrashBlame(policies, deadLetters);
        this.expiry = expiry;
        this.removal = removal;
        this.flags = flags;
        this.effects = effects;
        this.encoder = new RequeueRecordEncoder(effects);
        this.clock = clock;
    }

    /**
     * Requeues the deliveries in this inclusive range of ids, which a consumer has left without saying which of them it
     * has processed.
     *
     * @param isAlone whether no other consumer of the connection had deliveries
     */
    public void requeueLost(QueueConsumer consumer, long from, long to, ConsumerProgress progress, boolean isAlone) {
        if (!consumer.hasAnyInFlight(from, to)) {
            return;
        }
        blame.judge(consumer, consumer.firstInFlight(from), progress, isAlone)
                .forEach((id, blamed) -> requeue(consumer, id, id, blamed));
        requeue(consumer, from, to, RedeliveryCause.INTERRUPTED);
    }

    /** Requeues a consumer's deliveries in this inclusive range of ids. For lost ones, see {@link #requeueLost}. */
    public void requeue(QueueConsumer consumer, long from, long to, RedeliveryCause newCause) {
        begin(consumer.queue(), newCause);
        consumer.takeInFlight(from, to, this);
        endBatch();
        delays.end();
    }

    /** Requeues the messages of one queue that a transaction had consumed and locked. */
    public void requeue(MessageQueue from, XaLockedMessages messages, RedeliveryCause newCause) {
        begin(from, newCause);
        messages.forEach(this);
        endBatch();
        delays.end();
    }

    /** Flags a ready message as redelivered, without counting an attempt. */
    public void flag(MessageQueue in, long messageNumber) {
        if (ReclaimedMessageLocks.isUnflagged(in, messageNumber)) {
            begin(in, RedeliveryCause.INTERRUPTED);
            // It must not expire here, since a consumer that has yet to resume may hold it.
            nowMs = 0;
            ReclaimedMessageLocks.lockHeld(in, messageNumber, this);
            endBatch();
            delays.end();
        }
    }

    private void begin(MessageQueue newQueue, RedeliveryCause newCause) {
        expiry.hold().onRequeued(newQueue);
        queue = newQueue;
        cause = newCause;
        policy = deadLetters.policy(queue);
        mayDeadLetter = cause == RedeliveryCause.REJECTED
                ? deadLetters.routes().deadLettersFailures(queue.fullName())
                : deadLetters.routes().limitsDeliveries(queue.fullName());
        delays.begin(queue, policy, mayDeadLetter);
        nowMs = clock.time();
        beginBatch();
    }

    public RedeliveryFlags flags() {
        return flags;
    }

    private void beginBatch() {
        batchCount = 0;
        hasNewFlag = false;
        requeued.clear();
        dropped.clear();
        expiry.begin(nowMs);
    }

    private void endBatch() {
        expiry.end(queue);
        removal.record(queue, dropped);
        if (hasNewFlag) {
            effects.writeRedeliveryFlags(this::recordRequeued);
        } else {
            effects.require(Durability.OS).run(this::recordRequeued);
        }
    }

    private void recordRequeued() {
        if (!encoder.messagesReturned(queue.number(), requeued)) {
            flags.onCountOmitted(queue, requeued.highestNumber());
        }
    }

    @Override
    public void onEntry(QueueEntryChunk chunk, int index) {
        if (batchCount == MessageRemover.BATCH_LIMIT) {
            endBatch();
            beginBatch();
        }
        batchCount++;
        int history = cause.applyTo(chunk.history(index));
        long delayMs = delays.delayMs(cause, chunk.number(index), DeliveryHistory.failures(history));
        if (delayMs > 0 && needsFlagForDelay(chunk, index)) {
            history = DeliveryHistory.withFlag(history);
        }
        boolean isChanged = history != chunk.history(index);
        if (isChanged) {
            hasNewFlag |= chunk.history(index) == 0 && isPersistent(chunk, index);
            chunk.setHistory(index, history);
        }
        if (chunk.isExpired(index, nowMs) && !expiry.hold().sparesFromExpiry(chunk, index)) {
            expiry.onEntry(chunk, index);
        } else if (isChanged || cause.count() != RedeliveryCause.Count.NO || delayMs > 0) {
            redeliver(chunk, index, delayMs);
        } else {
            queue.requeue(chunk, index);
        }
    }

    /**
     * An unflagged message would pass for one that its sender has delayed. Its group would not wait, and it would
     * replace newer values.
     */
    private boolean needsFlagForDelay(QueueEntryChunk chunk, int index) {
        return chunk.group(index) != MessageGroupKey.NONE || queue.mayEvict();
    }

    /** Dead-letters a ready message that had to wait for its turn, unless the delivery limit was raised meanwhile. */
    void deadLetterDeferred(QueueEntryChunk chunk, int index) {
        MessageQueue source = MessageQueue.of(chunk);
        int failures = DeliveryHistory.failures(chunk.history(index));
        if (deadLetters.routes().limitsDeliveries(source.fullName())
                && failures >= deadLetters.policy(source).maxDeliveries()) {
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

    private boolean isPersistent(QueueEntryChunk chunk, int index) {
        return MessageRemover.isRecorded(queue, chunk, index) && !QueueEntryAttributes.isSpilled(chunk.traits(index));
    }

    private void redeliver(QueueEntryChunk chunk, int index, long delayMs) {
        int history = chunk.history(index);
        long dueMs = delayMs == 0 ? 0 : nowMs + delayMs;
        boolean isRejected = cause == RedeliveryCause.REJECTED;
        if (isRejected && !mayDeadLetter) {
            // Without a delay, a consumer that rejects everything in a dead-letter queue would spin.
            dueMs = nowMs + Math.max(delayMs, RETRY_MS);
        } else if (mayDeadLetter && cause.reachesLimit(DeliveryHistory.failures(history), policy.maxDeliveries())) {
            dueMs = deadLetter(
                    chunk, index, isRejected ? DeadLetterCause.REJECTED : DeadLetterCause.MAX_DELIVERIES, delayMs);
            if (dueMs == 0) {
                return;
            }
        }
        if (isPersistent(chunk, index)) {
            requeued.add(chunk.number(index), history, dueMs);
        }
        if (dueMs == 0) {
            queue.requeue(chunk, index);
        } else {
            queue.delay(chunk, index, dueMs);
        }
    }
}
