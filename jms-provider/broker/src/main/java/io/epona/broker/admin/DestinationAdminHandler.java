package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.policy.DeadLetterRoutes;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.Route;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.wire.DestinationKind;
import java.util.List;
import java.util.Map;

/** Lists, creates, configures and deletes queues and topics. Each request is authorized separately. Event loop only. */
public final class DestinationAdminHandler {
    private static final List<String> TARGET_KEYS = List.of("deadLetterQueue", "expiryQueue");

    private final DestinationRegistry destinations;
    private final AccessControl access;
    private final DestinationLister lister;
    private final DestinationDeleter deleter;
    private final HeapBudget heap;
    private final RouteValidator routes;

    /** Closes the consumers that may no longer read their queues. */
    private final Runnable reauthorizeClients;

    public DestinationAdminHandler(
            DestinationRegistry destinations,
            AccessControl access,
            DestinationDeleter deleter,
            HeapBudget heap,
            Runnable reauthorizeClients) {
        this.reauthorizeClients = reauthorizeClients;
        this.destinations = destinations;
        this.access = access;
        this.lister = new DestinationLister(destinations);
        this.deleter = deleter;
        this.heap = heap;
        this.routes = new RouteValidator(destinations.policies());
    }

    public void list(AdminRequest request, DestinationLister.Query query) throws RequestRejectedException {
        request.check(() -> {
            ConnectionAuthorizer authorizer = request.authorizer();
            if (!access.hasPermissionRules() && !authorizer.isMonitor()) {
                authorizer.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            List<DestinationLister.Row> rows =
                    lister.destinations(query, (kind, name) -> authorizer.mayMonitor(scope(kind, name)));
            request.respond(socket -> AdminResponseEncoder.listed(socket, request.number(), rows, query.limit()));
        });
    }

    public void listSubscriptions(AdminRequest request, String topic, SubscriptionKey after, int limit)
            throws RequestRejectedException {
        request.check(() -> {
            if (!request.authorizer().isMonitor()) {
                request.authorizer().require(Permission.ADMINISTER, PermissionScope.topic(topic));
            }
            List<DestinationLister.Row> rows = lister.subscriptions(requireTopic(topic), limit, after);
            request.respond(socket -> AdminResponseEncoder.listed(socket, request.number(), rows, limit));
        });
    }

    private static PermissionScope scope(DestinationKind kind, String name) {
        return kind == DestinationKind.TOPIC ? PermissionScope.topic(name) : PermissionScope.queue(name);
    }

    static MessageQueue requireQueue(DestinationRegistry destinations, String name) throws RequestRejectedException {
        MessageQueue queue = destinations.findQueue(name);
        if (queue == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + name);
        }
        return queue;
    }

    private Topic requireTopic(String name) throws RequestRejectedException {
        Topic topic = destinations.findTopic(name);
        if (topic == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such topic: name=" + name);
        }
        return topic;
    }

    public void create(AdminRequest request, DestinationKind kind, String name) throws RequestRejectedException {
        createIfMissing(request, kind, name);
        request.doneWhenDurable();
    }

    private void createIfMissing(AdminRequest request, DestinationKind kind, String name)
            throws RequestRejectedException {
        request.authorizer().shards().checkDefinitionChange();
        boolean isNew = kind == DestinationKind.TOPIC
                ? destinations.findTopic(name) == null
                : destinations.findQueue(name) == null;
        // Commands request the creation even if the destination exists. That changes nothing, so the permission to
        // administer it suffices.
        boolean isKnown = !isNew && request.authorizer().has(Permission.ADMINISTER, scope(kind, name));
        request.require(isKnown ? Permission.ADMINISTER : Permission.CREATE, scope(kind, name));

        if (TemporaryDestinations.isTemporary(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "name is reserved for temporary destinations: name=" + name);
        }
        if (isNew) {
            request.authorizer().quotas().check(Quota.DESTINATIONS, 1);
            request.authorizer().checkRoomFor(ObjectSizeEstimates.ofDestination(name));
        }
        String creator = request.authorizer().creator();
        if (kind == DestinationKind.QUEUE) {
            destinations.changeOrigin(
                    destinations
                            .createQueue(name, DestinationOrigin.DECLARED, creator)
                            .number(),
                    DestinationOrigin.DECLARED);
        } else if (kind == DestinationKind.TOPIC) {
            destinations.changeOrigin(
                    destinations
                            .createTopic(name, DestinationOrigin.DECLARED, creator)
                            .number(),
                    DestinationOrigin.DECLARED);
        } else {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "destination kind must be queue or topic: kind=" + kind);
        }
        if (isNew) {
            request.authorizer().audit("created", "destination", scope(kind, name));
        }
    }

    /**
     * Rejects a supervisor's repair that a client's change has overtaken.
     *
     * @param sinceMs 0 or less for a request without this condition
     */
    public void requireUnchanged(AdminRequest request, DestinationKind kind, String name, long sinceMs)
            throws RequestRejectedException {
        if (sinceMs > 0) {
            request.require(Permission.ADMINISTER, scope(kind, name));
            DefinitionKey key = DefinitionKey.ofDestination(name, kind != DestinationKind.TOPIC);
            if (destinations.shards().changes().mayHaveChanged(key, sinceMs)) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE, "destination may have been changed meanwhile: " + key.describe());
            }
        }
    }

    /** @param changes values by key; a null value removes the property */
    public void setProperties(
            AdminRequest request, DestinationKind kind, String name, boolean isToBeCreated, Map<String, String> changes)
            throws RequestRejectedException {
        request.require(Permission.ADMINISTER, scope(kind, name));
        request.authorizer().shards().checkDefinitionChange();
        DestinationProperties properties = request.get(() -> changed(kind, name, changes));
        request.check(() -> requireTargets(request, name, changes));
        ShardMapHandler.checkPartitionable(
                destinations.shards().map(), name, kind == DestinationKind.QUEUE, properties);
        checkKind(kind == DestinationKind.TOPIC, name, properties);
        if (changes.keySet().stream().anyMatch(key -> Route.isKey(key) && changes.get(key) != null)) {
            request.check(() -> routes.check(request.authorizer(), name, kind == DestinationKind.TOPIC, properties));
        }
        checkRoomForKeys(request, kind == DestinationKind.TOPIC, name, properties);
        checkRoomForIndex(kind == DestinationKind.TOPIC, name, properties);
        if (isToBeCreated) {
            createIfMissing(request, kind, name);
        }
        if (kind == DestinationKind.TOPIC) {
            destinations.setProperties(requireTopic(name), properties);
        } else {
            destinations.setProperties(requireQueue(destinations, name), properties);
        }
        onChanged(request, kind, name, DefinitionChange.PROPERTIES_SET);
        request.authorizer().audit(auditEvent(changes), "destination", scope(kind, name), "properties", changes);
        request.doneWhenDurable();
        if (access.hasPermissionRules() && TARGET_KEYS.stream().anyMatch(changes::containsKey)) {
            reauthorizeClients.run();
        }
    }

    private static void checkKind(boolean isTopic, String name, DestinationProperties wanted)
            throws RequestRejectedException {
        if (wanted.over(Addressing.DEFAULT).kind() == (isTopic ? Addressing.Kind.QUEUE : Addressing.Kind.TOPIC)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_PROPERTY,
                    "kind must be the destination's own, set it on the other one: key=kind other="
                            + (isTopic ? "queue://" : "topic://") + name);
        }
    }

    /**
     * Setting a dead-letter or expiry queue causes messages to be moved there, so it requires the same permission as a
     * move.
     */
    private static void requireTargets(AdminRequest request, String name, Map<String, String> changes)
            throws RequestRejectedException {
        for (String key : TARGET_KEYS) {
            String pattern = changes.get(key);
            if (pattern != null && pattern.startsWith("topic://")) {
                throw new RequestRejectedException(
                        ErrorCode.INVALID_PROPERTY, "value must name a queue: key=" + key + " value=" + pattern);
            } else if (pattern != null && !pattern.isEmpty()) {
                String target = DeliveryPolicy.queueOf(pattern, name);
                DeadLetterRoutes.checkName(target);
                request.authorizer().require(Permission.ADMINISTER, PermissionScope.queue(target));
            }
        }
    }

    /** A new last-value key is indexed for the whole backlog, now and after each restart. */
    private void checkRoomForKeys(AdminRequest request, boolean isTopic, String name, DestinationProperties wanted)
            throws RequestRejectedException {
        if (!wanted.lastValueKey().isEmpty()
                && destinations.properties(name, isTopic).lastValueKey().isEmpty()) {
            long bytes = BacklogIndexRegistry.newLastValueBytes(
                    destinations.queuesOf(name, !isTopic), destinations.topics().size());
            request.authorizer().checkRoomFor(bytes);
        }
    }

    /** The index of a limit may use the heap budget's reserve, since the limit relieves a full broker. */
    private void checkRoomForIndex(boolean isTopic, String name, DestinationProperties wanted)
            throws RequestRejectedException {
        long bytes = BacklogIndexRegistry.newIndexBytes(
                destinations.queuesOf(name, !isTopic), destinations.policies().limits(name, wanted));
        if (bytes > 0 && !heap.hasRoomFor(HeapBudget.Use.DRAINING, bytes)) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "backlog is too large for the index that this limit needs, consume or purge it first: name=" + name
                            + " neededBytes=" + bytes + " budget=" + heap.limit() + " setting=limits.heap");
        }
    }

    /** Returns the audit event name. */
    private static String auditEvent(Map<String, String> changes) {
        if (!changes.containsKey("paused")) {
            return "changed";
        }
        return changes.get("paused") == null ? "resumed" : "paused";
    }

    private DestinationProperties changed(DestinationKind kind, String name, Map<String, String> changes)
            throws RequestRejectedException {
        try {
            return destinations.properties(name, kind == DestinationKind.TOPIC).with(changes);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_PROPERTY, e.getMessage());
        }
    }

    public void delete(AdminRequest request, DestinationKind kind, String name, boolean isForced)
            throws RequestRejectedException {
        request.require(Permission.ADMINISTER, scope(kind, name));
        request.authorizer().shards().checkDefinitionChange();
        List<DurableSubscription> subscriptions =
                kind == DestinationKind.TOPIC ? destinations.subscriptionsOf(requireTopic(name)) : List.of();
        long count = kind == DestinationKind.TOPIC
                ? deleter.deleteTopic(requireTopic(name), isForced)
                : deleter.deleteQueue(requireQueue(destinations, name), isForced);
        for (DurableSubscription each : subscriptions) {
            request.authorizer().shards().onDefinitionChanged(each.key().onAllShards(), DefinitionChange.DELETED);
        }
        onChanged(request, kind, name, isForced ? DefinitionChange.DELETED_BY_FORCE : DefinitionChange.DELETED);
        request.authorizer().audit("deleted", "destination", scope(kind, name), "messages", count);
        request.respondWhenDurable(BulkResult.ofDeletion(count));
    }

    private static void onChanged(AdminRequest request, DestinationKind kind, String name, DefinitionChange change) {
        request.authorizer()
                .shards()
                .onDefinitionChanged(DefinitionKey.ofDestination(name, kind != DestinationKind.TOPIC), change);
    }
}
