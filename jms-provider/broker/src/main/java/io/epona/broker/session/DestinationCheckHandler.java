package io.epona.broker.session;

import io.epona.broker.destination.AddressResolver;
import io.epona.broker.destination.DestinationListener;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.protocol.wire.DestinationKind;
import java.util.BitSet;

/**
 * Finds the kind of a destination, and tells a client beforehand whether it may send there. Creates nothing. Gateways cache
 * the kinds, so they are notified when one may have changed. Event loop only.
 */
public final class DestinationCheckHandler implements DestinationListener {
    private static final int HASH_MASK = 0xFFFF;
    private static final long NOTIFICATION = 0;

    private final DestinationRegistry destinations;
    private final AddressResolver addresses;
    private final ConnectionRegistry connections;
    private final ResponseSender responses;

    /** The hashes of the names that gateways may have cached. A collision only costs a needless notification. */
    private final BitSet cachedNames = new BitSet();

    public DestinationCheckHandler(
            DestinationRegistry destinations, ConnectionRegistry connections, ResponseSender responses) {
        this.destinations = destinations;
        this.addresses = destinations.addresses();
        this.connections = connections;
        this.responses = responses;
    }

    /** @param kind {@code NONE} if the client does not know it */
    public void check(BrokerConnection connection, long request, DestinationKind kind, String name, boolean sends) {
        boolean isBare = kind == DestinationKind.NONE;
        boolean isQueue;
        try {
            isQueue = responses.failureGuard().get(connection, () -> validate(connection, kind, name, sends));
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
            return;
        }
        if (isBare && sends && !TemporaryDestinations.isTemporary(name)) {
            onResolvedForSends(name, isQueue);
        }
        connection.write(socket -> responses.frames().destinationChecked(socket, request, isQueue));
    }

    /** @return whether the destination is a queue */
    private boolean validate(BrokerConnection connection, DestinationKind kind, String name, boolean sends)
            throws RequestRejectedException {
        boolean isQueue = kind == DestinationKind.NONE ? addresses.isQueue(name) : kind == DestinationKind.QUEUE;
        if (sends) {
            checkSend(connection.authorizer(), name, isQueue);
        }
        if (kind == DestinationKind.NONE) {
            addresses.checkGuess(name, sends, connection.authorizer()::describe);
        }
        return isQueue;
    }

    private void onResolvedForSends(String name, boolean isQueue) {
        cachedNames.set(name.hashCode() & HASH_MASK);
        Topic topic = destinations.findTopic(name);
        if (!isQueue && addresses.isGuessed(name)) {
            // Only the topic's existence gives the name its kind. If it were deleted while its subscribers are away,
            // the
            // next send would create a queue.
            destinations.changeOrigin(topic.number(), DestinationOrigin.DECLARED);
        }
    }

    @Override
    public void onKindInDoubt(String name) {
        if (cachedNames.get(name.hashCode() & HASH_MASK)) {
            cachedNames.clear();
            for (BrokerConnection connection : connections.from(0)) {
                if (connection.isGateway()) {
                    connection.write(socket -> responses.frames().destinationChecked(socket, NOTIFICATION, true));
                }
            }
        }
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
        if (!addresses.exists(name, isQueue)) {
            destinations.checkAutoCreation(name, isQueue);
            authorizer.requireCreate(name, isQueue);
        }
    }
}
