package io.epona.broker.session;

import io.epona.broker.destination.AddressResolver;
import io.epona.broker.destination.DestinationListener;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Quota;
import io.epona.protocol.wire.DestinationKind;
import java.util.BitSet;

/**
 * Finds the kind of a destination, and tells a client beforehand whether it may send there. Creates nothing. Gateways
 * cache the kinds, so their caches are invalidated when one may have changed. Event loop only.
 */
public final class DestinationCheckHandler implements DestinationListener {
    private static final int HASH_MASK = 0xFFFF;

    private final DestinationRegistry destinations;
    private final AddressResolver addresses;
    private final ConnectionRegistry connections;
    private final ResponseSender responses;

    /** The hashes of the names that gateways may have cached. A collision only costs a needless invalidation. */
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
        if (isBare && !TemporaryDestinations.isTemporary(name)) {
            if (sends) {
                cachedNames.set(name.hashCode() & HASH_MASK);
            }
            if (!isQueue && (sends || connection.authorizer().has(Permission.RECEIVE, PermissionScope.topic(name)))) {
                keepTopic(name);
            }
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

    /** If only a topic's existence gives a name its kind, the first use after its deletion would create a queue. */
    private void keepTopic(String name) {
        if (addresses.isGuessed(name) && !NamePattern.isPattern(name)) {
            destinations.changeOrigin(destinations.findTopic(name).number(), DestinationOrigin.DECLARED);
        }
    }

    @Override
    public void onKindInDoubt(String name) {
        if (cachedNames.get(name.hashCode() & HASH_MASK)) {
            onAllKindsInDoubt();
        }
    }

    @Override
    public void onAllKindsInDoubt() {
        if (!cachedNames.isEmpty()) {
            cachedNames.clear();
            for (BrokerConnection connection : connections.from(0)) {
                if (connection.isGateway()) {
                    connection.write(ClientSocket::invalidateCachedKinds);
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
            authorizer.quotas().check(Quota.DESTINATIONS, 1);
        }
    }
}
