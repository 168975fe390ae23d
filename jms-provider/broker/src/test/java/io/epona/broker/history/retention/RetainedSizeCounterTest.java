package io.epona.broker.history.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.GeneratedMessageEncoder.MessageContent;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalReads;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetainedSizeCounterTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    /** A step with this budget cannot read the log. */
    private static final int NO_SCAN = 0;

    private static final int SEGMENT_LENGTH = 256 * 1024;
    private static final int SCAN_LENGTH = 1024 * 1024;

    @TempDir
    Path directory;

    private final GeneratedMessageEncoder encoder = new GeneratedMessageEncoder();
    private Journal journal;
    private IndexedJournal indexedJournal;
    private BrokerEventLoop loop;
    private BrokerState state;
    private RetentionPolicyTracker policies;
    private RetainedSizeCounter counter;

    @BeforeEach
    void start() throws Exception {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                CoreSettings.XaSettings.DEFAULT);
        state = BrokerState.empty(
                settings,
                new DestinationPolicyResolver(DestinationSettings.DEFAULT),
                new DeadlineHeap<>(),
                _ -> {},
                () -> NOW_MS);
        BrokerRecovery recovery = new BrokerRecovery(state);
        JournalConfig config =
                JournalConfig.builder(directory).segmentLength(SEGMENT_LENGTH).build();
        journal = SegmentJournal.open(config, recovery, new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // Nobody waits.
            }

            @Override
            public void onFailed(Throwable cause) {
                throw new AssertionError(cause);
            }
        });
        recovery.finish(NOW_MS);
        state.open(journal);
        state.effects().versions().activate(EffectsSchemaVersions.SUPPORTED, state.effects());
        loop = new BrokerEventLoop() {
            @Override
            public Timer schedule(long delayMs, Runnable task) {
                return () -> {};
            }

            @Override
            public void requestCycle() {
                // The test runs the steps.
            }
        };
        indexedJournal = new IndexedJournal(journal, List::of, loop);
        policies = new RetentionPolicyTracker(state.destinations(), state.numbers(), state.history());
        counter = new RetainedSizeCounter(state.history(), state.numbers(), indexedJournal, policies, loop);
        state.router().appender().setListener(counter::onAppended);
        retain("orders");
        settle();
    }

    @AfterEach
    void stop() {
        indexedJournal.close();
        journal.flush(DurabilityLevel.FSYNC);
        journal.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, RetainedSizeCounter.NOTED_LIMIT})
    void shouldCountAppendedMessagesWithoutReadingTheLog(int count) throws Exception {
        long length = send("orders", count);

        assertFalse(step(NO_SCAN));

        assertEquals(length, countedLength("orders"));
    }

    @Test
    void shouldCountTheFirstMessagesOfANewDestinationWithoutReadingTheLog() throws Exception {
        retain("invoices");
        long length = send("invoices", 2);

        assertFalse(step(NO_SCAN));

        assertEquals(length, countedLength("invoices"));
        assertEquals(0, countedLength("orders"));
    }

    @Test
    void shouldScanForMessagesBeyondTheLimitOfOneStep() throws Exception {
        long length = send("orders", RetainedSizeCounter.NOTED_LIMIT + 1);

        assertTrue(step(NO_SCAN));
        settle();

        assertEquals(length, countedLength("orders"));
    }

    @Test
    void shouldCountEachMessageOnceWhenADestinationWithMessagesIsGivenRetention() throws Exception {
        long invoices = send("invoices", 2);
        long orders = send("orders", 2);
        settle();

        retain("invoices");
        assertTrue(step(NO_SCAN));
        invoices += send("invoices", 1);
        orders += send("orders", 1);
        settle();
        invoices += send("invoices", 1);
        assertFalse(step(NO_SCAN));

        assertEquals(invoices, countedLength("invoices"));
        assertEquals(orders, countedLength("orders"));
    }

    @Test
    void shouldNotArchiveACountedMessageThatIsCancelledWhileItsRunAwaitsARead() throws Exception {
        LongArrayList messages = new LongArrayList();
        for (int i = 0; i < 2; i++) {
            send("orders", 1);
            messages.addLong(state.numbers().last());
            messages.addLong(state.effects().lastPosition());
        }
        settle();
        RetainedDestination orders = state.history().archive().after(0);
        HistoryRunWriter writer = new HistoryRunWriter(state.history(), state.effects(), withColdSecondRecord());
        assertFalse(writer.append(orders, messages, 1));

        try (RecordGroup group = state.effects().openGroup()) {
            state.history()
                    .onRescheduled(
                            new LongArrayList(new long[] {messages.getLong(0)}, 1, 0),
                            MessageHistoryMetadata.CANCELLED);
            group.end();
        }
        assertTrue(writer.append(orders, messages, 1));

        JournalRecordView record = new JournalRecordView();
        journal.read(orders.runAfter(0).position(), record);
        HistoryRunRecord run = new HistoryRunRecord();
        assertTrue(run.wrap(record) && run.next());
        assertEquals(messages.getLong(2), run.number());
        assertFalse(run.next());
    }

    @Test
    void shouldArchiveEachSegmentThatOneDutyCycleDrops() throws Exception {
        DestinationRetention retention = new DestinationRetention(
                state.destinations(),
                state.router(),
                state.numbers(),
                state.ages(),
                state.history(),
                state.effects(),
                indexedJournal,
                loop,
                () -> NOW_MS);
        Topic topic = state.destinations().createTopic("news");
        state.destinations().setProperties(topic, DestinationProperties.NONE.with(Map.of("retentionMs", "3600000")));
        LongArrayList retained = new LongArrayList();
        for (long segment = 1; segment <= 2; segment++) {
            send("news", false, 1);
            retained.addLong(state.numbers().last());
            while (journal.appendPosition() <= segment * SEGMENT_LENGTH) {
                send("news", false, 100);
            }
        }
        for (int steps = 0; retention.step(); steps++) {
            assertTrue(steps < 1_000, "the scan does not end");
        }
        RetainedDestination news = state.history().archive().find(topic.number());

        // Like compaction that is behind, this runs no step of the retention between the drops.
        for (long number : retained) {
            for (int steps = 0; !retention.archiveOldest(Long.MAX_VALUE, 0, false, () -> {}); steps++) {
                assertTrue(steps < 1_000, "the pass does not end");
            }
            journal.dropBefore(journal.oldestEndPosition());

            assertNotNull(news.runAfter(number - 1), "no run has the message of the dropped segment");
        }
    }

    private Journal withColdSecondRecord() {
        JournalReads reads = new JournalReads() {
            private int count;

            @Override
            public boolean fetch(long position, int expectedLength) {
                return ++count != 2;
            }
        };
        return (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Journal.class},
                (_, method, arguments) -> method.getName().equals("reads") ? reads : method.invoke(journal, arguments));
    }

    private void retain(String name) throws Exception {
        DestinationProperties properties = DestinationProperties.NONE.with(Map.of("retentionMs", "3600000"));
        state.destinations().setProperties(state.destinations().createQueue(name), properties);
    }

    /** Returns the total size of the messages. */
    private long send(String queue, int count) throws Exception {
        return send(queue, true, count);
    }

    private long send(String name, boolean isQueue, int count) throws Exception {
        SendDestination destination = state.destinations().target(name, isQueue, DestinationAuthorizer.BROKER);
        StoredMessage message = encoder.encode(new MessageContent(isQueue, name, "ID:1", Map.of(), ""), NOW_MS);
        SentMessage parsed = state.router().parser().parse(message, new SentMessage());
        state.router().publishSent(destination, Collections.nCopies(count, parsed), null, null, false);
        return (long) count * message.length();
    }

    private boolean step(int scanLength) {
        policies.update(0);
        return counter.step(scanLength);
    }

    private void settle() {
        for (int steps = 0; step(SCAN_LENGTH); steps++) {
            assertTrue(steps < 1_000, "the scan does not end");
        }
    }

    private long countedLength(String queue) {
        int number = state.destinations().findQueue(queue).number();
        return state.history().archive().find(number).sizes().bytesAfter(0);
    }
}
