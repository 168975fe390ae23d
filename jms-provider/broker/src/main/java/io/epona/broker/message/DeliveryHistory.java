package io.epona.broker.message;

/**
 * Packs the earlier deliveries of a queue entry into an int: their count, and whether the first has only marked the
 * message as redelivered. All others are failures. A plain count is therefore a valid history, and a reader that
 * ignores the flag sees the right count.
 */
public final class DeliveryHistory {
    /** The count saturates at this value. */
    public static final int MAX_COUNT = 0xFFFF;

    private static final int FIRST_UNCOUNTED = MAX_COUNT + 1;

    private DeliveryHistory() {}

    public static int of(int count, boolean isFirstUncounted) {
        return isFirstUncounted && count > 0 ? count | FIRST_UNCOUNTED : count;
    }

    public static int count(int history) {
        return history & MAX_COUNT;
    }

    /** The {@code JMSXDeliveryCount} of the next delivery. */
    public static int nextCount(int history) {
        return Math.min(count(history) + 1, MAX_COUNT);
    }

    public static boolean isFirstUncounted(int history) {
        return (history & FIRST_UNCOUNTED) != 0;
    }

    /** The value of the field {@code firstUncounted} in records and frames. */
    public static byte flag(int history) {
        return (byte) (isFirstUncounted(history) ? 1 : 0);
    }

    /** The number of deliveries that count towards {@code maxDeliveries}. */
    public static int failures(int history) {
        return count(history) - flag(history);
    }

    /** Marks the message as redelivered, unless it is marked already. */
    public static int withFlag(int history) {
        return history == 0 ? of(1, true) : history;
    }

    /** A saturated count drops the flag instead of rising, so that the failures reach the highest limit. */
    public static int withFailure(int history) {
        return count(history) == MAX_COUNT ? MAX_COUNT : history + 1;
    }

    /** Returns the second history, unless the first has more deliveries. */
    public static int later(int first, int second) {
        return count(first) > count(second) ? first : second;
    }
}
