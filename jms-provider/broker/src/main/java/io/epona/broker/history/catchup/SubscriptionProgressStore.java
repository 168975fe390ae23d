package io.epona.broker.history.catchup;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.logging.AsyncLogger;

/**
 * Journals how far durable subscriptions have read history, as the sequences of {@linkplain
 * SubscriptionCatchUpProgress synthetic producers}. Event loop only.
 */
final class SubscriptionProgressStore {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SubscriptionCatchUpCoordinator.class);

    private final DuplicateSendDetector duplicateDetector;
    private final JournalEffectWriter effects;

    SubscriptionProgressStore(DuplicateSendDetector duplicateDetector, JournalEffectWriter effects) {
        this.duplicateDetector = duplicateDetector;
        this.effects = effects;
    }

    /** The recorded message number, 0 if there is none. */
    long get(SubscriptionCatchUpProgress progress, MessageQueue queue) {
        return duplicateDetector.lastSequence(progress.producerOf(queue));
    }

    /** Like {@link #get}, after recovery. Keeps the progress from being forgotten as an abandoned producer's. */
    long adopt(SubscriptionCatchUpProgress progress, MessageQueue queue) {
        duplicateDetector.adopt(progress.producerOf(queue));
        return get(progress, queue);
    }

    /** Journals a subscription's progress, unless it is unchanged. */
    void record(SubscriptionCatchUpProgress progress, MessageQueue queue, long number) {
        if (number == get(progress, queue)) {
            return;
        }
        effects.producerAdvanced(progress.producerOf(queue), number);
        duplicateDetector.advance(progress.producerOf(queue), number, effects.lastPosition());
    }

    void clear(SubscriptionCatchUpProgress progress, MessageQueue queue) {
        if (queue.isDurable() && duplicateDetector.forget(progress.producerOf(queue))) {
            effects.producerForgotten(progress.producerOf(queue));
        }
    }

    /** Logs a gap in a subscription's history, because no client may be there to notify. */
    static void logLoss(MessageQueue queue, String reason) {
        LOGGER.error("subscription has a gap in its history: subscription={} reason={}", queue.name(), reason);
    }
}
