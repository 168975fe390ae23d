package io.epona.protocol.transport;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the direct memory of partly received frames. A long frame reserves its whole length or waits, so that every
 * frame with a reservation can be completed. Shorter frames pass those that wait; see {@link LargeFrameQuota}. Event
 * loop only.
 */
final class InboundFrameMemoryBudget {
    private static final long NO_PROGRESS = -1;

    private final EventLoop loop;
    private final long limit;
    private final long stallTimeoutMs;
    private final LargeFrameQuota reserved;
    /** The frames with a reservation, and their progress when the stall check was scheduled. */
    private final Map<Claim, Long> holders = new LinkedHashMap<>();

    private final Set<Claim> waiting = new LinkedHashSet<>();
    /** Bytes held by short frames, and by the first parts of waiting ones. */
    private long unreserved;

    private boolean isStallCheckScheduled;

    /** A frame that needs memory for its whole length. */
    interface Claim {
        int length();

        void onReserved();

        /** Grows whenever its sender makes progress. */
        long progress();

        /** The socket that the frame comes from. */
        BudgetedSocket socket();
    }

    InboundFrameMemoryBudget(EventLoop loop, long limit, long stallTimeoutMs) {
        this.loop = loop;
        this.limit = limit;
        this.stallTimeoutMs = stallTimeoutMs;
        this.reserved = new LargeFrameQuota(limit);
    }

    long used() {
        return reserved.used() + unreserved;
    }

    /** Calls {@link Claim#onReserved}, at once or when other frames have been completed. */
    void reserve(Claim frame) {
        if (reserved.admits(frame.length())) {
            grant(frame);
        } else {
            waiting.add(frame);
            scheduleStallCheck();
        }
    }

    /** Ends a reservation, or the wait for one. */
    void release(Claim frame) {
        waiting.remove(frame);
        if (holders.remove(frame) != null) {
            reserved.release(frame, frame.length());
            for (Claim next : List.copyOf(waiting)) {
                if (reserved.admits(next.length()) && waiting.remove(next)) {
                    grant(next);
                }
            }
        }
    }

    /** Accounts for memory without a reservation; returns whether that is within its share, half of the limit. */
    boolean addUnreserved(int bytes) {
        unreserved += bytes;
        return bytes <= 0 || unreserved <= limit / 2;
    }

    private void grant(Claim frame) {
        holders.put(frame, NO_PROGRESS);
        reserved.acquire(frame, frame.length());
        frame.onReserved();
    }

    private void scheduleStallCheck() {
        if (!isStallCheckScheduled && !waiting.isEmpty()) {
            isStallCheckScheduled = true;
            holders.replaceAll((frame, progress) -> frame.socket().isPaused() ? NO_PROGRESS : frame.progress());
            loop.schedule(this::closeStalled, stallTimeoutMs, TimeUnit.MILLISECONDS);
        }
    }

    private void closeStalled() {
        isStallCheckScheduled = false;
        for (Claim frame : List.copyOf(holders.keySet())) {
            boolean isStalled = holders.getOrDefault(frame, NO_PROGRESS) == frame.progress()
                    && !frame.socket().isPaused();
            if (isStalled && !waiting.isEmpty()) {
                frame.socket().evict("its frame has stalled while others wait for direct memory");
            }
        }
        scheduleStallCheck();
    }
}
