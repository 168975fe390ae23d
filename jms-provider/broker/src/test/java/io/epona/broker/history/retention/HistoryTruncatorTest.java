package io.epona.broker.history.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.MessageAges;
import io.epona.broker.settings.Retention;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.journal.SimulatedJournal;
import io.epona.protocol.Durability;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which history is dropped with a segment. Message n arrives at millisecond n. */
class HistoryTruncatorTest {
    private static final Retention FOREVER = new Retention(Long.MAX_VALUE, 0);
    private static final long MS = 1_000;
    private static final int LENGTH = 1_000;

    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> 0);
    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
    private final HistoryArchive archive = new MessageHistoryMetadata(
                    effects, new HistoryGaps(new DuplicateSendDetector(0, 0), effects), () -> 0, true)
            .archive();

    @BeforeEach
    void open() {
        effects.open(journal);
        effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
    }

    private RetainedDestination retain(Retention retention, int count) {
        RetainedDestination destination = archive.add(archive.all().size() + 1, true, "queue", 0, 0);
        destination.setRetention(retention);
        for (int i = 1; i <= count; i++) {
            destination.count(i * MS, LENGTH, journal.segmentLength());
        }
        return destination;
    }

    private void truncate(long last, long nowMs, boolean isDiskFilling) {
        long length = archive.all().stream()
                .mapToLong(each -> each.retainedLengthAfter(0))
                .sum();
        new HistoryTruncator(journal, archive, new MessageAges(() -> nowMs))
                .truncate(last, nowMs, length, isDiskFilling);
    }

    @ParameterizedTest
    @CsvSource({"2999, 7", "3000, 7", "3001, 6"})
    void shouldKeepAtLeastTheSizeLimit(long bytes, long lastDropped) {
        RetainedDestination destination = retain(new Retention(0, bytes), 10);

        truncate(Long.MAX_VALUE, 10, false);

        assertEquals(lastDropped * MS, destination.start());
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "101, 1", "102, 2", "1000, 10"})
    void shouldKeepMessagesUntilTheyReachTheAgeLimit(long nowMs, long lastDropped) {
        RetainedDestination destination = retain(new Retention(100, 0), 10);

        truncate(Long.MAX_VALUE, nowMs, false);

        assertEquals(lastDropped * MS, destination.start());
    }

    @Test
    void shouldLeaveExpiredMessagesOfLaterSegments() {
        RetainedDestination destination = retain(new Retention(1, 0), 10);

        truncate(4 * MS, 1_000, false);

        assertEquals(4 * MS, destination.start());
    }

    @Test
    void shouldForgetADestinationWithoutRetention() {
        RetainedDestination destination = retain(Retention.NONE, 10);

        truncate(MS, 10, false);

        assertNull(archive.find(destination.number()));
    }

    @Test
    void shouldShortenOnlyTheLargeHistoriesWhenTheDiskFillsUp() {
        int count = 100 * journal.segmentLength() / LENGTH;
        RetainedDestination small = retain(FOREVER, 10);
        RetainedDestination large = retain(FOREVER, count);

        truncate(Long.MAX_VALUE, count, true);

        assertEquals(0, small.start());
        assertTrue(large.start() > 0 && large.start() < count * MS / 10, "start=" + large.start());
    }

    @Test
    void shouldShortenNothingWhileCompactionCanMakeRoom() {
        RetainedDestination destination = retain(FOREVER, journal.segmentLength() / LENGTH);
        while (journal.logLength() < 3L * journal.segmentLength()) {
            journal.claim(1, 0, LENGTH);
            journal.commit(true);
        }

        truncate(Long.MAX_VALUE, 10, true);

        assertEquals(0, destination.start());
    }
}
