package io.epona.broker.core;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.destination.Destinations;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.session.Connections;
import io.epona.broker.session.Service;
import io.epona.broker.store.ConnectionId;
import io.epona.broker.store.EffectWriter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves messages after a restart for the connections that may still hold them, until the resume grace period ends.
 * Event loop only.
 */
final class FormerHolders {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormerHolders.class);

    private final CoreSettings settings;
    private final BrokerLoop loop;
    private final EffectWriter effects;
    private final Destinations destinations;
    private final Connections connections;
    private final Queue<MessageQueue> queues = new ArrayDeque<>();

    FormerHolders(Service service, Connections connections) {
        this.settings = service.settings();
        this.loop = service.loop();
        this.effects = service.state().effects();
        this.destinations = service.state().destinations();
        this.connections = connections;
    }

    /** Starts the grace period. */
    void await() {
        for (MessageQueue queue : destinations.durableQueues()) {
            if (!queue.awaitedHolders().isEmpty()) {
                queues.add(queue);
            }
        }
        if (!queues.isEmpty()) {
            loop.schedule(settings.resumeGraceMs(), this::giveUp);
        }
    }

    private void giveUp() {
        for (MessageQueue queue = queues.poll(); queue != null; queue = queues.poll()) {
            for (Object holder : queue.awaitedHolders().all()) {
                ConnectionId connection = (ConnectionId) holder;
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
        loop.requestCycle();
    }

    /**
     * Whether any connection is still awaited. Until none is, the oldest part of the log may be the only record of it.
     */
    boolean areAwaited() {
        while (!queues.isEmpty() && queues.peek().awaitedHolders().isEmpty()) {
            queues.remove();
        }
        return !queues.isEmpty();
    }
}
