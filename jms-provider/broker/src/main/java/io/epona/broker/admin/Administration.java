package io.epona.broker.admin;

import io.epona.broker.access.Access;
import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.KnownValue;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.DeadLetterRoutes;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.session.Connections;
import io.epona.broker.session.Permissions;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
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
public final class Administration implements RequestHandler {
    private final BrokerState state;
    private final Access access;
    private final BrokerLoop loop;
    private final Answers answers;
    private final Connections connections;
    private final DestinationListing listing;
    private final DestinationDeletion deletion;
    private final MessageSweeps sweeps;
    private final AdministrationFrames frames = new AdministrationFrames();

    public Administration(
            BrokerState state,
            Deliveries deliveries,
            Throttle throttle,
            BrokerLoop loop,
            Access access,
            Connections connections,
            Answers answers) {
        this.state = state;
        this.access = access;
        this.loop = loop;
        this.answers = answers;
        this.connections = connections;
        this.listing = new DestinationListing(state.destinations());
        this.deletion = new DestinationDeletion(state, deliveries, connections);
        this.sweeps = new MessageSweeps(state, deliveries, throttle, loop, answers, frames);
    }

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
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
    private interface Work {
        void run() throws RefusedException;
    }

    private void attempt(Connection connection, long request, Work work) {
        try {
            work.run();
        } catch (RefusedException e) {
            answers.refuse(connection, request, e);
        }
    }

    private void require(Connection connection, Right right, Scope scope) throws RefusedException {
        answers.containment().check(connection, () -> connection.permissions().require(right, scope));
    }

    private void list(Connection connection, ListDestinationsDecoder frame) {
        long request = frame.request();
        DestinationListing.Query query = new DestinationListing.Query(
                KnownValue.of(frame::kind, DestinationKind.NULL_VAL),
                KnownValue.of(frame::afterKind, DestinationKind.NULL_VAL),
                frame.maxRows(),
                frame.afterName(),
                frame.pattern());
        answers.readOnly(connection, request, () -> {
            Permissions permissions = connection.permissions();
            if (!access.hasRights() && !permissions.isMonitor()) {
                permissions.require(Right.ADMINISTER, Scope.BROKER);
            }
            List<DestinationListing.Row> rows =
                    listing.destinations(query, row -> permissions.mayMonitor(scope(row.kind(), row.name())));
            frames.listed(connection.peer(), request, rows, query.limit());
        });
    }

    private void list(Connection connection, ListSubscriptionsDecoder frame) {
        long request = frame.request();
        int limit = frame.maxRows();
        String topic = frame.topic();
        SubscriptionKey after = new SubscriptionKey(frame.afterClientId(), frame.afterName());
        answers.readOnly(connection, request, () -> {
            if (!connection.permissions().isMonitor()) {
                connection.permissions().require(Right.ADMINISTER, Scope.topic(topic));
            }
            frames.listed(connection.peer(), request, listing.subscriptions(requireTopic(topic), limit, after), limit);
        });
    }

    private static Scope scope(DestinationKind kind, String name) {
        return kind == DestinationKind.TOPIC ? Scope.topic(name) : Scope.queue(name);
    }

    private Topic requireTopic(String name) throws RefusedException {
        Topic topic = state.destinations().findTopic(name);
        if (topic == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such topic: name=" + name);
        }
        return topic;
    }

    private void create(Connection connection, CreateDestinationDecoder frame) {
        long request = frame.request();
        DestinationKind kind = KnownValue.of(frame::kind, DestinationKind.NULL_VAL);
        String name = frame.name();
        attempt(connection, request, () -> {
            require(connection, Right.CREATE, scope(kind, name));
            create(connection, kind, name);
            answers.doneWhenDurable(connection, request);
        });
    }

    private void create(Connection connection, DestinationKind kind, String name) throws RefusedException {
        Destinations destinations = state.destinations();
        boolean isNew = kind == DestinationKind.TOPIC
                ? destinations.findTopic(name) == null
                : destinations.findQueue(name) == null;
        if (TemporaryDestinations.isTemporary(name)) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION, "name is reserved for temporary destinations: name=" + name);
        }
        if (isNew) {
            connection.permissions().checkRoomFor(HeapSizes.ofDestination(name));
        }
        if (kind == DestinationKind.QUEUE) {
            state.destinations().createQueue(name);
        } else if (kind == DestinationKind.TOPIC) {
            state.destinations().createTopic(name);
        } else {
            throw new RefusedException(ErrorCode.INVALID_DESTINATION, "destination kind must be queue or topic: kind=" + kind);
        }
        if (isNew) {
            connection.permissions().note("created", "destination", scope(kind, name));
        }
    }

    private void setProperties(Connection connection, SetPropertiesDecoder frame) {
        long request = frame.request();
        DestinationKind kind = KnownValue.of(frame::kind, DestinationKind.NULL_VAL);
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
            require(connection, Right.ADMINISTER, scope(kind, name));
            DestinationProperties properties =
                    answers.containment().get(connection, () -> changed(kind, name, changes));
            answers.containment().check(connection, () -> requireTargets(connection, name, changes));
            checkRoomForKeys(connection, kind == DestinationKind.TOPIC, name, properties);
            if (isToBeCreated) {
                require(connection, Right.CREATE, scope(kind, name));
                create(connection, kind, name);
            }
            if (kind == DestinationKind.TOPIC) {
                state.destinations().setProperties(requireTopic(name), properties);
            } else {
                state.destinations().setProperties(sweeps.requireQueue(name), properties);
            }
            connection.permissions().note(verb(changes), "destination", scope(kind, name), "properties", changes);
            answers.doneWhenDurable(connection, request);
        });
    }

    /**
     * Setting a dead-letter or expiry queue causes messages to be moved there, so it requires the same permission as a
     * move.
     */
    private static void requireTargets(Connection connection, String name, Map<String, String> changes)
            throws RefusedException {
        for (String key : List.of("deadLetterQueue", "expiryQueue")) {
            String pattern = changes.get(key);
            if (pattern != null && !pattern.isEmpty()) {
                String target = DeliveryPolicy.queueOf(pattern, name);
                DeadLetterRoutes.checkName(target);
                connection.permissions().require(Right.ADMINISTER, Scope.queue(target));
            }
        }
    }

    /** A new last-value key is indexed for the whole backlog, now and after each restart. */
    private void checkRoomForKeys(Connection connection, boolean isTopic, String name, DestinationProperties wanted)
            throws RefusedException {
        if (!wanted.lastValueKey().isEmpty()
                && state.destinations().properties(name, isTopic).lastValueKey().isEmpty()) {
            long messageCount = state.destinations().queuesOf(name, !isTopic).stream()
                    .mapToLong(MessageQueue::messageCount)
                    .sum();
            connection.permissions().checkRoomFor(HeapSizes.LAST_VALUE_KEY * messageCount);
        }
    }

    /** Returns the audit event name. */
    private static String verb(Map<String, String> changes) {
        if (!changes.containsKey("paused")) {
            return "changed";
        }
        return changes.get("paused") == null ? "resumed" : "paused";
    }

    private DestinationProperties changed(DestinationKind kind, String name, Map<String, String> changes)
            throws RefusedException {
        try {
            return state.destinations()
                    .properties(name, kind == DestinationKind.TOPIC)
                    .with(changes);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(ErrorCode.INVALID_PROPERTY, e.getMessage());
        }
    }

    private void delete(Connection connection, DeleteDestinationDecoder frame) {
        long request = frame.request();
        DestinationKind kind = KnownValue.of(frame::kind, DestinationKind.NULL_VAL);
        boolean isForced = frame.force() != 0;
        String name = frame.name();
        attempt(connection, request, () -> {
            require(connection, Right.ADMINISTER, scope(kind, name));
            long count = kind == DestinationKind.TOPIC
                    ? deletion.deleteTopic(requireTopic(name), isForced)
                    : deletion.deleteQueue(sweeps.requireQueue(name), isForced);
            connection.permissions().note("deleted", "destination", scope(kind, name), "messages", count);
            answers.whenDurable(connection, peer -> frames.deleted(peer, request, count));
        });
    }

    private void close(Connection connection, CloseConnectionDecoder frame) {
        long request = frame.request();
        String id = frame.connection();
        attempt(connection, request, () -> {
            require(connection, Right.ADMINISTER, Scope.BROKER);
            connections.close(id);
            connection.permissions().note("disconnected", "connection", id);
            answers.done(connection, request);
        });
    }

    private void purge(Connection connection, PurgeMessagesDecoder frame) {
        MessageSweeps.Place place =
                new MessageSweeps.Place(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        boolean isForced = frame.force() == 1;
        MessageSweeps.Sweep sweep = new MessageSweeps.Sweep(
                request, limit, place, frame.queue(), frame.selector(), null, isForced, MessageSweeps.Sweep.NO_TIME);
        attempt(connection, request, () -> sweep(connection, sweep));
    }

    private void move(Connection connection, MoveMessagesDecoder frame) {
        MessageSweeps.Place place =
                new MessageSweeps.Place(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        MessageSweeps.Sweep sweep = new MessageSweeps.Sweep(
                request,
                limit,
                place,
                frame.queue(),
                frame.selector(),
                frame.target(),
                false,
                MessageSweeps.Sweep.NO_TIME);
        attempt(connection, request, () -> sweep(connection, sweep));
    }

    private void reschedule(Connection connection, RescheduleMessagesDecoder frame) {
        MessageSweeps.Place place =
                new MessageSweeps.Place(frame.lastMessage(), frame.priority(), frame.afterMessage());
        long request = frame.request();
        int limit = frame.maxMessages();
        long dueMs = Math.min(MessageSweeps.Sweep.NO_TIME - 1, frame.dueMs());
        MessageSweeps.Sweep sweep =
                new MessageSweeps.Sweep(request, limit, place, frame.queue(), frame.selector(), null, false, dueMs);
        attempt(connection, request, () -> sweep(connection, sweep));
    }

    private void sweep(Connection connection, MessageSweeps.Sweep sweep) throws RefusedException {
        require(connection, Right.ADMINISTER, Scope.queue(sweep.queue()));
        if (sweep.target() != null) {
            require(connection, Right.ADMINISTER, Scope.queue(sweep.target()));
        }
        sweeps.sweep(connection, sweep);
    }

    private void reload(Connection connection, long request) {
        int generation = connection.generation();
        attempt(connection, request, () -> {
            require(connection, Right.ADMINISTER, Scope.BROKER);
            access.reload(problem -> loop.schedule(0, () -> {
                connection.permissions().note(problem == null ? "reloaded" : "not reloaded");
                if (connection.generation() == generation) {
                    answer(connection, request, problem);
                }
            }));
        });
    }

    private void answer(Connection connection, long request, String problem) {
        if (problem == null) {
            answers.done(connection, request);
        } else {
            answers.refuse(connection, request, ErrorCode.ILLEGAL_STATE, problem);
        }
    }
}
