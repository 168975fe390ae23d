package io.epona.gateway.core;

/**
 * Chooses between pauses of one tick and of three for a streaming client. A batch costs the same wake-ups and fsync
 * whatever its size, so the longer pause is cheaper, unless it slows the client down. That depends on limits which the
 * gateway cannot see, such as the replies that the application waits for, and the socket's buffers. So the client's rate
 * is measured with both lengths.
 */
final class PauseLength {
    /** Long pauses end at the multiples of this, on all sockets. */
    static final int LONG_TICKS = 3;

    /** The first {@link #LONG_TICKS} of so many use the other length, to keep its rate up to date. */
    static final int TRIAL_PERIOD_TICKS = 16 * LONG_TICKS;

    /** The share of its rate that a client must keep with long pauses. Less than 1, since the rates are noisy. */
    private static final double MIN_RATE_SHARE = 0.8;

    /** After a longer time between two pauses, the stream was interrupted, and tells nothing about the first. */
    private static final int MAX_SAMPLE_TICKS = 4 * LONG_TICKS;

    private final Rate withShortPauses = new Rate();
    private final Rate withLongPauses = new Rate();

    // The latest pause; its rate is null before the first.
    private Rate current;
    private long startTick;
    private long messageCount;

    void onMessages(int count) {
        messageCount += count;
    }

    /** Begins a pause in this tick, and returns the number of ticks until the one in which it ends. */
    int begin(long tick, boolean mayBeLong) {
        if (current != null && tick - startTick <= MAX_SAMPLE_TICKS) {
            current.add(messageCount, tick - startTick);
        }
        boolean isTrial = Math.floorMod(tick, TRIAL_PERIOD_TICKS) < LONG_TICKS;
        boolean isLongHarmless = withLongPauses.perTick() > MIN_RATE_SHARE * withShortPauses.perTick();
        int ticks = mayBeLong && isLongHarmless != isTrial ? LONG_TICKS - Math.floorMod(tick, LONG_TICKS) : 1;
        current = ticks == 1 ? withShortPauses : withLongPauses;
        startTick = tick;
        messageCount = 0;
        return ticks;
    }

    /** A moving average over about 16 pauses. */
    private static final class Rate {
        private static final double DECAY = 15.0 / 16;

        private double messages;
        private double ticks;

        void add(long newMessages, long newTicks) {
            messages = DECAY * messages + newMessages;
            ticks = DECAY * ticks + newTicks;
        }

        double perTick() {
            return ticks == 0 ? 0 : messages / ticks;
        }
    }
}
