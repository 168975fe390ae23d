package io.epona.broker.core.inbound;

import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FrameCacheWarmer;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * Accepts client sockets, limits those still in the handshake, and gives each handler the shared collaborators. Event
 * loop only.
 */
public final class ConnectionAcceptor {
    /** How many handshakes may be pending even if the heap budget is exhausted. */
    private static final int GUARANTEED_HANDSHAKES = 1024;

    private static final long WRONG_SHARD_LOG_INTERVAL_MS = 60_000;

    private final CoreSettings settings;
    private final AccessControl access;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final BrokerFrameEncoder frames;
    private final Journal journal;
    private final JournalEffectWriter effects;
    private final SendDestinationRegistry sendDestinations;
    private final DeliveryStatistics statistics;
    private final HeapBudget heap;
    private final ConnectionRegistry connections;
    private final ClientRequestDecoder requests;
    private final LargeSendReceiver largeSends;
    private final Set<ClientSocketHandler> halfOpen = new LinkedHashSet<>();
    /**
     * Gateway handshakes are limited separately, so that a flood at a gateway's port closes no handshake of a JMS
     * client.
     */
    private final Set<ClientSocketHandler> halfOpenOfGateways = new LinkedHashSet<>();

    private final DestinationCacheWarmer destinationCacheWarmer;
    private final long incarnation = new SecureRandom().nextLong();
    private long wrongShardLoggedMs = -WRONG_SHARD_LOG_INTERVAL_MS;

    public ConnectionAcceptor(
            CoreSettings settings,
            AccessControl access,
            BrokerEventLoop loop,
            EpochClock clock,
            BrokerFrameEncoder frames,
            Journal journal,
            JournalEffectWriter effects,
            SendDestinationRegistry sendDestinations,
            DeliveryStatistics statistics,
            HeapBudget heap,
            ConnectionRegistry connections,
            ClientRequestDecoder requests,
            LargeSendReceiver largeSends) {
        this.settings = settings;
        this.access = access;
        this.loop = loop;
        this.clock = clock;
        this.frames = frames;
        this.journal = journal;
        this.effects = effects;
        this.sendDestinations = sendDestinations;
        this.statistics = statistics;
        this.heap = heap;
        this.connections = connections;
        this.requests = requests;
        this.largeSends = largeSends;
        this.destinationCacheWarmer = new DestinationCacheWarmer(sendDestinations);
    }

    ConnectionRegistry connections() {
        return connections;
    }

    ClientRequestDecoder requests() {
        return requests;
    }

    LargeSendReceiver largeSends() {
        return largeSends;
    }

    /**
     * Returns the warmer of the CPU cache for incoming frames; null while there are too few destinations for it to
     * help.
     */
    FrameCacheWarmer warmer() {
        return destinationCacheWarmer.isUseful() ? destinationCacheWarmer : null;
    }

    boolean isClustered() {
        return journal.isReplicated();
    }

    BrokerFrameEncoder.Leadership leadership() {
        return new BrokerFrameEncoder.Leadership(journal.clusterId(), journal.term());
    }

    /** Returns a random id that distinguishes this incarnation of the broker from others. */
    long incarnation() {
        return incarnation;
    }

    /**
     * Accepts a socket and returns the handler for its frames. If there is no room, the oldest handshake is closed, so
     * that idle sockets cannot lock clients out.
     */
    public ClientSocketHandler accept(ClientSocket socket) {
        Set<ClientSocketHandler> pending = socket.isGateway() ? halfOpenOfGateways : halfOpen;
        if (!hasRoom(pending.size(), socket.isGateway())) {
            pending.iterator()
                    .next()
                    .fail(
                            ErrorCode.TOO_MANY_CONNECTIONS,
                            "too many connections without a Hello: limit=" + pending.size());
        }
        ClientSocketHandler handler = new ClientSocketHandler(
                this, socket, settings, access, loop, clock, frames, effects, sendDestinations, statistics);
        pending.add(handler);
        return handler;
    }

    /**
     * After a restart all clients return at once, and closing handshakes for newer ones would let none complete. So
     * they may use the free part of the heap budget, as their connections will. Those of gateways may use half of it.
     */
    private boolean hasRoom(int pendingCount, boolean isGateway) {
        return pendingCount < GUARANTEED_HANDSHAKES
                || (pendingCount + 1L) * ObjectSizeEstimates.CONNECTION
                        <= (heap.limit() - heap.used()) / (isGateway ? 2 : 1);
    }

    /**
     * Whether to log a rejected handshake. Every client keeps trying a shard that has lost its data, so that is logged
     * once a minute.
     */
    boolean shouldLogRejection(ErrorCode code) {
        if (code != ErrorCode.WRONG_SHARD) {
            return true;
        } else if (Math.abs(clock.time() - wrongShardLoggedMs) < WRONG_SHARD_LOG_INTERVAL_MS) {
            return false;
        }
        wrongShardLoggedMs = clock.time();
        return true;
    }

    /** Stops counting a socket as half-open, because its handshake completed or it closed. */
    void onHandshakeEnded(ClientSocketHandler handler) {
        halfOpen.remove(handler);
        halfOpenOfGateways.remove(handler);
    }
}
