package io.epona.broker.recovery.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Retention;
import io.epona.journal.SimulatedJournal;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Which part of the log is kept for a replay. */
class JournalRetentionTest {
    private static final int RETENTION_MS = 10_000;

    private long nowMs = 1_000_000;
    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> nowMs);

    private JournalRetention retained(Retention... retentions) {
        DestinationSettings settings = DestinationSettings.DEFAULT;
        for (int i = 0; i < retentions.length; i++) {
            settings = settings.with("queue" + i, DeliveryPolicy.DEFAULT, DestinationLimits.NONE, retentions[i]);
        }
        return new JournalRetention(journal, new DestinationPolicyResolver(settings), () -> nowMs);
    }

    /** Starts another segment and returns its position. */
    private long appendSegment() {
        long newest = journal.segment(journal.appendPosition()).basePosition();
        while (journal.segment(journal.appendPosition()).basePosition() == newest) {
            journal.claim(1, 0, 1_000);
            journal.commit(true);
        }
        return journal.segment(journal.appendPosition()).basePosition();
    }

    @Test
    void shouldRetainNothingUnlessConfigured() {
        appendSegment();

        assertEquals(journal.appendPosition(), retained().start());
        assertEquals(journal.appendPosition(), retained(Retention.NONE).start());
    }

    @Test
    void shouldKeepEachSegmentUntilItsEndIsOldEnough() {
        JournalRetention retention = retained(new Retention(RETENTION_MS, 0), new Retention(1, 0));
        long first = journal.oldestPosition();
        long second = appendSegment();
        nowMs += RETENTION_MS - 1;
        assertEquals(first, retention.start());

        nowMs++;
        assertEquals(second, retention.start());

        nowMs += 10 * RETENTION_MS;
        assertEquals(second, retention.start(), "the newest one has not ended");
    }

    @Test
    void shouldEnforceTheByteLimit() {
        JournalRetention retention = retained(new Retention(0, journal.segmentLength()));
        long first = journal.oldestPosition();
        long second = appendSegment();
        assertEquals(first, retention.start());

        appendSegment();

        assertEquals(second, retention.start());
    }

    @Test
    void shouldDropSegmentsOneByOneWhenTheDiskFillsUp() {
        JournalRetention retention = retained(new Retention(RETENTION_MS, 0));
        long second = appendSegment();
        long third = appendSegment();
        journal.setNearlyFull(true);

        assertEquals(second, retention.start());
        assertEquals(second, retention.start(), "it takes a while until that makes room");
        nowMs += 100;
        assertEquals(third, retention.start());

        journal.setNearlyFull(false);
        nowMs += 100;
        assertEquals(third, retention.start());
    }
}
