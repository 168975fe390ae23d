package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Removes the expired messages of one queue at a time, and journals the removals in one record. Nothing waits for an
 * fsync: if the record is lost, the messages expire again after the restart.
 */
public final class ExpiredMessageHandler implements QueueEntryVisitor {
    /** Retry delay for a message that could not be moved to the expiry queue. */
    private static final long RETRY_MS = 1_000;

    private final DeadLetterMover deadLetters;
    private final MessageRemover removal;
    private final JournalEffectWriter effects;
    private final ArrivingKeyHold hold;
    private final LongArrayList dropped = new LongArrayList();
    private long nowMs;

    public ExpiredMessageHandler(
            DeadLetterMover deadLetters, MessageRemover removal, JournalEffectWriter effects, ArrivingKeyHold hold) {
        this.hold = hold;
        this.deadLetters = deadLetters;
        this.removal = removal;
        this.effects = effects;
    }

    /** Decides which expired messages a move spares. */
    ArrivingKeyHold hold() {
        return hold;
    }

    /** Starts a batch of messages from one queue. {@link #end} must follow. */
    void begin(long newNowMs) {
        nowMs = newNowMs;
        dropped.clear();
    }

    @Override
    public void onEntry(QueueEntryChunk chunk, int index) {
        MessageQueue queue = MessageQueue.of(chunk);
        switch (deadLetters.deadLetter(queue, chunk, index, DeadLetterMover.DeadLetterCause.EXPIRED, nowMs)) {
            case MOVED -> {
                // The message has gone to the expiry queue.
            }
            case TO_BE_DROPPED -> removal.remove(queue, chunk, index, dropped);
            case TO_BE_KEPT -> QueueEntryDeadlines.keepExpired(queue, chunk, index, nowMs + RETRY_MS);
            case TO_BE_DEFERRED -> {
                if (chunk.dueMs(index) == 0) {
                    queue.delay(chunk, index, chunk.expirationMs(index));
                }
            }
            default -> throw new IllegalStateException("queue=" + queue.name());
        }
    }

    /** Ends the batch and journals the removals. */
    void end(MessageQueue queue) {
        if (!dropped.isEmpty()) {
            effects.require(Durability.OS).run(() -> removal.record(queue, dropped));
        }
    }

    /** Settles an in-flight message that expired before the client delivered it to the application. */
    public void expire(QueueConsumer consumer, long deliveryId, long timeMs) {
        MessageQueue queue = consumer.queue();
        begin(timeMs);
        consumer.takeInFlight(deliveryId, deliveryId, (chunk, index) -> {
            if (chunk.expirationMs(index) == 0) {
                queue.requeue(chunk, index);
            } else {
                onEntry(chunk, index);
            }
        });
        end(queue);
    }
}
