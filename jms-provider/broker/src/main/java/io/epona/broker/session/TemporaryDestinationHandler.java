package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.OwnedTemporaryDestination;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;

/** Creates and deletes temporary destinations. Event loop only. */
public final class TemporaryDestinationHandler {
    private final DestinationRegistry destinations;
    private final DeliveryScheduler deliveries;

    public TemporaryDestinationHandler(DestinationRegistry destinations, DeliveryScheduler deliveries) {
        this.destinations = destinations;
        this.deliveries = deliveries;
    }

    private TemporaryDestinations all() {
        return destinations.temporaries();
    }

    public void create(BrokerConnection connection, String name, boolean isQueue, boolean isInUse)
            throws RequestRejectedException {
        if (connection.temporaries().size() >= CoreSettings.MAX_PER_CONNECTION) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "too many temporary destinations: limit=" + CoreSettings.MAX_PER_CONNECTION);
        }
        DestinationNameValidator.check(name);
        connection.authorizer().shards().checkRead(name, isQueue);
        if (all().find(name, isQueue) == null) {
            connection.quotas().check(Quota.DESTINATIONS, 1, isInUse && connection.isResuming());
            connection.admit(ObjectSizeEstimates.ofDestination(name));
        }
        if (connection.temporaries().add(all().create(connection.sender(), name, isQueue))) {
            connection.quotas().add(Quota.DESTINATIONS, 1);
        }
    }

    public void delete(BrokerConnection connection, String name, boolean isQueue) throws RequestRejectedException {
        all().checkOwner(connection.sender(), name, isQueue);
        OwnedTemporaryDestination temporary = all().require(name, isQueue);
        if (temporary.hasConsumers()) {
            throw new RequestRejectedException(
                    ErrorCode.DESTINATION_IN_USE,
                    "temporary destination has consumers: " + TemporaryDestinations.describe(name, isQueue));
        }
        if (temporary.isQueue() && !temporary.queue().isIdle()) {
            connection.consumers().requeueAllOf(temporary.queue());
        }
        connection.temporaries().remove(temporary);
        connection.quotas().add(Quota.DESTINATIONS, -1);
        end(temporary);
    }

    /** Deletes the temporary destinations of a closed connection, whose consumers are already closed. */
    void deleteAllOf(BrokerConnection connection) {
        connection.temporaries().forEach(this::end);
        connection.quotas().add(Quota.DESTINATIONS, -connection.temporaries().size());
        connection.temporaries().clear();
    }

    /** Deletes the temporary destinations whose owners did not resume within the grace period after a restart. */
    public void deleteAbandoned() {
        all().endAwait().forEach(this::end);
    }

    private void end(OwnedTemporaryDestination temporary) {
        all().remove(temporary);
        temporary.sendDestination().retire();
        if (temporary.isQueue()) {
            deliveries.discard(temporary.queue());
        }
    }
}
