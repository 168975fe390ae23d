package io.epona.protocol.transport;

import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a socket is read, and when its peer last showed that it is alive. A server keeps reading while the
 * socket is unwritable, since heartbeats and acknowledgements arrive during a long write, until the responses pile up.
 * Event loop only, unless stated.
 */
final class SocketLiveness {
    private static final int MAX_PILED_UP_BYTES = 1024 * 1024;

    /** A large frame that is not fragmented counts as progress once it takes this long, and then this often. */
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Channel channel;
    private final SocketWriteQueue queue;
    private final SocketWriteBacklog backlog;
    private final PromptHeartbeats heartbeats;
    private final boolean isClient;
    private volatile long lastReadNs;
    private int pausedLinkCount;
    private boolean isWaitingForMemory;
    private boolean isPiledUp;
    private final StallTimer sinceProgressReport = new StallTimer();

    SocketLiveness(
            Channel channel,
            SocketWriteQueue queue,
            SocketWriteBacklog backlog,
            PromptHeartbeats heartbeats,
            boolean isClient) {
        this.channel = channel;
        this.queue = queue;
        this.backlog = backlog;
        this.heartbeats = heartbeats;
        this.isClient = isClient;
        this.lastReadNs = nowNs();
    }

    private long nowNs() {
        return LoopClock.nanoTime(channel.eventLoop());
    }

    void onRead() {
        long nowNs = nowNs();
        // Heartbeats do not keep a peer alive that has stopped reading.
        if (isClient || !backlog.hasPeerStoppedReading(nowNs)) {
            lastReadNs = nowNs;
        }
        if (!isClient) {
            heartbeats.onRead(nowNs);
        }
        if (!isClient && queue.samplePiledUpBytes() > MAX_PILED_UP_BYTES) {
            isPiledUp = true;
            updateReading();
        }
    }

    void onWritabilityChanged() {
        if (isPiledUp && queue.isWritable()) {
            isPiledUp = false;
            lastReadNs = nowNs();
            updateReading();
        }
    }

    void onLinkReadingChanged(boolean isReading) {
        pausedLinkCount += isReading ? -1 : 1;
        updateReading();
    }

    boolean hasPausedLink() {
        return pausedLinkCount > 0;
    }

    void setWaitingForMemory(boolean isWaiting) {
        isWaitingForMemory = isWaiting;
        updateReading();
    }

    private void updateReading() {
        channel.config().setAutoRead(!isPaused() && !isWaitingForMemory);
        if (!isClient && !channel.config().isAutoRead()) {
            heartbeats.onReadingStopped();
        }
    }

    /** Whether the socket is not read, for another reason than a lack of memory. */
    boolean isPaused() {
        return pausedLinkCount > 0 || isPiledUp;
    }

    /**
     * A peer that is not read from does not count as silent if it waits for memory, or takes data. Any thread of a
     * client.
     */
    long lastReadNs() {
        if (isWaitingForMemory) {
            return nowNs();
        } else if (isPiledUp) {
            long nowNs = nowNs();
            return nowNs - backlog.stalledNs(nowNs);
        }
        return lastReadNs;
    }

    /**
     * Stops timing a large frame. Otherwise a series of quick frames would count as one slow transfer, and keep
     * restarting the timeouts.
     */
    void onTransferEnded() {
        sinceProgressReport.stop();
    }

    /**
     * Called whenever a part of an unfragmented large frame has been transferred.
     *
     * @return whether the links are to be told
     */
    boolean isProgressReportDue() {
        boolean isDue = sinceProgressReport.stalledNs(0, nowNs()) >= PROGRESS_INTERVAL_NS;
        if (isDue) {
            sinceProgressReport.stop();
        }
        return isDue;
    }
}
