package io.epona.journal.timing;

/**
 * Decides whether a disk is so fast that a write is better done inline than by waking a writer thread. Approximates the
 * median of the recent durations, since one outlier says little about the next write. Not thread-safe.
 */
public final class TypicalWriteTime {
    private static final long QUICK_NS = 300_000;
    private static final long STEP_NS = 10_000;

    private long typicalNs = QUICK_NS;

    public void add(long spentNs) {
        typicalNs += spentNs > typicalNs ? STEP_NS : -STEP_NS;
    }

    public boolean isQuick() {
        return typicalNs <= QUICK_NS;
    }
}
