package io.epona.protocol.transport;

import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.epona.shaded.io.netty.channel.nio.AbstractNioChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The data written to a socket that has not reached the kernel yet, and whether the peer takes any. Event loop only.
 */
final class SocketWriteBacklog implements OutboundFrameMemoryBudget.Backlog, ChannelOutboundBuffer.MessageProcessor {
    /** A peer that takes nothing for this long has stopped reading. */
    private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BudgetedSocket socket;
    private final Channel channel;
    private final SocketWriteQueue queue;
    private final FragmentSender fragments;
    private final StallTimer stall = new StallTimer();
    private long capacity;
    private long probedNs;

    /** Counts the signs of progress other than completed writes. */
    private long signCount;

    SocketWriteBacklog(BudgetedSocket socket, Channel channel, SocketWriteQueue queue, FragmentSender fragments) {
        this.socket = socket;
        this.channel = channel;
        this.queue = queue;
        this.fragments = fragments;
        this.probedNs = LoopClock.nanoTime(channel.eventLoop());
    }

    @Override
    public long heldBytes() {
        return heldByChannel() + queue.heldBytes() + fragments.heldBytes();
    }

    /** Netty counts readable bytes, but a buffer of 64 KiB may hold a single short frame. */
    private long heldByChannel() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending == null || pending.totalPendingWriteBytes() == 0) {
            return 0;
        }
        capacity = 0;
        try {
            pending.forEachFlushedMessage(this);
        } catch (Exception e) {
            throw new IllegalStateException("unsent frames cannot be counted: peer=" + channel.remoteAddress(), e);
        }
        return Math.max(capacity, pending.totalPendingWriteBytes());
    }

    @Override
    public boolean processMessage(Object message) {
        capacity += message instanceof ByteBuf buffer ? buffer.capacity() : 0;
        return true;
    }

    /** Which buffer is being written and how far, plus the counters of progress. */
    @Override
    public long sentProgress() {
        long progress = 0;
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending != null && pending.current() != null) {
            probeKernel();
            progress = (long) System.identityHashCode(pending.current()) << Integer.SIZE | pending.currentProgress();
        } else if (socket.isPaused() || fragments.awaitsDisk()) {
            // Fragments wait for acknowledgements that this side does not read, or for its disk.
            signCount++;
        }
        return progress + queue.batchCount() + fragments.acknowledgedCount() + signCount;
    }

    /**
     * The kernel reports a socket as writable only once a third of its send buffer is free, which can take many seconds
     * on a slow link.
     */
    private void probeKernel() {
        long elapsedNs = LoopClock.nanoTime(channel.eventLoop()) - probedNs;
        if (elapsedNs < PROBE_INTERVAL_NS || !channel.isActive()) {
            return;
        }
        probedNs += elapsedNs;
        if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
            channel.eventLoop().execute(nio::forceFlush);
        } else if (channel instanceof EpollSocketChannel epoll
                && TimeUnit.MILLISECONDS.toNanos(epoll.tcpInfo().lastDataSent()) < elapsedNs) {
            signCount++;
        }
    }

    /** For how long the peer has taken nothing although frames wait for it, as far as the calls have shown. */
    long stalledNs(long nowNs) {
        if (queue.pendingBytes() == 0 && !queue.isPacing() && fragments.isIdle()) {
            stall.stop();
            return 0;
        }
        return stall.stalledNs(sentProgress(), nowNs);
    }

    boolean hasPeerStoppedReading(long nowNs) {
        return stalledNs(nowNs) >= STALL_TIMEOUT_NS;
    }

    /** Runs an action if the peer stops reading before a wait has ended. */
    void ifPeerStopsReading(BooleanSupplier isWaiting, Runnable action) {
        if (!isWaiting.getAsBoolean()) {
            return;
        }
        if (hasPeerStoppedReading(LoopClock.nanoTime(channel.eventLoop()))) {
            action.run();
        } else {
            channel.eventLoop().schedule(() -> ifPeerStopsReading(isWaiting, action), 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void evict(String reason) {
        socket.evict(reason);
    }
}
