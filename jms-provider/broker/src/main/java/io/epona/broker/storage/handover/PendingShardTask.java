package io.epona.broker.storage.handover;

import io.epona.broker.effects.ShardTaskSetDecoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.effect.ShardMapRecordEncoder;
import io.epona.protocol.shard.ShardTask;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The drain or cancel that the deployment has yet to finish. Only shard 0 has one. Event loop only. */
public final class PendingShardTask implements JournaledState {
    private ShardTask task;
    private ShardTask durableTask;
    private long recordedAt;

    /** The pending task, which may not be durable yet; null for none. */
    public ShardTask get() {
        return task;
    }

    /** The task that belongs to the durable map; null for none. */
    public ShardTask durable() {
        return durableTask;
    }

    /**
     * Sets and journals the task, in the same record group as the map. {@link #onDurable} must follow.
     *
     * @param next null for none
     */
    public void set(ShardTask next, JournalEffectWriter effects) {
        if (!Objects.equals(task, next)) {
            task = next;
            recordedAt = write(effects);
        }
    }

    public void onDurable(ShardTask recorded) {
        durableTask = recorded;
    }

    private long write(JournalEffectWriter effects) {
        return ShardMapRecordEncoder.writeTask(effects, ShardTask.textOf(task));
    }

    public void restore(ShardTaskSetDecoder effect, long position) {
        task = ShardTask.parse(effect.text());
        durableTask = task;
        recordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return task == null ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (task != null && recordedAt < position && budget.admits(this::write)) {
            recordedAt = write(effects);
        }
    }
}
