package io.epona.protocol.loop;

import io.epona.shaded.io.netty.channel.DefaultSelectStrategyFactory;
import io.epona.shaded.io.netty.channel.SelectStrategy;
import io.epona.shaded.io.netty.util.IntSupplier;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Keeps an event loop polling its sockets for a while after each event, so that the next one need not wake its thread.
 * Without a user, the loop blocks as soon as it is idle. Users are added and removed on any thread.
 */
public final class BusyPoll implements SelectStrategy {
    private static final SelectStrategy BLOCKING = DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy();

    private final PriorityQueue<Integer> durationsUs = new PriorityQueue<>(Comparator.reverseOrder());
    private volatile long durationNs;

    // These belong to the thread that runs the loop.
    private boolean wasBusy = true;
    private long idleSinceNs;

    /** Adds a user that wants polling for this long after each event; 0 for none. The longest duration applies. */
    public synchronized void add(int durationUs) {
        if (durationUs > 0) {
            durationsUs.add(durationUs);
            update();
        }
    }

    /** Undoes one {@link #add}. */
    public synchronized void remove(int durationUs) {
        if (durationsUs.remove(durationUs)) {
            update();
        }
    }

    private void update() {
        durationNs = durationsUs.isEmpty() ? 0 : TimeUnit.MICROSECONDS.toNanos(durationsUs.peek());
    }

    /** Polls once and returns, so that the loop sees its tasks, timers and shutdown, and a borrower its deadline. */
    @Override
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
        long limitNs = durationNs;
        if (limitNs == 0) {
            wasBusy = true;
            return BLOCKING.calculateStrategy(selectNow, hasTasks);
        }
        long nowNs = System.nanoTime();
        if (wasBusy) {
            idleSinceNs = nowNs;
        } else if (!hasTasks && nowNs - idleSinceNs >= limitNs) {
            wasBusy = true;
            return SELECT;
        }
        int readyCount = selectNow.get();
        wasBusy = readyCount > 0 || hasTasks;
        return readyCount;
    }
}
