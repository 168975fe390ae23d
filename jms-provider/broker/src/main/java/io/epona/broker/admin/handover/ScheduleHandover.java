package io.epona.broker.admin.handover;

import io.epona.broker.admin.ScheduleRequestHandler;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.destination.schedule.ScheduleSizeValidator;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import java.util.List;

/**
 * Moves a schedule between shards, and implements both sides. The source suspends the schedule while its transfer is
 * open, and the target continues after the last due time that was served, so each due time yields exactly one message.
 */
public final class ScheduleHandover {
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final CronScheduler scheduler;
    private final HeapBudget heap;

    public ScheduleHandover(
            ShardMembership shards,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            CronScheduler scheduler,
            HeapBudget heap) {
        this.shards = shards;
        this.effects = effects;
        this.numbers = numbers;
        this.scheduler = scheduler;
        this.heap = heap;
    }

    /** The first schedule whose destination has left this shard; null if there is none. */
    CronSchedule firstLeaving() {
        return scheduler.schedules().all().stream()
                .filter(schedule -> !ShardSets.contains(ruleOf(schedule).finalShards(), shards.shard()))
                .findFirst()
                .orElse(null);
    }

    ShardRule ruleOf(CronSchedule schedule) {
        return shards.map().ruleFor(schedule.destination(), schedule.isForQueue());
    }

    static QueueName destinationOf(CronSchedule schedule) {
        return new QueueName(schedule.destination(), !schedule.isForQueue(), "", "");
    }

    /** Returns the schedule with this number as the content of a transfer; null if there is none. */
    LockedTransfer lock(long number) {
        return scheduler.schedules().all().stream()
                .filter(schedule -> schedule.number() == number)
                .findFirst()
                .map(SuspendedSchedule::new)
                .orElse(null);
    }

    private final class SuspendedSchedule implements LockedTransfer {
        private final CronSchedule schedule;

        SuspendedSchedule(CronSchedule schedule) {
            this.schedule = schedule;
        }

        @Override
        public QueueName queue() {
            return destinationOf(schedule);
        }

        @Override
        public boolean isGone() {
            return scheduler.schedules().find(schedule.name()) != schedule;
        }

        @Override
        public BacklogTransfer read() {
            BacklogTransfer.Schedule copy = new BacklogTransfer.Schedule(
                    schedule.name(),
                    schedule.cron().toString(),
                    schedule.cron().zone().getId(),
                    schedule.properties(),
                    schedule.body(),
                    scheduler.lastDueMs(schedule));
            return new BacklogTransfer(HandoverScope.SCHEDULES, queue(), List.of(), copy, List.of(), List.of());
        }

        @Override
        public void settle(boolean isStored) {
            if (isStored) {
                scheduler.remove(schedule);
            }
        }
    }

    private static boolean isSame(CronSchedule known, BacklogTransfer transfer) {
        BacklogTransfer.Schedule copy = transfer.schedule();
        return destinationOf(known).equals(transfer.queue())
                && known.cron().toString().equals(copy.cron())
                && known.cron().zone().getId().equals(copy.zone())
                && known.properties().equals(copy.properties())
                && known.body().equals(copy.body());
    }

    /**
     * Adds the schedule, unless it is here already, in one record group with the transfer's outcome; or changes nothing
     * and throws.
     */
    void store(TransferFragment fragment, BacklogTransfer transfer) throws RequestRejectedException {
        BacklogTransfer.Schedule copy = transfer.schedule();
        if (copy == null || copy.lastDueMs() <= 0) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "batch has no valid schedule");
        }
        CronSchedule known = scheduler.schedules().find(copy.name());
        if (known != null && isSame(known, transfer)) {
            // The source was restored from a backup that precedes an earlier handover, so its due times are stale.
            shards.incoming().decide(fragment, true, 0, effects);
            return;
        } else if (known != null) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "target has another schedule of this name, delete one of them");
        }
        DestinationNameValidator.check(copy.name());
        DestinationNameValidator.check(transfer.queue().destination());
        ScheduleSizeValidator.check(copy.properties(), copy.body());
        CronSchedule schedule = new CronSchedule(
                numbers.take(),
                copy.name(),
                ScheduleRequestHandler.parse(copy.cron(), copy.zone()),
                !transfer.queue().isTopic(),
                transfer.queue().destination(),
                copy.properties(),
                copy.body());
        heap.charge(HeapBudget.Use.STORAGE, schedule.heapBytes());
        try (RecordGroup group = effects.openGroup()) {
            scheduler.add(schedule, copy.lastDueMs());
            shards.incoming().decide(fragment, true, 0, effects);
            group.end();
        }
    }
}
