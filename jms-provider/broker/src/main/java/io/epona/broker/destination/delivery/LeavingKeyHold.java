package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.protocol.shard.ShardRule;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Briefly keeps a move's source from delivering the keys that it gives up. Otherwise a consumer would get the messages
 * that the move has recalled from it again, before the handover takes them. Event loop only.
 */
final class LeavingKeyHold {
    /** The handover polls several times a second. If it cannot go on, the backlog must be consumed here. */
    private static final long HOLD_MS = 3_000;

    private final ShardMembership shards;
    private final DestinationPolicyResolver policies;
    private final QueuedMessageReader reader;
    private final BrokerEventLoop loop;
    private final Consumer<MessageQueue> onReleased;
    private final Map<MessageQueue, QueueEntryFilter> filters = new IdentityHashMap<>();

    LeavingKeyHold(
            DestinationPolicyResolver policies,
            QueuedMessageReader reader,
            BrokerEventLoop loop,
            Consumer<MessageQueue> onReleased) {
        this.policies = policies;
        this.shards = policies.shards();
        this.reader = reader;
        this.loop = loop;
        this.onReleased = onReleased;
    }

    /** Begins or extends the hold of a queue, unless the move has ended. */
    void begin(MessageQueue queue) {
        ShardRule rule = shards.map() == null ? null : shards.map().moving();
        if (rule == null || !ArrivingKeyHold.concerns(rule, queue)) {
            return;
        }
        MovingKeys keys = new MovingKeys(rule, policies, reader);
        QueueEntryFilter filter = new StayingKeys(keys);
        filters.put(queue, filter);
        loop.schedule(HOLD_MS, () -> {
            if (filters.remove(queue, filter) && !queue.isDiscarded()) {
                onReleased.accept(queue);
            }
        });
    }

    /** Accepts what a queue may deliver now; null for everything. */
    QueueEntryFilter filterFor(MessageQueue queue) {
        return filters.isEmpty() ? null : filters.get(queue);
    }

    private record StayingKeys(MovingKeys keys) implements QueueEntryFilter {
        @Override
        public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
            return keys.fetch(chunk, index);
        }

        @Override
        public boolean matches(QueueEntryChunk chunk, int index) {
            return keys.targetOf(chunk, index) < 0;
        }
    }
}
