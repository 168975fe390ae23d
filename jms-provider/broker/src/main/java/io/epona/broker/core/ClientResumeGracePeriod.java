package io.epona.broker.core;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.site.SiteStore;
import io.epona.logging.AsyncLogger;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Reserves messages after a restart for the connections that may still hold them, until the resume grace period ends.
 * Event loop only.
 */
final class ClientResumeGracePeriod {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ClientResumeGracePeriod.class);

    private final CoreSettings settings;
    private final BrokerEventLoop loop;
    private final JournalEffectWriter effects;
    private final DestinationRegistry destinations;
    private final ConnectionRegistry connections;
    private final boolean followsForcedPromotion;
    private final Queue<MessageQueue> queues = new ArrayDeque<>();

    ClientResumeGracePeriod(
            CoreSettings settings,
            BrokerEventLoop loop,
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            SiteStore site,
            ConnectionRegistry connections) {
        this.settings = settings;
        this.loop = loop;
        this.effects = effects;
        this.destinations = destinations;
        this.connections = connections;
        this.followsForcedPromotion = site.isNewlyForced();
    }

    /** @param lastNumber the last message number that was assigned before the restart, or a later one */
    void start(long lastNumber) {
        connections.redeliveryFlags().recover(followsForcedPromotion);
        for (MessageQueue queue : destinations.durableQueues()) {
            if (!queue.awaitedHolders().isEmpty()) {
                queue.awaitedHolders()
                        .onRestart(lastNumber, connections.predecessors().onRestart(queue));
                queues.add(queue);
            }
        }
        if (!queues.isEmpty()) {
            loop.schedule(destinations.shards().resumeGraceMs(settings.resumeGraceMs()), this::expire);
        }
    }

    private void expire() {
        for (MessageQueue queue = queues.poll(); queue != null; queue = queues.poll()) {
            for (Object holder : queue.awaitedHolders().all()) {
                ConnectionId connection = (ConnectionId) holder;
                connections.redeliveryFlags().flag(queue);
                // A connection that has reconnected but not finished its resume stays attached, so that the next
                // restart awaits it too.
                if (!connections.isAttached(connection, queue)) {
                    LOGGER.info(
                            "consumer did not resume after the restart: client={} queue={}", connection, queue.name());
                    effects.consumersDetached(connection, queue.number());
                    queue.withhold(0, effects.lastPosition());
                }
                queue.awaitedHolders().remove(connection);
            }
        }
        connections.redeliveryFlags().onGracePeriodEnded();
        loop.requestCycle();
    }

    /**
     * Whether any connection is still awaited. Until none is, the oldest part of the log may be the only record of it.
     */
    boolean isActive() {
        while (!queues.isEmpty() && queues.peek().awaitedHolders().isEmpty()) {
            queues.remove();
        }
        return !queues.isEmpty();
    }
}
