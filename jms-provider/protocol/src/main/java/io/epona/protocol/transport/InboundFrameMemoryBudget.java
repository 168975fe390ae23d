package io.epona.protocol.transport;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the direct memory of partly received frames. A long frame reserves its whole length or waits, first come first
 * served, so that every frame with a reservation can be completed. One frame is always admitted, whatever its length.
 * Event loop only.
 */
final class InboundFrameMemoryBudget {
    private final EventLoop loop;
    private final long limit;
    private final long stallTimeoutMs;
    private final Set<PartialFrame> holders = new LinkedHashSet<>();
    private final Set<PartialFrame> waiting = new LinkedHashSet<>();
    private long reserved;
    /** Bytes held by short frames, and by the first parts of waiting ones. */
    private long unreserved;

    private boolean isStallCheckScheduled;

    InboundFrameMemoryBudget(EventLoop loop, long limit, long stallTimeoutMs) {
        this.loop = loop;
        this.limit = limit;
        this.stallTimeoutMs = stallTimeoutMs;
    }

    long used() {
        return reserved + unreserved;
    }

    /** Calls {@link PartialFrame#onReserved}, at once or when other frames have been completed. */
    void reserve(PartialFrame frame) {
        waiting.add(frame);
        grant();
        scheduleStallCheck();
    }

    /** Ends a reservation, or the wait for one. */
    void release(PartialFrame frame) {
        waiting.remove(frame);
        if (holders.remove(frame)) {
            reserved -= frame.length();
        }
        grant();
    }

    /** Accounts for memory without a reservation; returns whether that is within its share, half of the limit. */
    boolean addUnreserved(int bytes) {
        unreserved += bytes;
        return bytes <= 0 || unreserved <= limit / 2;
    }

    private void grant() {
        while (!waiting.isEmpty()) {
            PartialFrame next = waiting.iterator().next();
            if (!holders.isEmpty() && reserved + next.length() > limit) {
                return;
            }
            waiting.remove(next);
            holders.add(next);
            reserved += next.length();
            next.onReserved();
        }
    }

    private void scheduleStallCheck() {
        if (!isStallCheckScheduled && !waiting.isEmpty()) {
            isStallCheckScheduled = true;
            holders.forEach(PartialFrame::markProgress);
            loop.schedule(this::closeStalled, stallTimeoutMs, TimeUnit.MILLISECONDS);
        }
    }

    private void closeStalled() {
        isStallCheckScheduled = false;
        for (PartialFrame holder : List.copyOf(holders)) {
            if (!waiting.isEmpty()) {
                holder.closeIfStalled();
            }
        }
        scheduleStallCheck();
    }
}
