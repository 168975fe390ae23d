package io.epona.broker.admin.handover;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * On a move's target, releases the held keys that the sources' {@linkplain HoldSurvey surveys} no longer list. Event
 * loop only.
 */
public final class HoldRelease {
    private final ShardMembership shards;
    private final OpenWork work;
    private final DeliveryScheduler deliveries;
    private final MovingKeyHolds holds;

    /** The queues that existed when the last reports arrived. */
    private final Set<MessageQueue> known = Collections.newSetFromMap(new WeakHashMap<>());

    private long knownVersion;

    public HoldRelease(ShardMembership shards, OpenWork work, DeliveryScheduler deliveries, MovingKeyHolds holds) {
        this.shards = shards;
        this.work = work;
        this.deliveries = deliveries;
        this.holds = holds;
    }

    /**
     * Releases held keys according to a source's reports of its remaining keys. Reports for another map version are
     * ignored.
     */
    void apply(TransferFragment reports) throws RequestRejectedException {
        ShardRule rule = shards.arriving();
        if (rule == null
                || rule.phase() != MovePhase.ASSIGNED
                || reports.mapVersion() != shards.map().version()
                || !ShardSets.list(rule.sources()).contains(reports.source())) {
            return;
        }
        Map<MessageQueue, Long> ids = new LinkedHashMap<>();
        work.queuesOf(rule).forEach((queue, receivers) -> {
            // The source may not have had a new subscription yet, which goes on to read history there.
            if (!known.add(queue) || knownVersion != reports.mapVersion() || rule.isForQueues()) {
                ids.put(queue, OpenWork.idOf(queue, receivers));
            }
        });
        knownVersion = reports.mapVersion();
        holds.arriving().onReports(reports.source(), RemainingKeys.decode(reports.content()), ids);
        ids.keySet().stream().filter(queue -> queue.consumerCount() > 0).forEach(deliveries::schedule);
    }

    /** Called when a transfer was added to a queue. */
    void onStored(MessageQueue queue) {
        holds.arriving().onStored(queue);
    }
}
