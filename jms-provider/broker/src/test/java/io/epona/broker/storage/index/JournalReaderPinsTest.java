package io.epona.broker.storage.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SimulatedJournal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JournalReaderPinsTest implements BrokerEventLoop {
    private static final long NONE = Long.MAX_VALUE;

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> 1);
    private final JournalReaderPins pins = new IndexedJournal(journal, List::of, this).pins();
    private final JournalReaderPins.Pin pin = pins.newPin();
    private final long start = journal.oldestPosition();

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        timers.add(task);
        return () -> timers.remove(task);
    }

    @Override
    public void requestCycle() {
        // There is no core.
    }

    private void sweep() {
        timers.remove().run();
    }

    @Test
    void shouldReleaseAPinThatIsNotRenewed() {
        pin.walk(start, start, null);
        sweep();
        pin.renew(start);
        sweep();
        assertEquals(start, pins.oldest());

        sweep();

        assertEquals(NONE, pins.oldest());
        assertTrue(timers.isEmpty());
    }

    @Test
    void shouldHoldAKeptPinUntilItIsReleased() {
        pin.walk(start, start, null);
        pin.keep();
        sweep();
        sweep();
        assertEquals(start, pins.oldest());

        pin.release();

        assertEquals(NONE, pins.oldest());
    }

    @Test
    void shouldFailOnlyTheReaderWhoseSegmentWasDropped() {
        for (int i = 0; i < 2; i++) {
            journal.claim(1, 0, journal.segmentLength());
            journal.commit(true);
        }
        IndexedJournalScan scan = pin.walk(start, journal.appendPosition(), null);
        JournalReadBudget budget = new JournalReadBudget();
        budget.refill(1);

        journal.dropBefore(journal.oldestEndPosition());

        assertThrows(JournalFailedException.class, () -> scan.next(new JournalRecordView(), budget));
        assertEquals(NONE, pins.oldest());
    }
}
