package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.backlog.RoomBeforeEviction;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Wildcards;
import io.epona.protocol.reason.ReasonTexts;
import java.util.function.IntFunction;

/**
 * Appends the messages that an administrator moves to a queue, or to one durable subscription. They may come from this
 * shard or from another. Event loop only.
 */
public final class MoveTargets {
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    private final SentMessage parsed = new SentMessage();

    public MoveTargets(
            DestinationRegistry destinations, SentMessageRouter router, SubscriptionCatchUpCoordinator catchUp) {
        this.destinations = destinations;
        this.router = router;
        this.catchUp = catchUp;
    }

    /** A target that can take messages until the event loop's current task ends. */
    public record Target(SendDestination destination, MessageQueue queue) {}

    /** @param name of a subscription, with the topic that its messages get, which may differ from its own pattern */
    public Target require(QueueName name) throws RequestRejectedException {
        MessageQueue queue = name.isTopic()
                ? requireSubscription(name)
                : DestinationAdminHandler.requireQueue(destinations, name.destination());
        return new Target(
                destinations.target(name.destination(), !name.isTopic(), DestinationAuthorizer.BROKER), queue);
    }

    private MessageQueue requireSubscription(QueueName name) throws RequestRejectedException {
        SubscriptionKey key = new SubscriptionKey(name.clientId(), name.subscription());
        DurableSubscription subscription = destinations.subscription(key);
        // Compaction finds a message's queues by its destination.
        if (subscription == null
                || Wildcards.isPattern(name.destination())
                || !destinations.queuesOf(name.destination(), false).contains(subscription.queue())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "topic has no such subscription: topic=" + name.destination() + " " + key.describe());
        } else if (catchUp.isReadingHistory(subscription.queue())) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "subscription is catching up or seeking, retry later: " + key.describe());
        }
        return subscription.queue();
    }

    /**
     * Returns how many of these messages, from the first on, the target can take without evicting any message.
     *
     * @param messages by index; null for one that will not be appended
     * @throws RequestRejectedException if there is no room for the first
     */
    public int requireRoom(Target target, int count, IntFunction<StoredMessage> messages)
            throws RequestRejectedException {
        SendDestination destination = target.destination();
        DestinationLimits limits = destinations.policies().limits(destination.nameText(), !destination.isQueue());
        if (!limits.isForOldest()) {
            return count;
        }
        RoomBeforeEviction room = new RoomBeforeEviction(target.queue(), destination.nameText(), limits);
        for (int i = 0; i < count; i++) {
            StoredMessage message = messages.apply(i);
            // The name of the destination is a part of the size.
            if (message != null && !room.take(1, copy(destination, message, 0).size())) {
                if (i == 0) {
                    throw wouldEvict(target, limits);
                }
                return i;
            }
        }
        return count;
    }

    /** The rejection of a move or replay whose next message does not fit. */
    static RequestRejectedException wouldEvict(Target target, DestinationLimits limits) {
        QueueName name = target.queue().fullName();
        return new RequestRejectedException(
                ErrorCode.RESOURCES_EXHAUSTED,
                ReasonTexts.WOULD_EVICT + ": target=" + (name.isTopic() ? "topic://" : "queue://")
                        + target.destination().nameText()
                        + (name.isTopic() ? " subscription=" + name.subscription() : "")
                        + (limits.maxMessages() > 0 ? " maxMessages=" + limits.maxMessages() : "")
                        + (limits.maxBytes() > 0 ? " maxBytes=" + limits.maxBytes() : "")
                        + " atLimit=" + limits.atLimit().label());
    }

    /** Appends a copy of a message, within the caller's record group. */
    public void append(Target target, StoredMessage message, long dueMs) {
        SendDestination destination = target.destination();
        StoredMessage copy = copy(destination, message, dueMs);
        if (destination.isQueue()) {
            router.publish(destination, copy, null);
        } else {
            router.appender()
                    .addToSubscription(
                            destination, target.queue(), router.parser().parse(copy, parsed));
        }
    }

    private StoredMessage copy(SendDestination destination, StoredMessage message, long dueMs) {
        return destination.isQueue()
                ? copier.toQueue(message, destination.nameText(), dueMs)
                : copier.toTopic(message, destination.nameText(), dueMs);
    }
}
