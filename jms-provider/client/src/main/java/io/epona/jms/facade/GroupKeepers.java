package io.epona.jms.facade;

import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.shard.ShardedConsumer;
import io.epona.protocol.wire.DestinationKind;
import java.util.HashMap;
import java.util.Map;

/**
 * The consumer of a session that {@linkplain ShardedConsumer#keepGroupOf keeps a group} of each queue or subscription.
 * A session has one thread, so it has finished a message when it asks the same source for the next, through whichever
 * consumer. A receive from another source may be part of the work, such as the wait for a reply. Lock held.
 */
final class GroupKeepers {
    private final Map<Source, ShardedConsumer> bySource = new HashMap<>();

    private record Source(DestinationKind kind, String destination, String subscription) {
        static Source of(ConsumerDestinationSpec spec) {
            return new Source(spec.kind(), spec.destination(), spec.subscription());
        }
    }

    void add(ConsumerDestinationSpec spec, ShardedConsumer keeper) {
        ShardedConsumer former = bySource.put(Source.of(spec), keeper);
        if (former != null && former != keeper) {
            former.releaseGroup();
        }
    }

    /** Called when the session asks a source for its next message. */
    void release(ConsumerDestinationSpec spec) {
        ShardedConsumer keeper = bySource.isEmpty() ? null : bySource.remove(Source.of(spec));
        if (keeper != null) {
            keeper.releaseGroup();
        }
    }

    /** Forgets a closed consumer, whose group the broker has released. */
    void remove(ConsumerDestinationSpec spec, ShardedConsumer closed) {
        bySource.remove(Source.of(spec), closed);
    }
}
