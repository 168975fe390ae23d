package io.epona.protocol.transport;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the direct memory of unsent frames. Writers charge what they allocate and stop when the budget is exhausted; only
 * then is it counted what the sockets still hold, so a completed write costs nothing. Event loop only.
 */
public final class OutboundFrameMemoryBudget {
    private final EventLoop loop;
    private final long limit;
    private final long stallTimeoutNs;
    private final Set<Backlog> backlogs = new LinkedHashSet<>();
    /** While the budget stays exhausted: how far each socket with unsent frames has got, and since when. */
    private final Map<Backlog, Progress> progress = new HashMap<>();

    private long used;

    /** The unsent frames of one socket or in-process link. */
    interface Backlog {
        /** The capacity of the buffers that hold them. */
        long heldBytes();

        /** Changes whenever the peer takes data, and not when frames are added. */
        long sentMark();

        /** Closes the socket at once. */
        void evict(String reason);
    }

    private record Progress(long sentMark, long sinceNs) {}

    OutboundFrameMemoryBudget(EventLoop loop, long limit, long stallTimeoutMs) {
        this.loop = loop;
        this.limit = limit;
        this.stallTimeoutNs = TimeUnit.MILLISECONDS.toNanos(stallTimeoutMs);
    }

    void add(Backlog backlog) {
        backlogs.add(backlog);
    }

    void remove(Backlog backlog) {
        backlogs.remove(backlog);
        progress.remove(backlog);
    }

    /** Memory was allocated for frames. */
    public void charge(long bytes) {
        used += bytes;
    }

    /** Whether no further messages should be written before a {@link #recount} has found room. */
    public boolean isExhausted() {
        return used >= limit;
    }

    long count() {
        long sum = 0;
        for (Backlog backlog : backlogs) {
            sum += backlog.heldBytes();
        }
        return sum;
    }

    /** Called when all frames have been passed to their links. Closes sockets that keep the budget exhausted for too long. */
    public void recount() {
        used = count();
        if (!isExhausted()) {
            progress.clear();
            return;
        }
        long nowNs = LoopClock.nanoTime(loop);
        for (Backlog backlog : backlogs.toArray(new Backlog[0])) {
            if (backlog.heldBytes() == 0) {
                progress.remove(backlog);
            } else if (isStalled(backlog, nowNs)) {
                remove(backlog);
                backlog.evict("its peer does not read while others wait for direct memory");
            }
        }
    }

    private boolean isStalled(Backlog backlog, long nowNs) {
        Progress former = progress.get(backlog);
        long sentMark = backlog.sentMark();
        if (former == null || former.sentMark() != sentMark) {
            progress.put(backlog, new Progress(sentMark, nowNs));
            return false;
        }
        return nowNs - former.sinceNs() > stallTimeoutNs;
    }
}
