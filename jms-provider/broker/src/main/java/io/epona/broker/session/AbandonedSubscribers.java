package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import java.util.Collection;

/**
 * Remembers across restarts which connections were abandoned while they shared a non-durable subscription. Such a
 * subscription has no other trace in the journal. Event loop only.
 *
 * <p>Otherwise: 1. The grace period ends, and another consumer commits the connection's message. 2. The broker
 * restarts. 3. The client resumes, and commits the message too.
 *
 * <p>Each connection is journaled as an internal producer, and so is remembered as long as the outcomes of its commits.
 */
final class AbandonedSubscribers {
    /** Derives the internal producer's id from the connection's. */
    private static final long KEY_MASK = 0x4142_414E_444F_4E44L;

    private final DuplicateSendDetector producers;
    private final JournalEffectWriter effects;

    AbandonedSubscribers(DuplicateSendDetector producers, JournalEffectWriter effects) {
        this.producers = producers;
        this.effects = effects;
    }

    /** Journals a connection. Its subscriptions deliver nothing until that record is durable. */
    void add(ConnectionId connection, Collection<MessageQueue> subscriptions) {
        effects.producerAdvanced(keyOf(connection), 1);
        producers.advance(keyOf(connection), 1, effects.lastPosition());
        producers.abandon(keyOf(connection));
        subscriptions.forEach(queue -> queue.withhold(0, effects.lastPosition()));
    }

    boolean contains(ConnectionId connection) {
        return producers.lastSequence(keyOf(connection)) != 0;
    }

    /** Forgets a connection whose client has learned which deliveries it has lost. */
    void remove(ConnectionId connection) {
        if (producers.forget(keyOf(connection))) {
            effects.producerForgotten(keyOf(connection));
        }
    }

    private static long keyOf(ConnectionId connection) {
        return (31 * connection.high() + connection.low()) ^ KEY_MASK;
    }
}
