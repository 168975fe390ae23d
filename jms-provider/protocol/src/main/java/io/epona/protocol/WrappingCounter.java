package io.epona.protocol;

import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * Allocates the numbers 1, 2, 3… up to a maximum, and then starts again at 1, skipping those that are still in use. It
 * never returns 0, which means "none". The numbers do not tell which of two objects is older.
 *
 * <p>A number recurs only after a full cycle. So a caller may register a new number a moment later, and a late frame
 * for a closed object does not reach its successor. Thread-safe, except for {@link #nextUnlisted}.
 */
public final class WrappingCounter {
    private final int max;
    private final AtomicInteger last = new AtomicInteger();

    /** The numbers that were in use when the cycle began; null until {@link #nextUnlisted} has wrapped. */
    private IntHashSet listed;

    /** Creates a counter whose numbers are positive, so that they are the same as signed and as unsigned values. */
    public WrappingCounter() {
        this(Integer.MAX_VALUE);
    }

    /** @param max the highest number, unsigned */
    public WrappingCounter(int max) {
        this.max = max;
    }

    /** Returns the next number, for a caller that keeps none for a full cycle. */
    public int next() {
        while (true) {
            int previous = last.get();
            int number = previous == max ? 1 : previous + 1;
            if (last.compareAndSet(previous, number)) {
                return number;
            }
        }
    }

    /**
     * Returns the next free number.
     *
     * @throws IllegalStateException if all are in use
     */
    public int next(IntPredicate isInUse) {
        for (long left = Integer.toUnsignedLong(max); left > 0; left--) {
            int number = next();
            if (!isInUse.test(number)) {
                return number;
            }
        }
        throw new IllegalStateException("all numbers are in use: max=" + Integer.toUnsignedString(max));
    }

    /**
     * Like {@link #next(IntPredicate)}, for a caller that cannot look a number up. A number that is in use when a cycle
     * begins is skipped in that cycle.
     *
     * @param listInUse passes each number that is in use to its argument; called once per cycle
     */
    public int nextUnlisted(Consumer<IntConsumer> listInUse) {
        return next(number -> {
            if (number == 1) {
                listed = null;
                listInUse.accept(this::list);
            }
            return listed != null && listed.contains(number);
        });
    }

    private void list(int number) {
        if (number != 0) {
            listed = listed == null ? new IntHashSet() : listed;
            listed.add(number);
        }
    }
}
