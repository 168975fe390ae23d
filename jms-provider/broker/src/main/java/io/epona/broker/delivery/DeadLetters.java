package io.epona.broker.delivery;

import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.destination.DeadLetterRoutes;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Policies;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages to the dead-letter or expiry queue that their policy names. The copy and the removal are one record
 * group, so a crash leaves the message in exactly one of the two queues.
 */
public final class DeadLetters {
    private static final Logger LOGGER = LoggerFactory.getLogger(DeadLetters.class);

    private final Policies policies;
    private final DeadLetterRoutes routes;
    private final Destinations destinations;
    private final Publisher publisher;
    private final Removal removal;
    private final Throttle throttle;
    private final Traffic traffic;
    private final MessageReader reader;
    private final MessageRewriter rewriter = new MessageRewriter();
    private final EncodedMessage encoded = new EncodedMessage();
    private final LongArrayList removed = new LongArrayList();

    public DeadLetters(
            Policies policies,
            Destinations destinations,
            Publisher publisher,
            Removal removal,
            Throttle throttle,
            Traffic traffic,
            MessageReader reader) {
        this.policies = policies;
        this.routes = new DeadLetterRoutes(policies);
        this.destinations = destinations;
        this.publisher = publisher;
        this.removal = removal;
        this.throttle = throttle;
        this.traffic = traffic;
        this.reader = reader;
    }

    /** Why a message is dead-lettered. */
    enum Cause {
        MAX_DELIVERIES("maxDeliveries"),
        EXPIRED("expired"),
        /** The destination has reached a limit. */
        LIMIT("limit");

        private final String label;

        Cause(String label) {
            this.label = label;
        }

        /** The value of the dead letter's {@code JMS_Epona_DeadLetterCause} property. */
        String label() {
            return label;
        }
    }

    /** The result of an attempt to dead-letter a message. */
    enum Outcome {
        MOVED,
        /** No queue is configured: the caller must remove the message. */
        TO_BE_DROPPED,
        /** The message stays: there is no room for it now, or it is corrupt and will be quarantined. */
        TO_BE_KEPT
    }

    DeliveryPolicy policy(MessageQueue queue) {
        return policies.policy(queue.fullName());
    }

    DeadLetterRoutes routes() {
        return routes;
    }

    /** Dead-letters a message that has expired or reached its delivery limit. No consumer may still hold it. */
    Outcome giveUp(MessageQueue queue, EntryChunk chunk, int index, Cause cause, long nowMs) {
        String target = cause == Cause.EXPIRED
                ? routes.expiryQueue(queue.fullName())
                : routes.deadLetterQueue(queue.fullName());
        return giveUp(queue, chunk, index, target, cause, nowMs);
    }

    /** Moves a message that exceeds a limit to another queue; false if there is no room for it now. */
    boolean evict(MessageQueue queue, EntryChunk chunk, int index, String target, long nowMs) {
        assert !target.isEmpty() : "a limit never discards by dead-lettering";
        return giveUp(queue, chunk, index, target, Cause.LIMIT, nowMs) == Outcome.MOVED;
    }

    private Outcome giveUp(MessageQueue queue, EntryChunk chunk, int index, String target, Cause cause, long nowMs) {
        long number = chunk.number(index);
        long logEnd = traffic.history().logEnd();
        Outcome outcome = target.isEmpty() ? Outcome.TO_BE_DROPPED : tryMove(queue, chunk, index, target, cause, nowMs);
        if (outcome != Outcome.TO_BE_KEPT) {
            traffic.history().onLeft(queue, number, cause.label(), logEnd);
            traffic.onGivenUp(queue, cause);
        }
        return outcome;
    }

    private Outcome tryMove(MessageQueue queue, EntryChunk chunk, int index, String target, Cause cause, long nowMs) {
        if (throttle.isDiskFull() || !throttle.hasRoomFor(chunk.length(index))) {
            return Outcome.TO_BE_KEPT;
        }
        if (destinations.findQueue(target) == null
                && !throttle.heap().tryCharge(HeapBudget.Use.DRAINING, HeapSizes.ofDestination(target))) {
            return Outcome.TO_BE_KEPT;
        }
        try {
            MessageQueue to = destinations.deadLetterQueue(target);
            if (!reader.read(chunk, index)) {
                return Outcome.TO_BE_KEPT;
            }
            move(queue, chunk, index, to, properties(cause, nowMs));
            return Outcome.MOVED;
        } catch (RefusedException e) {
            LOGGER.warn("message cannot be dead-lettered: queue={} to={} reason={}", queue.name(), target, e.getMessage());
            return Outcome.TO_BE_KEPT;
        }
    }

    private static Map<String, Object> properties(Cause cause, long nowMs) {
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("JMS_Epona_DeadLetterCause", cause.label);
        properties.put("JMS_Epona_DeadLetterTime", nowMs);
        return properties;
    }

    /** Moves the message that the reader points at. */
    private void move(
            MessageQueue queue, EntryChunk chunk, int index, MessageQueue target, Map<String, Object> properties) {
        StoredMessage message = reader.current();
        describe(queue, chunk, index, message, properties);
        StoredMessage copy = rewriter.toQueue(message, target.name(), properties, chunk.dueMs(index));
        publisher.store(List.of(target), copy, null, !Removal.isRecorded(queue, chunk, index));
        removed.clear();
        removal.remove(queue, chunk, index, removed);
        removal.record(queue, removed, true);
    }

    private void describe(
            MessageQueue queue, EntryChunk chunk, int index, StoredMessage message, Map<String, Object> properties) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        long expirationMs = encoded.expirationMs();
        String scheme = encoded.isForQueue() ? "queue://" : "topic://";
        properties.put("JMS_Epona_OriginalDestination", scheme + encoded.text(Part.DESTINATION));
        properties.put("JMS_Epona_DeliveryCount", chunk.deliveryCount(index));
        if (expirationMs != 0) {
            properties.put("JMS_Epona_OriginalExpiration", expirationMs);
        }
        if (!queue.fullName().clientId().isEmpty()) {
            properties.put("JMS_Epona_OriginalClientId", queue.fullName().clientId());
        }
        if (!queue.fullName().subscription().isEmpty()) {
            properties.put("JMS_Epona_OriginalSubscription", queue.fullName().subscription());
        }
    }
}
