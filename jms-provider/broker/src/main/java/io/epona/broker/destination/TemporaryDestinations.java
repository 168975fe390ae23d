package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The registry of temporary queues and topics. Clients name them with the reserved {@link Protocol#TEMPORARY_PREFIX},
 * and recreate them under the same names after a broker restart. Until those clients have reconnected, messages sent to
 * such names are kept for them.
 */
public final class TemporaryDestinations {
    /** How many destinations may be created before their owners have reconnected. */
    private static final int ORPHAN_LIMIT = 10_000;

    private static final int NO_NUMBER = 0;

    private final Function<String, MessageQueue> newQueue;

    /** Stays empty: a temporary topic is private to its connection, so no wildcard matches it. */
    private final WildcardIndex noWildcards = new WildcardIndex();

    private final Map<String, OwnedTemporaryDestination> queues = new HashMap<>();
    private final Map<String, OwnedTemporaryDestination> topics = new HashMap<>();
    private final List<OwnedTemporaryDestination> orphans = new ArrayList<>();
    /** Names deleted while owners are awaited, so that a send does not recreate them. */
    private final Set<String> ended = new HashSet<>();

    private boolean isAwaitingOwners;

    TemporaryDestinations(Function<String, MessageQueue> newQueue) {
        this.newQueue = newQueue;
    }

    public static boolean isTemporary(String name) {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }

    /** Called at startup, when the owners of temporary destinations may still reconnect. */
    public void awaitOwners() {
        isAwaitingOwners = true;
    }

    /** Stops waiting for owners. Removes and returns the destinations that have none. */
    public List<OwnedTemporaryDestination> endAwait() {
        isAwaitingOwners = false;
        ended.clear();
        List<OwnedTemporaryDestination> abandoned = new ArrayList<>();
        for (OwnedTemporaryDestination orphan : orphans) {
            if (orphan.owner() == null && mapFor(orphan.isQueue()).remove(orphan.name(), orphan)) {
                abandoned.add(orphan);
            }
        }
        orphans.clear();
        return abandoned;
    }

    private Map<String, OwnedTemporaryDestination> mapFor(boolean isQueue) {
        return isQueue ? queues : topics;
    }

    void forEach(Consumer<OwnedTemporaryDestination> visitor) {
        queues.values().forEach(visitor);
        topics.values().forEach(visitor);
    }

    /** The destination of this name, or null. */
    public OwnedTemporaryDestination find(String name, boolean isQueue) {
        return mapFor(isQueue).get(name);
    }

    /** Resolves the destination of a send, creating it while its owner may still reconnect. */
    public OwnedTemporaryDestination require(String name, boolean isQueue) throws RequestRejectedException {
        checkSend(name, isQueue);
        OwnedTemporaryDestination known = find(name, isQueue);
        if (known == null) {
            known = add(name, isQueue);
            orphans.add(known);
        }
        return known;
    }

    /** Rejects the names that {@link #require} rejects, and creates nothing. */
    public void checkSend(String name, boolean isQueue) throws RequestRejectedException {
        boolean mayBeAwaited = isAwaitingOwners && orphans.size() < ORPHAN_LIMIT && !ended.contains(name);
        if (!mayBeAwaited && find(name, isQueue) == null) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "temporary destination does not exist: " + describe(name, isQueue));
        }
    }

    /** Rejects any client but the owner of a temporary destination. Other destinations have no owner. */
    public void checkOwner(SendingConnectionIdentity client, String name, boolean isQueue)
            throws RequestRejectedException {
        if (isTemporary(name)) {
            OwnedTemporaryDestination known = find(name, isQueue);
            if (known == null || known.owner() != client) {
                String problem = known == null ? "does not exist: " : "belongs to another connection: ";
                throw new RequestRejectedException(
                        ErrorCode.INVALID_DESTINATION, "temporary destination " + problem + describe(name, isQueue));
            }
        }
    }

    /** Creates a temporary destination, or returns it to its reconnected owner. */
    public OwnedTemporaryDestination create(SendingConnectionIdentity owner, String name, boolean isQueue)
            throws RequestRejectedException {
        if (!isTemporary(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "name of a temporary destination must begin with " + Protocol.TEMPORARY_PREFIX + ": "
                            + describe(name, isQueue));
        }
        OwnedTemporaryDestination known = find(name, isQueue);
        if (known == null) {
            known = add(name, isQueue);
        } else if (known.owner() != null && known.owner() != owner) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "temporary destination belongs to another connection: " + describe(name, isQueue));
        }
        known.setOwner(owner);
        return known;
    }

    private OwnedTemporaryDestination add(String name, boolean isQueue) {
        OwnedTemporaryDestination added = isQueue
                ? new OwnedTemporaryDestination(newQueue.apply(name))
                : new OwnedTemporaryDestination(new Topic(NO_NUMBER, name, noWildcards));
        mapFor(isQueue).put(name, added);
        return added;
    }

    /** Removes a deleted temporary destination. */
    public void remove(OwnedTemporaryDestination temporary) {
        mapFor(temporary.isQueue()).remove(temporary.name(), temporary);
        if (isAwaitingOwners) {
            ended.add(temporary.name());
        }
    }

    public static String describe(String name, boolean isQueue) {
        return (isQueue ? "queue=" : "topic=") + name;
    }

    /** Visits the temporary queues, and the subscriptions to temporary topics. */
    public void forEachQueue(Consumer<MessageQueue> visitor) {
        queues.values().forEach(temporary -> temporary.queues().forEach(visitor));
        topics.values().forEach(temporary -> temporary.queues().forEach(visitor));
    }
}
