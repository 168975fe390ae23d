package io.epona.jms.admin;

import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Gives the targets of a move a queue that was created on a source after the definitions were copied, once its backlog is refused. */
final class MissingQueueCopier {
    /** A queue that is being deleted is also missing on some shards, but only briefly. */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private final ShardFanOut shards;
    private final ShardRule rule;
    private final AdminSession source;
    private String lastBlocker = "";
    private long sinceNs;

    MissingQueueCopier(ShardFanOut shards, ShardRule rule, AdminSession source) {
        this.shards = shards;
        this.rule = rule;
        this.source = source;
    }

    /** @param blocker what the source's handover waits for */
    void onBlocked(String blocker, long nowNs) throws JMSException {
        if (!blocker.contains(BacklogReceipt.NO_SUCH_QUEUE)) {
            return;
        }
        if (!blocker.equals(lastBlocker)) {
            lastBlocker = blocker;
            sinceNs = nowNs;
        } else if (nowNs - sinceNs >= DELAY_NS) {
            lastBlocker = "";
            List<AdminSession> targets = new ArrayList<>();
            for (int target : ShardSets.list(rule.targets())) {
                targets.add(shards.on(target));
            }
            new DefinitionCopier(
                            List.of(source),
                            (name, isQueue) -> isQueue && rule.concerns(name, true) && blocker.contains(name + " "))
                    .copyTo(targets);
        }
    }
}
