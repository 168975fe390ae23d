package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DeadLetterRoutes;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Moves messages to the dead-letter or expiry queue that their policy names. The copy and the removal are one record
 * group, so a crash leaves the message in exactly one of the two queues.
 */
public final class DeadLetterMover {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DeadLetterMover.class);

    /** The journal buffers records until they are durable, and one rollback can dead-letter a whole backlog. */
    private static final int MAX_PENDING_BYTES = 1024 * 1024;

    private static final int READ_AHEAD_COUNT = 256;

    private final Journal journal;
    private final JournalEffectWriter effects;
    private final DestinationPolicyResolver policies;
    private final DeadLetterRoutes routes;
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final MessageRemover removal;
    private final ProducerThrottle throttle;
    private final DeliveryStatistics statistics;
    private final QueuedMessageReader reader;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    private final EncodedMessage encoded = new EncodedMessage();
    private final LongArrayList removed = new LongArrayList();

    /** The queues whose next dead letter is being read. Their later ones wait too, which keeps the order. */
    private final Set<MessageQueue> awaitingRead = new HashSet<>();

    /** How much was written since the moves were last known to be durable, and where the last of them starts. */
    private long pendingBytes;

    private long lastMovePosition;

    public DeadLetterMover(
            Journal journal,
            JournalEffectWriter effects,
            DestinationRegistry destinations,
            SentMessageRouter router,
            MessageRemover removal,
            ProducerThrottle throttle,
            DeliveryStatistics statistics,
            QueuedMessageReader reader) {
        this.journal = journal;
        this.effects = effects;
        this.policies = destinations.policies();
        this.routes = new DeadLetterRoutes(policies);
        this.destinations = destinations;
        this.router = router;
        this.removal = removal;
        this.throttle = throttle;
        this.statistics = statistics;
        this.reader = reader;
    }

    /** Why a message is dead-lettered. */
    enum DeadLetterCause {
        MAX_DELIVERIES("maxDeliveries"),
        /** A consumer has rejected the message. */
        REJECTED("rejected"),
        EXPIRED("expired"),
        /** The destination has reached a limit. */
        LIMIT("limit");

        private final String label;

        DeadLetterCause(String label) {
            this.label = label;
        }

        /** The value of the dead letter's {@code JMS_Epona_DeadLetterCause} property. */
        String label() {
            return label;
        }
    }

    /** The result of an attempt to dead-letter a message. */
    enum DeadLetterOutcome {
        MOVED,
        /** No queue is configured: the caller must remove the message. */
        TO_BE_DROPPED,
        /** The message stays: there is no room for it now, or it is corrupt and will be quarantined. */
        TO_BE_KEPT,
        /** The message stays, undeliverable, while the mover {@linkplain #isSaturated is saturated} or reads. */
        TO_BE_DEFERRED
    }

    DeliveryPolicy policy(MessageQueue queue) {
        return policies.policy(queue.fullName());
    }

    DeadLetterRoutes routes() {
        return routes;
    }

    boolean isDiskFull() {
        return effects.reserve().isDiskFull();
    }

    /** Whether further moves must wait for the earlier ones to be durable, which starts a duty cycle. */
    boolean isSaturated() {
        if (pendingBytes > 0 && journal.durablePosition() > lastMovePosition) {
            pendingBytes = 0;
        }
        return pendingBytes >= MAX_PENDING_BYTES;
    }

    /** Whether a queue's moves must wait for a read, whose end starts a duty cycle. */
    boolean isAwaitingRead(MessageQueue queue) {
        return !awaitingRead.isEmpty() && awaitingRead.contains(queue);
    }

    /** Makes the moves of a queue wait for the read that a fetch has just missed. */
    void awaitRead(MessageQueue queue) {
        awaitingRead.add(queue);
        reader.park(() -> awaitingRead.remove(queue));
    }

    private boolean fetch(MessageQueue queue, QueueEntryChunk chunk, int index) {
        if (!isAwaitingRead(queue) && !reader.fetch(chunk, index, READ_AHEAD_COUNT)) {
            awaitRead(queue);
        }
        return !isAwaitingRead(queue);
    }

    /**
     * Dead-letters a message that has expired, was rejected or reached its delivery limit. No consumer may still hold
     * it.
     */
    DeadLetterOutcome deadLetter(
            MessageQueue queue, QueueEntryChunk chunk, int index, DeadLetterCause cause, long nowMs) {
        String target = cause == DeadLetterCause.EXPIRED
                ? routes.expiryQueue(queue.fullName())
                : routes.deadLetterQueue(queue.fullName());
        if (target.isEmpty()
                && cause == DeadLetterCause.EXPIRED
                && policies.hasExpiryQueues()
                && queue.fullName().isWildcard()) {
            if (!chunk.isInFlight(index) && !fetch(queue, chunk, index)) {
                return DeadLetterOutcome.TO_BE_DEFERRED;
            }
            target = expiryQueueOfTopic(chunk, index);
        }
        return deadLetter(queue, chunk, index, target, cause, nowMs);
    }

    /** Only the message itself says which of a wildcard subscription's topics it was sent to. */
    private String expiryQueueOfTopic(QueueEntryChunk chunk, int index) {
        boolean isIntact = chunk.isInFlight(index) ? readUnfetched(chunk, index) : reader.read(chunk, index);
        return isIntact
                ? routes.expiryQueue(QueueName.ofTopic(reader.current().decode().text(MessagePart.DESTINATION)))
                : "";
    }

    /** Moves a message that exceeds a limit to another queue; false if it stays for now. */
    boolean evict(MessageQueue queue, QueueEntryChunk chunk, int index, String target, long nowMs) {
        assert !target.isEmpty() : "a limit never discards by dead-lettering";
        return deadLetter(queue, chunk, index, target, DeadLetterCause.LIMIT, nowMs) == DeadLetterOutcome.MOVED;
    }

    private DeadLetterOutcome deadLetter(
            MessageQueue queue, QueueEntryChunk chunk, int index, String target, DeadLetterCause cause, long nowMs) {
        long number = chunk.number(index);
        long logEnd = statistics.trace().logEnd();
        DeadLetterOutcome outcome =
                target.isEmpty() ? DeadLetterOutcome.TO_BE_DROPPED : tryMove(queue, chunk, index, target, cause, nowMs);
        if (outcome == DeadLetterOutcome.TO_BE_DROPPED && cause == DeadLetterCause.EXPIRED) {
            logFirstExpiry(queue);
        }
        if (outcome == DeadLetterOutcome.MOVED || outcome == DeadLetterOutcome.TO_BE_DROPPED) {
            statistics.trace().onLeft(queue, number, cause.label(), logEnd);
            statistics.onDeadLettered(queue, cause);
        }
        return outcome;
    }

    /** Temporary queues and non-durable subscriptions are left out, because they come and go with their clients. */
    private void logFirstExpiry(MessageQueue queue) {
        if (queue.isDurable() && statistics.of(queue).expired() == 0) {
            LOGGER.info(
                    "expired message dropped, because no expiryQueue is set; further ones are only counted: destination={}{}",
                    queue.fullName().uri(),
                    queue.fullName().isTopic()
                            ? " subscription=" + queue.fullName().text()
                            : "");
        }
    }

    private DeadLetterOutcome tryMove(
            MessageQueue queue, QueueEntryChunk chunk, int index, String target, DeadLetterCause cause, long nowMs) {
        if (effects.reserve().isDiskFull()) {
            return DeadLetterOutcome.TO_BE_KEPT;
        }
        // A returned message moves at once. During a read, a newer value could replace it, or its queue be deleted.
        boolean mayBlock = chunk.isInFlight(index);
        if (isSaturated() || !mayBlock && !fetch(queue, chunk, index)) {
            return DeadLetterOutcome.TO_BE_DEFERRED;
        }
        if (destinations.findQueue(target) == null
                && !throttle.heap().tryCharge(HeapBudget.Use.DRAINING, ObjectSizeEstimates.ofDestination(target))) {
            return DeadLetterOutcome.TO_BE_KEPT;
        }
        try {
            MessageQueue to = destinations.deadLetterQueue(target);
            if (!(mayBlock ? readUnfetched(chunk, index) : reader.read(chunk, index))
                    || !effects.reserve()
                            .admit(DiskUse.MESSAGES, 1, reader.current().length())) {
                return DeadLetterOutcome.TO_BE_KEPT;
            }
            move(queue, chunk, index, to, properties(cause, nowMs));
            return DeadLetterOutcome.MOVED;
        } catch (RequestRejectedException e) {
            LOGGER.warn(
                    "message cannot be dead-lettered: queue={} to={} reason={}", queue.name(), target, e.getMessage());
            return DeadLetterOutcome.TO_BE_KEPT;
        }
    }

    /** May wait for the disk. It is a method of its own so that the simulations can allow just this read. */
    private boolean readUnfetched(QueueEntryChunk chunk, int index) {
        return reader.read(chunk, index);
    }

    private static Map<String, Object> properties(DeadLetterCause cause, long nowMs) {
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("JMS_Epona_DeadLetterCause", cause.label);
        properties.put("JMS_Epona_DeadLetterTime", nowMs);
        return properties;
    }

    /** Moves the message that the reader points at. */
    private void move(
            MessageQueue queue, QueueEntryChunk chunk, int index, MessageQueue target, Map<String, Object> properties) {
        StoredMessage message = reader.current();
        describe(queue, chunk, index, message, properties);
        StoredMessage copy = copier.toQueue(message, target.name(), properties, chunk.dueMs(index));
        long position = journal.appendPosition();
        try (RecordGroup group = effects.openGroup()) {
            router.store(target, copy);
            removed.clear();
            removal.remove(queue, chunk, index, removed);
            removal.record(queue, removed);
            group.end();
        }
        if (journal.appendPosition() > position) {
            pendingBytes += journal.appendPosition() - position;
            lastMovePosition = position;
        }
    }

    private void describe(
            MessageQueue queue,
            QueueEntryChunk chunk,
            int index,
            StoredMessage message,
            Map<String, Object> properties) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        long expirationMs = encoded.expirationMs();
        String scheme = encoded.isForQueue() ? "queue://" : "topic://";
        properties.put("JMS_Epona_OriginalDestination", scheme + encoded.text(MessagePart.DESTINATION));
        properties.put("JMS_Epona_DeliveryCount", chunk.deliveryCount(index));
        if (expirationMs != 0) {
            properties.put("JMS_Epona_OriginalExpiration", expirationMs);
        }
        // Null removes a value that the message came with, which would return it to another subscription.
        QueueName origin = queue.fullName();
        properties.put("JMS_Epona_OriginalClientId", origin.clientId().isEmpty() ? null : origin.clientId());
        properties.put(
                "JMS_Epona_OriginalSubscription", origin.subscription().isEmpty() ? null : origin.subscription());
    }
}
