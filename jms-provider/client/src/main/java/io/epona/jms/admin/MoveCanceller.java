package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Returns the slots of a move to their sources, with maps that any release can follow.
 *
 * <p>Until shard 0 has the assigned phase, no target has a message of the move, and the phases are undone one by one. From then on, a
 * key's older messages may be on the source and its newer ones on the target. They must first be on one shard again, so that move is
 * finished and then reversed. For one thread; methods block.
 */
final class MoveCanceller {
    private final ShardMapEditor editor;
    private final Consumer<String> progress;

    MoveCanceller(ShardMapEditor editor, Consumer<String> progress) {
        this.editor = editor;
        this.progress = progress;
    }

    /** Returns the rule as it is afterwards. */
    ShardStatus.Rule cancel() throws JMSException {
        ShardMap map = editor.current();
        ShardRule move = map.moving();
        if (move == null) {
            // An interrupted cancel may have reached only shard 0.
            editor.finish(map);
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "no move is in progress");
        }
        while (isUnassigned(map.moving(), move)) {
            editor.checkSchedules(move, move.shards() & ~move.initialShards());
            map = retreat(map);
        }
        map = editor.finish(map);
        if (map.ruleOf(move.destinations()).finalShards() == move.finalShards()) {
            map = reverse(map, move);
        }
        ShardRule result = map.ruleOf(move.destinations());
        return new ShardStatus.Rule(
                result.destinations(), ShardSets.list(result.finalShards()), move.isUnordered(), "");
    }

    /** The map does not tell a reversal from any other move, so a second cancel would undo it. */
    private ShardMap reverse(ShardMap map, ShardRule move) throws JMSException {
        String targets = ShardSets.list(move.initialShards()).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        String advice = "do not repeat cancel, which would undo the move back; continue with epona shards resume, or"
                + " if that move has not begun, with epona shards move '" + move.destinations() + "' --to " + targets
                + (move.isUnordered() ? " --unordered" : "");
        progress.accept("moving back; if this is interrupted, " + advice);
        try {
            return editor.move(map, map.ruleOf(move.destinations()).moveTo(move.initialShards(), move.isUnordered()));
        } catch (JMSException e) {
            ErrorCode code = Stream.of(ErrorCode.values())
                    .filter(each -> each.label().equals(e.getErrorCode()))
                    .findFirst()
                    .orElse(ErrorCode.ILLEGAL_STATE);
            String reason = e.getMessage().replace(code.label() + " ", "").replace(ShardMapEditor.REPEAT, "");
            throw JmsExceptionFactory.of(code, reason + "; " + advice, e);
        }
    }

    private static boolean isUnassigned(ShardRule current, ShardRule move) {
        return current != null
                && current.phase() != MovePhase.ASSIGNED
                && current.destinations().equals(move.destinations())
                && current.finalShards() == move.finalShards();
    }

    /** Returns the next map of shard 0, which is another client's if that was first. */
    private ShardMap retreat(ShardMap map) throws JMSException {
        try {
            editor.publish(map);
            ShardMap next = map.with(map.moving().retreat());
            editor.offer(next);
            return next;
        } catch (JMSException e) {
            return editor.successorOf(map, e);
        }
    }
}
