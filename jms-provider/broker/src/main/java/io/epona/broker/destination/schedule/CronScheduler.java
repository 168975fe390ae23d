package io.epona.broker.destination.schedule;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardSets;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Sends the messages of cron schedules when they are due. A schedule is journaled as a producer whose sequences are its
 * due times, so one record holds both a message and the fact that its due time was served. Each due time therefore
 * yields exactly one message. Times missed while the broker was down are served afterwards, as are those that find
 * their destination paused or full: the schedule then waits in line with other producers. Event loop only; there is no
 * timer without a schedule.
 */
public final class CronScheduler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(CronScheduler.class);

    /** Due times are wall-clock times and the clock may be adjusted, so it is checked at this interval. */
    private static final long CLOCK_CHECK_MS = 1_000;
    /** How many messages one task sends. */
    private static final int TASK_LIMIT = 100;

    private static final long NEVER = Long.MAX_VALUE;

    private final BrokerEventLoop loop;
    private final FlowControl flow;
    private final ProducerThrottle throttle;
    private final EpochClock clock;
    private final CronScheduleRegistry schedules;
    private final DuplicateSendDetector duplicateDetector;
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final JournalEffectWriter effects;
    private final GeneratedMessageEncoder message = new GeneratedMessageEncoder();
    /** When each schedule is due next, by its number. */
    private final Map<Long, Long> nextMs = new HashMap<>();

    /** The schedules whose due message could not be sent, by their numbers, until they have caught up. */
    private final Map<Long, OverdueSchedule> overdue = new HashMap<>();

    private BrokerEventLoop.Timer timer;

    public CronScheduler(
            BrokerEventLoop loop,
            FlowControl flow,
            EpochClock clock,
            CronScheduleRegistry schedules,
            DuplicateSendDetector duplicateDetector,
            DestinationRegistry destinations,
            SentMessageRouter router,
            JournalEffectWriter effects) {
        this.loop = loop;
        this.flow = flow;
        this.clock = clock;
        this.schedules = schedules;
        this.duplicateDetector = duplicateDetector;
        this.destinations = destinations;
        this.router = router;
        this.effects = effects;
        this.throttle = flow.throttle();
    }

    /** Called when the broker starts serving. */
    public void begin() {
        schedules.all().forEach(schedule -> duplicateDetector.adopt(schedule.number()));
        arm();
    }

    public CronScheduleRegistry schedules() {
        return schedules;
    }

    /** Adds a schedule, whose first due time is after now. */
    public void add(CronSchedule schedule) {
        add(schedule, clock.time());
    }

    /** Adds a schedule whose due times up to this one have been served. */
    public void add(CronSchedule schedule, long lastDueMs) {
        schedules.add(schedule, effects, lastDueMs);
        duplicateDetector.advance(schedule.number(), lastDueMs, effects.lastPosition());
        arm();
    }

    /** The time up to which a schedule's due times have been served. */
    public long lastDueMs(CronSchedule schedule) {
        return duplicateDetector.lastSequence(schedule.number());
    }

    /** Whether a schedule is suspended, because another shard may have taken it over. */
    public boolean isLeaving(CronSchedule schedule) {
        return destinations.shards().outgoing().hasSchedule(schedule.number());
    }

    public void remove(CronSchedule schedule) {
        nextMs.remove(schedule.number());
        OverdueSchedule late = overdue.remove(schedule.number());
        if (late != null && late.awaited != null) {
            flow.forget(late.awaited, late);
        }
        schedules.remove(schedule, effects);
        if (duplicateDetector.forget(schedule.number())) {
            effects.producerForgotten(schedule.number());
        }
    }

    /** When a schedule is due next, 0 for never. */
    public long nextMs(CronSchedule schedule) {
        long next = nextMs.computeIfAbsent(schedule.number(), number -> {
            Instant due = schedule.cron().next(Instant.ofEpochMilli(duplicateDetector.lastSequence(number)));
            return due == null ? NEVER : due.toEpochMilli();
        });
        return next == NEVER ? 0 : next;
    }

    /** An overdue schedule. Runs when the destination that it waits for accepts messages again. */
    private final class OverdueSchedule implements Runnable {
        private final CronSchedule schedule;
        /** Null while it is retried by the timer. */
        private DestinationSendGate awaited;

        private boolean isRefused;

        OverdueSchedule(CronSchedule schedule) {
            this.schedule = schedule;
        }

        @Override
        public void run() {
            awaited = null;
            sendDue(schedule, clock.time(), 1);
            setTimer(0);
        }
    }

    private boolean isBlocked(CronSchedule schedule) {
        OverdueSchedule late = overdue.get(schedule.number());
        return late != null && (late.awaited != null || late.isRefused) || isLeaving(schedule);
    }

    private void arm() {
        long next = NEVER;
        long nowMs = clock.time();
        for (CronSchedule schedule : schedules.all()) {
            long due = isBlocked(schedule) ? nowMs + CLOCK_CHECK_MS : nextMs(schedule);
            next = Math.min(next, due == 0 ? NEVER : due);
        }
        if (next != NEVER) {
            setTimer(Math.max(0, Math.min(CLOCK_CHECK_MS, next - nowMs)));
        }
    }

    private void setTimer(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = loop.schedule(delayMs, this::run);
    }

    private void run() {
        timer = null;
        long nowMs = clock.time();
        int left = TASK_LIMIT;
        for (CronSchedule schedule : schedules.all()) {
            OverdueSchedule late = overdue.get(schedule.number());
            if (late == null || late.awaited == null) {
                left -= sendDue(schedule, nowMs, left);
            }
        }
        arm();
    }

    /** Sends the messages of a schedule that are due, up to a limit; returns how many. */
    private int sendDue(CronSchedule schedule, long nowMs, int limit) {
        int count = 0;
        while (nextMs(schedule) != 0 && nextMs(schedule) <= nowMs) {
            if (count == limit || isLeaving(schedule) || !trySend(schedule, nextMs(schedule), nowMs)) {
                return count;
            }
            count++;
        }
        overdue.remove(schedule.number());
        return count;
    }

    private boolean trySend(CronSchedule schedule, long dueMs, long nowMs) {
        try {
            if (effects.reserve().isDiskFull()) {
                throw effects.reserve().rejection();
            }
            if (destinations.shards().isRestored()) {
                // The subscriptions that are newer than its backup would miss the message.
                throw new RequestRejectedException(ErrorCode.WRONG_SHARD, ShardMembership.RESTORED);
            }
            checkIsPlacedHere(schedule);
            SendDestination destination =
                    destinations.target(schedule.destination(), schedule.isForQueue(), DestinationAuthorizer.BROKER);
            // Earlier versions stored schedules without this check.
            ScheduleSizeValidator.check(schedule.properties(), schedule.body());
            StoredMessage encoded = message.encode(fields(schedule, dueMs), nowMs);
            List<SendDestination> targets = router.routes().resolve(destination, encoded, throttle.heap());
            DestinationSendGate gate = DestinationSendGate.firstClosed(targets, _ -> false);
            if (gate != null) {
                postpone(schedule, gate, gate.describe());
                return false;
            }
            int queueCount =
                    targets.stream().mapToInt(target -> target.queues().size()).sum();
            throttle.heap().charge(HeapBudget.Use.STORAGE, (long) ObjectSizeEstimates.ENTRY * queueCount);
            if (!effects.reserve()
                    .admit(DiskUse.MESSAGES, targets.size(), (long) encoded.length() * targets.size(), queueCount)) {
                throw effects.reserve().rejection();
            }
            send(schedule, destination, targets, encoded, dueMs);
            return true;
        } catch (RequestRejectedException e) {
            postpone(schedule, null, e.getMessage());
            return false;
        }
    }

    /**
     * A restored shard may have a schedule that another has taken over, and a move's source must not add to the backlog
     * that it hands over.
     */
    private void checkIsPlacedHere(CronSchedule schedule) throws RequestRejectedException {
        ShardMembership shards = destinations.shards();
        if (shards.map() != null
                && !ShardSets.contains(
                        shards.map()
                                .ruleFor(schedule.destination(), schedule.isForQueue())
                                .acceptingShards(),
                        shards.shard())) {
            throw new RequestRejectedException(
                    ErrorCode.WRONG_SHARD,
                    "its destination is on another shard; if it does not follow by itself, run epona shards resume");
        }
    }

    /** @param intake the gate that triggers the retry; null to retry by timer */
    private void postpone(CronSchedule schedule, DestinationSendGate intake, String reason) {
        OverdueSchedule late = overdue.get(schedule.number());
        if (late == null) {
            LOGGER.warn("schedule is postponed: name={} dueMs={} reason={}", schedule.name(), nextMs(schedule), reason);
            late = new OverdueSchedule(schedule);
            overdue.put(schedule.number(), late);
        }
        late.awaited = intake;
        late.isRefused = intake == null;
        if (intake != null) {
            flow.await(intake, late);
        }
    }

    private static GeneratedMessageEncoder.MessageContent fields(CronSchedule schedule, long dueMs) {
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("JMS_Epona_Schedule", schedule.name());
        properties.put("JMS_Epona_DueTime", dueMs);
        properties.putAll(schedule.properties());
        String id = "ID:" + Long.toHexString(schedule.number()) + "-" + dueMs;
        return new GeneratedMessageEncoder.MessageContent(
                schedule.isForQueue(), schedule.destination(), id, properties, schedule.body());
    }

    private void send(
            CronSchedule schedule,
            SendDestination destination,
            List<SendDestination> targets,
            StoredMessage encoded,
            long dueMs) {
        ProducerSequence origin = new ProducerSequence(schedule.number(), dueMs);
        boolean isRecorded = targets == destination.alone()
                ? router.publish(destination, encoded, origin)
                : router.publishRouted(destination, targets, encoded, null, origin, false);
        if (!isRecorded) {
            // A topic has no subscription, or there is no journal.
            effects.producerAdvanced(schedule.number(), dueMs);
        }
        duplicateDetector.advance(schedule.number(), dueMs, effects.lastPosition());
        nextMs.remove(schedule.number());
        OverdueSchedule late = overdue.get(schedule.number());
        if (late != null) {
            late.isRefused = false;
        }
    }
}
