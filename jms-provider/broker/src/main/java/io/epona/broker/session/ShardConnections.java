package io.epona.broker.session;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.HoldResolution;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Announces the shard map to a shard's connections, and relays messages through them to other shards. Event loop only.
 */
public final class ShardConnections {
    private final ConnectionRegistry connections;
    private final ShardMembership shards;
    private final BrokerFrameEncoder frames;
    private int lastRelay;

    public ShardConnections(ConnectionRegistry connections, ShardMembership shards, BrokerFrameEncoder frames) {
        this.connections = connections;
        this.shards = shards;
        this.frames = frames;
    }

    /**
     * Sends the map to clients that route. Others learn by an error what they may no longer use.
     */
    public void announce() {
        for (BrokerConnection connection : List.copyOf(connections.from(0))) {
            ShardAccess access = connection.authorizer().shards();
            if (access.isRouting()) {
                if (shards.arriving() != null) {
                    // A repeat of an undecided duplicate id must wait, which an unconfirmed send cannot.
                    requireConfirmations(connection);
                }
                connection.write(socket -> frames.shardMapChanged(socket, shards.shard(), shards.durableMap()));
            } else if (connection.revokeConsumers(queue -> !access.mayConsume(queue))) {
                // The client reconnects after this code, and is then told why its consumer is rejected.
                connections.interrupt(
                        connection, ErrorCode.DESTINATION_DELETED, "a destination has moved to another shard");
            } else {
                requireConfirmations(connection);
            }
        }
    }

    private static void requireConfirmations(BrokerConnection connection) {
        connection.sessions().forEach(session -> session.sendPipeline().requireConfirmations());
    }

    /** Repeats the map. A client's confirmation brings along the transacted sends that it has buffered. */
    public void flushClients() {
        for (BrokerConnection connection : List.copyOf(connections.from(0))) {
            ShardAccess access = connection.authorizer().shards();
            if (access.isRouting() && !access.isBehind()) {
                connection.write(socket -> frames.shardMapChanged(socket, shards.shard(), shards.durableMap()));
            }
        }
    }

    /**
     * Sends a branch's resolution to another shard through a routing client. The clients take turns, since the last one
     * may be unable to reach that shard.
     */
    public void relay(BranchResolution resolution) {
        Stream.concat(connections.from(lastRelay + 1).stream(), connections.from(0).stream())
                .filter(connection -> connection.clientSocket() != null
                        && connection.authorizer().shards().isRouting())
                .findFirst()
                .ifPresent(connection -> {
                    lastRelay = connection.number();
                    frames.resolveBranch(connection.clientSocket(), resolution);
                });
    }

    /** Sends a message about a hold to another shard, through a client that {@link #mayRelay} it. */
    public void relay(BrokerConnection client, HoldResolution resolution) {
        client.write(socket -> frames.resolveHold(socket, resolution));
    }

    /** Whether a client is trusted with the order of a queue, and knows the messages about its hold. */
    public static boolean mayRelay(BrokerConnection client, MessageQueue queue) {
        ConnectionAuthorizer authorizer = client.authorizer();
        return client.isUp()
                && authorizer.shards().isRouting()
                && (authorizer.has(Permission.RECEIVE, ConnectionAuthorizer.scopeOf(queue))
                        || authorizer.has(Permission.ADMINISTER, PermissionScope.BROKER));
    }

    /** The clients that {@link #mayRelay} for a queue: those of its active consumers, or else any. */
    public List<BrokerConnection> relaysFor(MessageQueue queue, List<Receiver> receivers) {
        Predicate<BrokerConnection> isFit = client -> mayRelay(client, queue);
        List<BrokerConnection> own = receivers.stream()
                .filter(Receiver::isActive)
                .map(Receiver::client)
                .distinct()
                .filter(isFit)
                .toList();
        return own.isEmpty() ? connections.from(0).stream().filter(isFit).toList() : own;
    }

    /** Describes the connections that have yet to apply the current map. */
    public List<String> behind() {
        return describe(
                connection -> connection.authorizer().shards().isBehind() && !connections.isSupervisor(connection));
    }

    /** Describes the connections with an open transaction whose sends match. */
    public List<String> sending(Predicate<TransactionSendBuffer> matches) {
        return describe(
                connection -> connection.sessions().stream().anyMatch(session -> matches.test(session.transaction())));
    }

    /** Describes the connections that have an unacknowledged message of a queue, with one of these numbers. */
    public List<String> consuming(MessageQueue queue, LongPredicate isMeant) {
        return describe(connection -> {
            boolean[] isFound = {false};
            for (BrokerConsumer consumer : connection.consumers().all()) {
                if (consumer.queue() == queue) {
                    consumer.queueConsumer()
                            .forEachInFlight((chunk, index) -> isFound[0] |= isMeant.test(chunk.number(index)));
                }
            }
            return isFound[0];
        });
    }

    /**
     * A consumer as a move sees it.
     *
     * @param isOpen false if it only has messages left to settle
     */
    public record Receiver(QueueConsumer consumer, long producerId, boolean isOpen, BrokerConnection client) {
        public boolean isRouting() {
            return client.authorizer().shards().isRouting();
        }

        /** Whether the queue may deliver to it. */
        public boolean isActive() {
            return isOpen && !consumer.isStandby();
        }

        /** Describes its connection. */
        public String connection() {
            return nameOf(client);
        }
    }

    /** The consumers of the queues that match. */
    public Map<MessageQueue, List<Receiver>> receivers(Predicate<MessageQueue> isMeant) {
        Map<MessageQueue, List<Receiver>> byQueue = new LinkedHashMap<>();
        for (BrokerConnection connection : connections.from(0)) {
            for (BrokerConsumer consumer : connection.consumers().all()) {
                if (isMeant.test(consumer.queue())) {
                    byQueue.computeIfAbsent(consumer.queue(), _ -> new ArrayList<>())
                            .add(new Receiver(
                                    consumer.queueConsumer(),
                                    consumer.session().producerId(),
                                    !consumer.isClosed() && !consumer.isLoaded(),
                                    connection));
                }
            }
        }
        return byQueue;
    }

    /** Visits the sessions whose open transaction has sent anything, each with a description of its connection. */
    public void forEachSending(BiConsumer<BrokerSession, String> visitor) {
        for (BrokerConnection connection : connections.from(0)) {
            connection.sessions().stream()
                    .filter(session -> session.transaction().sendCount() > 0)
                    .forEach(session -> visitor.accept(session, nameOf(connection)));
        }
    }

    /** Describes the connections that own temporary destinations. */
    public List<String> withTemporaries() {
        return describe(connection -> !connection.temporaries().isEmpty());
    }

    private List<String> describe(Predicate<BrokerConnection> isMeant) {
        return connections.from(0).stream()
                .filter(isMeant)
                .map(ShardConnections::nameOf)
                .toList();
    }

    private static String nameOf(BrokerConnection connection) {
        return "connection=" + connection.id() + " address=" + connection.address();
    }
}
