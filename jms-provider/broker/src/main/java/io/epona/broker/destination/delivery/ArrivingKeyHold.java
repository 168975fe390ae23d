package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.protocol.shard.ShardRule;

/** Keeps a move's target from delivering the keys that it gains, while it delivers its others. Event loop only. */
final class ArrivingKeyHold {
    private final ShardMembership shards;
    private final QueuedMessageReader reader;
    /** That of the last move; null before the first. */
    private OtherKeys filter;

    /** Accepts the messages from before the reserved numbers {@code (after, last]}, and those after them whose keys were here before. */
    private record OtherKeys(MovingKeys keys, long after, long last) implements QueueEntryFilter {
        @Override
        public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
            return chunk.number(index) <= after || chunk.number(index) > last;
        }

        @Override
        public boolean matches(QueueEntryChunk chunk, int index) {
            return chunk.number(index) <= after || chunk.number(index) > last && !keys.mayBeArriving(chunk, index);
        }
    }

    ArrivingKeyHold(ShardMembership shards, QueuedMessageReader reader) {
        this.shards = shards;
        this.reader = reader;
    }

    /** Accepts what a queue may deliver now; null for everything. It is the same object throughout a move. */
    QueueEntryFilter filterFor(QueueName queue) {
        ShardRule rule = shards.arriving();
        if (rule == null || !rule.concerns(queue.destination(), !queue.isTopic())) {
            return null;
        }
        long after = shards.incoming().after();
        if (filter == null || filter.after() != after) {
            filter = new OtherKeys(
                    new MovingKeys(rule, shards.shard(), reader),
                    after,
                    shards.incoming().last());
        }
        return filter;
    }
}
