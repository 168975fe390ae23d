package io.epona.broker.destination.delivery;

import io.epona.broker.message.MessageAges;
import io.epona.broker.storage.effect.HistoryRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.Durability;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * The ascending numbers that messages and transactions share. Event loop only.
 *
 * <p>Clients identify unacknowledged messages by number, and a message may be lost with the memory or the tail of the
 * journal, so its number must not be reused after a restart. Numbers therefore track the wall clock in microseconds, which
 * works because producers are limited to a million messages per second. If the clock is set back, they count on from the
 * last one; {@link MessageAges} then gives their times.
 */
public final class MessageNumberSequence {
    /** The numbers of messages in memory exceed the last journaled one by less than this. */
    private static final long MARK_INTERVAL = TimeUnit.SECONDS.toMicros(1);

    /** Longer than an operating system keeps a write in its page cache. */
    private static final long MAX_SKIP = TimeUnit.MINUTES.toMicros(1);

    private final EpochClock clock;
    private final JournalEffectWriter effects;
    private final boolean isJournalDurable;
    private long last;
    private long lastUnjournaled;
    private long lastMarked;

    /** Whether no number has been assigned since the last duty cycle ended. */
    private boolean isNewCycle;

    public MessageNumberSequence(EpochClock clock, JournalEffectWriter effects, boolean isJournalDurable) {
        this.clock = clock;
        this.effects = effects;
        this.isJournalDurable = isJournalDurable;
    }

    public long last() {
        return last;
    }

    public long take() {
        if (isNewCycle) {
            isNewCycle = false;
            advanceTo(clock.time());
        }
        return ++last;
    }

    public void resumeAfter(long number) {
        last = Math.max(last, number);
    }

    /** Ensures that later numbers are greater than those of any earlier time. */
    public void advanceTo(long timeMs) {
        resumeAfter(TimeUnit.MILLISECONDS.toMicros(timeMs));
    }

    /** Called at the end of a duty cycle. The next message may arrive much later, so its number is aligned with the clock. */
    public void endCycle() {
        isNewCycle = true;
    }

    /** The last number belongs to a message that has no journal record. */
    void onUnjournaled() {
        lastUnjournaled = last;
    }

    long lastUnjournaled() {
        return lastUnjournaled;
    }

    /** Journals the last number, at most once a second, if messages in memory have taken it further. */
    public void mark() {
        // In earlier versions, this effect means that segments were dropped.
        if (isJournalDurable
                && lastUnjournaled - lastMarked >= MARK_INTERVAL
                && !effects.isGroupOpen()
                && effects.versions().allows(HistoryRecordEncoder.VERSION)) {
            lastMarked = last;
            effects.require(Durability.OS).run(() -> effects.numbersGiven(last, 0));
        }
    }

    /**
     * Called after recovery. A clock behind the recovered numbers is also behind those that were lost: of messages in memory
     * since the last {@link #mark}, and of a tail that was not synced. The skip grows with the step, so that a small one
     * does not take the numbers far ahead of the clock.
     */
    public void skipIfClockWentBack() {
        long ahead = last - TimeUnit.MILLISECONDS.toMicros(clock.time());
        if (ahead > TimeUnit.MILLISECONDS.toMicros(MessageAges.BURST_MS)) {
            last += Math.min(MARK_INTERVAL + ahead, MAX_SKIP);
        }
    }
}
