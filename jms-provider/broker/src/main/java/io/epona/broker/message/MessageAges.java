package io.epona.broker.message;

import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Relates message numbers to ages. A number is normally its message's {@linkplain MessageNumbers arrival time}. Numbers
 * never go back, however, so after the clock was set back they are ahead of it, and would make every message look new
 * until it catches up. Meanwhile this class samples the last number by the monotonic clock.
 *
 * <p>A sample proves a minimum age, whether the clock was wrong before the step or is wrong after it. No message
 * therefore counts as older because the clock was set back. Event loop only.
 */
public final class MessageAges {
    /**
     * A burst of over a thousand messages per millisecond takes coarse numbers up to about this far ahead of the clock.
     */
    public static final long BURST_MS = 100;

    /**
     * Samples are thinned out to gaps of this fraction of their age, which leaves fewer than the limit for a century.
     */
    private static final int PRECISION = 64;

    private static final int SAMPLE_LIMIT = 4_096;

    private final EpochClock clock;

    /** The last number at each monotonic time in milliseconds; empty unless the numbers are ahead of the clock. */
    private final TreeMap<Long, Long> samples = new TreeMap<>();

    private LongSupplier nanoTime;
    /** The time from which numbers are fine; the highest long while they are coarse. */
    private long fineFromUs = Long.MAX_VALUE;

    public MessageAges(EpochClock clock) {
        this.clock = clock;
    }

    /** @param lastCoarse the highest coarse number, which fine ones follow */
    public void setFineAfter(long lastCoarse) {
        fineFromUs = lastCoarse;
    }

    /** The number that separates the messages before a time from those after it, unless the clock was set back. */
    public long numberAt(long timeMs) {
        return rescale(MessageNumbers.coarseAt(timeMs));
    }

    /** Converts a coarse number of a time at which this broker's are fine. Returns any other number as it is. */
    public long rescale(long number) {
        return number >= fineFromUs && !MessageNumbers.isFine(number) ? MessageNumbers.refine(number) : number;
    }

    /**
     * Called in each duty cycle.
     *
     * @param monotonicNs the event loop's clock
     */
    public void sample(long lastNumber, LongSupplier monotonicNs) {
        nanoTime = monotonicNs;
        if (!isAhead(lastNumber)) {
            samples.clear();
        } else if (samples.isEmpty() || samples.lastEntry().getValue() != lastNumber) {
            samples.put(monotonicMs(), lastNumber);
            if (samples.size() > SAMPLE_LIMIT) {
                thinOut();
            }
        }
    }

    private boolean isAhead(long number) {
        return MessageNumbers.timeMs(number) > clock.time() + BURST_MS;
    }

    /** Whether the samples apply. The clock may have caught up since the last duty cycle. */
    private boolean isSampled() {
        return !samples.isEmpty() && isAhead(samples.lastEntry().getValue());
    }

    /** Keeps the first and last sample, and those without which a gap would be too long. */
    private void thinOut() {
        long nowMs = monotonicMs();
        long keptMs = samples.firstKey();
        Iterator<Long> inner =
                samples.subMap(keptMs, false, samples.lastKey(), false).keySet().iterator();
        while (inner.hasNext()) {
            long timeMs = inner.next();
            long nextMs = samples.higherKey(timeMs);
            if (nextMs - keptMs <= (nowMs - nextMs) / PRECISION) {
                inner.remove();
            } else {
                keptMs = timeMs;
            }
        }
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    /** The number up to which messages arrived before a time. */
    public long lastNumberBefore(long timeMs) {
        long number = numberAt(timeMs);
        Map.Entry<Long, Long> sample = isSampled() ? samples.lowerEntry(monotonicMs() - (clock.time() - timeMs)) : null;
        return sample == null ? number : Math.max(number, sample.getValue());
    }

    /** Whether the message with this number had arrived by a time. */
    public boolean hasArrivedBy(long number, long timeMs) {
        return MessageNumbers.timeMs(number) <= timeMs || number <= lastNumberBefore(timeMs);
    }

    /** The arrival time of the message with this number. */
    public long arrivalMs(long number) {
        long timeMs = MessageNumbers.timeMs(number);
        if (isSampled()) {
            for (Map.Entry<Long, Long> sample : samples.entrySet()) {
                if (sample.getValue() >= number) {
                    return Math.min(timeMs, clock.time() - (monotonicMs() - sample.getKey()));
                }
            }
        }
        return timeMs;
    }
}
