package io.epona.journal.timing;

import java.util.function.LongSupplier;

/**
 * The threading mode and clock for a journal's background work.
 *
 * @param isThreaded whether the writer and the segment pipeline have their own threads. If not, the owner polls both,
 *     which makes a simulation deterministic
 * @param clock a monotonic clock in nanoseconds
 */
public record JournalThreading(boolean isThreaded, LongSupplier clock) {
    /** Background threads and the system's clock. */
    public static final JournalThreading THREADED = new JournalThreading(true, System::nanoTime);

    /** As {@link System#nanoTime}. */
    public long nanoTime() {
        return clock.getAsLong();
    }
}
