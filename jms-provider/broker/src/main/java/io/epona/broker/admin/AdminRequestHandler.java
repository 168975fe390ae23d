package io.epona.broker.admin;

import io.epona.broker.access.AccessControl;
import io.epona.broker.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.delivery.DeliveryScheduler;
import io.epona.broker.destination.DeadLetterRoutes;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.EnumFieldDecoder;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.CloseConnectionDecoder;
import io.epona.protocol.wire.CreateDestinationDecoder;
import io.epona.protocol.wire.DeleteDestinationDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ListDestinationsDecoder;
import io.epona.protocol.wire.ListSubscriptionsDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MoveMessagesDecoder;
import io.epona.protocol.wire.PurgeMessagesDecoder;
import io.epona.protocol.wire.ReloadDecoder;
import io.epona.protocol.wire.RescheduleMessagesDecoder;
import io.epona.protocol.wire.SetPropertiesDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Decodes, authorizes and executes administrative requests. Each request is authorized separately. Event loop only. */
public final class AdminRequestHandler implements ClientRequestHandler {
    private final BrokerState state;
    private final AccessControl access;
    private final BrokerEventLoop loop;
    private final ResponseSender responses;
    private final ConnectionRegistry connections;
    private final DestinationLister listing;
    private final DestinationDeleter deletion;
    private final BulkMessageOperations bulkOperations;
    private final AdminResponseEncoder frames = new AdminResponseEncoder();

    public AdminRequestHandler(
            BrokerState state,
            DeliveryScheduler deliveries,
            ProducerThrottle throttle,
            BrokerEventLoop loop,
            AccessControl access,
            ConnectionRegistry connections,
            ResponseSender responses) {
        this.state = state;
        this.access = access;
        this.loop = loop;
        this.responses = responses;
        this.connections = connections;
        this.listing = new DestinationLister(state.destinations());
        this.deletion = new DestinationDeleter(state, deliveries, connections);
        this.bulkOperations = new BulkMessageOperations(state, deliveries, throttle, loop, responses, frames);
    }

    /** Returns the handler for single subscriptions, whose purges take turns with those of queues. */
    public ClientRequestHandler forSubscriptions(SubscriptionCatchUpCoordinator catchUp) {
        return new SubscriptionAdminHandler(state.destinations(), catchUp, bulkOperations, deletion, responses);
    }

    @Override
    public boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case ListDestinationsDecoder.TEMPLATE_ID ->
                list(connection, new ListDestinationsDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ListSubscriptionsDecoder.TEMPLATE_ID ->
                list(connection, new ListSubscriptionsDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CreateDestinationDecoder.TEMPLATE_ID ->
                create(connection, new CreateDestinationDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DeleteDestinationDecoder.TEMPLATE_ID ->
                delete(connection, new DeleteDestinationDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PurgeMessagesDecoder.TEMPLATE_ID ->
                purge(connection, new PurgeMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case MoveMessagesDecoder.TEMPLATE_ID ->
                move(connection, new MoveMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case RescheduleMessagesDecoder.TEMPLATE_ID ->
                reschedule(connection, new RescheduleMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CloseConnectionDecoder.TEMPLATE_ID ->
                close(connection, new CloseConnectionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SetPropertiesDecoder.TEMPLATE_ID ->
                setProperties(connection, new SetPropertiesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ReloadDecoder.TEMPLATE_ID ->
                reload(
                        connection,
                        new ReloadDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request());
            default -> {
                return false;
            }
        }
        return true;
    }

    /** An action that may be rejected. */
    private interface AdminAction {
        void run() throws RequestRejectedException;
    }

    private void attempt(BrokerConnection connection, long request, AdminAction work) {
        try {
            work.run();
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }

    private void require(BrokerConnection connection, Permission right, PermissionScope scope)
            throws RequestRejectedException {
        responses
                .failureGuard()
                .check(connection, () -> connection.permissions().require(right, scope));
    }

    private void list(BrokerConnection connection, ListDestinationsDecoder frame) {
        long request = frame.request();
        DestinationLister.Query query = new DestinationLister.Query(
                EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL),
                EnumFieldDecoder.of(frame::afterKind, DestinationKind.NULL_VAL),
                frame.maxRows(),
                frame.afterName(),
                frame.pattern());
        responses.readOnly(connection, request, () -> {
            ConnectionAuthorizer permissions = connection.permissions();
            if (!access.hasPermissionRules() && !permissions.isMonitor()) {
                permissions.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            List<DestinationLister.Row> rows =
                    listing.destinations(query, row -> permissions.mayMonitor(scope(row.kind(), row.name())));
            frames.listed(connection.peer(), request, rows, query.limit());
        });
    }

    private void list(BrokerConnection connection, ListSubscriptionsDecoder frame) {
        long request = frame.request();
        int limit = frame.maxRows();
        String topic = frame.topic();
        SubscriptionKey after = new SubscriptionKey(frame.afterClientId(), frame.afterName());
        responses.readOnly(connection, request, () -> {
            if (!connection.permissions().isMonitor()) {
                connection.permissions().require(Permission.ADMINISTER, PermissionScope.topic(topic));
            }
            frames.listed(connection.peer(), request, listing.subscriptions(requireTopic(topic), limit, after), limit);
        });
    }

    private static PermissionScope scope(DestinationKind kind, String name) {
        return kind == DestinationKind.TOPIC ? PermissionScope.topic(name) : PermissionScope.queue(name);
    }

    private Topic requireTopic(String name) throws RequestRejectedException {
        Topic topic = state.destinations().findTopic(name);
        if (topic == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such topic: name=" + name);
        }
        return topic;
    }

    private void create(BrokerConnection connection, CreateDestinationDecoder frame) {
        long request = frame.request();
        DestinationKind kind = EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL);
        String name = frame.name();
        attempt(connection, request, () -> {
            require(connection, Permission.CREATE, scope(kind, name));
            create(connection, kind, name);
            responses.doneWhenDurable(connection, request);
        });
    }

    private void create(BrokerConnection connection, DestinationKind kind, String name)
            throws RequestRejectedException {
        DestinationRegistry destinations = state.destinations();
        boolean isNew = kind == DestinationKind.TOPIC
                ? destinations.findTopic(name) == null
                : destinations.findQueue(name) == null;
        if (TemporaryDestinations.isTemporary(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "name is reserved for temporary destinations: name=" + name);
        }
        if (isNew) {
            connection.permissions().checkRoomFor(ObjectSizeEstimates.ofDestination(name));
        }
        if (kind == DestinationKind.QUEUE) {
            state.destinations().createQueue(name);
        } else if (kind == DestinationKind.TOPIC) {
            state.destinations().createTopic(name);
        } else {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "destination kind must be queue or topic: kind=" + kind);
        }
        if (isNew) {
            connection.permissions().audit("created", "destination", scope(kind, name));
        }
    }

    private void setProperties(BrokerConnection connection, SetPropertiesDecoder frame) {
        long request = frame.request();
        DestinationKind kind = EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL);
        boolean isToBeCreated = frame.create() != 0;
        Map<String, String> changes = new HashMap<>();
        for (SetPropertiesDecoder.ChangesDecoder change : frame.changes()) {
            boolean isTakenBack = change.takenBack() != 0;
            String key = change.key();
            String value = change.value();
            changes.put(key, isTakenBack ? null : value);
        }
        String name = frame.name();
        attempt(connection, request, () -> {
            require(connection, Permission.ADMINISTER, scope(kind, name));
            DestinationProperties properties =
                    responses.failureGuard().get(connection, () -> changed(kind, name, changes));
            responses.failureGuard().check(connection, () -> requireTargets(connection, name, changes));
            checkRoomForKeys(connection, kind == DestinationKind.TOPIC, name, properties);
            if (isToBeCreated) {
                require(connection, Permission.CREATE, scope(kind, name));
                create(connection, kind, name);
            }
            if (kind == DestinationKind.TOPIC) {
                state.destinations().setProperties(requireTopic(name), properties);
            } else {
                state.destinations().setProperties(bulkOperations.requireQueue(name), properties);
            }
            connection
                    .permissions()
                    .audit(auditEvent(changes), "destination", scope(kind, name), "properties", changes);
            responses.doneWhenDurable(connection, request);
        });
    }

    /**
     * Setting a dead-letter or expiry queue causes messages to be moved there, so it requires the same permission as a
     * move.
     */
    private static void requireTargets(BrokerConnection connection, String name, Map<String, String> changes)
            throws RequestRejectedException {
        for (String key : List.of("deadLetterQueue", "expiryQueue")) {
            String pattern = changes.get(key);
            if (pattern != null && !pattern.isEmpty()) {
                String target = DeliveryPolicy.queueOf(pattern, name);
                DeadLetterRoutes.checkName(target);
                connection.permissions().require(Permission.ADMINISTER, PermissionScope.queue(target));
            }
        }
    }

    /** A new last-value key is indexed for the whole backlog, now and after each restart. */
    private void checkRoomForKeys(
            BrokerConnection connection, boolean isTopic, String name, DestinationProperties wanted)
            throws RequestRejectedException {
        if (!wanted.lastValueKey().isEmpty()
                && state.destinations().properties(name, isTopic).lastValueKey().isEmpty()) {
            long messageCount = state.destinations().queuesOf(name, !isTopic).stream()
                    .mapToLong(MessageQueue::messageCount)
                    .sum();
            connection.permissions().checkRoomFor(ObjectSizeEstimates.LAST_VALUE_KEY * messageCount);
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
            return state.destinations()
                    .properties(name, kind == DestinationKind.TOPIC)
                    .with(changes);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_PROPERTY, e.getMessage());
        }
    }

    private void delete(BrokerConnection connection, DeleteDestinationDecoder frame) {
        long request = frame.request();
        DestinationKind kind = EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL);
        boolean isForced = frame.force() != 0;
        String name = frame.name();
        attempt(connection, request, () -> {
            require(connection, Permission.ADMINISTER, scope(kind, name));
            long count = kind == DestinationKind.TOPIC
                    ? deletion.deleteTopic(requireTopic(name), isForced)
                    : deletion.deleteQueue(bulkOperations.requireQueue(name), isForced);
            connection.permissions().audit("deleted", "destination", scope(kind, name), "messages", count);
            responses.whenDurable(connection, peer -> frames.deleted(peer, request, count));
        });
    }

    private void close(BrokerConnection connection, CloseConnectionDecoder frame) {
        long request = frame.request();
        String id = frame.connection();
        attempt(connection, request, () -> {
            require(connection, Permission.ADMINISTER, PermissionScope.BROKER);
            connections.close(id);
            connection.permissions().audit("disconnected", "connection", id);
            responses.done(connection, request);
        });
    }

    private void purge(BrokerConnection connection, PurgeMessagesDecoder frame) {
        BulkMessageOperations.BulkCursor place =
                new BulkMessageOperations.BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        boolean isForced = frame.force() == 1;
        String queue = frame.queue();
        BulkMessageOperations.BulkRequest sweep = new BulkMessageOperations.BulkRequest(
                request, limit, place, frame.selector(), null, isForced, BulkMessageOperations.BulkRequest.NO_TIME);
        attempt(connection, request, () -> sweep(connection, queue, sweep));
    }

    private void move(BrokerConnection connection, MoveMessagesDecoder frame) {
        BulkMessageOperations.BulkCursor place =
                new BulkMessageOperations.BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        String queue = frame.queue();
        BulkMessageOperations.BulkRequest sweep = new BulkMessageOperations.BulkRequest(
                request,
                limit,
                place,
                frame.selector(),
                frame.target(),
                false,
                BulkMessageOperations.BulkRequest.NO_TIME);
        attempt(connection, request, () -> sweep(connection, queue, sweep));
    }

    private void reschedule(BrokerConnection connection, RescheduleMessagesDecoder frame) {
        BulkMessageOperations.BulkCursor place =
                new BulkMessageOperations.BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        long dueMs = Math.min(BulkMessageOperations.BulkRequest.NO_TIME - 1, frame.dueMs());
        String queue = frame.queue();
        BulkMessageOperations.BulkRequest sweep =
                new BulkMessageOperations.BulkRequest(request, limit, place, frame.selector(), null, false, dueMs);
        attempt(connection, request, () -> sweep(connection, queue, sweep));
    }

    private void sweep(BrokerConnection connection, String queue, BulkMessageOperations.BulkRequest sweep)
            throws RequestRejectedException {
        require(connection, Permission.ADMINISTER, PermissionScope.queue(queue));
        if (sweep.target() != null) {
            require(connection, Permission.ADMINISTER, PermissionScope.queue(sweep.target()));
        }
        bulkOperations.sweep(connection, bulkOperations.requireQueue(queue), sweep);
    }

    private void reload(BrokerConnection connection, long request) {
        int generation = connection.generation();
        attempt(connection, request, () -> {
            require(connection, Permission.ADMINISTER, PermissionScope.BROKER);
            access.reload(problem -> loop.schedule(0, () -> {
                connection.permissions().audit(problem == null ? "reloaded" : "not reloaded");
                if (connection.generation() == generation) {
                    respond(connection, request, problem);
                }
            }));
        });
    }

    private void respond(BrokerConnection connection, long request, String problem) {
        if (problem == null) {
            responses.done(connection, request);
        } else {
            responses.reject(connection, request, ErrorCode.ILLEGAL_STATE, problem);
        }
    }
}
