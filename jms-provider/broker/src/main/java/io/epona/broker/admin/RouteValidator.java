package io.epona.broker.admin;

import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.RouteTable;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Route;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks the routes that an administrator sets. Event loop only. */
final class RouteValidator {
    private final DestinationPolicyResolver policies;

    RouteValidator(DestinationPolicyResolver policies) {
        this.policies = policies;
    }

    /** @param wanted all properties that the destination is to have */
    void check(ConnectionAuthorizer authorizer, String name, boolean isTopic, DestinationProperties wanted)
            throws RequestRejectedException {
        QueueName source = isTopic ? QueueName.ofTopic(name) : QueueName.ofQueue(name);
        Map<String, Route> current = policies.properties(name, isTopic).routes();
        List<RouteTable.Entry> entries = new ArrayList<>();
        long addedBytes = 0;
        // Each route is admitted before the next is parsed, because their selectors together may exceed the heap.
        for (Map.Entry<String, Route> each : wanted.routes().entrySet()) {
            RouteTable.Entry entry = entryOf(source, each.getKey(), each.getValue());
            entries.add(entry);
            if (!entry.route().equals(current.get(entry.key()))) {
                for (Route.Target target : entry.route().targets()) {
                    authorize(authorizer, target.nameFor(name), target.isQueue());
                }
                // A census in between forgets the charges of the routes that are not stored yet.
                addedBytes += entry.estimatedSize();
                authorizer.checkRoomFor(addedBytes);
            }
        }
        policies.routes().checkAcyclic(entries);
        RouteTable.checkColocated(entries, policies.shards().map());
    }

    private RouteTable.Entry entryOf(QueueName source, String key, Route route) throws RequestRejectedException {
        try {
            return policies.routes().findOrParse(source, key, route);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_PROPERTY, e.getMessage());
        }
    }

    /** A route puts messages into its target, so it requires the same permission as a move. */
    private static void authorize(ConnectionAuthorizer authorizer, String target, boolean isQueue)
            throws RequestRejectedException {
        if (!NamePattern.isPattern(target)) {
            DestinationNameValidator.check(target);
        }
        authorizer.require(
                Permission.ADMINISTER, isQueue ? PermissionScope.queue(target) : PermissionScope.topic(target));
        if (isQueue && NamePattern.isPattern(target)) {
            authorizer.requireAllQueues(target);
        }
    }
}
