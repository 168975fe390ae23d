package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Wildcards;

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

    /** Appends a copy of a message, within the caller's record group. */
    public void append(Target target, StoredMessage message, long dueMs) {
        SendDestination destination = target.destination();
        if (destination.isQueue()) {
            router.publish(destination, copier.toQueue(message, destination.nameText(), dueMs), null);
        } else {
            StoredMessage copy = copier.toTopic(message, destination.nameText(), dueMs);
            router.appender()
                    .addToSubscription(
                            destination, target.queue(), router.parser().parse(copy, parsed));
        }
    }
}
