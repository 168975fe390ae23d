package io.epona.broker.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.message.queue.QueuePager;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery pages what it restores, and a new leader counts the references of a paged backlog without reading it. */
class PagedReferencesTest implements DurabilityListener {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int CHUNK_CAPACITY = 8;
    private static final int CHUNKS = 4;
    private static final int LENGTH = SEGMENT_LENGTH / 4;

    private final CoreSettings settings = new CoreSettings(
                    Limits.defaults(),
                    0,
                    true,
                    Durability.FSYNC,
                    DestinationSettings.DEFAULT,
                    Users.none(),
                    CoreSettings.XaSettings.DEFAULT)
            .with(new QueueMemorySettings(CHUNK_CAPACITY, 0, SimulatedScratchFile::new));
    private final BrokerState state = BrokerState.empty(
            settings, new DestinationPolicyResolver(settings.destinations()), new DeadlineHeap<>(), _ -> {}, () -> 1);

    @Override
    public void onDurable(long position) {
        // Nothing waits for it.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    @Test
    void shouldCountAChunkForItsOldestSegmentUntilItIsPagedIn(@TempDir Path directory) throws Exception {
        JournalConfig config =
                JournalConfig.builder(directory).segmentLength(SEGMENT_LENGTH).build();
        try (SegmentJournal journal = SegmentJournal.open(config, _ -> {}, this)) {
            MessageQueue queue = state.destinations().tables().addQueue(1, "orders", 0);
            for (int number = 1; number <= CHUNKS * CHUNK_CAPACITY; number++) {
                journal.claim(1, 0, LENGTH);
                long position = journal.commit(true);
                queue.recovery().restore(number, position, LENGTH, 0, 0, 0, QueueEntryAttributes.of(1, false, 0));
            }

            queue.recovery().finishRecovery(1);
            state.open(journal);

            assertEquals(0, state.destinations().queueMemory().pager().readCount());
            assertEquals(CHUNK_CAPACITY, journal.referenceCount(journal.oldestPosition()));
            assertEquals(List.of(), new ConsistencyCheck(state, journal, List.of()).run(_ -> {}));
            assertEquals(3, journal.referenceCount(journal.oldestPosition()));
        }
    }

    @Test
    void shouldPageALargeTransactionUntilRecoveryFindsItRolledBack(@TempDir Path directory) throws Exception {
        JournalConfig config =
                JournalConfig.builder(directory).segmentLength(SEGMENT_LENGTH).build();
        var content = new GeneratedMessageEncoder.MessageContent(true, "orders", "", Map.of(), "");
        try (SegmentJournal journal = SegmentJournal.open(config, _ -> {}, this)) {
            JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
            effects.open(journal);
            LargeTransactionRecordEncoder encoder = new LargeTransactionRecordEncoder(effects);
            for (int ordinal = 1; ordinal <= CHUNKS * CHUNK_CAPACITY; ordinal++) {
                var fields = new LargeTransactionRecordEncoder.PendingFields(1, ordinal, 1, false);
                encoder.added(fields, new GeneratedMessageEncoder().encode(content, 1));
            }
            journal.flush(DurabilityLevel.FSYNC);
        }
        QueuePager pager = state.destinations().queueMemory().pager();
        BrokerRecovery recovery = new BrokerRecovery(state);

        SegmentJournal.open(config, recovery, this).close();

        assertEquals(CHUNKS - 1, pager.pageCount());
        recovery.finish(1);
        assertEquals(0, pager.pageCount());
    }
}
