package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.HandoverRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the holds of a move short. It finds the work that a move should not start behind, and tells the targets which
 * keys the sources still have. For one thread; methods block.
 */
final class MoveHolds {
    private final ShardFanOut shards;

    MoveHolds(ShardFanOut shards) {
        this.shards = shards;
    }

    /**
     * Describes the open work behind which a move would stall consumers. A line stays the same until its work has
     * ended.
     */
    List<String> stalls(ShardRule rule) throws JMSException {
        List<String> lines = new ArrayList<>();
        for (AdminSession source : reachable(rule.sources())) {
            ShardState.backlog(source, ShardBacklogRow.STALLS + rule.destinations())
                    .forEach(line -> lines.add("shard=" + source.shard() + " " + line));
        }
        return lines;
    }

    /**
     * In a closed move, makes the sources recall prefetched messages. In an assigned move, tells the targets which keys
     * the sources still have, so that they release the others.
     */
    void survey(ShardMap map) throws JMSException {
        BacklogSelection selection = new BacklogSelection(HandoverScope.REMAINING_KEYS, 0, map.version(), 0);
        for (AdminSession source : reachable(map.moving().sources())) {
            TransferFragment keys = source.call(HandoverRequests.take(selection, BacklogReceipt.NONE))
                    .fragment();
            int targets = keys.content().length == 0 ? 0 : map.moving().targets();
            for (AdminSession target : reachable(targets)) {
                target.call(HandoverRequests.put(keys, 0));
            }
        }
    }

    private List<AdminSession> reachable(int set) throws JMSException {
        List<AdminSession> sessions = new ArrayList<>();
        for (int shard : ShardSets.list(set)) {
            if (shards.isReachable(shard)) {
                sessions.add(shards.on(shard));
            }
        }
        return sessions;
    }
}
