package io.epona.broker.recovery.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.SimulatedJournal;
import java.lang.reflect.Proxy;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Which part of the log is kept for a replay. */
class JournalRetentionTest {
    private long nowMs = 1_000_000;
    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> nowMs);

    private JournalRetention pinnedAt(long position) {
        HistoryArchiver unused = (HistoryArchiver) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HistoryArchiver.class}, (_, _, _) -> false);
        return new JournalRetention(journal, () -> position, new SiteStore(), null, null, unused, () -> nowMs);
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
    void shouldRetainNothingWithoutAReader() {
        appendSegment();

        assertEquals(journal.appendPosition(), pinnedAt(Long.MAX_VALUE).start());
    }

    @Test
    void shouldDropSegmentsOneByOneWhenTheDiskFillsUp() {
        JournalRetention retention = pinnedAt(journal.oldestPosition());
        long second = appendSegment();
        long third = appendSegment();
        journal.setNearlyFull(true);

        assertEquals(second, retention.start());
        assertEquals(second, retention.start(), "it takes a while until that makes room");
        nowMs += 100;
        assertEquals(third, retention.start());

        journal.setNearlyFull(false);
        nowMs += 100;
        assertEquals(journal.oldestPosition(), retention.start(), "the pin protects what still exists");
    }
}
