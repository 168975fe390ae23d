package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.List;

/**
 * Checks a move, or all moves of a drain, and changes nothing. It throws the error with which a move would be rejected.
 * For one change; methods block.
 */
final class MoveCheck {
    private static final String CANNOT_MOVE = "messages cannot move, and the move waits until they are consumed";

    private final ShardFanOut shards;
    private final List<AdminSession> all;
    private final ShardMapEditor editor;
    private final Findings findings = new Findings();
    private final ShardMap before;
    private ShardMap after;
    private int sources;
    private int targets;

    /** @param map that of shard 0; its move is assumed to end first */
    MoveCheck(ShardFanOut shards, ShardMapEditor editor, ShardMap map) throws JMSException {
        this.all = shards.all();
        this.shards = shards;
        this.editor = editor;
        this.before = ended(map);
        this.after = before;
        if (map.moving() != null) {
            findings.warn(
                    "an earlier move must end first",
                    "destinations=" + map.moving().destinations());
        }
    }

    private static ShardMap ended(ShardMap map) {
        return map.moving() == null ? map : ended(map.with(map.moving().advance()));
    }

    Findings ofMove(ShardRule rule) throws JMSException {
        plan(rule);
        return finish();
    }

    Findings ofDrain(int shard) throws JMSException {
        for (ShardRule rule : before.rules()) {
            if (ShardSets.contains(rule.shards(), shard)) {
                plan(rule.moveOff(shard));
            }
        }
        after = after.withoutShard(shard);
        sources |= ShardSets.of(shard);
        targets |= after.shardsWithSlots();
        for (MoveBlocker blocker : ShardState.backlog(shards.on(shard), "")) {
            if (blocker.kind() == MoveBlocker.Kind.TEMPORARY_DESTINATION) {
                findings.warn(
                        "temporary destinations cannot move, and the drain waits until they are deleted",
                        blocker.text());
            }
        }
        return finish();
    }

    private void plan(ShardRule rule) throws JMSException {
        ShardMap pausing = ShardMapEditor.valid(() -> after.with(rule));
        after = ended(pausing);
        if (rule.phase() == MovePhase.NONE) {
            return;
        }
        sources |= rule.sources();
        targets |= rule.targets();
        editor.checkSchedules(rule, rule.shards() & ~rule.finalShards());
        for (AdminSession shard : all) {
            String which = "shard=" + shard.shard();
            shard.rows(ReportType.SHARD_MOVE_CHECK, pausing.toString())
                    .forEach(row -> findings.warn(CANNOT_MOVE, which + " " + row.subject()));
        }
        for (int source : ShardSets.list(rule.sources())) {
            new ConsumerCheck(shards, after, findings).checkUnacknowledged(shards.on(source), rule);
        }
        new DefinitionCopier(all, rule::concerns).check(all);
    }

    private Findings finish() throws JMSException {
        StorageCheck storage = new StorageCheck(before, after, findings);
        for (int shard : ShardSets.list(sources | targets)) {
            storage.read(shards.on(shard));
        }
        for (int shard : ShardSets.list(targets)) {
            storage.checkRoom(shards.on(shard));
        }
        for (int shard : ShardSets.list(sources)) {
            new ConsumerCheck(shards, after, findings).checkMoved(shards.on(shard));
        }
        return findings;
    }
}
