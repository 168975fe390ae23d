package io.epona.broker.destination.delivery;

import io.epona.broker.message.MessageAges;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.Durability;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * The ascending numbers that messages and transactions share. Event loop only.
 *
 * <p>Clients identify unacknowledged messages by number, and a message may be lost with the memory or the tail of the
 * journal, so its number must not be reused after a restart. Numbers therefore {@linkplain MessageNumbers track the
 * wall clock}. If the clock is set back, they count on from the last one; {@link MessageAges} then gives their times.
 *
 * <p>The change to fine numbers has no record of its own: the first one in the journal shows it. If a crash loses all
 * of them, the numbers are coarse again, and so differ from the lost ones.
 */
public final class MessageNumberSequence {
    /** The numbers of messages in memory exceed the last journaled one by less than this. */
    private static final long WATERMARK_INTERVAL_US = TimeUnit.SECONDS.toMicros(1);

    /** Longer than an operating system keeps a write in its page cache. */
    private static final long MAX_SKIP_US = TimeUnit.MINUTES.toMicros(1);

    private final EpochClock clock;
    private final MessageAges ages;
    private final JournalEffectWriter effects;
    private final boolean isJournalDurable;
    private long last;
    /** Valid once the numbers are fine. */
    private long lastCoarse;

    private long lastUnjournaled;
    private long watermark;

    /** Whether no number has been assigned since the last duty cycle ended. */
    private boolean isNewCycle;

    public MessageNumberSequence(
            EpochClock clock, MessageAges ages, JournalEffectWriter effects, boolean isJournalDurable) {
        this.clock = clock;
        this.ages = ages;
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

    /**
     * Takes a number that recovery cannot find in the records that use it, and journals it. Call it outside any record
     * group.
     */
    public long takeWithWatermark() {
        long number = take();
        writeWatermark();
        return number;
    }

    public void resumeAfter(long number) {
        lastCoarse = Math.max(lastCoarse(), MessageNumbers.isFine(number) ? 0 : number);
        last = Math.max(last, number);
        if (MessageNumbers.isFine(last)) {
            ages.setFineAfter(lastCoarse);
        }
    }

    /** The highest coarse number. Recovery needs it to find the messages of a time. */
    public long lastCoarse() {
        return MessageNumbers.isFine(last) ? lastCoarse : last;
    }

    /** Changes to fine numbers for good. */
    public void refine() {
        if (!MessageNumbers.isFine(last)) {
            resumeAfter(MessageNumbers.refine(last));
        }
    }

    /** Ensures that later numbers are greater than those of any earlier time, and returns the number of this one. */
    public long advanceTo(long timeMs) {
        long number = ages.numberAt(timeMs);
        resumeAfter(number);
        return number;
    }

    /**
     * Called at the end of a duty cycle. The next message may arrive much later, so its number is aligned with the
     * clock.
     */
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
    public void advanceWatermark() {
        if (MessageNumbers.timeUs(lastUnjournaled) - MessageNumbers.timeUs(watermark) >= WATERMARK_INTERVAL_US) {
            writeWatermark();
        }
    }

    private void writeWatermark() {
        if (isJournalDurable && !effects.isGroupOpen()) {
            watermark = last;
            effects.require(Durability.OS).run(() -> effects.numbersGiven(last, 0));
        }
    }

    /**
     * Called after recovery. A clock behind the recovered numbers is also behind those that were lost: of messages in
     * memory since the last {@link #advanceWatermark}, and of a tail that was not synced. The skip grows with the step,
     * so that a small one does not take the numbers far ahead of the clock.
     */
    public void skipIfClockWentBack() {
        long aheadUs = MessageNumbers.timeUs(last) - TimeUnit.MILLISECONDS.toMicros(clock.time());
        if (aheadUs > TimeUnit.MILLISECONDS.toMicros(MessageAges.BURST_MS)) {
            resumeAfter(
                    ages.rescale(MessageNumbers.timeUs(last) + Math.min(WATERMARK_INTERVAL_US + aheadUs, MAX_SKIP_US)));
        }
    }
}
