package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.ShardTask;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes the conditions for which a change of the shard map waits, one in each line. Its methods block. */
final class ChangeBlockers {
    private final ShardFanOut shards;

    ChangeBlockers(ShardFanOut shards) {
        this.shards = shards;
    }

    List<String> unreachable(ShardMap map) {
        return map.addresses().keySet().stream()
                .filter(shard -> !shards.isReachable(shard))
                .map(shard -> "unreachable " + map.describe(ShardSets.of(shard)))
                .toList();
    }

    /** Describes the connections that have yet to apply the map. */
    List<String> behind() throws JMSException {
        List<String> lines = new ArrayList<>();
        for (AdminSession shard : shards.all()) {
            ShardState state = ShardState.read(shard);
            if (state.behind() > 0) {
                lines.add(
                        "shard=" + shard.shard() + " connections=" + state.behind() + " first: " + state.firstBehind());
            }
        }
        return lines;
    }

    /**
     * Lists the conditions that would block the unfinished move if it were resumed now, or those of the drain if no
     * move is unfinished.
     */
    List<String> of(ShardMap map) throws JMSException {
        ShardRule rule = map.moving();
        if (rule == null) {
            return ofDrain(map);
        }
        List<String> lines = new ArrayList<>(unreachable(map));
        for (int source : ShardSets.list(rule.phase() == MovePhase.ASSIGNED ? rule.sources() : 0)) {
            if (shards.isReachable(source)) {
                AdminSession shard = shards.on(source);
                ShardState.backlog(shard, Long.toString(ShardState.read(shard).lastMessage()))
                        .forEach(line -> lines.add("shard=" + source + " " + line));
                ShardHandover.progressOf(shard).forEach(line -> lines.add("shard=" + source + " " + line));
            }
        }
        return lines;
    }

    private List<String> ofDrain(ShardMap map) throws JMSException {
        ShardTask task = shards.isReachable(0) ? ShardState.read(shards.on(0)).task() : null;
        if (!(task instanceof ShardTask.Drain drain) || !map.addresses().containsKey(drain.shard())) {
            return List.of();
        } else if (!unreachable(map).isEmpty()) {
            return unreachable(map);
        } else if (ShardSets.contains(map.shardsWithSlots(), drain.shard())) {
            return behind();
        }
        AdminSession shard = shards.on(drain.shard());
        return Stream.concat(ShardState.backlog(shard, "").stream(), ShardHandover.progressOf(shard).stream())
                .map(line -> "shard=" + drain.shard() + " " + line)
                .toList();
    }
}
