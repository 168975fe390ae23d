package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.wire.DestinationKind;

/**
 * Finds the kind of a destination, and tells a client beforehand whether it may send there. Creates nothing. Event loop
 * only.
 */
public final class DestinationCheckHandler {
    private final DestinationRegistry destinations;
    private final ResponseSender responses;

    public DestinationCheckHandler(DestinationRegistry destinations, ResponseSender responses) {
        this.destinations = destinations;
        this.responses = responses;
    }

    /** @param kind {@code NONE} if the client does not know it */
    public void check(BrokerConnection connection, long request, DestinationKind kind, String name, boolean sends) {
        responses.readOnly(connection, request, () -> {
            boolean isQueue = kind == DestinationKind.NONE ? resolvesToQueue(name) : kind == DestinationKind.QUEUE;
            if (sends) {
                checkSend(connection.authorizer(), name, isQueue);
            }
            connection.write(socket -> responses.frames().destinationChecked(socket, request, isQueue));
        });
    }

    private boolean resolvesToQueue(String name) {
        return exists(name, true) || !exists(name, false) && !NamePattern.isPattern(name);
    }

    private boolean exists(String name, boolean isQueue) {
        if (TemporaryDestinations.isTemporary(name)) {
            return destinations.temporaries().find(name, isQueue) != null;
        }
        return (isQueue ? destinations.findQueue(name) : destinations.findTopic(name)) != null;
    }

    /** In the order of {@link SendPipeline}, so that the error is the one that a send would get. */
    private void checkSend(ConnectionAuthorizer authorizer, String name, boolean isQueue)
            throws RequestRejectedException {
        authorizer.shards().checkSend(name, isQueue);
        authorizer.checkSend(name, isQueue);
        if (TemporaryDestinations.isTemporary(name)) {
            destinations.temporaries().checkSend(name, isQueue);
            return;
        }
        DestinationNameValidator.checkNoWildcard(name, isQueue);
        if (!exists(name, isQueue)) {
            destinations.checkAutoCreation(name, isQueue);
            authorizer.requireCreate(name, isQueue);
        }
    }
}
