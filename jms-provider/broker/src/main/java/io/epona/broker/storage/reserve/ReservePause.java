package io.epona.broker.storage.reserve;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The backpressure on one source of writes, such as a client. It is paused after a write that finds the
 * {@link DiskReserve} exhausted, until compaction has made progress. Event loop only.
 *
 * <p>Compaction may be waiting for this very source to remove a message, so it also gets a turn whenever compaction has
 * stood still for a while. That time doubles with each turn that frees nothing, which bounds what such turns can write.
 */
public final class ReservePause {
    private static final long FIRST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_DOUBLINGS = 20;

    /** The reserve may stay low for good, as after another program took its space. That alone must not stop clients. */
    private static final int MAX_DOUBLINGS_WITH_ROOM = 3;

    private final DiskReserve reserve;
    private final Runnable onResumed;
    private final LongSupplier writtenLength;
    private long writtenBefore;
    private long liveLength;
    private int futileTurns;
    private boolean isPaused;
    private boolean isTimed;
    private long sinceNs;

    /**
     * @param writtenLength the size of all effects so far. The log's position would not do: a leader appends to it to
     *     renew its lease, which it needs again after each pause.
     * @param onResumed runs at the end of a duty cycle
     */
    public ReservePause(DiskReserve reserve, LongSupplier writtenLength, Runnable onResumed) {
        this.writtenLength = writtenLength;
        this.reserve = reserve;
        this.onResumed = onResumed;
    }

    /** Called before the source may write. */
    public void beginTurn() {
        reserve.expireAdmission();
        writtenBefore = writtenLength.getAsLong();
        liveLength = reserve.journal().liveLength();
    }

    /** Called afterwards. Returns whether the source has to pause now, and was not paused already. */
    public boolean endTurn() {
        reserve.expireAdmission();
        if (writtenLength.getAsLong() == writtenBefore) {
            return false;
        }
        boolean isExhausted = reserve.isExhausted();
        if (!isExhausted || reserve.journal().liveLength() < liveLength) {
            futileTurns = 0;
        } else if (!isPaused) {
            futileTurns =
                    Math.min(reserve.hasRoomForTurns() ? MAX_DOUBLINGS_WITH_ROOM : MAX_DOUBLINGS, futileTurns + 1);
        }
        if (!isExhausted || isPaused) {
            return false;
        }
        isPaused = true;
        isTimed = false;
        reserve.add(this);
        return true;
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Ends a pause without a notification, because the source is gone. */
    public void cancel() {
        if (isPaused) {
            isPaused = false;
            reserve.remove(this);
        }
    }

    /** Whether compaction, which last made progress at a time, has stood still for long enough. */
    boolean isTurnDue(long nowNs, long progressNs) {
        if (!isTimed) {
            isTimed = true;
            sinceNs = nowNs;
        }
        return Math.min(nowNs - sinceNs, nowNs - progressNs) >= FIRST_WAIT_NS << futileTurns;
    }

    void resume() {
        isPaused = false;
        onResumed.run();
    }
}
