package io.epona.protocol.transport;

import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the direct memory of unsent frames. Large messages may take three quarters of it. Once half of the remainder
 * is used, a socket gets messages only while its backlog is short, which keeps slow sockets from using up the rest.
 *
 * <p>Writers charge what they allocate. What the sockets still hold is counted only now and then, so a completed write
 * costs nothing. Event loop only.
 */
public final class OutboundFrameMemoryBudget {
    /** The backlog up to which a socket gets messages while memory is scarce. */
    private static final int SHORT_BACKLOG = 64 * 1024;

    private final EventLoop loop;
    private final long limit;
    private final long stallTimeoutNs;
    private final SharedMessageBuffers messages;
    private final Map<Backlog, StallTimer> backlogs = new LinkedHashMap<>();

    /** The bytes that the sockets held at the last count, without large messages. */
    private long counted;

    private long chargedSinceCount;
    private long stallCheckedNs;

    /** The unsent frames of one socket or in-process link. */
    interface Backlog {
        /** The capacity of the buffers that hold them; shared messages need not be included. */
        long heldBytes();

        /** Changes whenever the peer takes data, and not when frames are added. */
        long sentProgress();

        /** Closes the socket at once. */
        void evict(String reason);
    }

    OutboundFrameMemoryBudget(EventLoop loop, long limit, long stallTimeoutMs, SpareFrameBuffers spares) {
        this.loop = loop;
        this.limit = limit;
        this.stallTimeoutNs = TimeUnit.MILLISECONDS.toNanos(stallTimeoutMs);
        this.messages = new SharedMessageBuffers(loop, limit / 4 * 3, spares);
    }

    void add(Backlog backlog) {
        backlogs.put(backlog, new StallTimer());
    }

    void remove(Backlog backlog) {
        backlogs.remove(backlog);
    }

    public SharedMessageBuffers messages() {
        return messages;
    }

    /** Memory was allocated for frames. */
    void charge(long bytes) {
        chargedSinceCount += bytes;
    }

    private long room() {
        return limit - messages.quota().withinLimit() - counted;
    }

    /** Whether no further messages should be written before a {@link #recount} has found room. */
    public boolean isExhausted() {
        return chargedSinceCount >= room();
    }

    /**
     * Whether another message may be written to a link.
     *
     * @param buffered the bytes that are about to be written to it
     */
    public boolean admits(FrameLink link, long buffered) {
        boolean isScarce = counted >= room();
        return !isExhausted() && (!isScarce || buffered + link.backlogLength() < SHORT_BACKLOG);
    }

    /** Whether so much was allocated since the last {@link #recount} that the next is due. */
    public boolean isRecountDue() {
        return chargedSinceCount >= room() / 2;
    }

    /** The bytes that unsent frames hold now. */
    long used() {
        return countBacklogs() + messages.quota().used();
    }

    private long countBacklogs() {
        long sum = 0;
        for (Backlog backlog : backlogs.keySet()) {
            sum += backlog.heldBytes();
        }
        return sum;
    }

    /** Called when all frames have been passed to their links. */
    public void recount() {
        counted = countBacklogs();
        chargedSinceCount = 0;
    }

    /** Called repeatedly while others wait for memory. Closes the sockets that hold some and make no progress. */
    public void evictStalled() {
        long nowNs = LoopClock.nanoTime(loop);
        if (nowNs - stallCheckedNs > stallTimeoutNs) {
            // Nobody has waited in between.
            backlogs.values().forEach(StallTimer::stop);
        }
        stallCheckedNs = nowNs;
        for (Backlog backlog : List.copyOf(backlogs.keySet())) {
            StallTimer timer = backlogs.get(backlog);
            if (timer == null) {
                continue;
            }
            if (backlog.heldBytes() == 0) {
                timer.stop();
            } else if (timer.stalledNs(backlog.sentProgress(), nowNs) > stallTimeoutNs) {
                remove(backlog);
                backlog.evict("its peer does not read while others wait for direct memory");
            }
        }
    }
}
