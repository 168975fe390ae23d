package io.epona.broker.admin;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.quota.QuotaAccounts;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.User;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.SharedUse;
import io.epona.protocol.wire.DestinationKind;

/**
 * Applies what another shard tells about a partitioned destination. The client that relays it gets no response. Event
 * loop only.
 */
public final class SharedUseHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SharedUseHandler.class);

    private final DestinationRegistry destinations;
    private final AccessControl access;

    public SharedUseHandler(DestinationRegistry destinations, AccessControl access) {
        this.destinations = destinations;
        this.access = access;
    }

    public void apply(ConnectionAuthorizer client, SharedUse use) {
        if (destinations.shards().map() == null) {
            return;
        } else if (!use.isCreation() && client.quotas().sharedSendRate() != null) {
            client.quotas().sharedSendRate().onSentElsewhere(use.sentBytes());
        } else if (use.isCreation() && isAuthorized(client, use)) {
            try {
                addPart(client, use.name(), use.kind() == DestinationKind.QUEUE, use.creator());
            } catch (RequestRejectedException e) {
                // The first send to this shard creates the part, or gets the same error.
                LOGGER.debug("part of a destination was not created: reason={}", e.getMessage());
            }
        }
    }

    private boolean isAuthorized(ConnectionAuthorizer client, SharedUse use) {
        String name = use.name();
        boolean isQueue = use.kind() == DestinationKind.QUEUE;
        return name.length() <= Protocol.MAX_NAME_LENGTH
                && destinations.shards().map().isOnSeveralShards(name, isQueue)
                && client.mayCreate(isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name))
                && client.quotas().hasRoomForPart()
                && (use.creator().equals(client.creator())
                        || client.has(Permission.ADMINISTER, PermissionScope.BROKER) && isAccountName(use.creator()));
    }

    private static boolean isAccountName(String creator) {
        try {
            QuotaAccounts.checkName(creator);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void addPart(ConnectionAuthorizer client, String name, boolean isQueue, String creator)
            throws RequestRejectedException {
        client.shards().checkDefinitionChange();
        if (!destinations.addresses().exists(name, isQueue)) {
            DestinationNameValidator.checkNoWildcard(name, isQueue);
            destinations.checkAutoCreation(name, isQueue);
            client.checkRoomFor(ObjectSizeEstimates.ofDestination(name));
            client.audit("created", "destination", isQueue ? PermissionScope.queue(name) : PermissionScope.topic(name));
        }
        DestinationOrigin origin = DestinationOrigin.FIRST_USE;
        int number = isQueue
                ? destinations.createQueue(name, origin, creator).number()
                : destinations.createTopic(name, origin, creator).number();
        String former = destinations.creators().of(number);
        if (isCounted(creator) && !former.equals(creator) && (former.equals(client.creator()) || !isCounted(former))) {
            client.checkRoomFor(0);
            destinations.changeCreator(number, creator);
        }
    }

    /** A part that a consumer has needed counts for nobody, and one that a move has copied for its administrator. */
    private boolean isCounted(String creator) {
        User user = access.users().user(creator);
        return !creator.equals(DestinationCreators.NONE)
                && (user == null || !access.users().isExemptFromQuotas(user));
    }
}
