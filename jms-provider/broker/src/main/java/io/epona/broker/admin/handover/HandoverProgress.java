package io.epona.broker.admin.handover;

import io.epona.broker.admin.report.ShardBacklogReport;
import io.epona.broker.destination.delivery.XaLockedMessages;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Describes a source's handover for operators: how much is left, why it waits, and for whom. It changes nothing. Event
 * loop only.
 */
public final class HandoverProgress {
    /**
     * The age at which a search's obstacles are no longer reported. A waiting client advances the search several times
     * a second, so older obstacles may be long gone.
     */
    private static final long STALE_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Limits how many blocked queues are described, because finding the holder of a message takes a pass over all
     * consumers.
     */
    private static final int MAX_DESCRIBED = 5;

    private final HandoverSource source;
    private final OpenWork work;
    private final ShardMembership shards;
    private final ShardConnections connections;
    private final XaBranchStore branches;
    private final BrokerEventLoop loop;

    public HandoverProgress(
            HandoverSource source,
            OpenWork work,
            ShardMembership shards,
            ShardConnections connections,
            XaBranchStore branches,
            BrokerEventLoop loop) {
        this.source = source;
        this.work = work;
        this.shards = shards;
        this.connections = connections;
        this.branches = branches;
        this.loop = loop;
    }

    /**
     * The rows for {@link ShardBacklogRow#HANDOVER} or {@link ShardBacklogRow#STALLS}.
     *
     * @throws IllegalArgumentException if the destinations are invalid
     */
    public List<ShardBacklogRow> rows(String about) {
        return about.equals(ShardBacklogRow.HANDOVER)
                ? searchRows()
                : work.stalls(ShardRule.onFirstShard(about.substring(ShardBacklogRow.STALLS.length())));
    }

    /** The rows with the handover's progress and obstacles; empty unless messages are being handed over. */
    private List<ShardBacklogRow> searchRows() {
        BacklogSearch search = source.search();
        if (search == null
                || shards.map() == null
                || search.mapVersion() != shards.map().version()) {
            return List.of();
        }
        List<QueueSweep> sweeps = search.sweeps();
        Set<ShardBacklogRow> rows = new LinkedHashSet<>();
        rows.add(new ShardBacklogRow(ShardBacklogRow.HANDOVER, ReasonTexts.ESTIMATED_LEFT + estimateLeft(sweeps)));
        if (loop.nanoTime() - search.lastStepNs() < STALE_NS
                && sweeps.stream().allMatch(sweep -> sweep.obstacle() != null)) {
            sweeps.stream()
                    .sorted(Comparator.comparingInt(sweep -> sweep.queue().number()))
                    .limit(MAX_DESCRIBED)
                    .forEach(sweep -> addObstacle(sweep, rows));
        }
        return List.copyOf(rows);
    }

    /**
     * Estimates how many messages remain to be handed over, assuming that a queue's messages are spread evenly over the
     * slots that it still has. An exact count would read each message twice.
     */
    private long estimateLeft(List<QueueSweep> sweeps) {
        ShardRule rule = shards.map().moving();
        if (rule == null) {
            return sweeps.stream().mapToLong(QueueSweep::countRemaining).sum();
        }
        int[] slotsByTarget = new int[ShardMap.MAX_SHARDS];
        for (int slot = 0; slot < ShardRule.SLOTS; slot++) {
            slotsByTarget[rule.targetOf(slot)] += rule.sourceOf(slot) == shards.shard() ? 1 : 0;
        }
        Map<MessageQueue, Integer> leavingSlots = new HashMap<>();
        sweeps.forEach(sweep -> leavingSlots.merge(sweep.queue(), slotsByTarget[sweep.target()], Integer::sum));
        double left = 0;
        for (QueueSweep sweep : sweeps) {
            int slots = Math.max(1, slotsByTarget[shards.shard()] + leavingSlots.get(sweep.queue()));
            left += (double) sweep.countRemaining() * slotsByTarget[sweep.target()] / slots;
        }
        return (long) Math.ceil(left);
    }

    private void addObstacle(QueueSweep sweep, Set<ShardBacklogRow> rows) {
        MessageQueue queue = sweep.queue();
        String name = ShardBacklogReport.name(queue);
        rows.add(new ShardBacklogRow(ShardBacklogRow.HANDOVER, ReasonTexts.withReason(name, sweep.obstacle())));
        connections.consuming(queue, sweep::awaits).stream()
                .limit(MAX_DESCRIBED)
                .forEach(connection -> rows.add(new ShardBacklogRow("consumer", name + " " + connection)));
        branches.all().stream()
                .filter(branch -> hasAwaited(branch, sweep))
                .limit(MAX_DESCRIBED)
                .forEach(branch -> rows.add(new ShardBacklogRow("branch", name + " xid=" + branch.xid())));
    }

    private static boolean hasAwaited(XaBranch branch, QueueSweep sweep) {
        XaLockedMessages messages = branch.work().consumed().get(sweep.queue());
        boolean[] isFound = {false};
        if (messages != null) {
            messages.forEach((chunk, index) -> isFound[0] |= sweep.awaits(chunk.number(index)));
        }
        return isFound[0];
    }
}
