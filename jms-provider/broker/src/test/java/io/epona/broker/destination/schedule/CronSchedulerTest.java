package io.epona.broker.destination.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled messages, on a test clock. */
class CronSchedulerTest {
    @TempDir
    Path directory;

    private final List<Runnable> scheduled = new ArrayList<>();
    private long nowMs = Instant.parse("2026-03-28T12:00:30Z").toEpochMilli();
    private long lastDelayMs;
    private CoreSettings settings = settings(DestinationSettings.DEFAULT);
    private Journal journal;
    private BrokerState state;
    private CronScheduler scheduler;
    private FlowControl flow;

    private static CoreSettings settings(DestinationSettings destinations) {
        return new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                destinations,
                Users.none(),
                CoreSettings.XaSettings.DEFAULT);
    }

    @BeforeEach
    void start() throws Exception {
        state = BrokerState.empty(
                settings,
                new DestinationPolicyResolver(DestinationSettings.DEFAULT),
                new DeadlineHeap<>(),
                _ -> {},
                () -> nowMs);
        BrokerRecovery recovery = new BrokerRecovery(state);
        DurabilityListener listener = new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // Nobody waits.
            }

            @Override
            public void onFailed(Throwable cause) {
                throw new AssertionError(cause);
            }
        };
        journal = SegmentJournal.open(JournalConfig.builder(directory).build(), recovery, listener);
        recovery.finish(nowMs);
        state.open(journal);
        BrokerEventLoop loop = new BrokerEventLoop() {
            @Override
            public Timer schedule(long delayMs, Runnable task) {
                lastDelayMs = delayMs;
                scheduled.add(task);
                return () -> scheduled.remove(task);
            }

            @Override
            public void requestCycle() {
                // The test runs the tasks.
            }
        };
        flow = new FlowControl(
                loop,
                new ProducerThrottle(
                        loop,
                        journal,
                        state.effects().reserve(),
                        state.memory(),
                        settings,
                        () -> nowMs,
                        state.numbers()::refine),
                settings.limits().producerWindow());
        scheduler = new CronScheduler(
                loop,
                flow,
                () -> nowMs,
                state.schedules(),
                state.duplicateDetector(),
                state.destinations(),
                state.router(),
                state.effects());
        scheduler.begin();
    }

    @AfterEach
    void stop() {
        scheduled.clear();
        journal.flush(DurabilityLevel.FSYNC);
        journal.close();
    }

    private void restart() throws Exception {
        stop();
        start();
    }

    private void pass(Duration time) {
        nowMs += time.toMillis();
        state.numbers().endCycle();
        List<Runnable> due = List.copyOf(scheduled);
        scheduled.clear();
        due.forEach(Runnable::run);
        flow.release();
    }

    private void set(Map<String, String> properties) throws Exception {
        MessageQueue queue = state.destinations().createQueue("jobs");
        state.destinations().setProperties(queue, DestinationProperties.NONE.with(properties));
    }

    private void add(String name, String cron) {
        CronExpression line = CronExpression.parse(cron, ZoneId.of("Europe/Berlin"));
        scheduler.add(new CronSchedule(state.numbers().take(), name, line, true, "jobs", Map.of("a", "b"), "go"));
    }

    /** The due times of the messages in the queue, taken from their ids. */
    private List<String> sent() {
        QueuedMessageReader reader = state.newReader(journal);
        List<String> times = new ArrayList<>();
        state.destinations().findQueue("jobs").entries().forEach((chunk, index) -> {
            StoredMessage message = reader.stored(chunk, index);
            String id = EncodedMessage.of(message.buffer(), message.offset(), message.length())
                    .text(MessagePart.MESSAGE_ID);
            times.add(Instant.ofEpochMilli(Long.parseLong(id.substring(id.lastIndexOf('-') + 1)))
                    .toString());
        });
        return times;
    }

    @Test
    void shouldPostponeAScheduleWhileItsDestinationIsOnAnotherShard() throws Exception {
        state.effects().versions().activate(EffectsSchemaVersions.SUPPORTED, state.effects());
        set(Map.of());
        add("often", "*/10 * * * *");
        ShardMap home = ShardMap.first(1, "epona://first:1").withShard("epona://second:1");
        ShardRule away = ShardRule.onFirstShard("queue://jobs").moveTo(ShardSets.of(1), false);
        state.shards().set(0, home.with(away.advance().advance().advance()), state.effects());

        pass(Duration.ofMinutes(10));
        assertEquals(List.of(), sent());

        state.shards().set(0, home, state.effects());
        pass(Duration.ofSeconds(1));
        assertEquals(List.of("2026-03-28T12:10:00Z"), sent());
    }

    @Test
    void shouldSendOncePerDueTimeIncludingThoseMissedDuringDowntime() throws Exception {
        add("often", "*/10 * * * *");
        pass(Duration.ofSeconds(10));
        pass(Duration.ofMinutes(10));
        pass(Duration.ofSeconds(1));
        restart();
        pass(Duration.ofSeconds(1));
        stop();
        nowMs += Duration.ofMinutes(20).toMillis();
        start();
        pass(Duration.ofSeconds(1));
        restart();
        pass(Duration.ofSeconds(1));
        assertEquals(List.of("2026-03-28T12:10:00Z", "2026-03-28T12:20:00Z", "2026-03-28T12:30:00Z"), sent());
    }

    @Test
    void shouldNotSendAgainWhenTheClockIsSetBack() {
        add("hourly", "0 * * * *");
        pass(Duration.ofHours(1));
        pass(Duration.ofHours(-1));
        pass(Duration.ofHours(1));
        assertEquals(List.of("2026-03-28T13:00:00Z"), sent());
    }

    @Test
    void shouldPostponeWhileSendersArePausedEvenAcrossARestart() throws Exception {
        set(Map.of("paused", "senders"));
        add("hourly", "0 * * * *");
        pass(Duration.ofHours(1));
        restart();
        pass(Duration.ofHours(1));
        assertEquals(List.of(), sent());
        assertEquals(1_000, lastDelayMs, "a postponed schedule must not keep the loop busy");

        set(Map.of());
        pass(Duration.ZERO);
        pass(Duration.ZERO);

        assertEquals(List.of("2026-03-28T13:00:00Z", "2026-03-28T14:00:00Z"), sent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"block", "refuse"})
    void shouldCatchUpOnlyAsFarAsTheLimitAllows(String atLimit) throws Exception {
        set(Map.of("maxMessages", "1", "atLimit", atLimit));
        add("hourly", "0 * * * *");
        pass(Duration.ofHours(5));
        assertEquals(List.of("2026-03-28T13:00:00Z"), sent());

        set(Map.of("maxMessages", "3", "atLimit", atLimit));
        pass(Duration.ZERO);
        pass(Duration.ZERO);

        assertEquals(List.of("2026-03-28T13:00:00Z", "2026-03-28T14:00:00Z", "2026-03-28T15:00:00Z"), sent());
    }

    @Test
    void shouldDropWhatWasPostponedWhenTheScheduleIsDeleted() throws Exception {
        set(Map.of("paused", "senders"));
        add("hourly", "0 * * * *");
        pass(Duration.ofHours(1));

        scheduler.remove(state.schedules().find("hourly"));
        set(Map.of());
        pass(Duration.ofHours(1));

        assertEquals(List.of(), sent());
    }

    @Test
    void shouldPostponeWhileTheDestinationIsMissingAndCannotBeCreated() throws Exception {
        settings = settings(DestinationSettings.DEFAULT.autoCreated(false));
        restart();
        add("hourly", "0 * * * *");
        pass(Duration.ofHours(1));
        assertEquals(1_000, lastDelayMs);

        state.destinations().createQueue("jobs");
        pass(Duration.ofSeconds(1));

        assertEquals(List.of("2026-03-28T13:00:00Z"), sent());
    }

    @Test
    void shouldPutItsMessagesIntoTheGroupThatItsPropertiesName() {
        CronExpression line = CronExpression.parse("0 * * * *", ZoneId.of("UTC"));
        long number = state.numbers().take();
        scheduler.add(new CronSchedule(number, "hourly", line, true, "jobs", Map.of("JMSXGroupID", "g"), "go"));

        pass(Duration.ofHours(1));

        List<Boolean> areGrouped = new ArrayList<>();
        state.destinations()
                .findQueue("jobs")
                .entries()
                .forEach((chunk, index) -> areGrouped.add(chunk.group(index) != MessageGroupKey.NONE));
        assertEquals(List.of(true), areGrouped);
    }

    @Test
    void shouldSendNothingAfterItsEnd() throws Exception {
        add("hourly", "0 * * * *");
        add("nightly", "30 2 * * *");
        scheduler.remove(state.schedules().find("hourly"));
        restart();
        pass(Duration.ofDays(1));
        assertEquals(List.of("2026-03-29T01:00:00Z"), sent());
    }
}
