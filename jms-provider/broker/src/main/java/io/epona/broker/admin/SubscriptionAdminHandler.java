package io.epona.broker.admin;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.DefinitionChangeLog;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ShardAccess;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.DefinitionChange;

/**
 * Creates, purges and deletes single durable subscriptions, for a user who administers their topic. Event loop only.
 */
public final class SubscriptionAdminHandler {
    private final DestinationRegistry destinations;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final BulkMessageOperations bulkOperations;
    private final DestinationDeleter deleter;

    public SubscriptionAdminHandler(
            DestinationRegistry destinations,
            SubscriptionCatchUpCoordinator catchUp,
            BulkMessageOperations bulkOperations,
            DestinationDeleter deleter) {
        this.destinations = destinations;
        this.catchUp = catchUp;
        this.bulkOperations = bulkOperations;
        this.deleter = deleter;
    }

    /** A durable subscription as a request describes it. */
    public record Definition(SubscriptionKey key, String topic, String selector, boolean isShared, boolean isNoLocal) {}

    /** Creates a subscription unless one has its key, so that a shard has it before it gets slots of its topic. */
    public void create(AdminRequest request, Definition wanted) throws RequestRejectedException {
        MessageSelector selector = validate(request, wanted);
        if (destinations.subscription(wanted.key()) == null) {
            checkRoomFor(request, wanted, selector);
            add(request, wanted, selector);
        }
        request.doneWhenDurable();
    }

    /**
     * Repairs an interrupted redefinition, unless an application has opened the subscription since the supervisor has
     * read its stamp.
     *
     * @param isUnconfirmed whether, by the current map, no call can have confirmed the present definition. Otherwise it
     *     must have no messages
     */
    public void replace(AdminRequest request, Definition wanted, long useStamp, boolean isUnconfirmed)
            throws RequestRejectedException {
        MessageSelector selector = validate(request, wanted);
        DurableSubscription known = require(request, wanted.key());
        DefinitionChangeLog changes = destinations.shards().changes();
        if (changes.useStampOf(known.queue()) != useStamp) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription may have been opened or replaced meanwhile: "
                            + wanted.key().describe());
        }
        checkRoomFor(request, wanted, selector);
        // Under another map, an application may have used this definition without the shards that have the other.
        remove(
                request,
                known,
                isUnconfirmed && changes.isChangedUnderThisMap(wanted.key().onAllShards()));
        add(request, wanted, selector);
        request.doneWhenDurable();
    }

    private static MessageSelector validate(AdminRequest request, Definition wanted) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        request.authorizer().shards().checkDefinitionChange();
        MessageSelector selector = request.get(() -> SelectorTextParser.parse(wanted.selector()));
        if (TemporaryDestinations.isTemporary(wanted.topic())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a temporary topic has no durable subscriptions: topic=" + wanted.topic());
        }
        return selector;
    }

    private static void checkRoomFor(AdminRequest request, Definition wanted, MessageSelector selector)
            throws RequestRejectedException {
        request.authorizer()
                .checkRoomFor(
                        ObjectSizeEstimates.ofDestination(wanted.key().name()) + MessageSelector.heapBytesOf(selector));
    }

    private void add(AdminRequest request, Definition wanted, MessageSelector selector)
            throws RequestRejectedException {
        Topic topic = destinations.createTopic(wanted.topic());
        MessageQueue queue = catchUp.create(
                wanted.key(),
                new SubscriptionDefinition(topic, selector, wanted.isShared(), wanted.isNoLocal()),
                null,
                DestinationCreators.NONE);
        request.authorizer().auditSubscription("created", queue.fullName(), 0);
    }

    /** @param isAll whether the whole operation has neither a selector nor a limit */
    public void purge(AdminRequest request, SubscriptionKey key, BulkRequest bulkRequest, boolean isAll)
            throws RequestRejectedException {
        MessageQueue queue = require(request, key).queue();
        if (catchUp.isCatchingUp(queue) && !bulkRequest.isCount()) {
            // The catch-up would refill the backlog. Waiting for its end would wait forever on a full disk.
            boolean isOfAll = isAll && bulkRequest.selector().isEmpty();
            if (!isOfAll || bulkRequest.cursor().lastMessage() != 0) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE,
                        "subscription is catching up, retry later or purge without selector and limit: "
                                + key.describe());
            }
            catchUp.skipHistory(queue);
            request.authorizer().auditSubscription("catch-up ended", queue.fullName(), queue.messageCount());
        }
        bulkOperations.sweep(request, queue, bulkRequest);
    }

    public void delete(AdminRequest request, SubscriptionKey key, boolean isForced) throws RequestRejectedException {
        request.authorizer().shards().checkDefinitionChange();
        request.respondWhenDurable(BulkResult.ofDeletion(remove(request, require(request, key), isForced)));
    }

    /** Returns how many messages were dropped. */
    private long remove(AdminRequest request, DurableSubscription subscription, boolean isForced)
            throws RequestRejectedException {
        ShardAccess shards = request.authorizer().shards();
        SubscriptionKey key = subscription.key();
        MessageQueue queue = subscription.queue();
        if (!isForced && catchUp.isReadingHistory(queue)) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription is catching up, force the deletion to drop its messages: " + key.describe());
        }
        // On a restored shard, the consumers and transactions of the backup's time have ended long ago.
        long count =
                shards.isReconciler() ? deleter.drop(subscription) : deleter.deleteSubscription(subscription, isForced);
        shards.onDefinitionChanged(key.onAllShards(), DefinitionChange.DELETED);
        request.authorizer().auditSubscription("deleted", queue.fullName(), count);
        return count;
    }

    private DurableSubscription require(AdminRequest request, SubscriptionKey key) throws RequestRejectedException {
        return request.get(() -> request.authorizer().requireSubscription(Permission.ADMINISTER, destinations, key));
    }
}
