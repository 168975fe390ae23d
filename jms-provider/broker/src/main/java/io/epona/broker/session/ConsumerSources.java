package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConsumerRequestHandler.ConsumerKind;
import io.epona.broker.session.ConsumerRequestHandler.OpenRequest;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.text.StartPosition;

/**
 * Finds or creates the queue or subscription that a new consumer reads, within its client's permissions and quotas, and
 * deletes durable subscriptions. Event loop only.
 */
public final class ConsumerSources {
    private final DestinationRegistry destinations;
    private final DeliveryScheduler deliveries;
    private final SelectorFilterFactory filters;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final ResponseSender responses;
    private final NonDurableSubscriptionRegistry volatileSubscriptions;

    public ConsumerSources(
            DestinationRegistry destinations,
            DeliveryScheduler deliveries,
            RedeliveryHandler redelivery,
            SelectorFilterFactory filters,
            SubscriptionCatchUpCoordinator catchUp,
            ConsumerBackpressure backpressure,
            ResponseSender responses) {
        this.destinations = destinations;
        this.deliveries = deliveries;
        this.filters = filters;
        this.catchUp = catchUp;
        this.responses = responses;
        volatileSubscriptions =
                new NonDurableSubscriptionRegistry(destinations, deliveries, redelivery, catchUp, backpressure);
    }

    ConsumerSource open(BrokerConnection connection, OpenRequest request) throws RequestRejectedException {
        MessageSelector selector = responses.failureGuard().get(connection, () -> validate(connection, request));
        ConsumerKind kind = request.kind();
        admit(connection, request, selector);
        if (!request.destination().isEmpty()) {
            connection.authorizer().createIfHomeElsewhere(destinations, request.destination(), !kind.isTopic());
        }
        if (!kind.isTopic()) {
            requireNow(request);
            MessageQueue queue = destinations.queue(request.destination(), creator(connection, request));
            if (kind.isAutoDelete() && connection.authorizer().mayCreate(PermissionScope.queue(queue.name()))) {
                destinations.changeOrigin(queue.number(), DestinationOrigin.AUTO_DELETE);
            }
            return new ConsumerSource(queue, null, selector, filters.create(selector));
        }
        if (kind.isDurable()) {
            return new ConsumerSource(subscription(connection, request, selector), null, selector, null);
        }
        Topic topic = topic(connection, request);
        if (kind.isShared()) {
            SubscriptionKey key = connection.subscriptionKey(request.subscription());
            return ConsumerSource.of(volatileSubscriptions.share(key, topic, selector, kind.from()));
        }
        MessageHistoryReader history = catchUp.openHistory(topic, selector, kind.from());
        return ConsumerSource.of(volatileSubscriptions.open(connection, topic, selector, kind.isNoLocal(), history));
    }

    /**
     * Charges a consumer to the heap budget before anything is created. A topic consumer may need its own subscription.
     * A durable subscription has been charged for its selector, so it opens however large that is.
     */
    private static void admit(BrokerConnection connection, OpenRequest request, MessageSelector selector)
            throws RequestRejectedException {
        boolean isOfTopic = request.kind().isTopic();
        connection.admit(ObjectSizeEstimates.CONSUMER
                + (isOfTopic ? ObjectSizeEstimates.DESTINATION : 0)
                + (isOfTopic && request.kind().isDurable()
                        ? ObjectSizeEstimates.ofName(request.selector())
                        : MessageSelector.heapBytesOf(selector)));
    }

    private MessageSelector validate(BrokerConnection connection, OpenRequest request) throws RequestRejectedException {
        if (!request.isResumed()) {
            connection.authorizer().shards().checkServing();
        }
        MessageSelector selector = SelectorTextParser.parse(request.selector());
        ConsumerKind kind = request.kind();
        destinations.temporaries().checkOwner(connection.sender(), request.destination(), !kind.isTopic());
        if (!request.destination().isEmpty()) {
            PermissionScope scope = kind.isTopic()
                    ? PermissionScope.topic(request.destination())
                    : PermissionScope.queue(request.destination());
            connection.authorizer().require(Permission.RECEIVE, scope);
            boolean isQueue = !kind.isTopic();
            connection.authorizer().shards().checkConsume(request.destination(), isQueue, isQueue || kind.isDurable());
            connection.authorizer().checkAddress(request.destination(), isQueue);
        }
        if (selector != null && !request.isInUse() && !hasStoredSelector(connection, request)) {
            SelectorTextParser.checkNew(selector);
        }
        return selector;
    }

    private boolean hasStoredSelector(BrokerConnection connection, OpenRequest request)
            throws RequestRejectedException {
        DurableSubscription known = request.kind().isDurable()
                ? destinations.subscription(connection.subscriptionKey(request.subscription()))
                : null;
        return known != null
                && SelectorTextParser.text(known.definition().selector()).equals(request.selector());
    }

    /** A wildcard needs no permission to be created, but it is stored like a topic. */
    private Topic topic(BrokerConnection connection, OpenRequest request) throws RequestRejectedException {
        String name = request.destination();
        if (NamePattern.isPattern(name) && destinations.findTopic(name) == null) {
            connection.authorizer().checkRoomFor(ObjectSizeEstimates.ofDestination(name));
        }
        return destinations.topic(name, creator(connection, request));
    }

    private static DestinationAuthorizer creator(BrokerConnection connection, OpenRequest request) {
        return request.isInUse() ? connection.authorizer().forResume() : connection.authorizer();
    }

    /** Checks a new durable subscription together with its topic, so that a rejection leaves neither behind. */
    private void checkQuota(BrokerConnection connection, OpenRequest request, DurableSubscription replaced)
            throws RequestRejectedException {
        String topic = request.destination();
        boolean isTopicNew = destinations.findTopic(topic) == null && !NamePattern.isPattern(topic);
        boolean replacesOwn = replaced != null
                && destinations
                        .creators()
                        .of(replaced.queue().number())
                        .equals(connection.quotas().creator());
        int count = (isTopicNew ? 1 : 0) + (replacesOwn ? 0 : 1);
        connection.quotas().check(Quota.DESTINATIONS, count, request.isInUse());
    }

    private static void requireNow(OpenRequest request) throws RequestRejectedException {
        if (request.kind().from() != StartPosition.NOW) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "queue consumers cannot have a start position: queue=" + request.destination()
                            + " remedy=\"epona messages replay\"");
        }
    }

    private MessageQueue subscription(BrokerConnection connection, OpenRequest request, MessageSelector selector)
            throws RequestRejectedException {
        boolean isShared = request.kind().isShared();
        boolean isNoLocal = request.kind().isNoLocal() && !isShared;
        SubscriptionKey key = key(connection, request);
        DurableSubscription known = destinations.subscription(key);
        if (known == null && request.destination().isEmpty()) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: " + key.describe());
        }
        if (known != null) {
            requireReceive(connection, known);
        }
        if (TemporaryDestinations.isTemporary(request.destination())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a temporary topic has no durable subscriptions: topic=" + request.destination());
        }
        if (known != null && known.definition().isShared() != isShared) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_MISMATCH,
                    "durable subscription exists with a different shared flag: " + key.describe() + " shared="
                            + known.definition().isShared());
        }
        boolean isSame = known != null
                && (request.destination().isEmpty()
                        || known.definition().isSame(request.destination(), request.selector(), isNoLocal));
        if (known != null && !isSame && !request.kind().mayReplace()) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_MISMATCH,
                    "durable subscription exists with another topic, selector or noLocal: " + key.describe());
        } else if (known != null && !(isShared && isSame)) {
            checkFree(connection, request, known);
        }
        if (isSame) {
            return known.queue();
        }
        connection.authorizer().shards().checkDefinitionChange();
        // During a move, the target would lack a subscription that is created or replaced here.
        connection.authorizer().shards().checkRead(request.destination(), false);
        if (known != null) {
            connection.authorizer().shards().checkRead(known.topic().name(), false);
        }
        checkQuota(connection, request, known);
        connection
                .authorizer()
                .checkRoomFor(ObjectSizeEstimates.ofDestination(key.name()) + MessageSelector.heapBytesOf(selector));
        Topic topic = topic(connection, request);
        MessageHistoryReader history =
                catchUp.openHistory(topic, selector, request.kind().from());
        if (known != null) {
            delete(connection, known);
        }
        return catchUp.create(
                key,
                new SubscriptionDefinition(topic, selector, isShared, isNoLocal),
                history,
                connection.quotas().creator());
    }

    private static void checkFree(BrokerConnection connection, OpenRequest request, DurableSubscription known)
            throws RequestRejectedException {
        // A resuming client also reopens closed consumers with unsettled messages, so it may briefly have two on one
        // subscription.
        boolean isOwn = request.isResumed() && connection.consumers().isConsuming(known.queue());
        if (!isOwn && known.queue().consumerCount() > 0) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has a consumer: " + known.key().describe());
        }
    }

    /** Deletes a durable subscription, shared or unshared. */
    void unsubscribe(BrokerConnection connection, String name) throws RequestRejectedException {
        connection.authorizer().shards().checkDefinitionChange();
        SubscriptionKey key = connection.subscriptionKey(name);
        DurableSubscription known = destinations.subscription(key);
        if (known == null) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: " + key.describe());
        }
        requireReceive(connection, known);
        connection.authorizer().shards().checkRead(known.topic().name(), false);
        delete(connection, known);
    }

    /** Any user who may receive from the topic may use the subscription, whoever created it. */
    private static void requireReceive(BrokerConnection connection, DurableSubscription subscription)
            throws RequestRejectedException {
        connection
                .authorizer()
                .require(
                        Permission.RECEIVE,
                        PermissionScope.topic(subscription.definition().topic().name()));
        connection.authorizer().shards().checkConsume(subscription.topic().name(), false, true);
    }

    /** An in-flight message could not be settled once its subscription is deleted. */
    private void delete(BrokerConnection connection, DurableSubscription subscription) throws RequestRejectedException {
        if (!subscription.queue().isIdle()) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has a consumer or messages in flight: "
                            + subscription.key().describe());
        }
        deliveries.discard(subscription.queue());
        destinations.deleteSubscription(subscription);
        connection
                .authorizer()
                .shards()
                .onDefinitionChanged(subscription.key().onAllShards(), DefinitionChange.DELETED);
    }

    /** Only a shared subscription may lack a client id. */
    private static SubscriptionKey key(BrokerConnection connection, OpenRequest request)
            throws RequestRejectedException {
        SubscriptionKey key = connection.subscriptionKey(request.subscription());
        if (key.clientId().isEmpty() && !request.kind().isShared()) {
            throw new RequestRejectedException(
                    ErrorCode.CLIENT_ID_REQUIRED,
                    "a durable subscription needs a client id, unless it is shared: subscription="
                            + request.subscription());
        }
        return key;
    }
}
