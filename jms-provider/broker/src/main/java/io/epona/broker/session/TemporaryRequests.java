package io.epona.broker.session;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.DestinationName;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Temporary;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.protocol.ErrorCode;

/** Creates and deletes temporary destinations. Event loop only. */
public final class TemporaryRequests {
    private final Destinations destinations;
    private final Deliveries deliveries;

    public TemporaryRequests(Destinations destinations, Deliveries deliveries) {
        this.destinations = destinations;
        this.deliveries = deliveries;
    }

    private TemporaryDestinations all() {
        return destinations.temporaries();
    }

    public void create(Connection connection, String name, boolean isQueue) throws RefusedException {
        if (connection.temporaries().size() >= CoreSettings.MAX_PER_CONNECTION) {
            throw new RefusedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "too many temporary destinations: limit=" + CoreSettings.MAX_PER_CONNECTION);
        }
        DestinationName.check(name);
        if (all().find(name, isQueue) == null) {
            connection.admit(HeapSizes.ofDestination(name));
        }
        connection.temporaries().add(all().create(connection.sender(), name, isQueue));
    }

    public void delete(Connection connection, String name, boolean isQueue) throws RefusedException {
        all().checkOwner(connection.sender(), name, isQueue);
        Temporary temporary = all().require(name, isQueue);
        if (temporary.hasConsumers()) {
            throw new RefusedException(
                    ErrorCode.DESTINATION_IN_USE,
                    "temporary destination has consumers: " + TemporaryDestinations.describe(name, isQueue));
        }
        if (temporary.isQueue() && !temporary.queue().isIdle()) {
            connection.consumers().putBackAllOf(temporary.queue());
        }
        connection.temporaries().remove(temporary);
        end(temporary);
    }

    /** Deletes the temporary destinations of a closed connection, whose consumers are already closed. */
    void endAllOf(Connection connection) {
        connection.temporaries().forEach(this::end);
        connection.temporaries().clear();
    }

    /** Deletes the temporary destinations whose owners did not resume within the grace period after a restart. */
    public void endAbandoned() {
        all().endAwait().forEach(this::end);
    }

    private void end(Temporary temporary) {
        all().remove(temporary);
        temporary.target().retire();
        if (temporary.isQueue()) {
            deliveries.discard(temporary.queue());
        }
    }
}
