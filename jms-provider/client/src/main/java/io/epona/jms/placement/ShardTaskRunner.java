package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.ShardTask;
import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Starts and finishes the {@linkplain ShardTask tasks} of a deployment. Each next step follows from the map and the
 * task, so any number of clients may run one at once. For one thread; methods block.
 *
 * <p>Once a move is assigned, a key's older messages may be on the source and its newer ones on the target. They must
 * first be on one shard again, so a cancel finishes that move and then reverses it.
 */
final class ShardTaskRunner {
    private final ShardMapEditor editor;
    private final Consumer<String> progress;

    ShardTaskRunner(ShardMapEditor editor, Consumer<String> progress) {
        this.editor = editor;
        this.progress = progress;
    }

    /** Finishes the move of a map that shard 0 has, and then its task. Returns the resulting map. */
    ShardMap finish(ShardMap start) throws JMSException {
        return finish(start, task -> true);
    }

    private ShardMap finish(ShardMap start, Predicate<ShardTask> isWanted) throws JMSException {
        return runTasks(editor.finish(start), isWanted);
    }

    /**
     * Finishes a command's task, or withdraws it if one of its steps is rejected. Otherwise the task would block all
     * other changes or keep senders paused, and would go on unexpectedly once the cause was gone.
     */
    private ShardMap finishOrWithdraw(ShardMap start, ShardTask task) throws JMSException {
        try {
            return finish(start, task::equals);
        } catch (JMSException e) {
            if (isRejection(e)) {
                try {
                    ShardState first = editor.first();
                    if (task.equals(first.task())) {
                        editor.publish(editor.assign(first.map(), null));
                    }
                } catch (JMSException failure) {
                    e.addSuppressed(failure);
                }
            }
            throw e;
        }
    }

    private static boolean isRejection(JMSException e) {
        return ErrorCode.NOT_SUPPORTED.label().equals(e.getErrorCode())
                || ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode()) && !(e instanceof WaitTimeoutException);
    }

    /** Finishes the task of shard 0, after a move has ended with this map. */
    void runTasks(ShardMap start) throws JMSException {
        runTasks(start, task -> true);
    }

    private ShardMap runTasks(ShardMap start, Predicate<ShardTask> isWanted) throws JMSException {
        ShardMap map = start;
        while (true) {
            ShardState first = editor.first();
            if (first.task() == null || !isWanted.test(first.task())) {
                return first.map().version() == map.version() ? map : editor.finish(first.map());
            }
            map = editor.finish(
                    first.map().version() == map.version()
                            ? editor.attempt(map, current -> step(current, first.task()))
                            : first.map());
        }
    }

    /** Starts the next move of a task, or removes the shard that has none left. */
    private ShardMap step(ShardMap map, ShardTask task) throws JMSException {
        if (task instanceof ShardTask.Cancel cancel) {
            return editor.startMove(
                    map, map.ruleOf(cancel.destinations()).moveTo(cancel.initialShards(), cancel.isUnordered()));
        }
        int shard = ((ShardTask.Drain) task).shard();
        for (ShardRule rule : map.rules()) {
            if (ShardSets.contains(rule.shards(), shard)) {
                return editor.startMove(map, rule.moveOff(shard));
            }
        }
        return editor.remove(map, shard);
    }

    /**
     * Finishes the move and the cancel that precede a new move, and returns the resulting map. A cancel of the same
     * destinations is withdrawn instead of moving them back first.
     */
    ShardMap prepareMove(String destinations, Collection<Integer> targets) throws JMSException {
        ShardMap map = editor.current();
        ShardRule earlier = map.moving();
        boolean isRepeated = earlier != null
                && earlier.destinations().equals(destinations)
                && Set.copyOf(ShardSets.list(earlier.finalShards())).equals(new HashSet<>(targets));
        return isRepeated
                ? finishBeforeMove(destinations)
                : finishEarlier("move", map, unused -> finishBeforeMove(destinations));
    }

    /**
     * Finishes an earlier move before a new change. It reports that the new change has not started, since the operator
     * would otherwise take the earlier move's progress and errors for its own.
     */
    private ShardMap finishEarlier(String change, ShardMap map, ShardMapEditor.Change step) throws JMSException {
        ShardRule earlier = map.moving();
        if (earlier == null) {
            return step.apply(map);
        }
        progress.accept("this " + change + " has not started, an earlier move must end first: destinations="
                + earlier.destinations() + " shards=" + ShardSets.list(earlier.finalShards()));
        try {
            return step.apply(map);
        } catch (JMSException e) {
            progress.accept("this " + change + " has not started, and starts only if you repeat the command");
            throw e;
        }
    }

    private ShardMap finishBeforeMove(String destinations) throws JMSException {
        ShardMap map = editor.resume();
        while (editor.first().task() instanceof ShardTask.Cancel cancel) {
            map = cancel.destinations().equals(destinations)
                    ? editor.finish(editor.attempt(map, current -> editor.assign(current, null)))
                    : finish(map, cancel::equals);
        }
        return map;
    }

    /**
     * Drains and removes a shard, after finishing any earlier task.
     *
     * @param check runs before the drain is recorded, and returns the map that it was given
     */
    void drain(int shard, ShardMapEditor.Change check) throws JMSException {
        ShardTask drain = new ShardTask.Drain(shard);
        ShardMap map = editor.current();
        map = drain.equals(editor.first().task())
                ? editor.resume()
                : finishEarlier("drain", map, unused -> editor.resume());
        while (map.addresses().containsKey(shard)
                && !drain.equals(editor.first().task())) {
            map = finish(map, task -> !drain.equals(task));
            if (map.addresses().containsKey(shard)) {
                ShardMap next = editor.attempt(map, check);
                map = next.equals(map) ? record(map, drain) : next;
            }
        }
        if (map.addresses().containsKey(shard)
                && finishOrWithdraw(map, drain).addresses().containsKey(shard)) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "drain was cancelled: shard=" + shard);
        }
    }

    /** Records a task on shard 0, and returns the next map, which may be that of a client that came first. */
    private ShardMap record(ShardMap map, ShardTask task) throws JMSException {
        return editor.attempt(map, current -> editor.assign(current, task));
    }

    /** See {@link ShardChanges#cancel}. */
    Placement cancel() throws JMSException {
        while (true) {
            ShardState first = editor.first();
            ShardMap map = first.map();
            ShardRule move = map.moving();
            if (first.task() instanceof ShardTask.Cancel cancel) {
                announce(cancel, move);
                return resultOf(cancel, finishOrWithdraw(map, cancel));
            } else if (move != null) {
                ShardTask.Cancel cancel = ShardTask.Cancel.of(move);
                if (move.phase() != MovePhase.ASSIGNED) {
                    editor.checkSchedules(move, move.shards() & ~move.initialShards());
                }
                announce(cancel, move);
                ShardMap next = record(map, cancel);
                if (isCancelled(cancel, editor.first())) {
                    return resultOf(cancel, finishOrWithdraw(next, cancel));
                }
            } else if (!(first.task() instanceof ShardTask.Drain drain)) {
                // An interrupted cancel may have reached only shard 0.
                editor.finish(map);
                throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "no move is in progress");
            } else if (withdraw(map, drain)) {
                return new Placement("", List.of(drain.shard()), false);
            }
        }
    }

    /** Explains why a cancellation first reports the progress of the move that it cancels. */
    private void announce(ShardTask.Cancel cancel, ShardRule move) {
        if (move != null && move.phase() == MovePhase.ASSIGNED && cancel.undoes(move)) {
            progress.accept("the move is already assigned, so cancel first finishes it and then moves back to shards "
                    + ShardSets.list(cancel.initialShards()));
        }
    }

    /**
     * Whether a cancellation is recorded or already complete. Another client may have finished it as soon as it was
     * recorded.
     */
    private static boolean isCancelled(ShardTask.Cancel cancel, ShardState first) {
        return cancel.equals(first.task()) || cancel.isEndedBy(first.map());
    }

    /**
     * Ends a drain between two moves. Returns false if another client has continued or finished the drain meanwhile.
     */
    private boolean withdraw(ShardMap map, ShardTask.Drain drain) throws JMSException {
        ShardMap next = editor.attempt(map, current -> editor.assign(current, null));
        if (drain.equals(editor.first().task()) || !next.addresses().containsKey(drain.shard())) {
            return false;
        }
        editor.finish(next);
        return true;
    }

    private static Placement resultOf(ShardTask.Cancel cancel, ShardMap map) throws JMSException {
        ShardRule rule = map.ruleOf(cancel.destinations());
        if (cancel.undoes(rule) && cancel.finalShards() != cancel.initialShards()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "cancel has ended without moving back, since the supervisor or another command has backed off or"
                            + " withdrawn it: destinations=" + rule.destinations() + " shards="
                            + ShardSets.list(rule.finalShards()));
        }
        return new Placement(rule.destinations(), ShardSets.list(rule.finalShards()), cancel.isUnordered());
    }
}
