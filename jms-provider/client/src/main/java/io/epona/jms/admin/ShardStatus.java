package io.epona.jms.admin;

import java.util.List;

/**
 * The state of a deployment's shards.
 *
 * @param version that of the shard map; 0 for a broker without shards, which is then the only shard
 * @param blockers what the move or drain in progress is waiting for, one line each
 */
public record ShardStatus(long version, List<Shard> shards, List<Rule> rules, List<String> blockers) {
    /**
     * One shard.
     *
     * @param address its URI; empty for a broker without shards
     * @param isReachable whether it has responded; if not, the figures are 0
     * @param version that of its copy of the map
     * @param messages the number in all its queues and subscriptions
     * @param inDoubt the number of its prepared cross-shard transactions
     */
    public record Shard(int number, String address, boolean isReachable, long version, long messages, long inDoubt) {}

    /**
     * A placement rule.
     *
     * @param destinations {@code queue://pattern} or {@code topic://pattern}
     * @param shards those that have its slots, or will once its move has ended
     * @param move the phase of its move: {@code fenced}, {@code closed} or {@code assigned}; empty for none
     */
    public record Rule(String destinations, List<Integer> shards, boolean isUnordered, String move) {}
}
